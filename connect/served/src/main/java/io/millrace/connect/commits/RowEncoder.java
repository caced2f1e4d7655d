package io.millrace.connect.commits;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.records.RecordEncoder;
import io.millrace.data.Batch;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.jspecify.annotations.Nullable;

/** Encodes rows as the keys and values of their table's topic. Thread-safe if the callers of the inherited methods hold its monitor. */
public final class RowEncoder implements RecordEncoder {
    private final @Nullable Encoder keys;
    private final Encoder values;
    private final ByteSink key = new ByteSink();
    private final ByteSink value = new ByteSink();

    RowEncoder(@Nullable Encoder keys, Encoder values) {
        this.keys = keys;
        this.values = values;
    }

    /** Null in a table without a primary key. */
    public synchronized byte @Nullable [] key(Batch rows, int row) {
        ByteSink encoded = encodeKey(rows, row);
        return encoded == null ? null : encoded.toByteArray();
    }

    /** Null if the row deletes its key. */
    public synchronized byte @Nullable [] value(Batch rows, int row) {
        ByteSink encoded = encodeValue(rows, row);
        return encoded == null ? null : encoded.toByteArray();
    }

    @Override
    public synchronized int[] partitions(Batch rows, int partitionCount) {
        int[] partitions = new int[rows.size()];
        for (int row = 0; row < partitions.length; row++) {
            partitions[row] = BuiltInPartitioner.partitionForKey(key(rows, row), partitionCount);
        }
        return partitions;
    }

    @Override
    public @Nullable ByteSink encodeKey(Batch rows, int row) {
        if (keys == null) {
            return null;
        }
        key.clear();
        keys.encode(rows, row, key);
        return key;
    }

    @Override
    public @Nullable ByteSink encodeValue(Batch rows, int row) {
        if (keys != null && !Batch.isAddition(rows.rowKind(row))) {
            return null;
        }
        value.clear();
        values.encode(rows, row, value);
        return value;
    }
}
