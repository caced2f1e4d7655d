package io.millrace.connect.kafka;

import io.millrace.connect.commits.TableLayout;
import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;

/**
 * Stages the rows of a served table as columns. A committed row has to reach the topic later, so those that cannot be encoded or are too large
 * become dead letters here. Only rows that may be such are encoded to find out.
 */
final class ColumnWriter implements SinkWriter {
    /** The header of a batch, and the lengths and headers of a record. */
    static final int RECORD_OVERHEAD_BYTES = 128;

    /** JSON needs no more for a number, a time or a boolean, with the punctuation around it. */
    private static final int MAX_SCALAR_BYTES = 64;

    /** An escaped control character. */
    private static final int MAX_BYTES_PER_BYTE = 6;

    private final TableLayout layout;
    private final SinkWriter events;
    private final BooleanSupplier stagesColumns;
    private final IntSupplier maxBatchBytes;
    private final Refusals refusals;
    private final boolean isNested;
    private final long fixedBytes;
    private @Nullable StagedRows staged;
    private boolean hasEvents;

    /**
     * @param events encodes rows as a Kafka sink does
     * @param stagesColumns false if neither the log nor a table will take the columns of the next epoch; it is then encoded here, on a worker
     */
    ColumnWriter(
            TableLayout layout,
            SinkWriter events,
            BooleanSupplier stagesColumns,
            IntSupplier maxBatchBytes,
            Refusals refusals) {
        this.stagesColumns = stagesColumns;
        this.layout = layout;
        this.events = events;
        this.maxBatchBytes = maxBatchBytes;
        this.refusals = refusals;
        RowType type = layout.type();
        this.isNested = type.getChildren().stream().anyMatch(column -> !column.is(LogicalTypeFamily.PREDEFINED));
        this.fixedBytes = type.getFieldNames().stream()
                .mapToLong(name -> MAX_SCALAR_BYTES + (long) MAX_BYTES_PER_BYTE * name.length())
                .sum();
    }

    @Override
    public void write(Batch batch) {
        write(batch, row -> {});
    }

    @Override
    public void write(Batch batch, IntConsumer refused) {
        if (staged == null && (hasEvents || !stagesColumns.getAsBoolean())) {
            hasEvents = true;
            events.write(batch, refused);
            return;
        } else if (batch.size() > 1
                && (batch.size() > Limits.BATCH_ROWS || batch.sizeBytes() > 2L * Limits.BATCH_BYTES)) {
            int half = batch.size() / 2;
            write(slice(batch, 0, half), refused);
            write(slice(batch, half, batch.size()), row -> refused.accept(half + row));
            return;
        }
        StagedRows rows = staged == null ? new StagedRows(layout) : staged;
        staged = rows;
        int limit = maxBatchBytes.getAsInt() - RECORD_OVERHEAD_BYTES;
        if ((!isNested && maxRecordBytes(batch) <= limit) || isAccepted(batch, limit)) {
            rows.add(asStored(batch));
            return;
        }
        for (int row = 0; row < batch.size(); row++) {
            if (!writeChecked(slice(batch, row, row + 1), limit, rows)) {
                refused.accept(row);
            }
        }
    }

    private static Batch slice(Batch batch, int start, int end) {
        return batch.gather(IntStream.range(start, end).toArray(), end - start);
    }

    /** Key and value may both have every column. */
    private long maxRecordBytes(Batch batch) {
        long bytes = fixedBytes;
        for (Column column : batch.columns()) {
            if (column instanceof BytesColumn strings) {
                int longest = 0;
                for (int row = 0; row < strings.size(); row++) {
                    longest = Math.max(longest, strings.length(row));
                }
                bytes += (long) MAX_BYTES_PER_BYTE * longest;
            }
        }
        return 2 * bytes;
    }

    private StagedEvents encode(Batch batch) {
        events.write(batch);
        return (StagedEvents) Objects.requireNonNull(events.stage());
    }

    private boolean isAccepted(Batch batch, int limit) {
        try (StagedEvents encoded = encode(batch)) {
            for (ProducerRecord<byte[], byte[]> event : encoded) {
                if (StagedEvents.size(event) > limit) {
                    return false;
                }
            }
            return encoded.refused().isEmpty();
        }
    }

    /** Returns whether the row was accepted. */
    private boolean writeChecked(Batch row, int limit, StagedRows rows) {
        if (isAccepted(row, limit)) {
            rows.add(asStored(row));
            return true;
        }
        // The previous row of the key must not pass for the current one.
        Batch deletion = layout.deletionOf(row);
        boolean deletes = layout.hasKey() && isAccepted(deletion, limit);
        if (deletes) {
            rows.add(asStored(deletion));
        }
        rows.refuse(letterFor(row), deletes);
        return false;
    }

    private DeadLetter letterFor(Batch row) {
        try (StagedEvents encoded = encode(row)) {
            if (!encoded.refused().isEmpty()) {
                return encoded.refused().get(0);
            }
            return tooLarge(encoded.iterator().next(), refusals);
        }
    }

    static DeadLetter tooLarge(ProducerRecord<byte[], byte[]> event, Refusals refusals) {
        String reason = "Its " + StagedEvents.size(event) + " bytes are more than the topic takes.";
        return refusals.letter(event, new RecordTooLargeException(reason));
    }

    /** Nested values as they come back from the log, so that tables and topics get the same ones. */
    private Batch asStored(Batch batch) {
        if (!isNested) {
            return batch;
        }
        try {
            DataOutputSerializer out = new DataOutputSerializer(1024);
            layout.writeRows(batch, out);
            return layout.readRows(new DataInputDeserializer(out.getSharedBuffer(), 0, out.length()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public @Nullable StagedOutput stage() {
        StagedOutput rows = hasEvents ? events.stage() : staged;
        staged = null;
        hasEvents = false;
        return rows;
    }

    @Override
    public void close() {
        if (staged != null) {
            staged.close();
        }
        events.close();
    }
}
