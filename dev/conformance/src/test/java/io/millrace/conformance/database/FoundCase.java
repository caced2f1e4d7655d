package io.millrace.conformance.database;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * A query that once gave another table than a database, with the streams over which it did, as a file of lines:
 *
 * <pre>
 * # what it shows
 * SELECT …
 * items 0 +U ["1","a",null,"0.05","true"]
 * </pre>
 *
 * <p>A change begins with its table and its row's number in it; values are JSON texts in the order of {@link InputTables}.
 */
record FoundCase(String sql, List<TableData> data) {
    private static final ObjectMapper JSON = new ObjectMapper();

    FoundCase {
        data = List.copyOf(data);
    }

    String text(String comment) {
        StringBuilder text = new StringBuilder();
        comment.lines().forEach(line -> text.append("# ").append(line).append('\n'));
        text.append(sql).append('\n');
        for (TableData table : data) {
            for (Change change : table.changes()) {
                text.append("%s %d %s %s\n"
                        .formatted(
                                table.table().name(),
                                change.entity(),
                                change.kind().shortString(),
                                json(change.values())));
            }
        }
        return text.toString();
    }

    private static String json(List<@Nullable Object> values) {
        try {
            return JSON.writeValueAsString(values.stream()
                    .map(value -> value == null ? null : value.toString())
                    .toList());
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(values.toString(), e);
        }
    }

    static FoundCase parse(String text) {
        List<String> query = new ArrayList<>();
        Map<InputTable, List<Change>> changes = new LinkedHashMap<>();
        InputTables.ALL.forEach(table -> changes.put(table, new ArrayList<>()));
        for (String line : text.lines().toList()) {
            String[] words = line.split(" ", 4);
            InputTable table = InputTables.ALL.stream()
                    .filter(input -> input.name().equals(words[0]) && words.length == 4)
                    .findFirst()
                    .orElse(null);
            if (table != null) {
                changes.get(table).add(change(table, words));
            } else if (!line.startsWith("#")) {
                query.add(line);
            }
        }
        List<TableData> data = new ArrayList<>();
        changes.forEach((table, ofTable) -> data.add(new TableData(table, ofTable)));
        return new FoundCase(String.join("\n", query), data);
    }

    private static Change change(InputTable table, String[] words) {
        RowKind kind = Arrays.stream(RowKind.values())
                .filter(other -> other.shortString().equals(words[2]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no kind of change: " + words[2]));
        try {
            String[] texts = JSON.readValue(words[3], String[].class);
            List<@Nullable Object> values = new ArrayList<>();
            for (int i = 0; i < texts.length; i++) {
                values.add(texts[i] == null ? null : value(table.fields().get(i).type(), texts[i]));
            }
            return new Change(Integer.parseInt(words[1]), kind, values);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(words[3], e);
        }
    }

    private static Object value(String type, String text) {
        return switch (type) {
            case Field.INT -> Integer.valueOf(text);
            case Field.BIGINT -> Long.valueOf(text);
            case Field.DOUBLE -> Double.valueOf(text);
            case Field.DECIMAL -> new BigDecimal(text);
            case Field.BOOLEAN -> Boolean.valueOf(text);
            case Field.TIMESTAMP -> LocalDateTime.parse(text);
            default -> text;
        };
    }
}
