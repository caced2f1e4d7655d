package io.millrace.server.ddl;

import io.millrace.app.edit.StoredSequences;
import io.millrace.data.MillraceException;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.catalog.Step;
import io.millrace.server.catalog.storage.FolderCopy;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Adds a statement's changes to the draft of its transaction. Methods throw {@code SqlFailure}. */
final class FileChanges {

    /** Begins a file in PostgreSQL's dialect, whatever that of the project is. */
    static final String DIALECT = "SET '" + SqlDialect.KEY + "' = 'postgres';\n";

    private final ProjectPipelineFactory factory;
    private final FileLocks locks;
    private final ClientTransaction transaction;
    private final Set<String> absorbedWrites = new HashSet<>();

    private final Path folder;

    FileChanges(ProjectPipelineFactory factory, FileLocks locks, ClientTransaction transaction) {
        this.factory = factory;
        this.locks = locks;
        this.transaction = transaction;

        this.folder = factory.project().folder();
    }

    /** The project as the transaction sees it. */
    ProjectCatalog catalog() {
        return transaction.project().catalog();
    }

    Draft draft() {
        return transaction.draft();
    }

    /** The columns of a served table as the transaction sees them. */
    Optional<TableDescriptor> descriptor(String table) {
        return draft().hiddenTables().contains(table)
                ? Optional.ofNullable(draft().tables.get(table))
                        .map(DraftTable::descriptor)
                        .or(() -> Optional.ofNullable(draft().views.get(table)))
                : factory.servedTables().find(table).map(ServedTable::descriptor);
    }

    /** The tables whose uncommitted rows this statement has converted or dropped. It adds to the set. */
    Set<String> absorbedWrites() {
        return absorbedWrites;
    }

    ProjectFile file(String path, String text) {
        SqlFile source = new SqlFile(folder.resolve(path).toString(), text);
        return ProjectFile.read(path, () -> source, factory.project().variables());
    }

    /** Stands for the deletion of a file. */
    ProjectFile deleted(String path) {
        return file(path, "");
    }

    /** A file's text with other statements in place of one. Later statements have to be replaced first. */
    static String replaced(String text, SqlStatement old, List<String> statements) {
        String rest = text.substring(old.endOffset());
        return text.substring(0, old.position().offset())
                + (statements.isEmpty() ? rest.replaceFirst("^\\s*;\\n?", "") : String.join(";\n", statements) + rest);
    }

    /** The deletion of the file if nothing is left of it. */
    ProjectFile fileUnlessEmpty(String path, String text) {
        return text.replace(DIALECT, "").isBlank() ? deleted(path) : file(path, text);
    }

    /** A file with one more statement, in PostgreSQL's dialect. */
    ProjectFile appended(ProjectFile file, String statement) {
        String text = file.source().text().stripTrailing();
        SqlDialect dialect = SqlDialect.of(factory.project().variables());
        String longer = text + (Script.isComplete(text, dialect) ? "\n" : "\n;\n");
        // The dialect at the end of the file is that of a statement which is put there.
        List<SqlStatement> probe = Objects.requireNonNull(
                        readable(file(file.path(), longer + "SELECT 1")).script())
                .statements();
        boolean isPostgres = probe.get(probe.size() - 1).dialect() == SqlDialect.POSTGRES;
        return file(file.path(), longer + (isPostgres ? "" : DIALECT) + statement + ";\n");
    }

    /** Throws the error of a file that has one. */
    static ProjectFile readable(ProjectFile file) {
        MillraceException error = file.error();
        if (error != null) {
            throw error;
        }
        return file;
    }

    /** @param name a path without its ending */
    String freePath(String name) {
        String path = name + ProjectFiles.ENDING;
        for (int n = 2; exists(path); n++) {
            path = name + "_" + n + ProjectFiles.ENDING;
        }
        return path;
    }

    private boolean exists(String path) {
        Draft.File own = draft().files.get(path);
        return own == null
                ? Files.exists(folder.resolve(path), LinkOption.NOFOLLOW_LINKS)
                : own.edit().after() != null;
    }

    boolean isSaved(ProjectFile file) throws IOException {
        Draft.File own = draft().files.get(file.path());
        if (own != null) {
            return own.after().source().equals(file.source());
        }
        return new SqlFile(file.source().name(), Files.readString(folder.resolve(file.path()))).equals(file.source());
    }

    /** Fails if the file has been edited since the server read it. */
    void requireUnchanged(ProjectFile file) throws IOException {
        requireUnlocked(file.path());
        if (!isSaved(file)) {
            throw new SqlFailure(
                    SqlState.TABLE_CHANGED, file.path() + " has just been edited", "Run the statement again.");
        }
    }

    private void requireUnlocked(String path) {
        locks.require(transaction, path, true);
    }

    /** The path of a definition's file, if nothing else would be lost with it. */
    String ownFile(ProjectCatalog catalog, Definition definition) throws IOException {
        ProjectFile file = catalog.fileOf(definition);
        requireUnchanged(file);
        boolean isAlone = definition.create().kind() == StatementKind.CREATE_TYPE
                ? ClientDdl.isAlone(definition.statements().toArray(SqlStatement[]::new))
                : ClientDdl.isAlone(definition.create());
        if (!isAlone
                || (definition.isMaintained()
                        && definition.create().option("topic").isPresent())) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    file.path() + " holds more than a plain definition of \"" + DefinitionFiles.nameOf(definition)
                            + "\"",
                    "Edit " + file.path() + " instead.");
        }
        return file.path();
    }

    /** Creates, replaces or deletes a file. */
    void write(ProjectFile file) throws IOException {
        write(List.of(file), List.of());
    }

    /**
     * The same for several. It fails now for what would keep the commit from finishing. Of several versions of a file, the last counts.
     *
     * @param steps run after the files have changed
     */
    void write(List<ProjectFile> changed, List<Step> steps) throws IOException {
        DraftProject before = transaction.project();
        Map<String, ProjectFile> known =
                before.catalog().files().stream().collect(Collectors.toMap(ProjectFile::path, file -> file));
        for (ProjectFile file : changed) {
            Draft.File earlier = draft().files.get(file.path());
            draft().files
                    .put(
                            file.path(),
                            new Draft.File(
                                    earlier != null
                                            ? earlier.before()
                                            : committedText(file.path(), known.get(file.path())),
                                    readable(file)));
        }
        draft().steps.addAll(steps);
        DraftProject after = transaction.project();
        followSequences(
                before.schema().sequences().keySet(), after.schema().sequences().keySet());
        Set<SqlFile> sources = changed.stream().map(ProjectFile::source).collect(Collectors.toSet());
        dependOn(after.catalog().definitions().all().stream()
                .filter(each -> sources.contains(each.file()))
                .toList());
    }

    /** @param known the file as the server has read it */
    private @Nullable String committedText(String path, @Nullable ProjectFile known) throws IOException {
        Path place = folder.resolve(path).toAbsolutePath();
        requireUnlocked(path);
        if (!Files.isWritable(Objects.requireNonNull(place.getParent()))) {
            throw new AccessDeniedException(place.toString());
        } else if (known == null) {
            return null;
        }
        String text = FolderCopy.textOf(place);
        requireUnchanged(known);
        return text;
    }

    private void followSequences(Set<String> before, Set<String> after) {
        before.stream()
                .filter(name -> !after.contains(name))
                .forEach(name -> draft().sequences.put(name, new DraftSequences.Counter(null, true)));
        after.stream()
                .filter(name -> !before.contains(name))
                .forEach(name -> draft().sequences.put(name, new DraftSequences.Counter(null, false)));
    }

    /** Keeps other transactions from changing some definitions, and all that those use. */
    void dependOn(List<Definition> used) {
        for (String path : DefinitionInputs.filesOf(transaction.project().schema(), used)) {
            locks.require(transaction, path, false);
            draft().usedFiles.add(path);
        }
    }

    void delete(Set<String> paths) throws IOException {
        write(paths.stream().map(this::deleted).toList(), List.of());
    }

    /** Commits at once, for a statement that is a transaction by itself. */
    void commit(ProjectEdits.DdlClient client) {
        transaction.commit(List.of(), (none, decide) -> decide.run(), client::checkCanceled);
    }

    /** See {@link ClientTransaction#onRollback}. */
    void onRollback(Step undo) {
        transaction.onRollback(undo);
    }

    /** @param starts by name, the next value of each */
    void restartSequences(Map<String, Long> starts) {
        starts.forEach((name, start) -> draft().sequences
                .put(name, new DraftSequences.Counter(new StoredSequences.Position(start, false), false)));
    }
}
