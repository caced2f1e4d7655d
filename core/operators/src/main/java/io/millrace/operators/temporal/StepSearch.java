package io.millrace.operators.temporal;

import static io.millrace.operators.temporal.ClockSearch.HORIZON_MILLIS;
import static io.millrace.operators.temporal.ClockSearch.filled;

import io.millrace.data.Batch;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.expression.Expression;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds for each row the next millisecond at which one of the steps of a {@link ClockColumns} node changes. A failure counts as a value. */
final class StepSearch implements AutoCloseable {
    /** Those that read only the clock are searched once for all rows. */
    private final Steps shared;

    private final Steps ofRows;

    /** When the shared steps change next, unless that time has come. */
    private long sharedChangeMillis = Long.MIN_VALUE;

    record Code(Group shared, Group ofRows) {}

    record Group(List<TimedValue.Code> steps, Setbacks.Code setbacks) {}

    private record Steps(List<TimedValue> steps, Setbacks setbacks) {
        Steps(Group code) {
            this(code.steps.stream().map(TimedValue::new).toList(), new Setbacks(code.setbacks));
        }

        long[] search(Batch rows, long nowMillis, long limitMillis) {
            long[] now = filled(rows.size(), nowMillis);
            List<@Nullable Object[]> present = values(rows, now);
            return setbacks.firstChanges(rows, now, steps.isEmpty() ? now : filled(rows.size(), limitMillis), trial -> {
                List<@Nullable Object[]> later = values(rows, trial);
                return row -> differ(present, later, row);
            });
        }

        private List<@Nullable Object[]> values(Batch rows, long[] clockMillis) {
            Batch timed = ClockSearch.withClock(rows, clockMillis);
            List<@Nullable Object[]> values = new ArrayList<>();
            steps.forEach(step -> values.add(step.of(timed)));
            return values;
        }

        void close() {
            steps.forEach(TimedValue::close);
            setbacks.close();
        }
    }

    StepSearch(Code code) {
        this.shared = new Steps(code.shared);
        this.ofRows = new Steps(code.ofRows);
    }

    static Code compile(ClockColumns node, ExpressionCompiler compiler) {
        return new Code(group(node, false, compiler), group(node, true, compiler));
    }

    private static Group group(ClockColumns node, boolean readsRow, ExpressionCompiler compiler) {
        List<Expression> steps = node.steps().stream()
                .filter(step -> TimedValue.readsRow(step, node.outputType()) == readsRow)
                .map(ClockSearch::widened)
                .toList();
        return new Group(
                steps.stream()
                        .map(step -> TimedValue.Code.of(step, node.outputType(), compiler))
                        .toList(),
                Setbacks.Code.of(steps, node.outputType(), compiler));
    }

    /** By row: a time after {@code nowMillis}, or {@link ClockSearch#NEVER}. The time never goes back from one call to the next. */
    long[] nextChanges(Batch rows, long nowMillis) {
        if (sharedChangeMillis <= nowMillis) {
            sharedChangeMillis = shared.search(rows.gather(new int[] {0}, 1), nowMillis, HORIZON_MILLIS)[0];
        }
        long[] times = ofRows.search(rows, nowMillis, Math.min(sharedChangeMillis - 1, HORIZON_MILLIS));
        Arrays.setAll(times, row -> Math.min(times[row], sharedChangeMillis));
        return times;
    }

    private static boolean differ(List<@Nullable Object[]> some, List<@Nullable Object[]> others, int row) {
        for (int step = 0; step < some.size(); step++) {
            if (!Objects.equals(some.get(step)[row], others.get(step)[row])) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        shared.close();
        ofRows.close();
    }
}
