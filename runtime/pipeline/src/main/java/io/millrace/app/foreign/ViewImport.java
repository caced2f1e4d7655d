package io.millrace.app.foreign;

import static io.millrace.app.foreign.DatabaseDefinitions.nameOf;

import io.millrace.app.check.OfflineProject;
import io.millrace.app.rules.ProjectPrivileges;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the views of a database into views of a project, each in a file of its own, with the SQL functions that they call and the policies of their
 * tables. It also takes over the definitions that the database has replaced since an earlier import.
 */
public final class ViewImport {
    /** After the path of an edited file: that of its new definition. No project runs such a file. */
    private static final String BESIDE = ".new";

    private final ForeignServer server;
    private final OfflineProject project;
    private final ProjectCatalog catalog;
    private final DatabaseDefinitions database;
    private final List<Drift> drift;
    private final NewFiles files;
    private final FunctionFiles functions;
    private final PolicyInputs inputs;
    private final ViewFiles texts;
    private final ViewTrials trials;

    private final Map<String, String> written = new TreeMap<>();

    /**
     * What has been imported.
     *
     * @param files the text of each, by its path in the project
     * @param views how many are new
     * @param skipped why a view cannot run, by its name
     * @param plain the names of the views that are computed when they are read
     * @param sorted the names of the materialized views with an ORDER BY, which a query of them does not inherit
     * @param missing for each function that a view needs and that cannot be imported, with the reason: the names of those views
     * @param updates a sentence for each definition that the database has changed
     * @param filtered the tables whose policies a view has, by its name
     * @param closed why only operators can read a view, by its name
     * @param readers the roles that each other view is granted to
     * @param excluded the imported views that a role does not get although the database may let it read them, by that role with the reason
     * @param access the new text of the {@link AccessFile}; null if it stays as it is
     */
    public record Result(
            Map<String, String> files,
            int views,
            Map<String, String> skipped,
            Set<String> plain,
            List<String> sorted,
            Map<String, Set<String>> missing,
            List<String> updates,
            List<SqlWarning> warnings,
            Map<String, Set<String>> filtered,
            Map<String, String> closed,
            Map<String, List<String>> readers,
            Map<String, Set<String>> excluded,
            @Nullable String access) {}

    /** What the database has. */
    public record Found(ForeignSchema schema, ForeignSchema.Views views, ForeignAccess access) {}

    private ViewImport(ForeignServer server, Found found, OfflineProject project) {
        this.server = server;
        this.project = project;
        this.catalog = project.catalog();
        this.database = new DatabaseDefinitions(found.views(), found.access());
        this.drift = Drift.find(catalog, server, database);
        this.files = new NewFiles(project.folder());
        this.functions = new FunctionFiles(server, database, catalog, replaced(ImportStamp.FUNCTION), files);
        this.inputs = new PolicyInputs(database.access(), found.schema().tables());
        this.texts = new ViewFiles(found, database, inputs);

        this.trials = new ViewTrials(project, files, texts, functions);
    }

    /** Whether a project has views or functions that follow those of a server. */
    public static boolean isFollowed(ProjectCatalog catalog, ForeignServer server) {
        return Drift.canOccur(catalog, server);
    }

    /** Whether one of the {@link Result#files} has a table or a function for the policies of views. */
    public static boolean isInputOfPolicies(String path) {
        return path.contains("/" + PolicyInputs.PREFIX);
    }

    /**
     * Plans the views that the database has replaced, and those whose names the project does not define yet. It writes nothing.
     *
     * @param project with the server's tables
     * @param bringsAll false for only those new views that a replaced one reads
     */
    public static Result of(ForeignServer server, Found database, OfflineProject project, boolean bringsAll) {
        if (server.imports().stream().anyMatch(each -> !each.remote().equals(each.into()))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The views of server '" + server.name()
                            + "' cannot be imported, because its schemas have other names here",
                    "Import each schema INTO one of the same name.",
                    null);
        }
        return new ViewImport(server, database, project).run(bringsAll);
    }

    /** Their paths, by name. */
    private Map<String, String> replaced(String kind) {
        Map<String, String> paths = new TreeMap<>();
        drift.stream()
                .filter(each -> each.isOutdated() && each.kind().equals(kind))
                .forEach(each -> paths.put(each.name(), each.path()));
        return paths;
    }

    private boolean isNew(View view) {
        return server.imports().stream()
                        .anyMatch(each ->
                                each.remote().equals(view.schema()) && (each.isLimited() || each.includes(view.name())))
                && !server.defines(StatementNames.Kind.RELATION, view.schema(), view.name());
    }

    private Result run(boolean bringsAll) {
        addViews(bringsAll);
        ViewPolicies policies = new ViewPolicies(database, inputs);
        trials.run(name -> policies.protectedTables(name).isEmpty());
        Map<String, View> byPath = new TreeMap<>();
        trials.taken().forEach(view -> byPath.put(trials.path(nameOf(view)), view));
        ProtectionImport.Result protection =
                new ProtectionImport(server, database, inputs, project, files).protect(byPath, trials.plain());
        written.putAll(protection.files());
        byPath.forEach((path, view) -> written.put(
                path,
                database.stamped(
                        server.name(), ImportStamp.VIEW, nameOf(view), written.getOrDefault(path, files.text(path)))));
        addFunctions();
        List<String> updates = drift.stream().map(this::settle).toList();
        Map<String, List<String>> readers = new TreeMap<>();
        protection.granted().forEach((name, rights) -> readers.put(name, rights.readers()));
        List<View> added = trials.taken().stream().filter(this::isNew).toList();
        Map<String, String> skipped = new TreeMap<>();
        trials.refused().stream()
                .filter(this::isNew)
                .forEach(view -> skipped.put(nameOf(view), obstaclesOf(nameOf(view))));
        return new Result(
                written,
                added.size(),
                skipped,
                trials.plain(),
                trials.sorted(),
                missingFunctions(),
                updates,
                trials.warnings(),
                protection.filtered(),
                protection.closed(),
                readers,
                excludedRoles(protection),
                accessFile(protection.roles()));
    }

    /** Also of earlier imports, since a role can come to be excluded without a change of their files. */
    private Map<String, Set<String>> excludedRoles(ProtectionImport.Result protection) {
        Set<String> views = new TreeSet<>(protection.granted().keySet());
        Drift.stamped(catalog, server).values().stream()
                .filter(stamp -> stamp.kind().equals(ImportStamp.VIEW))
                .forEach(stamp -> views.add(stamp.name()));
        Map<String, Set<String>> excluded = new TreeMap<>();
        for (String view : views) {
            database.rights(view)
                    .ifPresent(rights -> rights.excluded()
                            .forEach((role, reason) -> excluded.computeIfAbsent(
                                            role + " " + reason, first -> new TreeSet<>())
                                    .add(view)));
        }
        return excluded;
    }

    private @Nullable String accessFile(Set<String> roles) {
        Set<String> missing = new TreeSet<>(roles);
        missing.removeAll(new ProjectPrivileges(catalog, null).roles().created());
        Set<String> unrecorded =
                new TreeSet<>(Restrictions.unrecorded(catalog, server).keySet());
        String before = textOf(AccessFile.PATH);
        String text = AccessFile.updated(
                before,
                missing,
                unrecorded.stream()
                        .flatMap(name -> Stream.ofNullable(database.views().get(name)))
                        .toList());
        return text.equals(before) ? null : text;
    }

    private void addViews(boolean bringsAll) {
        Map<String, String> replaced = replaced(ImportStamp.VIEW);
        Set<String> wanted = new HashSet<>(bringsAll ? database.views().keySet() : Set.of());
        Deque<String> pending = new ArrayDeque<>(replaced.keySet());
        while (!pending.isEmpty()) {
            View view = database.views().get(pending.remove());
            if (view != null) {
                DatabaseDefinitions.inputsOf(view).stream().filter(wanted::add).forEach(pending::add);
            }
        }
        Map<String, String> callers = new HashMap<>();
        Drift.stamped(catalog, server).forEach((file, stamp) -> {
            if (stamp.kind().equals(ImportStamp.VIEW)
                    && drift.stream()
                            .anyMatch(
                                    each -> each.isOutdated() && each.affected().contains(file.path()))) {
                callers.put(stamp.name(), file.path());
            }
        });
        database.views().forEach((name, view) -> {
            if (callers.containsKey(name)) {
                trials.add(view, callers.get(name), !replaced.containsKey(name));
            } else if (wanted.contains(name) && isNew(view)) {
                trials.add(view, null, false);
            }
        });
        replaced(ImportStamp.FUNCTION)
                .keySet()
                .forEach(name -> database.overloads(name).stream()
                        .filter(function -> functions.obstacle(function) == null)
                        .forEach(functions::add));
    }

    /** A function is not replaced if a view of the project would fail with the new one. */
    private void addFunctions() {
        Set<String> names = new TreeSet<>(replaced(ImportStamp.FUNCTION).keySet());
        names.addAll(calledBy(trials.taken().stream()));
        names.addAll(calledBy(database.views().values().stream()
                .filter(view -> !isNew(view)
                        && trials.isTried(nameOf(view))
                        && !trials.refused().contains(view))));
        calledBy(trials.refused().stream().filter(view -> !isNew(view))).stream()
                .filter(replaced(ImportStamp.FUNCTION)::containsKey)
                .forEach(names::remove);
        functions.paths().forEach((name, path) -> {
            if (names.contains(name)) {
                written.put(path, database.stamped(server.name(), ImportStamp.FUNCTION, name, files.text(path)));
            }
        });
    }

    private Set<String> calledBy(Stream<View> views) {
        return views.flatMap(view -> functions.neededBy(view).stream())
                .map(DatabaseDefinitions::nameOf)
                .collect(Collectors.toSet());
    }

    private String obstaclesOf(String view) {
        return String.join(
                "; ",
                trials.obstacles().getOrDefault(view, List.of()).stream()
                        .distinct()
                        .toList());
    }

    /** As it is on disk, without the values of variables; empty if there is no such file. */
    private String textOf(String path) {
        Path file = project.folder().resolve(path);
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "'" + file + "' cannot be read: " + e, null, e);
        }
    }

    /** Keeps a new definition from overwriting an edit. Returns what becomes of it. */
    private String settle(Drift changed) {
        String path = changed.path();
        String fact = path + ": " + changed.fact() + ". ";
        if (changed.change() == Drift.Change.DROPPED) {
            return fact + changed.advice();
        } else if (changed.change() == Drift.Change.PROCEDURE) {
            String text = textOf(path);
            written.put(
                    path,
                    ImportStamp.of(text)
                            .orElseThrow()
                            .withProcedures(text, database.procedures(changed.kind(), changed.name())));
            return fact + "Your replacement is kept: make sure that it still does the same.";
        }
        String text = written.remove(path);
        if (text == null) {
            List<String> reasons = changed.kind().equals(ImportStamp.VIEW)
                    ? List.of(obstaclesOf(changed.name()))
                    : trials.refused().stream()
                            .filter(view -> calledBy(Stream.of(view)).contains(changed.name()))
                            .map(view -> nameOf(view) + ": " + obstaclesOf(nameOf(view)))
                            .toList();
            return fact + "The file is kept, because the new definition cannot run"
                    + (reasons.isEmpty() ? "." : ": " + String.join("; ", reasons));
        }
        written.put(changed.isEdited() ? path + BESIDE : path, text);
        return fact
                + (changed.isEdited()
                        ? "You have edited the file, so the new definition is in " + path + BESIDE
                                + ". Merge it, including its first line, and delete it."
                        : "It is taken over.");
    }

    private Map<String, Set<String>> missingFunctions() {
        Map<String, Set<String>> missing = new TreeMap<>();
        for (View view : trials.refused()) {
            for (Routine function : functions.neededBy(view)) {
                String obstacle = functions.obstacle(function);
                if (obstacle != null) {
                    missing.computeIfAbsent(FunctionFiles.describe(function) + " " + obstacle, first -> new TreeSet<>())
                            .add(nameOf(view));
                }
            }
        }
        return missing;
    }
}
