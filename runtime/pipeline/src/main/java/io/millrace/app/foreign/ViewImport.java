package io.millrace.app.foreign;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.SqlToken;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the views of a database into materialized views, each in a file of its own, with the SQL functions that they call and the policies of their tables. */
public final class ViewImport {
    private final ForeignServer server;
    private final Map<String, Routine> routines = new HashMap<>();

    private final Map<String, View> views = new TreeMap<>();
    private final Map<Routine, String> functionPaths = new HashMap<>();
    private final Map<String, String> skipped = new TreeMap<>();
    private final NewFiles files;

    /**
     * What has been imported.
     *
     * @param files the text of each, by its path in the project
     * @param skipped why a view cannot run, by its name
     * @param filtered the tables whose policies a view has, by its name
     * @param closed why only operators can read a view, by its name
     * @param access what to add to the {@link AccessFile}
     */
    public record Result(
            Map<String, String> files,
            int views,
            Map<String, String> skipped,
            List<SqlWarning> warnings,
            Map<String, Set<String>> filtered,
            Map<String, String> closed,
            String access) {}

    /** What the database has. */
    public record Found(ForeignSchema schema, ForeignSchema.Views views, ForeignAccess access) {}

    private ViewImport(ForeignServer server, Path folder) {
        this.server = server;
        this.files = new NewFiles(folder);
    }

    /**
     * Plans the views whose names the project does not define yet. It writes nothing.
     *
     * @param project with the server's tables
     */
    public static Result of(ForeignServer server, Found database, OfflineProject project, boolean isNewProject) {
        ForeignSchema.Views found = database.views();
        if (server.imports().stream().anyMatch(each -> !each.remote().equals(each.into()))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The views of server '" + server.name()
                            + "' cannot be imported, because its schemas have other names here",
                    "Import each schema INTO one of the same name.",
                    null);
        }
        ViewImport all = new ViewImport(server, project.folder());
        found.functions().forEach(function -> all.routines.put(function.id(), function));
        for (View view : found.views()) {
            if (server.imports().stream()
                            .anyMatch(each -> each.remote().equals(view.schema())
                                    && (each.isLimited() || each.includes(view.name())))
                    && !server.defines(StatementNames.Kind.RELATION, view.schema(), view.name())) {
                all.add(view, found.zone());
            }
        }
        Map<String, String> kept = new TreeMap<>();
        List<SqlWarning> warnings = all.plan(project, kept);
        AccessFile grants = new AccessFile(database.access(), isNewProject);
        PolicyInputs inputs =
                new PolicyInputs(database.access(), database.schema().tables());
        ProtectionImport.Result protection =
                new ProtectionImport(server, inputs, found.views(), grants, all.files).protect(all.views, project);
        kept.putAll(protection.files());
        return new Result(
                kept,
                all.views.size(),
                all.skipped,
                warnings,
                protection.filtered(),
                protection.closed(),
                grants.statements(all.views.values(), protection.closed().keySet(), protection.roles()));
    }

    private void add(View view, String zone) {
        Set<Routine> needed = needs(view.calls(), new LinkedHashSet<>());
        Routine foreign = needed.stream()
                .filter(function -> function.statement() == null)
                .findFirst()
                .orElse(null);
        if (foreign != null) {
            skipped.put(nameOf(view), "It calls " + foreign.name() + ", which is " + foreign.language());
            return;
        } else if (!nameOf(view).matches("[\\w.-]+")) {
            skipped.put(nameOf(view), "Its name cannot be that of a topic");
            return;
        }
        needed.forEach(function -> functionPaths.computeIfAbsent(function, this::add));
        views.put(
                files.add(
                        "views",
                        nameOf(view),
                        "SET 'table.local-time-zone' = " + SqlToken.literal(zone) + ";\n\nCREATE MATERIALIZED VIEW "
                                + SchemaFile.name(view.schema(), view.name()) + " AS\n" + view.query() + "\n"
                                + view.indexes().stream()
                                        .map(index -> index + ";\n")
                                        .collect(Collectors.joining())),
                view);
    }

    private String add(Routine function) {
        String schema = function.schema().equals(SearchPath.PUBLIC)
                ? ""
                : "CREATE SCHEMA IF NOT EXISTS " + Clause.quoted(function.schema()) + ";\n";
        return files.add(
                "functions",
                SearchPath.qualified(function.schema(), function.name()),
                schema + "\n" + function.statement() + ";\n");
    }

    private Set<Routine> needs(List<String> calls, Set<Routine> found) {
        for (String id : calls) {
            Routine function = routines.get(id);
            if (function != null
                    && !server.defines(StatementNames.Kind.FUNCTION, function.schema(), function.name())
                    && found.add(function)) {
                var unused = needs(function.calls(), found);
            }
        }
        return found;
    }

    private static String nameOf(View view) {
        return SearchPath.qualified(view.schema(), view.name());
    }

    /** Leaves the views that can run, and adds their files. */
    private List<SqlWarning> plan(OfflineProject project, Map<String, String> kept) {
        List<SqlWarning> warnings = new ArrayList<>();
        Map<String, Diagnostic> errors = project.with(files.texts())
                .planFiles(views.keySet(), script -> warnings.addAll(SqlWarning.aboutResults(script.warnings())));
        views.forEach((path, view) -> {
            Diagnostic error = errors.get(path);
            if (error == null) {
                Stream.concat(
                                Stream.of(path),
                                needs(view.calls(), new HashSet<>()).stream().map(functionPaths::get))
                        .forEach(file -> kept.put(file, files.text(file)));
            } else {
                Path place = Path.of(error.position().file());
                skipped.put(
                        nameOf(view),
                        error.message()
                                + (place.endsWith(path)
                                        ? ""
                                        : ", in "
                                                + String.valueOf(place.getFileName())
                                                        .replaceFirst("\\.sql$", "")));
            }
        });
        for (View view : views.values()) {
            view.reads().stream()
                    .map(name -> name.replaceFirst("^public\\.", ""))
                    .filter(skipped::containsKey)
                    .findFirst()
                    .ifPresent(input -> skipped.replace(nameOf(view), "It reads " + input));
        }
        views.keySet().removeAll(errors.keySet());
        return warnings;
    }
}
