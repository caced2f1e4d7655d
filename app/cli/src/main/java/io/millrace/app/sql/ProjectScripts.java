package io.millrace.app.sql;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.SearchPath;
import io.millrace.data.MillraceException;
import io.millrace.planner.SqlSession;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The SQL files of a folder, whose tables can be asked for without defining them once more. */
public final class ProjectScripts {
    /** A larger file holds data. */
    private static final long MAX_BYTES = 1 << 20;

    private final @Nullable Path folder;
    private final Map<String, String> variables;
    private final List<String> unread = new ArrayList<>();

    /** @param variables values of {@code ${NAME}}; {@code ${DATA}} is the folder unless it is among them */
    public ProjectScripts(Path folder, Map<String, String> variables) {
        this.folder = folder;
        this.variables = new HashMap<>(variables);
        this.variables.putIfAbsent("DATA", folder.toAbsolutePath().normalize().toString());
    }

    private ProjectScripts() {
        this.folder = null;
        this.variables = Map.of();
    }

    /** No files: a session knows what it defines itself. */
    public static ProjectScripts none() {
        return new ProjectScripts();
    }

    /** Makes what the files define known to a session. */
    public void introduce(SqlSession session, PipelineRuntime runtime, Map<String, String> ofSession) {
        ProjectCatalog catalog = catalog();
        session.know(catalog.names(), ofSession);
        session.know(catalog.definitions(), new ProjectPlanner(catalog, runtime::plan)::declaration);
    }

    /** Whether a statement uses a table, view, function or model of these files. */
    boolean definesAnyNameOf(SqlStatement statement) {
        List<StatementNames.Mention> used = StatementNames.used(resolved(statement, SearchPath.DEFAULT));
        if (used.isEmpty()) {
            return false;
        }
        try {
            Definitions definitions = catalog().definitions();
            return used.stream().anyMatch(name -> definitions.resolve(name).isPresent());
        } catch (MillraceException e) {
            return true; // planning reports it
        }
    }

    /** A statement with the project's names for what is in its schemas. */
    SqlStatement resolved(SqlStatement statement, SearchPath path) {
        return path.equals(SearchPath.DEFAULT)
                        && StatementNames.writtenUses(statement).stream()
                                .allMatch(use -> use.path().size() == 1)
                ? statement
                : catalog().names().resolve(statement, path);
    }

    /** The tables and views of these files that a statement reads. */
    List<String> relationsOf(SqlStatement statement) {
        return relations(statement).map(found -> found.place().name().text()).toList();
    }

    /** Whether a statement reads an editable or a maintained table. */
    boolean readsTableOfServer(SqlStatement statement) {
        return relations(statement).anyMatch(found -> found.isEditable() || found.isMaintained());
    }

    private Stream<Definitions.Definition> relations(SqlStatement statement) {
        List<StatementNames.Mention> used = StatementNames.used(resolved(statement, SearchPath.DEFAULT));
        try {
            Definitions definitions =
                    used.isEmpty() ? new Definitions() : catalog().definitions();
            return used.stream()
                    .flatMap(name -> definitions.resolve(name).stream())
                    .filter(definitions.relations()::contains)
                    .toList()
                    .stream();
        } catch (MillraceException e) {
            return Stream.of(); // planning reports it
        }
    }

    /** Whether a table is one that only the server writes: an editable or a maintained table. */
    boolean isWrittenByServer(StatementNames.Mention table) {
        return catalog()
                .definitions()
                .resolve(table)
                .filter(found -> found.isEditable() || found.isMaintained())
                .isPresent();
    }

    private synchronized ProjectCatalog catalog() {
        unread.clear();
        List<ProjectFile> files = new ArrayList<>();
        for (Path file : list()) {
            String path = ProjectFiles.relative(Objects.requireNonNull(folder), file);
            if (file.toFile().length() <= MAX_BYTES) {
                files.add(ProjectFile.read(
                        path, () -> new SqlFile(path, SqlFile.read(file).text()), variables));
            }
        }
        for (ProjectFile file : files) {
            MillraceException error = file.error();
            if (error != null) {
                unread.add(file.path() + " was skipped: " + error.getMessage());
            }
        }
        return new ProjectCatalog(
                files,
                folder == null ? FunctionFolder.NONE : FunctionFolder.of(folder),
                variables,
                ProjectCatalog.Options.DEFAULT);
    }

    private List<Path> list() {
        try {
            return folder == null ? List.of() : ProjectFiles.list(folder);
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Why tables of some files are not known, a sentence a file. */
    synchronized List<String> unread() {
        return List.copyOf(unread);
    }
}
