package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.debezium.time.Interval;
import io.debezium.time.MicroDuration;
import io.millrace.base.Json;
import io.millrace.connect.cdc.SourceTable.RowIdentity;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.format.ByteSink;
import io.millrace.data.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * Changes of a table as the newest state of each key: its row, or nothing when it was deleted. So it does not matter how much of the
 * old row the database tells, and the log stays as large as the table.
 */
final class ChangeRecords {
    static final String DATABASE = "database_name";
    static final String SCHEMA = "schema_name";
    static final String TABLE = "table_name";

    /** What Debezium gives for a long value that PostgreSQL left out of its log, because the update did not touch it. */
    static final String UNAVAILABLE = "__debezium_unavailable_value";

    /** That as text, as bytes, and as an hstore. */
    private static final List<JsonNode> PLACEHOLDERS = List.of(
            TextNode.valueOf(UNAVAILABLE),
            BinaryNode.valueOf(UNAVAILABLE.getBytes(StandardCharsets.UTF_8)),
            TextNode.valueOf("{\"" + UNAVAILABLE + "\":\"" + UNAVAILABLE + "\"}"));

    private static final int DIGEST_BYTES = 18;

    /** Leaves room for the key and the headers. */
    static final int MAX_ROW_BYTES = Limits.MAX_EVENT_BYTES - (64 << 10);

    /** The columns with METADATA, as in Flink CDC, by Debezium's names for them in {@code source}. */
    private static final Map<String, String> METADATA = Map.of("db", DATABASE, "schema", SCHEMA, "table", TABLE);

    private static final ObjectMapper JSON = Json.mapper();

    private static final Pattern INTERVAL =
            Pattern.compile("P(-?\\d+)Y(-?\\d+)M(-?\\d+)DT(-?\\d+)H(-?\\d+)M(-?[\\d.]+)S");

    private static final DatabaseJson FORM = new DatabaseJson();

    private final Catalog catalog;

    /** Null if no values are omitted, or the rows are those of a backfill, which may be newer than the log. */
    private final @Nullable RecentRows recent;

    private final StreamState state;
    private final ByteSink buffer = new ByteSink();

    /** Those of the last event. Most events share them, which spares their copies and their comparison. */
    private Map<String, String> lastHeaders = Map.of();

    ChangeRecords(Catalog catalog, StreamState state, boolean isOfLog) {
        this.state = state;
        this.catalog = catalog;
        this.recent = isOfLog && catalog.omitsValues() ? new RecentRows() : null;
    }

    static Set<String> metadata() {
        return Set.copyOf(METADATA.values());
    }

    /** To be called when rows change by other means than the changes that pass here. */
    void forgetRows() {
        if (recent != null) {
            recent.clear();
        }
    }

    /** The events for a row that was copied or changed: two if its key has changed, and none if it lacks a column of the key. */
    List<FeedEvent> events(StreamTable table, Struct change) throws IOException, SQLException, InterruptedException {
        Struct before = change.getStruct("before");
        Struct after = change.getStruct("after");
        if (table.keyless != null) {
            return List.of(byContent(table, change, after));
        }
        ObjectNode key = after == null ? null : key(table, after);
        ObjectNode oldKey = before == null ? null : key(table, before);
        List<FeedEvent> events = new ArrayList<>(2);
        if (oldKey != null && !oldKey.equals(key)) {
            events.add(event(table, change, bytes(oldKey), null));
        }
        if (after != null && key != null) {
            byte[] keyBytes = bytes(key);
            ObjectNode row = JSON.createObjectNode();
            for (Field column : after.schema().fields()) {
                if (table.keeps(column.name())) {
                    row.set(column.name(), value(table, after, column));
                }
            }

            boolean isOfLog = !change.getString("op").equals("r");
            if (!isOfLog || !catalog.omitsValues() || complete(table, change, key, keyBytes, row)) {
                FeedEvent event = event(table, change, keyBytes, bytes(table, row));
                events.add(table.withColumnsOf(row, event));
            }
        }
        return events;
    }

    /** The old or new row of a change for {@link KeylessRows}. Columns that were added since the copy do not count. */
    FeedEvent byContent(StreamTable table, Struct change, Struct values) throws IOException {
        Struct before = change.getStruct("before");
        ObjectNode row = JSON.createObjectNode();
        for (String name :
                new TreeSet<>(Objects.requireNonNull(table.schema).columns().keySet())) {
            Field column = values.schema().field(name);
            if (column != null) {
                JsonNode value = value(table, values, column);
                row.set(name, before != null && PLACEHOLDERS.contains(value) ? value(table, before, column) : value);
            }
        }

        byte[] bytes = bytes(row);
        return describe(table, change, digest(table(change.getStruct("source")), bytes), bytes);
    }

    /** Identifies a row of a table without a key. */
    static byte[] digest(String source, byte[] row) {
        MessageDigest digest = DigestUtils.getSha256Digest();
        digest.update(source.getBytes(StandardCharsets.UTF_8));
        return Base64.getUrlEncoder().encode(Arrays.copyOf(digest.digest(row), DIGEST_BYTES));
    }

    /** Like {@link #events}, for a table whose key is not unique within a transaction. */
    void count(StreamTable table, Struct change, RowIdentity identity, NetChanges net)
            throws IOException, SQLException, InterruptedException {
        Struct after = change.getStruct("after");
        // PostgreSQL leaves the old row out of an update that keeps the replica identity.
        Struct before =
                change.get("before") == null && change.getString("op").equals("u") ? after : change.getStruct("before");
        List<FeedEvent> events = events(table, change);
        ObjectNode oldKey = before == null ? null : key(table, before);
        if (before != null && oldKey != null) {
            net.add(rowId(table, change, before, identity), -1, describe(table, change, bytes(oldKey), null));
        }
        for (FeedEvent event : events) {
            if (after != null && event.value() != null) {
                net.add(rowId(table, change, after, identity), 1, event);
            }
        }
    }

    /** Tells apart the rows that have one key: it is the same when a row is added and when it is removed. */
    private String rowId(StreamTable table, Struct change, Struct row, RowIdentity identity) throws IOException {
        String name = table(change.getStruct("source"));
        if (identity.isDeclaredKey()) {
            return name;
        }
        ObjectNode values = JSON.createObjectNode();
        for (Field column : row.schema().fields()) {
            if (identity.columns().isEmpty() || identity.columns().contains(column.name())) {
                values.set(column.name(), value(table, row, column));
            }
        }
        return name + " " + UUID.nameUUIDFromBytes(bytes(values));
    }

    private FeedEvent event(StreamTable table, Struct change, byte[] key, byte @Nullable [] row) {
        if (recent != null) {
            recent.put(table.topic, key, row);
        }
        return describe(table, change, key, row);
    }

    private FeedEvent describe(StreamTable table, Struct change, byte[] key, byte @Nullable [] row) {
        Struct source = change.getStruct("source");
        Map<String, String> headers = table.headers();
        METADATA.forEach((name, header) -> {
            String text = text(source, name);
            if (text != null) {
                headers.put(header, text);
            }
        });

        lastHeaders = headers.equals(lastHeaders) ? lastHeaders : Map.copyOf(headers);
        return new FeedEvent(key, row, timeMillis(change), lastHeaders);
    }

    private @Nullable ObjectNode key(StreamTable table, Struct row) {
        ObjectNode key = JSON.createObjectNode();
        for (String name : table.selection.key()) {
            Field column = row.schema().field(name);
            if (column == null) {
                return null;
            }
            key.set(name, value(table, row, column));
        }
        return key;
    }

    private static JsonNode value(StreamTable table, Struct row, Field column) {
        return value(row, column, table.inspection != null && table.inspection.hasNumericIntervals());
    }

    static JsonNode value(Struct row, Field column, boolean hasNumericIntervals) {
        Object value = row.getWithoutDefault(column.name());
        if (value != null && Interval.SCHEMA_NAME.equals(column.schema().name()) && hasNumericIntervals) {
            return micros(value.toString());
        }
        return FORM.of(column.schema(), value);
    }

    /** As Debezium computes it; its own setting would apply to all tables of the stream. */
    private static JsonNode micros(String interval) {
        Matcher parts = INTERVAL.matcher(interval);
        if (!parts.matches()) {
            return TextNode.valueOf(interval);
        }
        return LongNode.valueOf(MicroDuration.durationMicros(
                Integer.parseInt(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                Integer.parseInt(parts.group(4)),
                Integer.parseInt(parts.group(5)),
                Double.parseDouble(parts.group(6)),
                MicroDuration.DAYS_PER_MONTH_AVG));
    }

    /** When a change was made or a row was copied, by the database's clock. */
    static long timeMillis(Struct change) {
        Struct source = change.getStruct("source");
        Long time = source.getInt64("ts_ms");
        String connector = text(source, "connector");
        if (time == null || !change.getString("op").equals("r") || "postgresql".equals(connector)) {
            return time == null ? 0 : time;
        }
        // The copy's session is in UTC, but MariaDB's driver has taken its CURRENT_TIMESTAMP for a time in the JVM's
        // zone.
        long millis =
                time + ("mariadb".equals(connector) ? TimeZone.getDefault().getOffset(time) : 0);
        // The binary log counts whole seconds, and a change must not seem older than the row that it replaces.
        return millis - Math.floorMod(millis, TimeUnit.SECONDS.toMillis(1));
    }

    /** Fills in the declared values that the log left out; returns false if the row no longer exists, so that its deletion follows. */
    private boolean complete(StreamTable table, Struct change, ObjectNode key, byte[] keyBytes, ObjectNode row)
            throws IOException, SQLException, InterruptedException {
        List<String> missing = new ArrayList<>();
        for (Map.Entry<String, JsonNode> column : row.properties()) {
            if (PLACEHOLDERS.contains(column.getValue())) {
                missing.add(column.getKey());
            }
        }
        if (missing.isEmpty()) {
            return true;
        }
        Set<String> declared =
                missing.stream().filter(table::needs).filter(table::hasColumn).collect(Collectors.toSet());
        omit(table, row, column -> missing.contains(column) && !declared.contains(column));
        missing.retainAll(declared);
        byte[] previous = recent == null || missing.isEmpty() ? null : recent.get(table.topic, keyBytes);
        if (previous == null && recent != null && !missing.isEmpty() && keepsKey(table, change, key)) {
            previous = table.largeRows.get(keyBytes, state);
        }
        if (previous != null) {
            JsonNode known = JSON.readTree(previous);
            missing.stream().filter(known::has).forEach(column -> row.set(column, known.get(column)));
            missing.removeIf(known::has);
        }
        Catalog.Completion found = missing.isEmpty()
                ? Catalog.Completion.EXACT
                : catalog.complete(change.getStruct("source"), key, row, missing);
        if (found != Catalog.Completion.EXACT) {
            table.mayBeAhead(missing);
        }
        if (found == Catalog.Completion.ROW_IS_GONE && missing.stream().allMatch(table::isAdding)) {
            row.remove(missing); // the readers of the other columns need this change
            return true;
        }
        return found != Catalog.Completion.ROW_IS_GONE;
    }

    /** Debezium gives a change of the primary key as a deletion and an insertion. */
    private boolean keepsKey(StreamTable table, Struct change, ObjectNode key) {
        Struct before = change.getStruct("before");
        return change.getString("op").equals("u") && (before == null || key.equals(key(table, before)));
    }

    private byte[] bytes(ObjectNode row) throws IOException {
        buffer.clear();
        NodeBytes.write(row, buffer);
        return buffer.toByteArray();
    }

    private byte[] bytes(StreamTable table, ObjectNode row) throws IOException {
        byte[] whole = bytes(row);
        if (whole.length <= MAX_ROW_BYTES) {
            return whole;
        }
        omit(table, row, column -> row.has(column) && !table.selection.columns().contains(column));
        return bytes(row);
    }

    private static void omit(StreamTable table, ObjectNode row, Predicate<String> columns) {
        table.forget(columns);
        row.properties().removeIf(column -> columns.test(column.getKey()));
    }

    /** The table that an event is of, named as by {@link #table(Struct)}. */
    static String table(Map<String, String> headers) {
        return headers.getOrDefault(SCHEMA, headers.get(DATABASE)) + "." + headers.get(TABLE);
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

    /** The key of a copied row in SQL, one value a column; null if it cannot be written so. */
    @Nullable
    List<String> sqlKey(StreamTable table, Struct row, SqlDialect dialect) {
        List<String> key = new ArrayList<>();
        for (String column : table.selection.key()) {
            Field field = row.schema().field(column);
            Map<String, String> parameters =
                    field == null ? null : field.schema().parameters();
            String type = parameters == null ? null : parameters.get("__debezium.source.column.type");
            String value = field == null ? null : dialect.of(type, FORM.of(field.schema(), row.get(column)));
            if (value == null) {
                return null;
            }
            key.add(value);
        }
        return key;
    }
}
