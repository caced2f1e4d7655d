package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** What {@code SUM}, {@code $SUM0} and {@code AVG} have in common: number of values, nulls, the layout of accumulators. */
abstract class SumAccumulators extends Accumulators {
    final SumMode mode;

    final GroupWords groups;

    /** The word with the number of values. Where a sum is merged of which the number is not known, it counts as one. */
    final int countWord;

    SumAccumulators(GroupWords groups, SumMode mode, LogicalType sumType) {
        super(mode.hasCountColumn() ? new LogicalType[] {sumType, new BigIntType()} : new LogicalType[] {sumType});
        this.mode = mode;
        this.groups = groups;
        this.countWord = groups.reserve(1);
    }

    /** Adds the sums of another instance, leaving out nulls; the number of values is not its business. */
    abstract void addSums(Column sums, int[] slots, int count);

    abstract void addSumSlots(int[] from, int[] to, int count);

    /** The sums, of the type of the accumulator; null where {@code nulls} says so. */
    abstract Column sums(int[] slots, int count, boolean @Nullable [] nulls);

    abstract Column averages(int[] slots, int count, boolean @Nullable [] nulls);

    @Override
    void reset(int slot) {
        groups.set(slot, countWord, 0);
    }

    @Override
    final void merge(Column[] accumulators, int[] slots, int count) {
        Column sums = accumulators[0];
        addSums(sums, slots, count);
        if (mode.hasCountColumn()) {
            long[] others = ((LongColumn) accumulators[1]).values();
            for (int i = 0; i < count; i++) {
                groups.add(slots[i], countWord, others[i]);
            }
        } else {
            for (int i = 0; i < count; i++) {
                groups.add(slots[i], countWord, sums.isNull(i) ? 0 : 1);
            }
        }
    }

    @Override
    final void mergeSlots(int[] from, int[] to, int count) {
        addSumSlots(from, to, count);
        for (int i = 0; i < count; i++) {
            groups.add(to[i], countWord, groups.get(from[i], countWord));
        }
    }

    @Override
    final Column result(int[] slots, int count) {
        boolean[] nulls = mode.isNullWithoutValues() ? withoutValues(slots, count) : null;
        return mode == SumMode.AVERAGE ? averages(slots, count, nulls) : sums(slots, count, nulls);
    }

    @Override
    final Column[] accumulatorColumns(int[] slots, int count) {
        Column sums = sums(slots, count, mode == SumMode.SUM ? withoutValues(slots, count) : null);
        return mode.hasCountColumn()
                ? new Column[] {sums, new LongColumn(groups.gather(slots, countWord, count), null, count)}
                : new Column[] {sums};
    }

    private boolean @Nullable [] withoutValues(int[] slots, int count) {
        boolean[] nulls = null;
        for (int i = 0; i < count; i++) {
            if (groups.get(slots[i], countWord) == 0) {
                if (nulls == null) {
                    nulls = new boolean[count];
                }
                nulls[i] = true;
            }
        }
        return nulls;
    }
}
