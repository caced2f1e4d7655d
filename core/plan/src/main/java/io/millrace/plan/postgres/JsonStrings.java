package io.millrace.plan.postgres;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.types.logical.LogicalType;

/** The tables whose JSON events have the values of {@code json} and {@code jsonb} columns as strings. In all others they are nested. */
public record JsonStrings(List<String> tables) {
    /** Its name among the variables of a script, and as an option of {@code SET}. */
    public static final String KEY = "millrace.json-strings";

    /** The option of a planned table whose values are nested. A stored format, as is its value. */
    public static final String NESTED = "millrace.client-types";

    private static final String NESTED_VALUE = "postgres";

    /** They write JSON unless a table names another format. */
    private static final Set<String> JSON_CONNECTORS = Set.of("elasticsearch", "opensearch", "redis", "webhook");

    /** Not a constant, so that a cached plan is found without loading a class of Flink. */
    public static ConfigOption<String> option() {
        return ConfigOptions.key(KEY).stringType().defaultValue("");
    }

    public static JsonStrings of(Map<String, String> variables) {
        return parse(variables.getOrDefault(KEY, ""));
    }

    public static JsonStrings of(ReadableConfig settings) {
        return parse(settings.get(option()));
    }

    private static JsonStrings parse(String names) {
        return new JsonStrings(names.isEmpty() ? List.of() : List.of(names.split(",")));
    }

    public Map<String, String> asVariables() {
        return tables.isEmpty() ? Map.of() : Map.of(KEY, String.join(",", tables));
    }

    /** A table's options as its plan has them. */
    public Map<String, String> addTo(String table, Map<String, String> options, LogicalType columns) {
        Map<String, String> all = new LinkedHashMap<>(options);
        if (isJson(options) && hasJson(columns) && !tables.contains(table)) {
            all.put(NESTED, NESTED_VALUE);
        }
        return all;
    }

    /** Whether the format {@code json} reads or writes a table. */
    public static boolean isJson(Map<String, String> options) {
        return options.entrySet().stream()
                        .anyMatch(option -> option.getKey().matches("(key\\.|value\\.)?format")
                                && option.getValue().equals("json"))
                || JSON_CONNECTORS.contains(
                        options.getOrDefault("connector", "").replaceFirst("-\\d+$", ""));
    }

    public static boolean hasJson(LogicalType type) {
        return TextType.of(type).filter(TextType::isJson).isPresent()
                || type.getChildren().stream().anyMatch(JsonStrings::hasJson);
    }

    /** For Flink's connectors, which refuse an option that they do not know. */
    public static Map<String, String> without(Map<String, String> options) {
        Map<String, String> rest = new HashMap<>(options);
        rest.remove(NESTED);
        return rest;
    }
}
