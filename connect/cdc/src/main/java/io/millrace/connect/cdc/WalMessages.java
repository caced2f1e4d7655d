package io.millrace.connect.cdc;

import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.relational.TableId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the messages of {@code pgoutput}, protocol version 1, into records that have the fields of Debezium's that a stream reads.
 * {@code PostgresCopyTest} compares the two. Used by one thread.
 */
final class WalMessages {
    private static final Schema HEARTBEAT =
            SchemaBuilder.struct().field("ts_ms", Schema.INT64_SCHEMA).build();
    private static final Schema TRANSACTION =
            SchemaBuilder.struct().field("status", Schema.STRING_SCHEMA).build();
    private static final Schema SOURCE = SchemaBuilder.struct()
            .field("db", Schema.STRING_SCHEMA)
            .field("schema", Schema.STRING_SCHEMA)
            .field("table", Schema.STRING_SCHEMA)
            .field("ts_ms", Schema.INT64_SCHEMA)
            .field("txId", Schema.INT64_SCHEMA)
            .build();
    private static final SourceRecord BEGIN = record(Map.of(), new Struct(TRANSACTION).put("status", "BEGIN"));
    private static final Struct END = new Struct(TRANSACTION).put("status", "END");

    /** For a message without a change of the stream's tables. It shows that the connection lives. */
    private static final SourceRecord OTHER = record(Map.of(), null);

    private final PostgresConnectorConfig config;
    private final LogValues values;
    private final String database;

    /** By OID, the tables of the stream that the server has described. */
    private final Map<Integer, Relation> relations = new HashMap<>();

    private boolean isInTransaction;
    private long commitMillis;
    private long transaction;

    private record Relation(TableId id, LogValues.Rows rows, Schema change) {}

    WalMessages(PostgresConnectorConfig config, LogValues values) {
        this.config = config;
        this.values = values;
        this.database = config.databaseName();
    }

    /** Its offset only says that the slot exists. */
    static SourceRecord heartbeat(long nowMillis) {
        return record(Map.of("lsn", 0L), new Struct(HEARTBEAT).put("ts_ms", nowMillis));
    }

    private static SourceRecord record(Map<String, ?> offset, @Nullable Struct value) {
        return new SourceRecord(Map.of(), offset, null, value == null ? null : value.schema(), value);
    }

    boolean isInTransaction() {
        return isInTransaction;
    }

    /** @param message in a heap buffer */
    List<SourceRecord> decode(ByteBuffer message) {
        byte type = message.get();
        return switch (type) {
            case 'B' -> List.of(begin(message));
            case 'C' -> List.of(commit(message));
            case 'I', 'U', 'D' -> List.of(change(type, message));
            case 'T' -> truncations(message);
            case 'R' -> List.of(describe(message));
            default -> List.of(OTHER); // a type, an origin, or a logical message
        };
    }

    private SourceRecord begin(ByteBuffer message) {
        long unusedCommitPosition = message.getLong();
        commitMillis = Math.floorDiv(message.getLong() + WalHistory.POSTGRES_EPOCH_MICROS, 1_000);
        transaction = Integer.toUnsignedLong(message.getInt());
        isInTransaction = true;
        return BEGIN;
    }

    /** Flags and the start of the commit record precede its end. */
    private SourceRecord commit(ByteBuffer message) {
        long end = message.position(message.position() + 1 + Long.BYTES).getLong();
        long micros = message.getLong() + WalHistory.POSTGRES_EPOCH_MICROS;
        isInTransaction = false;
        return record(Map.of("messageType", "COMMIT", "lsn_commit", end, "ts_usec", micros), END);
    }

    private SourceRecord describe(ByteBuffer message) {
        int oid = message.getInt();
        TableId id = new TableId(null, name(message), name(message));
        relations.remove(oid);
        if (config.getTableFilters().dataCollectionFilter().isIncluded(id)) {
            byte unusedIdentity = message.get();
            List<LogValues.Definition> columns = new ArrayList<>();
            for (int left = message.getShort(); left > 0; left--) {
                byte unusedFlags = message.get();
                columns.add(new LogValues.Definition(name(message), message.getInt(), message.getInt()));
            }
            LogValues.Rows rows = values.rows(id, columns);
            Schema change = SchemaBuilder.struct()
                    .field("op", Schema.STRING_SCHEMA)
                    .field("source", SOURCE)
                    .field("before", rows.schema())
                    .field("after", rows.schema())
                    .build();
            relations.put(oid, new Relation(id, rows, change));
        }
        return OTHER;
    }

    private static String name(ByteBuffer message) {
        int length = 0;
        while (message.get(message.position() + length) != 0) {
            length++;
        }
        String name = text(message, length);
        byte unusedTerminator = message.get();
        return name;
    }

    private static String text(ByteBuffer message, int length) {
        int start = message.position();
        message.position(start + length);
        return new String(message.array(), message.arrayOffset() + start, length, StandardCharsets.UTF_8);
    }

    /** The old row is marked K if it has only the replica identity, and O if it is whole. The new row is marked N. */
    private SourceRecord change(byte type, ByteBuffer message) {
        Relation relation = relations.get(message.getInt());
        if (relation == null) {
            return OTHER;
        }
        Struct change = newChange(relation, type == 'I' ? "c" : type == 'U' ? "u" : "d");
        @Nullable Object @Nullable [] before = null;
        while (message.hasRemaining()) {
            boolean isNew = message.get() == 'N';
            @Nullable Object[] row = row(message, relation.rows(), before);
            change.put(isNew ? "after" : "before", relation.rows().convert(row));
            before = row;
        }
        return record(Map.of(), change);
    }

    /** @param before supplies the large values that an update has not changed, if it has them */
    private static @Nullable Object[] row(
            ByteBuffer message, LogValues.Rows rows, @Nullable Object @Nullable [] before) {
        @Nullable Object[] row = new Object[message.getShort()];
        for (int column = 0; column < row.length; column++) {
            byte form = message.get();
            if (form == 't') {
                row[column] = rows.parse(column, text(message, message.getInt()));
            } else if (form == 'u') {
                row[column] = before != null && before[column] != null ? before[column] : rows.unchanged(column);
            }
        }
        return row;
    }

    private List<SourceRecord> truncations(ByteBuffer message) {
        int count = message.getInt();
        byte unusedOptions = message.get();
        List<SourceRecord> truncations = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Relation relation = relations.get(message.getInt());
            truncations.add(relation == null ? OTHER : record(Map.of(), newChange(relation, "t")));
        }
        return truncations;
    }

    private Struct newChange(Relation relation, String operation) {
        Struct source = new Struct(SOURCE)
                .put("db", database)
                .put("schema", relation.id().schema())
                .put("table", relation.id().table())
                .put("ts_ms", commitMillis)
                .put("txId", transaction);
        return new Struct(relation.change()).put("op", operation).put("source", source);
    }
}
