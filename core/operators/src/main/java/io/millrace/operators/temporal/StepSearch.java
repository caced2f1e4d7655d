package io.millrace.operators.temporal;

import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.expression.InputColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Finds for each row the next millisecond at which one of the steps of a {@link ClockColumns} node changes. A failure counts as a value. */
final class StepSearch implements AutoCloseable {
    private static final Object FAILED = new Object();
    private static final EvaluationContext IGNORING_FAILURES = new ClockSearch.Evaluation(failure -> {});

    /** Those that read only the clock are searched once for all rows. */
    private final List<Instance> shared;

    private final List<Instance> ofRows;

    /** When the shared steps change next, unless that time has come. */
    private long sharedChangeMillis = Long.MIN_VALUE;

    record Step(Compiled<CompiledCalc> code, LogicalType type, boolean readsRow) {}

    private record Instance(CompiledCalc code, RowData.FieldGetter getter) {
        @Nullable
        Object[] values(Batch rows) {
            @Nullable Object[] values = new Object[rows.size()];
            Arrays.fill(values, FAILED);
            Batch result = code.apply(rows, IGNORING_FAILURES);
            if (result != null) {
                BatchRow view = new BatchRow(result);
                for (int row = 0; row < result.size(); row++) {
                    values[result.size() == rows.size() ? row : code.inputRow(row)] =
                            getter.getFieldOrNull(view.at(row));
                }
            }
            return values;
        }
    }

    StepSearch(List<Step> steps) {
        this.shared = instances(steps, false);
        this.ofRows = instances(steps, true);
    }

    private static List<Instance> instances(List<Step> steps, boolean readsRow) {
        return steps.stream()
                .filter(step -> step.readsRow == readsRow)
                .map(step -> new Instance(step.code.newInstance(), RowData.createFieldGetter(step.type.copy(true), 0)))
                .toList();
    }

    /** @param width the number of columns before those of the clock */
    static List<Step> compile(ClockColumns node, int width, ExpressionCompiler compiler) {
        return node.steps().stream()
                .map(ClockSearch::widened)
                .map(step -> {
                    BitSet read = new BitSet();
                    InputColumns.add(step, read);
                    return new Step(
                            compiler.compileCalc(node.outputType(), List.of(step), null),
                            step.type(),
                            !read.get(0, width).isEmpty());
                })
                .toList();
    }

    /** By row: a time after {@code nowMillis}, or {@link ClockSearch#NEVER}. The time never goes back from one call to the next. */
    long[] nextChanges(Batch rows, long nowMillis) {
        if (sharedChangeMillis <= nowMillis) {
            sharedChangeMillis =
                    search(shared, rows.gather(new int[] {0}, 1), nowMillis, ClockSearch.HORIZON_MILLIS)[0];
        }
        long[] times = search(ofRows, rows, nowMillis, Math.min(sharedChangeMillis - 1, ClockSearch.HORIZON_MILLIS));
        Arrays.setAll(times, row -> Math.min(times[row], sharedChangeMillis));
        return times;
    }

    private static long[] search(List<Instance> steps, Batch rows, long nowMillis, long limitMillis) {
        long[] now = new long[rows.size()];
        Arrays.fill(now, nowMillis);
        List<@Nullable Object[]> present = values(steps, rows, now);
        return ClockSearch.search(rows.size(), nowMillis, steps.isEmpty() ? nowMillis : limitMillis, trial -> {
            List<@Nullable Object[]> later = values(steps, rows, trial);
            return row -> differ(present, later, row);
        });
    }

    private static boolean differ(List<@Nullable Object[]> some, List<@Nullable Object[]> others, int row) {
        for (int step = 0; step < some.size(); step++) {
            if (!Objects.equals(some.get(step)[row], others.get(step)[row])) {
                return true;
            }
        }
        return false;
    }

    private static List<@Nullable Object[]> values(List<Instance> steps, Batch rows, long[] clockMillis) {
        Batch timed = ClockSearch.withClock(rows, clockMillis);
        List<@Nullable Object[]> values = new ArrayList<>();
        steps.forEach(step -> values.add(step.values(timed)));
        return values;
    }

    @Override
    public void close() {
        shared.forEach(step -> step.code.close());
        ofRows.forEach(step -> step.code.close());
    }
}
