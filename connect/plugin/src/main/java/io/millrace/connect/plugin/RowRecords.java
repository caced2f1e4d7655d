package io.millrace.connect.plugin;

import io.millrace.connect.TableOptions;
import io.millrace.data.Batch;
import io.millrace.data.ExternalValues;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * What a row is for a sink plugin: its value is a structure of all columns, its key one of the columns of the primary key. A row that goes
 * away is its key without a value. Of a table that has the column {@code value} alone, the value is what is in it, as when it is read.
 */
final class RowRecords {
    private static final String ONLY_COLUMN = "value";

    private final RowType type;
    private final List<String> keyColumns;
    private final Schema valueSchema;
    private final @Nullable Schema keySchema;
    private final boolean isBare;

    RowRecords(SinkRequest request, TableOptions options) {
        type = request.consumedType();
        keyColumns = request.table().primaryKey();
        valueSchema = ConnectSchemas.of(type, options);
        isBare = keyColumns.isEmpty() && type.getFieldNames().equals(List.of(ONLY_COLUMN));
        if (keyColumns.isEmpty()) {
            keySchema = null;
        } else {
            SchemaBuilder key = SchemaBuilder.struct();
            keyColumns.forEach(
                    column -> key.field(column, valueSchema.field(column).schema()));
            keySchema = key.build();
        }
    }

    SinkWriter createWriter() {
        return new Writer();
    }

    /** A row, before it has a place. */
    private record Entry(@Nullable Object key, @Nullable Object value) {}

    /** The rows of an epoch from one writer. */
    record Staged(RowRecords form, List<Entry> entries) implements StagedOutput {
        @Override
        public long rows() {
            return entries.size();
        }

        /** Adds them as records of a topic with ascending offsets. */
        void addTo(List<SinkRecord> records, String topic, long firstOffset, long timestampMillis) {
            long offset = firstOffset;
            for (Entry entry : entries) {
                records.add(form.record(entry, topic, offset++, timestampMillis));
            }
        }
    }

    private SinkRecord record(Entry entry, String topic, long offset, long timestampMillis) {
        Schema schema = isBare ? valueSchema.field(ONLY_COLUMN).schema() : valueSchema;
        return new SinkRecord(
                topic,
                0,
                keySchema,
                entry.key,
                entry.value == null && !isBare ? null : schema,
                entry.value,
                offset,
                timestampMillis,
                TimestampType.CREATE_TIME);
    }

    private final class Writer implements SinkWriter {
        private List<Entry> entries = new ArrayList<>();

        @Override
        public void write(Batch batch) {
            for (int i = 0; i < batch.size(); i++) {
                Row row = ExternalValues.row(batch, i, type);
                boolean isThere = Batch.isAddition(batch.rowKind(i));
                Struct value = (Struct) ConnectValues.of(row, valueSchema);
                entries.add(new Entry(key(value), !isThere ? null : isBare ? value.get(ONLY_COLUMN) : value));
            }
        }

        private @Nullable Struct key(Struct value) {
            if (keySchema == null) {
                return null;
            }
            Struct key = new Struct(keySchema);
            keyColumns.forEach(column -> key.put(column, value.get(column)));
            return key;
        }

        @Override
        public @Nullable StagedOutput stage() {
            if (entries.isEmpty()) {
                return null;
            }
            Staged staged = new Staged(RowRecords.this, entries);
            entries = new ArrayList<>();
            return staged;
        }
    }
}
