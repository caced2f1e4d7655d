package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.connect.feed.FeedEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Changes of a table as the newest state of each key: its row, or nothing when it was deleted. So it does not matter how much of the
 * old row the database tells, and the log stays as large as the table.
 */
final class ChangeRecords {
    /** The columns with METADATA, as in Flink CDC, by Debezium's names for them in {@code source}. */
    private static final Map<String, String> METADATA =
            Map.of("db", "database_name", "schema", "schema_name", "table", "table_name");

    private static final ObjectMapper JSON = Json.mapper();

    private final DatabaseJson form = new DatabaseJson();

    static Set<String> metadata() {
        return Set.copyOf(METADATA.values());
    }

    FeedEvent event(SourceRecord record) throws Exception {
        Struct change = (Struct) record.value();
        Struct source = change.getStruct("source");
        Struct row = change.getString("op").equals("d") ? null : change.getStruct("after");
        Map<String, String> headers = new HashMap<>();
        METADATA.forEach((name, header) -> {
            String text = text(source, name);
            if (text != null) {
                headers.put(header, text);
            }
        });
        Long time = source.getInt64("ts_ms");
        return new FeedEvent(
                bytes(record.keySchema(), record.key()),
                row == null ? null : bytes(row.schema(), row),
                time == null ? 0 : time,
                headers);
    }

    /** A table by the names that its queries have: those of schema and table, or of database and table. */
    static String table(Struct source) {
        String schema = text(source, "schema");
        return (schema == null ? text(source, "db") : schema) + "." + text(source, "table");
    }

    private static @Nullable String text(Struct source, String name) {
        Field field = source.schema().field(name);
        Object value = field == null ? null : source.get(field);
        return value == null ? null : value.toString();
    }

    /** The key of a row in SQL, one value a column; null if it cannot be written so. */
    @Nullable
    List<String> key(SourceRecord record, SqlDialect dialect) {
        Struct row = ((Struct) record.value()).getStruct("after");
        List<String> key = new ArrayList<>();
        for (Field column : record.keySchema().fields()) {
            Schema schema = row.schema().field(column.name()).schema();
            Map<String, String> parameters = schema.parameters();
            String type = parameters == null ? null : parameters.get("__debezium.source.column.type");
            String value = dialect.of(type, form.of(schema, row.get(column.name())));
            if (value == null) {
                return null;
            }
            key.add(value);
        }
        return key;
    }

    private byte[] bytes(Schema schema, Object value) throws Exception {
        return JSON.writeValueAsBytes(form.of(schema, value));
    }
}
