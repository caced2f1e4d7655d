package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.LongColumn;
import io.millrace.state.DoubleStateColumn;
import io.millrace.state.FloatStateColumn;
import io.millrace.state.StateColumn;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * {@code RANK} and {@code DENSE_RANK} of the row that came last, over rows in the order of their sort key, which is what they
 * are called with: rows of the same key have the same rank.
 */
final class RankAccumulators extends Accumulators {
    private final boolean isDense;

    /** By group: rows, the rank of the last one, and its sort key. */
    private long[] counts = {};

    private long[] ranks = {};
    private final List<StateColumn> keys;

    RankAccumulators(boolean isDense, List<LogicalType> keyTypes) {
        super(Stream.concat(
                        Stream.of(new BigIntType(), new BigIntType()),
                        keyTypes.stream().map(type -> type.copy(true)))
                .toArray(LogicalType[]::new));
        this.isDense = isDense;
        this.keys =
                keyTypes.stream().map(type -> StateColumn.of(type.copy(true))).toList();
    }

    @Override
    void resize(int newCapacity) {
        int oldCapacity = counts.length;
        counts = Arrays.copyOf(counts, newCapacity);
        ranks = Arrays.copyOf(ranks, newCapacity);
        for (StateColumn key : keys) {
            key.ensureCapacity(newCapacity);
            for (int slot = oldCapacity; slot < newCapacity; slot++) {
                key.setNull(slot);
            }
        }
    }

    @Override
    void reset(int slot) {
        counts[slot] = 0;
        ranks[slot] = 0;
        keys.forEach(key -> key.setNull(slot));
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int row = 0; row < count; row++) {
            int slot = slots[row];
            boolean isNew = counts[slot]++ == 0 || !hasKey(slot, arguments, row);
            if (isNew) {
                ranks[slot] = isDense ? ranks[slot] + 1 : counts[slot];
                setKey(slot, arguments, row);
            }
        }
    }

    private boolean hasKey(int slot, Column[] columns, int row) {
        for (int i = 0; i < keys.size(); i++) {
            if (!keys.get(i).valueEquals(slot, columns[i], row) && !areZeros(keys.get(i), slot, columns[i], row)) {
                return false;
            }
        }
        return true;
    }

    /** 0 and -0 have different bits, but one rank. */
    private static boolean areZeros(StateColumn key, int slot, Column column, int row) {
        if (key.isNull(slot) || column.isNull(row)) {
            return false;
        }
        return column instanceof DoubleColumn doubles
                ? doubles.get(row) == ((DoubleStateColumn) key).get(slot)
                : column instanceof FloatColumn floats && floats.get(row) == ((FloatStateColumn) key).get(slot);
    }

    private void setKey(int slot, Column[] columns, int row) {
        for (int i = 0; i < keys.size(); i++) {
            keys.get(i).set(slot, columns[i], row);
        }
    }

    /** Ranks of different rows do not add up: a slot without rows takes over the state. */
    @Override
    void merge(Column[] accumulators, int[] slots, int count) {
        Column[] others = Arrays.copyOfRange(accumulators, 2, accumulators.length);
        for (int row = 0; row < count; row++) {
            int slot = slots[row];
            counts[slot] = ((LongColumn) accumulators[0]).get(row);
            ranks[slot] = ((LongColumn) accumulators[1]).get(row);
            setKey(slot, others, row);
        }
    }

    @Override
    Column result(int[] slots, int count) {
        return gather(ranks, slots, count);
    }

    private static Column gather(long[] values, int[] slots, int count) {
        long[] gathered = new long[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = values[slots[i]];
        }
        return new LongColumn(gathered, null, count);
    }

    @Override
    Column[] accumulatorColumns(int[] slots, int count) {
        Column[] columns = new Column[2 + keys.size()];
        columns[0] = gather(counts, slots, count);
        columns[1] = gather(ranks, slots, count);
        for (int i = 0; i < keys.size(); i++) {
            columns[2 + i] = keys.get(i).gather(slots, count);
        }
        return columns;
    }

    @Override
    long sizeBytes() {
        return 2L * Long.BYTES * counts.length
                + keys.stream().mapToLong(StateColumn::sizeBytes).sum();
    }
}
