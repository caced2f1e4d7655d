package io.millrace.operators.aggregate;

import io.millrace.data.BooleanColumn;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.PhysicalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * {@code MIN} and {@code MAX} of all types that are booleans, ints or longs in memory: numbers, dates, times, short
 * decimals. Rows are only added; those taken back are ignored, as Flink does where it knows that extrema only grow.
 */
final class LongExtremumAccumulators extends Accumulators {
    private final boolean isMax;
    private final PhysicalType type;
    private final GroupWords groups;

    /** The word with the extremum; behind it one that is not zero if there is one. */
    private final int word;

    LongExtremumAccumulators(GroupWords groups, boolean isMax, LogicalType type) {
        super(type);
        this.groups = groups;
        this.word = groups.reserve(2);
        this.isMax = isMax;
        this.type = PhysicalType.of(type);
    }

    @Override
    void reset(int slot) {
        groups.set(slot, word, 0);
        groups.set(slot, word + 1, 0);
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        Column argument = arguments[0];
        boolean[] nulls = argument.nulls();
        if (argument instanceof LongColumn longs) {
            takeLongs(longs.values(), nulls, slots, rowKinds, count);
        } else if (argument instanceof IntColumn ints) {
            takeInts(ints.values(), nulls, slots, rowKinds, count);
        } else {
            takeBooleans(((BooleanColumn) argument).values(), nulls, slots, rowKinds, count);
        }
    }

    private void takeLongs(
            long[] values, boolean @Nullable [] nulls, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int i = 0; i < count; i++) {
            if ((nulls == null || !nulls[i]) && !isRetraction(rowKinds, i)) {
                take(slots[i], values[i]);
            }
        }
    }

    private void takeInts(
            int[] values, boolean @Nullable [] nulls, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int i = 0; i < count; i++) {
            if ((nulls == null || !nulls[i]) && !isRetraction(rowKinds, i)) {
                take(slots[i], values[i]);
            }
        }
    }

    private void takeBooleans(
            boolean[] values, boolean @Nullable [] nulls, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int i = 0; i < count; i++) {
            if ((nulls == null || !nulls[i]) && !isRetraction(rowKinds, i)) {
                take(slots[i], values[i] ? 1 : 0);
            }
        }
    }

    private void take(int slot, long value) {
        long[] page = groups.page(slot);
        int at = groups.start(slot) + word;
        if (page[at + 1] == 0 || (isMax ? value > page[at] : value < page[at])) {
            page[at] = value;
            page[at + 1] = 1;
        }
    }

    @Override
    void merge(Column[] accumulators, int[] slots, int count) {
        accumulate(accumulators, slots, null, count);
    }

    @Override
    void mergeSlots(int[] from, int[] to, int count) {
        for (int i = 0; i < count; i++) {
            if (groups.get(from[i], word + 1) != 0) {
                take(to[i], groups.get(from[i], word));
            }
        }
    }

    @Override
    Column result(int[] slots, int count) {
        boolean[] nulls = null;
        for (int i = 0; i < count; i++) {
            if (groups.get(slots[i], word + 1) == 0) {
                nulls = nulls == null ? new boolean[count] : nulls;
                nulls[i] = true;
            }
        }
        return switch (type) {
            case LONG -> new LongColumn(groups.gather(slots, word, count), nulls, count);
            case INT -> new IntColumn(gatherInts(slots, count), nulls, count);
            default -> new BooleanColumn(gatherBooleans(slots, count), nulls, count);
        };
    }

    private int[] gatherInts(int[] slots, int count) {
        int[] gathered = new int[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = (int) groups.get(slots[i], word);
        }
        return gathered;
    }

    private boolean[] gatherBooleans(int[] slots, int count) {
        boolean[] gathered = new boolean[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = groups.get(slots[i], word) != 0;
        }
        return gathered;
    }

    @Override
    Column[] accumulatorColumns(int[] slots, int count) {
        return new Column[] {result(slots, count)};
    }
}
