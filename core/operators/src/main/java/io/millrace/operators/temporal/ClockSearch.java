package io.millrace.operators.temporal;

import io.millrace.data.Batch;
import io.millrace.data.BooleanColumn;
import io.millrace.data.Column;
import io.millrace.data.FailedRow;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/**
 * Finds for each row the millisecond at which a condition that is monotonic in the clock changes. It evaluates the compiled condition for
 * all rows at once at trial times, first in growing steps and then by bisection. So time zones, months and rounding mean exactly what they
 * mean in any other expression. {@link Setbacks} covers the times at which the calendar makes the condition go back.
 */
final class ClockSearch implements AutoCloseable {
    static final long NEVER = Long.MAX_VALUE;

    /** The start of the year 2200. What has not changed by then, such as a row that is valid until 9999-12-31, never does. */
    static final long HORIZON_MILLIS = 7_258_118_400_000L;

    private static final long FIRST_STEP_MILLIS = 1 << 16;
    /** Small, because a trial far beyond the change could overflow a difference in seconds. */
    private static final int STEP_FACTOR = 4;

    private static final List<String> ARITHMETIC = List.of("+", "-", "*", "/");
    private static final List<String> CONDITIONS = List.of("AND", "OR", "NOT", "<", "<=", ">", ">=");

    /** The conditions read the clock from columns. */
    record Evaluation(Consumer<FailedRow> failures) implements EvaluationContext {
        private static final EvaluationContext NO_CLOCK = EvaluationContext.of(0, NO_WATERMARK);

        @Override
        public long processingTimeMillis() {
            return NO_CLOCK.processingTimeMillis();
        }

        @Override
        public long watermarkMillis() {
            return NO_WATERMARK;
        }

        @Override
        public RandomGenerator random() {
            return NO_CLOCK.random();
        }

        @Override
        public void reject(FailedRow row) {
            failures.accept(row);
        }
    }

    record Code(Compiled<CompiledCalc> condition, Setbacks.Code setbacks) {}

    private final CompiledCalc condition;
    private final Setbacks setbacks;
    private final boolean finalValue;

    /** @param finalValue what the condition changes to */
    ClockSearch(Code code, boolean finalValue) {
        this.condition = code.condition.newInstance();
        this.setbacks = new Setbacks(code.setbacks);
        this.finalValue = finalValue;
    }

    static Code compile(TemporalFilter node, Expression condition, ExpressionCompiler compiler) {
        Expression isTrue = new Call(
                new FunctionIdentifier.BuiltIn("IS TRUE", 1, "POSTFIX"),
                List.of(widened(condition)),
                new BooleanType(false));
        return new Code(
                compiler.compileCalc(node.conditionInputType(), List.of(isTrue), null),
                Setbacks.Code.of(List.of(isTrue), node.conditionInputType(), compiler));
    }

    /** {@code TIMESTAMPDIFF} is an {@code INT}, which holds only 68 years in seconds. Where it is just compared, it becomes a {@code BIGINT}. */
    static Expression widened(Expression expression) {
        if (!(expression instanceof Call call)) {
            return expression;
        }
        boolean isInt = call.type().is(LogicalTypeRoot.INTEGER);
        LogicalType wide = new BigIntType(call.type().isNullable());
        if (isInt && call.calls("CAST") && call.operands().get(0) instanceof Call quotient && quotient.calls("/INT")) {
            return new Call(call.function(), call.operands(), wide);
        } else if ((isInt ? ARITHMETIC : CONDITIONS).stream().noneMatch(call::calls)) {
            return call;
        }
        List<Expression> operands =
                call.operands().stream().map(ClockSearch::widened).toList();
        return operands.equals(call.operands())
                ? call
                : new Call(call.function(), operands, isInt ? wide : call.type());
    }

    boolean hasSetbacks() {
        return setbacks.arePossible();
    }

    /**
     * By row: the first time from its own on at which the condition has a value, or {@link #NEVER}. Where it fails, it is false.
     *
     * @param from by row; {@link #NEVER} leaves the row out
     * @param failures gets the rows for which it fails at their own time
     */
    long[] firstTimes(boolean value, Batch batch, long[] from, Consumer<FailedRow> failures) {
        long[] times = from.clone();
        boolean[] values = evaluate(
                batch,
                Arrays.stream(from).map(time -> Math.min(time, HORIZON_MILLIS)).toArray(),
                failures);
        int[] pending = IntStream.range(0, batch.size())
                .filter(row -> from[row] != NEVER && values[row] != value)
                .toArray();
        if (pending.length > 0) {
            Batch rows = pending.length == batch.size() ? batch : batch.gather(pending, pending.length);
            long[] starts = Arrays.stream(pending).mapToLong(row -> from[row]).toArray();
            Function<long[], IntPredicate> changes = trial -> {
                boolean[] reached = evaluate(rows, trial, failure -> {});
                return row -> reached[row] == value;
            };
            long[] found = value == finalValue
                    ? setbacks.firstChanges(rows, starts, filled(starts.length, HORIZON_MILLIS), changes)
                    : setbacks.firstSetbacks(rows, starts, changes);
            for (int i = 0; i < pending.length; i++) {
                times[pending[i]] = found[i];
            }
        }
        return times;
    }

    /**
     * By row: the first time after its own and up to its limit at which it has changed, or {@link #NEVER}. It has not changed at {@code low}, and has
     * at {@code high}.
     *
     * @param changes for a time of each row, which rows have changed by then
     */
    static long[] search(long[] from, long[] limits, Function<long[], IntPredicate> changes) {
        int size = from.length;
        long[] low = from.clone();
        long[] high = filled(size, NEVER);
        long[] trial = new long[size];
        long step = FIRST_STEP_MILLIS;
        boolean isOpen = IntStream.range(0, size).anyMatch(row -> from[row] < limits[row]);
        while (isOpen) {
            for (int row = 0; row < size; row++) {
                trial[row] = high[row] == NEVER
                        ? Math.max(low[row], Math.min(limits[row], from[row] + step))
                        : low[row] + (high[row] - low[row]) / 2;
            }
            IntPredicate hasChanged = changes.apply(trial);
            isOpen = false;
            for (int row = 0; row < size; row++) {
                if (hasChanged.test(row)) {
                    high[row] = trial[row];
                } else {
                    low[row] = trial[row];
                }
                isOpen |= high[row] == NEVER ? low[row] < limits[row] : high[row] - low[row] > 1;
            }
            step = Math.min(HORIZON_MILLIS, step * STEP_FACTOR);
        }
        return high;
    }

    static long[] filled(int size, long value) {
        long[] values = new long[size];
        Arrays.fill(values, value);
        return values;
    }

    /** The rows with a time for each, in the two columns that expressions read. */
    static Batch withClock(Batch batch, long[] clockMillis) {
        int size = batch.size();
        long[] seconds = new long[size];
        for (int row = 0; row < size; row++) {
            seconds[row] = clockMillis[row] / 1000;
        }
        Column[] columns = Arrays.copyOf(batch.columns(), batch.columnCount() + 2);
        columns[batch.columnCount()] = new LongColumn(clockMillis, null, size);
        columns[batch.columnCount() + 1] = new LongColumn(seconds, null, size);
        return batch.withColumns(columns);
    }

    private boolean[] evaluate(Batch batch, long[] clockMillis, Consumer<FailedRow> failures) {
        int size = batch.size();
        Batch result = condition.apply(withClock(batch, clockMillis), new Evaluation(failures));
        if (result != null && result.size() == size) {
            return ((BooleanColumn) result.column(0)).values();
        }
        boolean[] values = new boolean[size];
        for (int row = 0; result != null && row < result.size(); row++) {
            values[condition.inputRow(row)] = ((BooleanColumn) result.column(0)).values()[row];
        }
        return values;
    }

    @Override
    public void close() {
        condition.close();
        setbacks.close();
    }
}
