package io.millrace.serve.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.data.NearestName;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of a look-up of features.
 *
 * @param keys objects with a value for each key column of the tables
 */
record FeatureRequest(List<Wanted> tables, JsonNode keys) {
    static final int MAX_BYTES = 1 << 20;

    /** Keys times tables. */
    private static final int MAX_LOOKUPS = 10_000;

    private static final String EXAMPLE = "Send for example {\"tables\": [\"cards\"], \"keys\": [{\"card\": 7}]}.";

    /**
     * What is wanted of one table.
     *
     * @param columns none: all
     * @param key the fields of a key that hold the primary key; none: those named as its columns
     * @param timeColumn what the age counts from; null: from when the row was written
     */
    record Wanted(
            String name,
            List<String> columns,
            List<String> key,
            @Nullable String timeColumn,
            long maxAgeMillis) {}

    static FeatureRequest parse(byte[] body) throws IOException {
        JsonNode json;
        try {
            json = ExactJson.MAPPER.readTree(body);
        } catch (JsonProcessingException e) {
            throw malformed("The body is not valid JSON: " + e.getOriginalMessage());
        }
        checkFields(json, List.of("tables", "keys"));
        JsonNode tables = json.path("tables");
        JsonNode keys = json.path("keys");
        if (!tables.isArray() || tables.isEmpty() || !keys.isArray()) {
            throw malformed("The body needs the arrays 'tables', with at least one entry, and 'keys'.");
        }
        if ((long) tables.size() * keys.size() > MAX_LOOKUPS) {
            throw new ApiException(
                    413,
                    "too_many_keys",
                    "The number of keys times the number of tables must not exceed " + MAX_LOOKUPS + ".",
                    "Split it into several requests.");
        }
        Map<String, Wanted> wanted = new LinkedHashMap<>();
        for (JsonNode table : tables) {
            Wanted one = wanted(table);
            if (wanted.put(one.name(), one) != null) {
                throw malformed("Table '" + one.name() + "' is listed twice.");
            }
        }
        return new FeatureRequest(List.copyOf(wanted.values()), keys);
    }

    private static Wanted wanted(JsonNode table) {
        checkFields(table, List.of("name", "columns", "key", "timeColumn", "maxAgeMillis"));
        JsonNode maxAge = table.path("maxAgeMillis");
        if (!maxAge.isMissingNode()
                && !(maxAge.isIntegralNumber() && maxAge.canConvertToLong() && maxAge.asLong() >= 0)) {
            throw malformed("'maxAgeMillis' takes a whole number, 0 or more.");
        }
        return new Wanted(
                text(table.isObject() ? table.path("name") : table, "tables"),
                texts(table, "columns"),
                texts(table, "key"),
                table.has("timeColumn") ? text(table.get("timeColumn"), "timeColumn") : null,
                maxAge.asLong(Long.MAX_VALUE));
    }

    private static List<String> texts(JsonNode table, String field) {
        if (table.has(field) && !table.get(field).isArray()) {
            throw malformed("'" + field + "' takes an array of names.");
        }
        return table.path(field).valueStream().map(name -> text(name, field)).toList();
    }

    private static String text(JsonNode name, String field) {
        if (!name.isTextual()) {
            throw malformed("A name in '" + field + "' is missing or not a string.");
        }
        return name.asText();
    }

    private static void checkFields(JsonNode object, List<String> known) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!known.contains(field.getKey())) {
                throw new ApiException(
                        400,
                        "malformed_body",
                        "There is no field '" + field.getKey() + "'.",
                        NearestName.hint(field.getKey(), known, EXAMPLE));
            }
        }
    }

    private static ApiException malformed(String message) {
        return new ApiException(400, "malformed_body", message, EXAMPLE);
    }
}
