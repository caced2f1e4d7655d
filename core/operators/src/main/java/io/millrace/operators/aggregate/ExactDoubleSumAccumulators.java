package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import java.util.Arrays;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/**
 * Sums and averages of DOUBLE and FLOAT values that may be retracted. A sum is rounded only when it is read, so a retracted value leaves no
 * trace. It is {@code highs[slot] + lows[slot] + excess(slot)}: the second double collects the rounding errors of the first, which
 * suffices unless the values differ by many orders of magnitude or are not finite.
 */
final class ExactDoubleSumAccumulators extends SumAccumulators {
    private final boolean hasFloatSum;
    private final boolean hasFloatResult;
    private double[] highs = {};
    private double[] lows = {};

    ExactDoubleSumAccumulators(GroupWords groups, SumMode mode, LogicalType sumType, LogicalType resultType) {
        super(groups, mode, sumType);
        this.hasFloatSum = sumType.is(LogicalTypeRoot.FLOAT);
        this.hasFloatResult = resultType.is(LogicalTypeRoot.FLOAT);
    }

    @Override
    void resize(int newCapacity) {
        highs = Arrays.copyOf(highs, newCapacity);
        lows = Arrays.copyOf(lows, newCapacity);
    }

    @Override
    void reset(int slot) {
        super.reset(slot);
        highs[slot] = 0;
        lows[slot] = 0;
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        Column values = arguments[0];
        boolean[] nulls = values.nulls();
        for (int i = 0; i < count; i++) {
            if (nulls == null || !nulls[i]) {
                int sign = sign(rowKinds, i);
                double value = get(values, i);
                if (Double.isFinite(value)) {
                    add(slots[i], sign * value);
                } else {
                    addRemainder(
                            slots[i],
                            sign > 0 ? ExactSum.of(value) : ExactSum.of(value).inverse());
                }
                groups.add(slots[i], countWord, sign);
            }
        }
    }

    private static double get(Column values, int row) {
        return values instanceof DoubleColumn doubles ? doubles.get(row) : ((FloatColumn) values).get(row);
    }

    private void add(int slot, double value) {
        double high = highs[slot] + value;
        double error = roundingError(highs[slot], value, high);
        double low = lows[slot] + error;
        if (roundingError(lows[slot], error, low) == 0) { // NaN after an overflow
            highs[slot] = high;
            lows[slot] = low;
        } else {
            addRemainder(slot, ExactSum.of(value));
        }
    }

    /** Knuth's TwoSum: {@code a + b} is exactly {@code sum} plus the result. */
    private static double roundingError(double a, double b, double sum) {
        double roundedB = sum - a;
        return (a - (sum - roundedB)) + (b - roundedB);
    }

    @Override
    void addRemainder(int slot, ExactSum remainder) {
        ExactSum rest = exactSum(slot).plus(remainder);
        highs[slot] = finiteOrZero(rest.toDouble());
        rest = rest.plus(ExactSum.of(-highs[slot]));
        lows[slot] = finiteOrZero(rest.toDouble());
        setExcess(slot, rest.plus(ExactSum.of(-lows[slot])));
    }

    private static double finiteOrZero(double value) {
        return Double.isFinite(value) ? value : 0;
    }

    private ExactSum exactSum(int slot) {
        return excess(slot).plus(ExactSum.of(highs[slot])).plus(ExactSum.of(lows[slot]));
    }

    private double rounded(int slot) {
        return hasExcess(slot) ? exactSum(slot).toDouble() : highs[slot] + lows[slot];
    }

    @Override
    void addSums(Column others, int[] slots, int count) {
        for (int i = 0; i < count; i++) {
            double sum = others.isNull(i) ? 0 : get(others, i);
            if (Double.isFinite(sum)) {
                add(slots[i], sum);
            } else {
                addRemainder(slots[i], ExactSum.ofRounded(sum));
            }
        }
    }

    @Override
    void addSumSlots(int[] from, int[] to, int count) {
        for (int i = 0; i < count; i++) {
            add(to[i], highs[from[i]]);
            add(to[i], lows[from[i]]);
        }
    }

    /** The part of a sum that its accumulator column has. */
    private double columnValue(int slot) {
        double sum = highs[slot] + lows[slot];
        return finiteOrZero(hasFloatSum ? (float) sum : sum);
    }

    @Override
    Column sums(int[] slots, int count, boolean @Nullable [] nulls) {
        double[] sums = new double[count];
        Arrays.setAll(sums, i -> columnValue(slots[i]));
        return DoubleSumAccumulators.column(sums, nulls, hasFloatSum);
    }

    @Override
    ExactSum remainder(int slot) {
        double value = columnValue(slot);
        if (hasExcess(slot) || value != highs[slot] + lows[slot]) {
            return exactSum(slot).plus(ExactSum.of(-value));
        }
        double error = roundingError(highs[slot], lows[slot], value);
        return error == 0 ? ExactSum.ZERO : ExactSum.of(error);
    }

    @Override
    Column totals(int[] slots, int count, boolean @Nullable [] nulls) {
        double[] totals = new double[count];
        Arrays.setAll(totals, i -> rounded(slots[i]));
        return DoubleSumAccumulators.column(totals, nulls, hasFloatSum);
    }

    @Override
    Column averages(int[] slots, int count, boolean @Nullable [] nulls) {
        double[] averages = new double[count];
        Arrays.setAll(averages, i -> rounded(slots[i]) / groups.get(slots[i], countWord));
        return DoubleSumAccumulators.column(averages, nulls, hasFloatResult);
    }

    @Override
    long sizeBytes() {
        return super.sizeBytes() + 2L * highs.length * Double.BYTES;
    }
}
