package io.millrace.app.edit;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowEncoding;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.edit.UniqueValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The current rows of an editable table's topic, with all their fields, also those of removed columns.
 *
 * @param byKey the JSON of each, by that of its key
 */
public record StoredRows(Map<String, byte[]> byKey) {
    public static StoredRows read(KafkaClients clients, String topic) {
        Map<String, byte[]> rows = new LinkedHashMap<>();
        CompactedTopic.readAll(clients, topic, record -> record.value())
                .forEach((key, row) ->
                        rows.put(StandardCharsets.UTF_8.decode(key.duplicate()).toString(), row));
        return new StoredRows(rows);
    }

    /**
     * The rows under another definition. Fails as a write would if they do not meet it.
     *
     * @param values gives those of a stored row, which may ask for defaults
     */
    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of an array are nullable
    public StoredRows converted(
            TableRules rules, Function<byte[], @Nullable Object[]> values, RowExpression.Environment environment) {
        Map<String, byte[]> rows = new LinkedHashMap<>();
        Set<UniqueValue> seen = new HashSet<>();
        for (byte[] stored : byKey.values()) {
            @Nullable Object[] row = values.apply(stored);
            rules.complete(row, environment);
            rules.check(row, environment, false);
            String key = rules.encoding().keyOf(row).json();
            if (rows.put(key, rules.encoding().json(row).toString().getBytes(StandardCharsets.UTF_8)) != null) {
                throw rules.duplicate(key);
            }
            for (UniqueValue value : rules.uniqueValues(row)) {
                if (!seen.add(value)) {
                    throw value.duplicate();
                }
            }
        }
        return new StoredRows(rows);
    }

    /** Whether other rows have the same keys, and the same values in those of these columns that they have. */
    public boolean agreesWith(StoredRows other, TableDescriptor columns) {
        return byKey.keySet().equals(other.byKey.keySet())
                && byKey.entrySet().stream()
                        .allMatch(row ->
                                differences(row.getValue(), requireNonNull(other.byKey.get(row.getKey())))
                                        .keySet()
                                        .stream()
                                        .allMatch(name -> columns.column(name) == null));
    }

    /** The records that give these rows the values of others. Further fields stay. */
    public List<ProjectEdits.Change> changesTo(StoredRows wanted) {
        List<ProjectEdits.Change> changes = deletionsFor(wanted);
        wanted.byKey.forEach((key, row) -> {
            byte[] stored = byKey.get(key);
            Map<String, JsonNode> differences = stored == null ? Map.of() : differences(stored, row);
            if (stored == null || !differences.isEmpty()) {
                byte[] merged = stored == null
                        ? row
                        : ExactJson.bytes(((ObjectNode) ExactJson.tree(stored)).setAll(differences));
                changes.add(new ProjectEdits.Change(key, new String(merged, StandardCharsets.UTF_8)));
            }
        });
        return changes;
    }

    /** The records that make these rows equal to others, byte for byte. */
    public List<ProjectEdits.Change> replacementBy(StoredRows wanted) {
        List<ProjectEdits.Change> changes = deletionsFor(wanted);
        wanted.byKey.forEach((key, row) -> {
            if (!Arrays.equals(byKey.get(key), row)) {
                changes.add(new ProjectEdits.Change(key, new String(row, StandardCharsets.UTF_8)));
            }
        });
        return changes;
    }

    private List<ProjectEdits.Change> deletionsFor(StoredRows wanted) {
        return byKey.keySet().stream()
                .filter(key -> !wanted.byKey.containsKey(key))
                .map(key -> new ProjectEdits.Change(key, null))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** A missing field is NULL. */
    private static Map<String, JsonNode> differences(byte[] stored, byte[] wanted) {
        Map<String, JsonNode> differences = new LinkedHashMap<>();
        if (!Arrays.equals(stored, wanted)) {
            JsonNode old = ExactJson.tree(stored);
            ExactJson.tree(wanted).properties().stream()
                    .filter(field -> old.has(field.getKey())
                            ? !field.getValue().equals(RowEncoding::compare, old.get(field.getKey()))
                            : !field.getValue().isNull())
                    .forEach(field -> differences.put(field.getKey(), field.getValue()));
        }
        return differences;
    }

    public LongSummaryStatistics range(String column) {
        return byKey.values().stream()
                .map(row -> ExactJson.tree(row).path(column))
                .filter(JsonNode::isIntegralNumber)
                .mapToLong(JsonNode::asLong)
                .summaryStatistics();
    }
}
