package io.millrace.connect.cdc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.debezium.snapshot.spi.SnapshotQuery;
import io.millrace.base.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The query that copies a table: in the order of the key, so that a copy can go on behind any row. Debezium finds it by its
 * name, as a service.
 */
public final class CopyByKey implements SnapshotQuery {
    private static final String NAME = "millrace_by_key";
    private static final String KEYS = "millrace.copy.keys";
    private static final String AFTER = "millrace.copy.after";
    private static final String EXPRESSIONS = "millrace.copy.expressions";
    private static final String ONLY = "millrace.copy.only";
    private static final String CONDITION = "millrace.copy.condition";
    private static final ObjectMapper JSON = Json.mapper();

    private Map<String, List<String>> keys = Map.of();
    private Map<String, List<String>> after = Map.of();
    private Map<String, Map<String, String>> expressions = Map.of();
    private String condition = "";
    private Set<String> only = Set.of();

    /**
     * Turns a table's settings into those of a copy and nothing else.
     *
     * @param keys the key's columns, by table
     */
    static void configure(Map<String, String> config, Map<String, List<String>> keys) {
        config.put("snapshot.mode", "initial_only");
        config.put("notification.enabled.channels", "sink"); // a record then says that the copy is complete
        config.put("notification.sink.topic.name", "notes");
        config.put(DatabaseOptions.HEARTBEAT_SETTING, "0");
        DatabaseOptions.limitSnapshotMemory(config);
        config.putIfAbsent("snapshot.query.mode", "custom");
        config.putIfAbsent("snapshot.query.mode.custom.name", NAME);
        config.putIfAbsent("column.propagate.source.type", ".*"); // see SqlDialect
        config.put(KEYS, Json.text(Boolean.parseBoolean(config.get(DatabaseOptions.ORDERED_COPY)) ? keys : Map.of()));
        if (config.containsKey("schema.history.internal")) {
            config.put("schema.history.internal", "io.debezium.relational.history.MemorySchemaHistory");
            config.put("schema.history.internal.store.only.captured.tables.ddl", "true");
        }
    }

    /**
     * The settings of a copy that continues another one, if it {@linkplain #isResumable can}.
     *
     * @param after for each table that the other one has begun, the key of its last row
     */
    static Map<String, String> resumed(Map<String, String> config, Map<String, List<String>> after) {
        Map<String, String> all = new HashMap<>(config);
        all.put(AFTER, Json.text(isResumable(config) ? after : Map.of()));
        return all;
    }

    /** The settings of a {@linkplain #isResumable resumable} copy of one table, changed to read the rows with a condition in any order. */
    static Map<String, String> restricted(Map<String, String> config, String condition) {
        Map<String, String> all = new HashMap<>(config);
        all.put(CONDITION, condition);
        all.put(KEYS, Json.text(Map.of()));
        all.put(DatabaseOptions.ORDERED_COPY, "false");
        return all;
    }

    /** The setting that has expressions selected in place of some columns; by table and column, both in the database's quotes. */
    static Map<String, String> selecting(Map<String, Map<String, String>> expressions) {
        return Map.of(EXPRESSIONS, Json.text(expressions));
    }

    /** The setting that leaves out the rows that other tables add to these by inheritance. Those are copied by themselves. */
    static Map<String, String> withoutChildren(List<String> tables) {
        return Map.of(ONLY, Json.text(tables));
    }

    /** Whether a copy reads rows in the order of their key, and nothing else of its configuration decides how. */
    static boolean isResumable(Map<String, String> config) {
        return Boolean.parseBoolean(config.get(DatabaseOptions.ORDERED_COPY))
                && isUsedBy(config)
                && "1".equals(config.getOrDefault("snapshot.max.threads", "1"))
                && config.keySet().stream().noneMatch(key -> key.startsWith("snapshot.select.statement.overrides"));
    }

    /** Whether the user has not chosen another query. */
    static boolean isUsedBy(Map<String, String> config) {
        return config.getOrDefault("snapshot.query.mode", "custom").equals("custom")
                && config.getOrDefault("snapshot.query.mode.custom.name", NAME).equals(NAME);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void configure(Map<String, ?> properties) {
        condition = Objects.toString(properties.get(CONDITION), "");
        try {
            keys = JSON.readValue(properties.get(KEYS).toString(), new TypeReference<>() {});
            Object given = properties.get(EXPRESSIONS);
            expressions = given == null ? Map.of() : JSON.readValue(given.toString(), new TypeReference<>() {});
            only = JSON.readValue(Objects.toString(properties.get(ONLY), "[]"), new TypeReference<>() {});
            Object places = properties.get(AFTER);
            after = places == null ? Map.of() : JSON.readValue(places.toString(), new TypeReference<>() {});
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** @param table in the quotes of the database: {@code "public"."customers"} */
    @Override
    public Optional<String> snapshotQuery(String table, List<String> columns) {
        String quote = table.substring(0, 1);
        String name = table.substring(1, table.length() - 1)
                .replace(quote + "." + quote, ".")
                .replace(quote + quote, quote);
        List<String> quoted = keys.getOrDefault(name, List.of()).stream()
                .map(key -> table + "." + quote + key.replace(quote, quote + quote) + quote)
                .toList();
        List<String> last = after.get(name);
        String selection = last == null ? condition : after(quoted, last);
        String where = selection.isEmpty() ? "" : " WHERE " + selection;
        Map<String, String> replaced = expressions.getOrDefault(table, Map.of());
        String selected = columns.stream()
                .map(column -> replaced.containsKey(column) ? replaced.get(column) + " AS " + column : column)
                .collect(Collectors.joining(", "));
        String order = quoted.isEmpty() ? "" : " ORDER BY " + String.join(", ", quoted);
        return Optional.of(
                "SELECT " + selected + (only.contains(name) ? " FROM ONLY " : " FROM ") + table + where + order);
    }

    /** What makes a row come after another one; databases find a range of an index in it, with the bound of the first column. */
    static String after(List<String> columns, List<String> last) {
        return columns.get(0) + " >= " + last.get(0) + " AND " + behind(columns, last);
    }

    private static String behind(List<String> columns, List<String> last) {
        String greater = columns.get(0) + " > " + last.get(0);
        return columns.size() == 1
                ? greater
                : "(%s OR (%s = %s AND %s))"
                        .formatted(
                                greater,
                                columns.get(0),
                                last.get(0),
                                behind(columns.subList(1, columns.size()), last.subList(1, last.size())));
    }
}
