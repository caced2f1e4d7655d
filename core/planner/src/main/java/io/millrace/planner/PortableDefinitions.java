package io.millrace.planner;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * {@link ReadDefinitions} as statements in PostgreSQL's dialect, by name. Replicas receive them as JSON, so the components are a stored format.
 *
 * @param types for each, its {@code CREATE} and the statements that alter it
 * @param otherFunctions the names of the functions that only the project's own server can call
 */
public record PortableDefinitions(
        Map<String, List<String>> types,
        Map<String, String> views,
        Map<String, String> functions,
        Set<String> otherFunctions) {
    public static final PortableDefinitions NONE = new PortableDefinitions(Map.of(), Map.of(), Map.of(), Set.of());

    public PortableDefinitions {
        types = Map.copyOf(types);
        views = Map.copyOf(views);
        functions = Map.copyOf(functions);
        otherFunctions = Set.copyOf(otherFunctions);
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
                others);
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
        return new PortableDefinitions(types, rest, functions, otherFunctions);
    }

    /** It accepts only types, views and SQL functions, and ignores any other statement, so the texts need not be trusted. */
    public ReadDefinitions parse() {
        return new ParsedDefinitions(this);
    }
}
