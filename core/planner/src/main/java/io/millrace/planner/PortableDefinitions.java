package io.millrace.planner;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@link ReadDefinitions} as statements in PostgreSQL's dialect, by name. Replicas receive them as JSON, so the components are a stored format.
 *
 * @param types for each, its {@code CREATE} and the statements that alter it
 * @param otherFunctions the names of the functions that only the project's own server can call
 * @param engineViews for each view that only the engine computes, its statement after those of the views and functions that it uses, in either dialect
 */
public record PortableDefinitions(
        Map<String, List<String>> types,
        Map<String, String> views,
        Map<String, String> functions,
        Set<String> otherFunctions,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<String>> engineViews) {
    public static final PortableDefinitions NONE =
            new PortableDefinitions(Map.of(), Map.of(), Map.of(), Set.of(), Map.of());

    public PortableDefinitions {
        types = Map.copyOf(types);
        views = Map.copyOf(views);
        functions = Map.copyOf(functions);
        otherFunctions = Set.copyOf(otherFunctions);
        engineViews = Map.copyOf(Objects.requireNonNullElse(engineViews, Map.of()));
    }

    /** Those of several projects. A name that they define differently is left out, so that no query gets the wrong meaning. */
    public static PortableDefinitions union(List<PortableDefinitions> all) {
        Set<String> others = new HashSet<>();
        all.forEach(each -> others.addAll(each.otherFunctions));
        Map<String, String> functions = unambiguous(all, PortableDefinitions::functions);
        functions.keySet().removeAll(others);
        all.forEach(each -> others.addAll(each.functions.keySet()));
        others.removeAll(functions.keySet());
        return new PortableDefinitions(
                unambiguous(all, PortableDefinitions::types),
                unambiguous(all, PortableDefinitions::views),
                functions,
                others,
                unambiguous(all, PortableDefinitions::engineViews));
    }

    private static <T> Map<String, T> unambiguous(
            List<PortableDefinitions> all, Function<PortableDefinitions, Map<String, T>> part) {
        Map<String, T> merged = new HashMap<>();
        all.forEach(each -> merged.putAll(part.apply(each)));
        all.forEach(each -> part.apply(each).forEach((name, text) -> {
            if (!text.equals(merged.get(name))) {
                merged.remove(name);
            }
        }));
        return merged;
    }

    public PortableDefinitions withoutViews(Set<String> names) {
        Map<String, String> rest = new HashMap<>(views);
        rest.keySet().removeAll(names);
        Map<String, List<String>> ofEngine = new HashMap<>(engineViews);
        ofEngine.keySet().removeAll(names);
        return new PortableDefinitions(types, rest, functions, otherFunctions, ofEngine);
    }

    /** It accepts only types, views and SQL functions, and ignores any other statement, so the texts need not be trusted. */
    public ReadDefinitions parse() {
        Definitions all = new Definitions();
        Stream.of(
                        new TreeMap<>(types).values().stream().map(type -> String.join(";\n", type)),
                        views.values().stream(),
                        functions.values().stream())
                .flatMap(texts -> texts)
                .forEach(text -> add(text, all));
        return new ReadDefinitions(
                all,
                Set.of(),
                Stream.concat(functions.keySet().stream(), otherFunctions.stream())
                        .collect(Collectors.toSet()));
    }

    private static void add(String text, Definitions all) {
        if (text.contains("${")) {
            return; // a reference could read a file or the environment
        }
        SqlFile file = new SqlFile("definition", text);
        try {
            List<SqlStatement> accepted = Script.asWritten(file, SqlDialect.POSTGRES).stream()
                    .filter(each -> each.dialect() == SqlDialect.POSTGRES && (each.isAboutType() || isPlainSql(each)))
                    .toList();
            all.add(new Script(List.of(file), Map.of(), accepted), true);
        } catch (SqlError e) {
            // A definition that this release cannot read is missing.
        }
    }

    public boolean hasView(String name) {
        return views.containsKey(name) || engineViews.containsKey(name);
    }

    /** The script that defines one of the {@link #engineViews}, given its tables. Empty if any statement could run code, or read anything but tables. */
    public Optional<String> engineScript(String view) {
        List<String> own = engineViews.get(view);
        if (own == null) {
            return Optional.empty();
        }
        String script = Stream.concat(new TreeMap<>(types).values().stream().flatMap(List::stream), own.stream())
                .collect(Collectors.joining(";\n"));
        try {
            SqlFile file = new SqlFile(view, script);
            ClientDdl.requirePlain(new SqlFile(view, script.replace(SqlDialect.MARK, " ")));
            List<SqlStatement> statements = Script.split(file, Map.of());
            return statements.stream().allMatch(each -> each.isAboutType() || isPlainSql(each))
                    ? Optional.of(statements.stream()
                            .map(each -> textOf(each) + ";\n")
                            .collect(Collectors.joining()))
                    : Optional.empty();
        } catch (SqlError e) {
            return Optional.empty();
        }
    }

    /** Whether it is a plain view or a SQL function that names no file. */
    static boolean isPlainSql(SqlStatement statement) {
        return (statement.kind() == StatementKind.CREATE_VIEW || statement.isSqlFunction())
                && FileName.in(statement.tokens()).isEmpty();
    }

    /** It keeps its dialect in any script. */
    static String textOf(SqlStatement statement) {
        return statement.dialect() == SqlDialect.POSTGRES ? statement.words() : statement.text();
    }
}
