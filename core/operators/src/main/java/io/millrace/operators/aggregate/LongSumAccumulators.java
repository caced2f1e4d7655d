package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import java.math.BigInteger;
import java.util.function.IntConsumer;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/**
 * Sums and averages of TINYINT, SMALLINT, INTEGER and BIGINT. A sum is a long, and its excess a multiple of 2^64, so one that leaves
 * the range of its type and comes back is not lost. An average is the sum divided by the count, truncated.
 */
final class LongSumAccumulators extends SumAccumulators {
    private static final ExactSum CARRY = ExactSum.of(BigInteger.ONE.shiftLeft(Long.SIZE));

    private final boolean checksOverflow;
    private final LogicalTypeRoot sumRoot;
    private final LogicalTypeRoot resultRoot;
    private final int sumWord;

    LongSumAccumulators(
            GroupWords groups, SumMode mode, LogicalType sumType, LogicalType resultType, boolean checksOverflow) {
        super(groups, mode, sumType);
        this.checksOverflow = checksOverflow;
        this.sumWord = groups.reserve(1);
        this.sumRoot = sumType.getTypeRoot();
        this.resultRoot = resultType.getTypeRoot();
    }

    /** The sum of a group without narrowing. */
    long sum(int slot) {
        return groups.get(slot, sumWord);
    }

    @Override
    void reset(int slot) {
        super.reset(slot);
        groups.set(slot, sumWord, 0);
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        if (arguments[0] instanceof LongColumn longs) {
            addLongs(longs.values(), longs.nulls(), slots, rowKinds, count);
        } else {
            IntColumn ints = (IntColumn) arguments[0];
            addInts(ints.values(), ints.nulls(), slots, rowKinds, count);
        }
    }

    private void addLongs(
            long[] values, boolean @Nullable [] nulls, int[] slots, byte @Nullable [] rowKinds, int count) {
        if (nulls == null && rowKinds == null) {
            for (int i = 0; i < count; i++) {
                long[] page = groups.page(slots[i]);
                int start = groups.start(slots[i]);
                page[start + sumWord] = plus(slots[i], page[start + sumWord], values[i]);
                page[start + countWord]++;
            }
            return;
        }
        for (int i = 0; i < count; i++) {
            if (nulls == null || !nulls[i]) {
                add(slots[i], values[i], sign(rowKinds, i));
            }
        }
    }

    private void addInts(int[] values, boolean @Nullable [] nulls, int[] slots, byte @Nullable [] rowKinds, int count) {
        if (nulls == null && rowKinds == null) {
            for (int i = 0; i < count; i++) {
                long[] page = groups.page(slots[i]);
                int start = groups.start(slots[i]);
                page[start + sumWord] = plus(slots[i], page[start + sumWord], values[i]);
                page[start + countWord]++;
            }
            return;
        }
        for (int i = 0; i < count; i++) {
            if (nulls == null || !nulls[i]) {
                add(slots[i], values[i], sign(rowKinds, i));
            }
        }
    }

    private void add(int slot, long value, int sign) {
        if (sign < 0 && value == Long.MIN_VALUE) {
            addRemainder(slot, ExactSum.of(value).inverse());
        } else {
            addToSum(slot, sign * value);
        }
        groups.add(slot, countWord, sign);
    }

    private void addToSum(int slot, long value) {
        groups.set(slot, sumWord, plus(slot, sum(slot), value));
    }

    /** The low bits of a group's new sum; a carry goes to its excess. */
    private long plus(int slot, long sum, long value) {
        long result = sum + value;
        if (((sum ^ result) & (value ^ result)) < 0) {
            setExcess(slot, excess(slot).plus(value < 0 ? CARRY.inverse() : CARRY));
        }
        return result;
    }

    @Override
    BigInteger exact(int slot) {
        return excess(slot).toBigInteger().add(BigInteger.valueOf(sum(slot)));
    }

    @Override
    boolean canOverflow() {
        return checksOverflow && mode != SumMode.AVERAGE;
    }

    @Override
    boolean overflows(int slot) {
        return canOverflow() && (hasExcess(slot) || narrow(sum(slot), resultRoot) != sum(slot));
    }

    @Override
    ExactSum remainder(int slot) {
        long narrowed = narrow(sum(slot), sumRoot);
        return narrowed == sum(slot) ? excess(slot) : ExactSum.of(exact(slot).subtract(BigInteger.valueOf(narrowed)));
    }

    @Override
    @Nullable
    Column running(
            Column[] arguments,
            int[] slots,
            byte @Nullable [] rowKinds,
            int count,
            int[] emits,
            int emitCount,
            IntConsumer overflows) {
        if (mode == SumMode.AVERAGE) {
            return null;
        }
        long[] results = new long[emitCount];
        boolean[] withoutValues = new boolean[emitCount];
        boolean isAnyNull = false;
        int row = 0;
        for (int i = 0; i < emitCount; i++) {
            for (; row <= emits[i]; row++) {
                add(arguments[0], row, slots[row], rowKinds);
            }
            int slot = slots[emits[i]];
            results[i] = groups.get(slot, sumWord);
            withoutValues[i] = mode.isNullWithoutValues() && groups.get(slot, countWord) == 0;
            if (overflows(slot)) {
                overflows.accept(i);
                withoutValues[i] = true;
            }
            isAnyNull |= withoutValues[i];
        }
        for (; row < count; row++) {
            add(arguments[0], row, slots[row], rowKinds);
        }
        return narrow(results, isAnyNull ? withoutValues : null, emitCount, resultRoot);
    }

    private void add(Column values, int row, int slot, byte @Nullable [] rowKinds) {
        if (!values.isNull(row)) {
            long value = values instanceof LongColumn longs ? longs.get(row) : ((IntColumn) values).get(row);
            add(slot, value, sign(rowKinds, row));
        }
    }

    @Override
    void addSums(Column others, int[] slots, int count) {
        for (int i = 0; i < count; i++) {
            if (!others.isNull(i)) {
                addToSum(slots[i], others instanceof LongColumn longs ? longs.get(i) : ((IntColumn) others).get(i));
            }
        }
    }

    @Override
    void addRemainder(int slot, ExactSum remainder) {
        BigInteger total = exact(slot).add(remainder.toBigInteger());
        groups.set(slot, sumWord, total.longValue());
        setExcess(slot, ExactSum.of(total.subtract(BigInteger.valueOf(total.longValue()))));
    }

    @Override
    void addSumSlots(int[] from, int[] to, int count) {
        for (int i = 0; i < count; i++) {
            addToSum(to[i], sum(from[i]));
        }
    }

    @Override
    Column sums(int[] slots, int count, boolean @Nullable [] nulls) {
        return narrow(groups.gather(slots, sumWord, count), nulls, count, sumRoot);
    }

    @Override
    Column totals(int[] slots, int count, boolean @Nullable [] nulls) {
        return narrow(groups.gather(slots, sumWord, count), nulls, count, resultRoot);
    }

    @Override
    Column averages(int[] slots, int count, boolean @Nullable [] nulls) {
        long[] gathered = new long[count];
        for (int i = 0; i < count; i++) {
            long values = groups.get(slots[i], countWord);
            if (values != 0) {
                gathered[i] = checksOverflow && hasExcess(slots[i])
                        ? exact(slots[i]).divide(BigInteger.valueOf(values)).longValue()
                        : sum(slots[i]) / values;
            }
        }
        return narrow(gathered, nulls, count, resultRoot);
    }

    private static long narrow(long value, LogicalTypeRoot root) {
        return switch (root) {
            case TINYINT -> (byte) value;
            case SMALLINT -> (short) value;
            case INTEGER -> (int) value;
            default -> value;
        };
    }

    /** A column of an integer type that holds the low bits of the values. */
    private static Column narrow(long[] values, boolean @Nullable [] nulls, int count, LogicalTypeRoot root) {
        if (root == LogicalTypeRoot.BIGINT) {
            return new LongColumn(values, nulls, count);
        }
        int[] narrowed = new int[count];
        for (int i = 0; i < count; i++) {
            narrowed[i] = (int) narrow(values[i], root);
        }
        return new IntColumn(narrowed, nulls, count);
    }
}
