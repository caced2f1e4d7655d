package io.millrace.app.foreign;

import static io.millrace.app.foreign.DatabaseDefinitions.inputsOf;
import static java.util.Objects.requireNonNull;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.data.MillraceException;
import io.millrace.operators.Volatility;
import io.millrace.plan.Calc;
import io.millrace.planner.Readers;
import io.millrace.planner.analysis.FrozenClocks;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlWarning;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the views of an import. It finds which must be plain views, and all that keeps the others from running. */
final class ViewTrials {
    private static final Set<String> CHANGING = Set.of(
            "now",
            "current_timestamp",
            "localtimestamp",
            "current_date",
            "localtime",
            "current_time",
            "age",
            "random",
            "gen_random_uuid",
            "uuid_generate_v4",
            "clock_timestamp",
            "statement_timestamp",
            "transaction_timestamp");

    private final OfflineProject project;
    private final NewFiles files;
    private final ViewFiles texts;
    private final FunctionFiles functions;

    /** All by the names of views. */
    private final Map<String, View> views = new TreeMap<>();

    private final Map<String, String> paths = new HashMap<>();
    private final Map<String, MillraceException> errors = new TreeMap<>();
    private final Map<String, List<SqlWarning>> warnings = new TreeMap<>();
    private final Set<String> plain = new TreeSet<>();
    private final Map<String, List<String>> obstacles = new TreeMap<>();

    /** Those that the project has already, and that are planned only because a function has changed. */
    private final Set<String> unchanged = new HashSet<>();

    ViewTrials(OfflineProject project, NewFiles files, ViewFiles texts, FunctionFiles functions) {
        this.project = project;
        this.files = files;
        this.texts = texts;
        this.functions = functions;
    }

    /** @param path null for a view that the project lacks */
    void add(View view, @Nullable String path, boolean isUnchanged) {
        String name = DatabaseDefinitions.nameOf(view);
        views.put(name, view);
        List<String> own = new ArrayList<>();
        if (!name.matches("[\\w.-]+")) {
            own.add("Its name cannot be that of a topic");
        }
        for (Routine function : functions.neededBy(view)) {
            String obstacle = functions.obstacle(function);
            if (obstacle == null) {
                var unused = functions.add(function);
            } else {
                own.add("It calls " + function.name() + ", which " + obstacle);
            }
        }
        if (!own.isEmpty()) {
            obstacles.put(name, own);
        } else if (isUnchanged && path != null) {
            unchanged.add(name);
            paths.put(name, path);
        } else {
            paths.put(
                    name,
                    path == null
                            ? files.add("views", name, texts.materialized(view))
                            : files.put(path, texts.materialized(view)));
        }
    }

    /** @param canBePlain false for a view that needs row policies */
    void run(Predicate<String> canBePlain) {
        Set<String> blocked = withReaders(obstacles.keySet());
        Set<String> pending = new TreeSet<>(views.keySet());
        pending.removeAll(blocked);
        while (!pending.isEmpty()) {
            Set<String> changing = plan(pending);
            changing.removeIf(name -> plain.contains(name) || unchanged.contains(name) || !canBePlain.test(name));
            // What a reader needs is known only after its inputs are settled.
            Set<String> first = new TreeSet<>(changing);
            first.removeIf(name -> inputsOf(view(name)).stream()
                    .anyMatch(input -> errors.containsKey(input) || changing.contains(input)));
            first.forEach(name -> files.put(path(name), texts.plain(view(name))));
            plain.addAll(first);
            pending = withReaders(first);
            pending.removeAll(blocked);
        }
        blocked.addAll(withReaders(errors.keySet()));
        explain(blocked);
        plain.removeAll(blocked);
        warnings.keySet().removeAll(blocked);
    }

    private View view(String name) {
        return requireNonNull(views.get(name));
    }

    String path(String name) {
        return requireNonNull(paths.get(name));
    }

    private Set<String> withReaders(Set<String> names) {
        Set<String> all = new TreeSet<>(names);
        int size;
        do {
            size = all.size();
            views.forEach((name, view) -> {
                if (inputsOf(view).stream().anyMatch(all::contains)) {
                    all.add(name);
                }
            });
        } while (all.size() > size);
        return all;
    }

    /** Returns the views that change continuously, or that may have failed because they do. */
    private Set<String> plan(Set<String> names) {
        Map<String, String> trial = new HashMap<>(files.texts());
        trial.replaceAll((path, text) -> "\n" + text); // the line of the stamp, which the positions of warnings count
        Map<String, String> byPath = new HashMap<>();
        for (String name : names) {
            String path = plain.contains(name) ? "reader_of_" + name + ProjectFiles.ENDING : path(name);
            if (plain.contains(name)) {
                trial.put(path, Readers.of(name, SqlDialect.POSTGRES));
            }
            byPath.put(path, name);
            errors.remove(name);
            warnings.remove(name);
        }
        Set<String> changing = new TreeSet<>();
        project.with(trial)
                .tryFiles(byPath.keySet(), (path, script) -> {
                    String name = requireNonNull(byPath.get(path));
                    warnings.computeIfAbsent(name, first -> new ArrayList<>())
                            .addAll(SqlWarning.aboutResults(script.warnings()));
                    if (isChanging(script)) {
                        changing.add(name);
                    }
                })
                .forEach((path, error) -> {
                    String name = requireNonNull(byPath.get(path));
                    errors.put(name, error);
                    // The binder lists what it refuses, and would refuse the same in a plain view.
                    if (error.getSuppressed().length == 0
                            && (error.getCause() instanceof FrozenClocks.Refusal
                                    || !Collections.disjoint(texts.words(view(name)), CHANGING)
                                    || !Collections.disjoint(inputsOf(view(name)), plain))) {
                        changing.add(name);
                    }
                });
        return changing;
    }

    private static boolean isChanging(PlannedScript script) {
        return script.compiled().plan().nodes().stream()
                .anyMatch(node -> node instanceof Calc calc
                        && Stream.concat(calc.projection().stream(), Stream.ofNullable(calc.condition()))
                                .anyMatch(Volatility::readsClockOrChance));
    }

    /** A view whose inputs are missing is planned without them, so that its own obstacles show too. */
    private void explain(Set<String> blocked) {
        blocked.stream()
                .filter(name -> paths.containsKey(name) && !unchanged.contains(name))
                .forEach(name -> files.remove(path(name)));
        Map<String, String> trial = new HashMap<>(files.texts());
        Map<String, String> byPath = new TreeMap<>();
        for (String name : blocked) {
            View view = view(name);
            List<String> own = obstacles.computeIfAbsent(name, first -> new ArrayList<>());
            inputsOf(view).stream().filter(blocked::contains).forEach(input -> own.add("It reads " + input));
            if (own.isEmpty()) {
                own.addAll(messages(requireNonNull(errors.get(name)), path(name), position -> true));
            } else {
                String path = "views/trial_" + byPath.size() + ProjectFiles.ENDING;
                trial.put(
                        path,
                        NewFiles.fileOf(texts.materialized(new View(
                                view.schema(),
                                "millrace_trial_" + byPath.size(),
                                view.query(),
                                view.calls(),
                                view.reads()))));
                byPath.put(path, name);
            }
        }
        project.with(trial).tryFiles(byPath.keySet(), (path, script) -> {}).forEach((path, error) -> {
            String name = requireNonNull(byPath.get(path));
            String text = requireNonNull(trial.get(path));
            List<String> known = missingNames(view(name), blocked);
            requireNonNull(obstacles.get(name))
                    .addAll(messages(
                            error, path, offset -> known.stream().noneMatch(each -> text.startsWith(each, offset))));
        });
    }

    /** As its query writes them. */
    private List<String> missingNames(View view, Set<String> blocked) {
        List<Routine> needed = functions.neededBy(view);
        boolean lacksAny = needed.stream().anyMatch(function -> functions.obstacle(function) != null);
        return Stream.concat(
                        inputsOf(view).stream()
                                .filter(blocked::contains)
                                .map(this::view)
                                .map(input -> SchemaFile.name(input.schema(), input.name())),
                        needed.stream()
                                .filter(function -> lacksAny)
                                .map(function -> SchemaFile.name(function.schema(), function.name()) + "("))
                .toList();
    }

    /** @param isNew whether an error at an offset of the view's file is not listed yet */
    private static List<String> messages(MillraceException first, String path, IntPredicate isNew) {
        return Stream.concat(
                        Stream.of(first),
                        Stream.of(first.getSuppressed())
                                .filter(SqlError.class::isInstance)
                                .map(SqlError.class::cast))
                .map(error -> Diagnostic.error(error, Diagnostic.startOf(path)))
                .filter(error -> !Path.of(error.position().file()).endsWith(path)
                        || isNew.test(error.position().offset()))
                .map(error -> {
                    Path place = Path.of(error.position().file());
                    return error.message()
                            + (place.endsWith(path)
                                    ? ""
                                    : ", in "
                                            + String.valueOf(place.getFileName())
                                                    .replaceFirst("\\.sql$", ""));
                })
                .distinct()
                .toList();
    }

    /** Those that can run, and that have a new file. */
    List<View> taken() {
        return views.keySet().stream()
                .filter(name -> !obstacles.containsKey(name) && !unchanged.contains(name))
                .map(this::view)
                .toList();
    }

    boolean isTried(String name) {
        return views.containsKey(name);
    }

    List<View> refused() {
        return obstacles.keySet().stream().map(this::view).toList();
    }

    Map<String, List<String>> obstacles() {
        return obstacles;
    }

    Set<String> plain() {
        return plain;
    }

    /** The materialized views that end with an ORDER BY. A read keeps the order of a plain view. */
    List<String> sorted() {
        return taken().stream()
                .filter(view -> ViewLineage.parse(view.query())
                        .filter(ViewTrials::isSorted)
                        .isPresent())
                .map(DatabaseDefinitions::nameOf)
                .filter(name -> !plain.contains(name))
                .toList();
    }

    private static boolean isSorted(Query query) {
        return query instanceof Query.With with
                ? isSorted(with.query())
                : query instanceof Query.Sorted sorted && (!sorted.order().isEmpty() || isSorted(sorted.query()));
    }

    List<SqlWarning> warnings() {
        return warnings.values().stream().flatMap(List::stream).distinct().toList();
    }
}
