package io.millrace.connect.cdc;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/** What one of Debezium's records is. */
enum RecordKind {
    BEGIN,
    END,
    HEARTBEAT,
    /** A row that was copied, inserted, updated or deleted. */
    ROW,
    TRUNCATE,
    DDL,
    /** A copy has stopped reading one of its tables. */
    TABLE_END,
    /** Follows the last row of a copy. */
    COPY_END,
    OTHER;

    static RecordKind of(SourceRecord record) {
        if (!(record.value() instanceof Struct value)) {
            return OTHER;
        }
        Schema schema = value.schema();
        if (schema.field("op") != null) {
            return switch (value.getString("op")) {
                case "r", "c", "u", "d" -> ROW;
                case "t" -> TRUNCATE;
                default -> OTHER;
            };
        } else if (schema.field("status") != null) {
            return value.getString("status").equals("BEGIN") ? BEGIN : END;
        } else if (schema.field("ddl") != null) {
            return DDL;
        } else if (schema.field("aggregate_type") != null) {
            return switch (value.getString("aggregate_type") + " " + value.getString("type")) {
                case "Initial Snapshot TABLE_SCAN_COMPLETED" -> TABLE_END;
                case "Initial Snapshot COMPLETED" -> COPY_END;
                default -> OTHER;
            };
        }
        return schema.fields().size() == 1 && schema.field("ts_ms") != null ? HEARTBEAT : OTHER;
    }
}
