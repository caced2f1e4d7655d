package io.millrace.operators.temporal;

import static io.millrace.operators.temporal.ClockSearch.NEVER;
import static io.millrace.operators.temporal.ClockSearch.filled;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.expression.Expression;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds for each row the next period in which both conditions of a {@link TemporalFilter} hold. */
final class Validity implements AutoCloseable {

    private final @Nullable ClockSearch begins;
    private final @Nullable ClockSearch lasts;

    /** By row: the first millisecond of the period, and the first after it. A row has none unless it enters before it leaves. */
    record Periods(long[] enters, long[] leaves) {}

    private Validity(@Nullable ClockSearch begins, @Nullable ClockSearch lasts) {
        this.begins = begins;
        this.lasts = lasts;
    }

    static Supplier<Validity> compile(TemporalFilter node, ExpressionCompiler compiler) {
        ClockSearch.Code begins = compile(node, node.begins(), compiler);
        ClockSearch.Code lasts = compile(node, node.lasts(), compiler);
        return () -> new Validity(
                begins == null ? null : new ClockSearch(begins, true),
                lasts == null ? null : new ClockSearch(lasts, false));
    }

    private static ClockSearch.@Nullable Code compile(
            TemporalFilter node, @Nullable Expression condition, ExpressionCompiler compiler) {
        return condition == null ? null : ClockSearch.compile(node, condition, compiler);
    }

    /** Whether a row can have another period after its first, because a condition has {@link Setbacks}. */
    boolean canRecur() {
        return (begins != null && begins.hasSetbacks()) || (lasts != null && lasts.hasSetbacks());
    }

    /** @param failures gets the rows for which a condition fails now */
    Periods next(Batch rows, long nowMillis, Consumer<FailedRow> failures) {
        long[] now = filled(rows.size(), nowMillis);
        long[] enters = firstTimes(begins, true, rows, now, failures);
        long[] leaves = firstTimes(lasts, false, rows, now, failures);
        if (!canRecur()) {
            return new Periods(enters, leaves);
        }
        // Only a row that has expired before it enters has to look further.
        long[] from = new long[rows.size()];
        Arrays.setAll(from, row -> leaves[row] <= enters[row] ? enters[row] : NEVER);
        while (Arrays.stream(from).anyMatch(time -> time != NEVER)) {
            long[] begun =
                    firstTimes(begins, true, rows, firstTimes(lasts, true, rows, from, failure -> {}), failure -> {});
            long[] expired = firstTimes(lasts, false, rows, begun, failure -> {});
            for (int row = 0; row < from.length; row++) {
                if (from[row] != NEVER) {
                    enters[row] = begun[row];
                    leaves[row] = expired[row];
                    from[row] = leaves[row] <= enters[row] ? enters[row] : NEVER;
                }
            }
        }
        long[] setBack = firstTimes(begins, false, rows, enters, failure -> {});
        Arrays.setAll(leaves, row -> Math.min(leaves[row], setBack[row]));
        return new Periods(enters, leaves);
    }

    /** A missing condition is always true. */
    private static long[] firstTimes(
            @Nullable ClockSearch condition, boolean value, Batch rows, long[] from, Consumer<FailedRow> failures) {
        if (condition == null) {
            return value ? from.clone() : filled(from.length, NEVER);
        }
        return condition.firstTimes(value, rows, from, failures);
    }

    @Override
    public void close() {
        if (begins != null) {
            begins.close();
        }
        if (lasts != null) {
            lasts.close();
        }
    }
}
