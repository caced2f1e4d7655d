package io.millrace.operators.temporal;

import io.millrace.data.Batch;
import io.millrace.data.BooleanColumn;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.BooleanType;

/**
 * Finds for each row the millisecond at which a condition that is monotonic in the clock changes. It evaluates the compiled condition for
 * all rows at once at trial times, first in growing steps and then by bisection. So time zones, months and rounding mean exactly what they
 * mean in any other expression.
 */
final class ClockSearch implements AutoCloseable {
    static final long NEVER = Long.MAX_VALUE;

    /** The start of the year 2200. What has not changed by then, such as a row that is valid until 9999-12-31, never does. */
    private static final long HORIZON_MILLIS = 7_258_118_400_000L;

    private static final long FIRST_STEP_MILLIS = 1 << 16;
    /** Small, because a trial far beyond the change could overflow a difference in seconds. */
    private static final int STEP_FACTOR = 4;

    private static final EvaluationContext NO_CLOCK = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    private final CompiledCalc condition;
    private final boolean finalValue;

    /**
     * @param condition from {@link #compile}
     * @param finalValue what the condition changes to
     */
    ClockSearch(Compiled<CompiledCalc> condition, boolean finalValue) {
        this.condition = condition.newInstance();
        this.finalValue = finalValue;
    }

    static Compiled<CompiledCalc> compile(TemporalFilter node, Expression condition, ExpressionCompiler compiler) {
        Expression isTrue = new Call(
                new FunctionIdentifier.BuiltIn("IS TRUE", 1, "POSTFIX"), List.of(condition), new BooleanType(false));
        return compiler.compileCalc(node.conditionInputType(), List.of(isTrue), null);
    }

    /** By row: the first time from {@code nowMillis} on at which the condition has its final value, or {@link #NEVER}. */
    long[] changeTimes(Batch batch, long nowMillis) {
        long[] times = new long[batch.size()];
        Arrays.fill(times, nowMillis);
        boolean[] values = evaluate(batch, times);
        int[] pending = IntStream.range(0, batch.size())
                .filter(row -> values[row] != finalValue)
                .toArray();
        if (pending.length > 0) {
            long[] found =
                    search(pending.length == batch.size() ? batch : batch.gather(pending, pending.length), nowMillis);
            for (int i = 0; i < pending.length; i++) {
                times[pending[i]] = found[i];
            }
        }
        return times;
    }

    /** The condition has not changed at {@code low}, and has at {@code high}. */
    private long[] search(Batch batch, long nowMillis) {
        int size = batch.size();
        long[] low = new long[size];
        long[] high = new long[size];
        long[] trial = new long[size];
        Arrays.fill(low, nowMillis);
        Arrays.fill(high, NEVER);
        long step = FIRST_STEP_MILLIS;
        boolean isOpen = nowMillis < HORIZON_MILLIS;
        while (isOpen) {
            long ahead = Math.min(HORIZON_MILLIS, nowMillis + step);
            for (int row = 0; row < size; row++) {
                trial[row] = high[row] == NEVER ? ahead : low[row] + (high[row] - low[row]) / 2;
            }
            boolean[] values = evaluate(batch, trial);
            isOpen = false;
            for (int row = 0; row < size; row++) {
                if (values[row] == finalValue) {
                    high[row] = trial[row];
                } else {
                    low[row] = trial[row];
                }
                isOpen |= high[row] == NEVER ? ahead < HORIZON_MILLIS : high[row] - low[row] > 1;
            }
            step = Math.min(HORIZON_MILLIS, step * STEP_FACTOR);
        }
        return high;
    }

    private boolean[] evaluate(Batch batch, long[] clockMillis) {
        int size = batch.size();
        long[] seconds = new long[size];
        for (int row = 0; row < size; row++) {
            seconds[row] = clockMillis[row] / 1000;
        }
        Column[] columns = Arrays.copyOf(batch.columns(), batch.columnCount() + 2);
        columns[batch.columnCount()] = new LongColumn(clockMillis, null, size);
        columns[batch.columnCount() + 1] = new LongColumn(seconds, null, size);
        Batch result = Objects.requireNonNull(condition.apply(Batch.of(size, columns), NO_CLOCK), "result");
        return ((BooleanColumn) result.column(0)).values();
    }

    @Override
    public void close() {
        condition.close();
    }
}
