package io.millrace.plan.postgres;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.LogicalType;

/** How clients get {@code json}, {@code jsonb} and {@code uuid}. Projects that are older than these types have clients that expect strings. */
public enum ClientTypes {
    TEXT,
    POSTGRES;

    /** Its name among the variables of a script, as an option of {@code SET}, and among the options of a planned table. */
    public static final String KEY = "millrace.client-types";

    /** They write JSON unless a table names another format. */
    private static final Set<String> JSON_CONNECTORS = Set.of("elasticsearch", "opensearch", "redis", "webhook");

    /** Not a constant, so that a cached plan is found without loading a class of Flink. */
    public static ConfigOption<ClientTypes> option() {
        return ConfigOptions.key(KEY).enumType(ClientTypes.class).defaultValue(TEXT);
    }

    public static ClientTypes of(Map<String, String> variables) {
        return POSTGRES.toString().equalsIgnoreCase(variables.get(KEY)) ? POSTGRES : TEXT;
    }

    /** What the variables of such a project include. */
    public Map<String, String> asVariables() {
        return this == TEXT ? Map.of() : Map.of(KEY, toString());
    }

    /** A table's options, with this one if it changes how the format {@code json} reads or writes the columns. */
    public Map<String, String> addTo(Map<String, String> options, LogicalType columns) {
        boolean isJson = options.entrySet().stream()
                        .anyMatch(option -> option.getKey().matches("(key\\.|value\\.)?format")
                                && option.getValue().equals("json"))
                || JSON_CONNECTORS.contains(
                        options.getOrDefault("connector", "").replaceFirst("-\\d+$", ""));
        Map<String, String> all = new LinkedHashMap<>(options);
        all.putAll(isJson && hasJson(columns) ? asVariables() : Map.of());
        return all;
    }

    /** For Flink's connectors, which refuse an option that they do not know. */
    public static Map<String, String> without(Map<String, String> options) {
        Map<String, String> rest = new HashMap<>(options);
        rest.remove(KEY);
        return rest;
    }

    private static boolean hasJson(LogicalType type) {
        return TextType.of(type).filter(TextType::isJson).isPresent()
                || type.getChildren().stream().anyMatch(ClientTypes::hasJson);
    }

    /** As it is written in settings. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
