package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import java.util.function.IntConsumer;
import org.apache.flink.table.types.logical.BigIntType;
import org.jspecify.annotations.Nullable;

/**
 * {@code COUNT(*)} and {@code COUNT(x)}: a BIGINT, which is its own accumulator. Over a frame that begins with the first
 * row also {@code ROW_NUMBER}.
 */
final class CountAccumulators extends Accumulators {
    private final GroupWords groups;
    private final int word;

    CountAccumulators(GroupWords groups) {
        super(new BigIntType());
        this.groups = groups;
        this.word = groups.reserve(1);
    }

    /** Number of rows of a group. */
    long count(int slot) {
        return groups.get(slot, word);
    }

    @Override
    void reset(int slot) {
        groups.set(slot, word, 0);
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        boolean[] nulls = arguments.length == 0 ? null : arguments[0].nulls();
        if (nulls == null && rowKinds == null) {
            for (int i = 0; i < count; i++) {
                groups.add(slots[i], word, 1);
            }
            return;
        }
        for (int i = 0; i < count; i++) {
            if (nulls == null || !nulls[i]) {
                groups.add(slots[i], word, sign(rowKinds, i));
            }
        }
    }

    /** Counts those of the rows whose bit at a position is set. */
    void accumulateSet(int[] bits, int position, int[] slots, byte @Nullable [] rowKinds, int count) {
        if (rowKinds == null) {
            for (int i = 0; i < count; i++) {
                groups.add(slots[i], word, bits[i] >>> position & 1);
            }
            return;
        }
        for (int i = 0; i < count; i++) {
            groups.add(slots[i], word, (long) (bits[i] >>> position & 1) * sign(rowKinds, i));
        }
    }

    @Override
    Column running(
            Column[] arguments,
            int[] slots,
            byte @Nullable [] rowKinds,
            int count,
            int[] emits,
            int emitCount,
            IntConsumer overflows) {
        boolean[] nulls = arguments.length == 0 ? null : arguments[0].nulls();
        long[] results = new long[emitCount];
        int row = 0;
        for (int i = 0; i < emitCount; i++) {
            int last = emits[i];
            for (; row <= last; row++) {
                groups.add(slots[row], word, nulls == null || !nulls[row] ? sign(rowKinds, row) : 0);
            }
            results[i] = groups.get(slots[last], word);
        }
        for (; row < count; row++) {
            groups.add(slots[row], word, nulls == null || !nulls[row] ? sign(rowKinds, row) : 0);
        }
        return new LongColumn(results, null, emitCount);
    }

    /**
     * Counts rows one after the other and tells which of them meet an existing group: a row taken back from a group
     * without rows is to be ignored, since its group was never known or is gone.
     *
     * @param kept gets the rows that count
     * @return how many these are
     */
    int countKnown(int[] slots, byte[] rowKinds, int count, int[] kept) {
        int keptCount = 0;
        for (int i = 0; i < count; i++) {
            int slot = slots[i];
            int sign = sign(rowKinds, i);
            if (sign > 0 || groups.get(slot, word) != 0) {
                groups.add(slot, word, sign);
                kept[keptCount++] = i;
            }
        }
        return keptCount;
    }

    @Override
    void merge(Column[] accumulators, int[] slots, int count) {
        long[] others = ((LongColumn) accumulators[0]).values();
        for (int i = 0; i < count; i++) {
            groups.add(slots[i], word, others[i]);
        }
    }

    @Override
    void mergeSlots(int[] from, int[] to, int count) {
        for (int i = 0; i < count; i++) {
            groups.add(to[i], word, groups.get(from[i], word));
        }
    }

    @Override
    Column result(int[] slots, int count) {
        return new LongColumn(groups.gather(slots, word, count), null, count);
    }

    @Override
    Column[] accumulatorColumns(int[] slots, int count) {
        return new Column[] {result(slots, count)};
    }
}
