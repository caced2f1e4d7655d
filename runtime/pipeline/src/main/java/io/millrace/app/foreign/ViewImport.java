package io.millrace.app.foreign;

import static java.util.Objects.requireNonNull;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.SqlToken;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementNames;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the views of a database into materialized views, each in a file of its own, with the SQL functions that they call. */
public final class ViewImport {
    private final ForeignServer server;
    private final Map<String, Routine> routines = new HashMap<>();

    /** By path. */
    private final Map<String, String> texts = new TreeMap<>();

    private final Map<String, View> views = new TreeMap<>();
    private final Map<Routine, String> functionPaths = new HashMap<>();
    private final Map<String, String> skipped = new TreeMap<>();
    private final Path folder;

    /**
     * What has been imported.
     *
     * @param files the text of each, by its path in the project
     * @param skipped why a view cannot run, by its name
     */
    public record Result(
            Map<String, String> files, int views, Map<String, String> skipped, List<SqlWarning> warnings) {}

    private ViewImport(ForeignServer server, Path folder) {
        this.server = server;
        this.folder = folder;
    }

    /**
     * Plans the views whose names the project does not define yet. It writes nothing.
     *
     * @param project with the server's tables
     */
    public static Result of(ForeignServer server, ForeignSchema.Views found, OfflineProject project) {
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
                    && !all.isTaken(StatementNames.Kind.RELATION, view.schema(), view.name())) {
                all.add(view, found.zone());
            }
        }
        return all.plan(project);
    }

    private boolean isTaken(StatementNames.Kind kind, String schema, String name) {
        return server.taken().contains(StatementNames.Name.of(kind, SearchPath.qualified(schema, name)));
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
                addFile(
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
        return addFile(
                "functions",
                SearchPath.qualified(function.schema(), function.name()),
                schema + "\n" + function.statement() + ";\n");
    }

    private String addFile(String subfolder, String name, String sql) {
        String stem = subfolder + "/" + name.replaceAll("[^\\w.-]|^\\.", "_").toLowerCase(Locale.ROOT);
        String path = stem + ProjectFiles.ENDING;
        for (int n = 2; texts.containsKey(path) || Files.exists(folder.resolve(path), LinkOption.NOFOLLOW_LINKS); n++) {
            path = stem + "_" + n + ProjectFiles.ENDING;
        }
        texts.put(path, SchemaFile.DIALECT + SchemaFile.escaped(sql));
        return path;
    }

    private Set<Routine> needs(List<String> calls, Set<Routine> found) {
        for (String id : calls) {
            Routine function = routines.get(id);
            if (function != null
                    && !isTaken(StatementNames.Kind.FUNCTION, function.schema(), function.name())
                    && found.add(function)) {
                var unused = needs(function.calls(), found);
            }
        }
        return found;
    }

    private static String nameOf(View view) {
        return SearchPath.qualified(view.schema(), view.name());
    }

    private Result plan(OfflineProject project) {
        Map<String, String> kept = new TreeMap<>();
        List<SqlWarning> warnings = new ArrayList<>();
        Map<String, Diagnostic> errors = project.with(texts)
                .planFiles(views.keySet(), script -> warnings.addAll(SqlWarning.aboutResults(script.warnings())));
        views.forEach((path, view) -> {
            Diagnostic error = errors.get(path);
            if (error == null) {
                Stream.concat(
                                Stream.of(path),
                                needs(view.calls(), new HashSet<>()).stream().map(functionPaths::get))
                        .forEach(file -> kept.put(file, requireNonNull(texts.get(file))));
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
        return new Result(kept, views.size() - errors.size(), skipped, warnings);
    }
}
