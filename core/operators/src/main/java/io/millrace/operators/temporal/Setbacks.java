package io.millrace.operators.temporal;

import static io.millrace.operators.temporal.ClockSearch.HORIZON_MILLIS;
import static io.millrace.operators.temporal.ClockSearch.NEVER;
import static io.millrace.operators.temporal.ClockSearch.filled;

import io.millrace.data.Batch;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Corrects a {@linkplain ClockSearch#search bisection} for values that can go back, because they contain {@link CalendarCall}s.
 *
 * <p>Such a value is monotonic between the <em>boundaries</em> at which a call enters another piece, and it makes up for a setback within a known
 * time. So a change that the bisection has missed lies within that time of its start or of its end, and shows on one side of a boundary there.
 */
final class Setbacks implements AutoCloseable {
    private static final long PERIOD_MILLIS = Duration.ofDays(64).toMillis();

    private final Code code;

    /** By call. */
    private final List<List<TimedValue>> operands;

    /** By the number of a period, if the calls read only the clock: the boundaries after its start, up to that of the next. */
    private final Map<Long, long[]> sharedBoundaries = new HashMap<>();

    /** @param operands by call */
    record Code(List<CalendarCall> calls, List<List<TimedValue.Code>> operands, long recoveryMillis, boolean readsRow) {
        /** @param input its last two columns are the clock */
        static Code of(List<Expression> values, RowType input, ExpressionCompiler compiler) {
            Predicate<Expression> moves = value -> {
                BitSet read = new BitSet();
                InputColumns.add(value, read);
                return read.length() > input.getFieldCount() - 2;
            };
            ZoneRules session = compiler.zone().getRules();
            List<CalendarCall> calls = values.stream()
                    .flatMap(ClockConditions::calls)
                    .filter(moves)
                    .distinct()
                    .flatMap(call -> CalendarCall.of(call, moves, session).stream())
                    .toList();
            List<List<TimedValue.Code>> operands = calls.stream()
                    .map(call -> call.operands().stream()
                            .map(operand -> TimedValue.Code.of(operand, input, compiler))
                            .toList())
                    .toList();
            return new Code(
                    calls,
                    operands,
                    calls.stream().mapToLong(CalendarCall::recoveryMillis).sum(),
                    operands.stream().flatMap(List::stream).anyMatch(TimedValue.Code::readsRow));
        }
    }

    Setbacks(Code code) {
        this.code = code;
        this.operands = code.operands.stream()
                .map(ofCall -> ofCall.stream().map(TimedValue::new).toList())
                .toList();
    }

    boolean arePossible() {
        return !code.calls.isEmpty();
    }

    /** Like {@link ClockSearch#search}. */
    long[] firstChanges(Batch rows, long[] from, long[] limits, Function<long[], IntPredicate> changes) {
        long[] found = ClockSearch.search(from, limits, changes);
        if (!arePossible()) {
            return found;
        }
        long[] ends = new long[found.length];
        Arrays.setAll(ends, row -> Math.min(found[row] - 1, limits[row]));
        long[] earlier = missedChanges(rows, from, ends, changes);
        Arrays.setAll(found, row -> Math.min(found[row], earlier[row]));
        return found;
    }

    /** The same for values that have reached their last one, so that only a setback can change them. */
    long[] firstSetbacks(Batch rows, long[] from, Function<long[], IntPredicate> changes) {
        long[] ends = new long[from.length];
        Arrays.setAll(ends, row -> Math.min(from[row] + code.recoveryMillis, HORIZON_MILLIS));
        return missedChanges(rows, from, ends, changes);
    }

    private long[] missedChanges(Batch rows, long[] from, long[] ends, Function<long[], IntPredicate> changes) {
        int size = rows.size();
        long[] changed = filled(size, NEVER);
        long[] nearStart = new long[size];
        long[] nearEnd = new long[size];
        Arrays.setAll(nearStart, row -> Math.min(from[row] + code.recoveryMillis, ends[row]));
        Arrays.setAll(nearEnd, row -> Math.max(nearStart[row], ends[row] - code.recoveryMillis));
        tryBoundaries(rows, from, nearStart, changes, changed);
        tryBoundaries(rows, nearEnd, ends, changes, changed);
        // No earlier piece has a change, so a bisection up to that time is exact.
        long[] limits = new long[size];
        Arrays.setAll(limits, row -> changed[row] == NEVER ? from[row] : changed[row]);
        return ClockSearch.search(from, limits, changes);
    }

    /** @param changed by row, unless it has one: gets the first time beside a boundary at which the row has changed */
    private void tryBoundaries(
            Batch rows, long[] from, long[] until, Function<long[], IntPredicate> changes, long[] changed) {
        long[] at = from.clone();
        while (true) {
            Arrays.setAll(at, row -> changed[row] == NEVER ? at[row] : until[row]);
            long[] next = nextBoundaries(rows, at, until);
            if (Arrays.stream(next).allMatch(time -> time == NEVER)) {
                return;
            }
            Arrays.setAll(at, row -> Math.min(next[row], until[row]));
            IntPredicate before =
                    changes.apply(Arrays.stream(at).map(time -> time - 1).toArray());
            IntPredicate after = changes.apply(at);
            for (int row = 0; row < at.length; row++) {
                if (next[row] != NEVER && (before.test(row) || after.test(row))) {
                    changed[row] = before.test(row) ? at[row] - 1 : at[row];
                }
            }
        }
    }

    private long[] nextBoundaries(Batch rows, long[] from, long[] until) {
        if (code.readsRow) {
            return searchBoundaries(rows, from, until);
        }
        long[] next = new long[from.length];
        Arrays.setAll(next, row -> nextSharedBoundary(rows, from[row], until[row]));
        return next;
    }

    private long nextSharedBoundary(Batch rows, long fromMillis, long untilMillis) {
        for (long period = Math.floorDiv(fromMillis, PERIOD_MILLIS); period * PERIOD_MILLIS < untilMillis; period++) {
            for (long time : sharedBoundaries.computeIfAbsent(period, first -> boundariesOf(first, rows))) {
                if (time > fromMillis) {
                    return time <= untilMillis ? time : NEVER;
                }
            }
        }
        return NEVER;
    }

    private long[] boundariesOf(long period, Batch rows) {
        Batch anyRow = rows.gather(new int[] {0}, 1);
        long[] end = {(period + 1) * PERIOD_MILLIS};
        return LongStream.iterate(
                        period * PERIOD_MILLIS,
                        time -> time != NEVER,
                        time -> searchBoundaries(anyRow, new long[] {time}, end)[0])
                .skip(1)
                .toArray();
    }

    private long[] searchBoundaries(Batch rows, long[] from, long[] until) {
        List<List<Object>> present = pieces(rows, from);
        List<List<Object>> last = pieces(rows, until);
        long[] limits = new long[from.length];
        Arrays.setAll(limits, row -> present.get(row).equals(last.get(row)) ? from[row] : until[row]);
        return ClockSearch.search(from, limits, trial -> {
            List<List<Object>> later = pieces(rows, trial);
            return row -> !present.get(row).equals(later.get(row));
        });
    }

    /** By row, then by call. */
    private List<List<Object>> pieces(Batch rows, long[] clockMillis) {
        Batch timed = ClockSearch.withClock(rows, clockMillis);
        List<List<Object>> pieces = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
            pieces.add(new ArrayList<>());
        }
        for (int call = 0; call < operands.size(); call++) {
            List<@Nullable Object[]> values = new ArrayList<>();
            operands.get(call).forEach(operand -> values.add(operand.of(timed)));
            for (int row = 0; row < rows.size(); row++) {
                pieces.get(row).add(piece(code.calls.get(call), values, row));
            }
        }
        return pieces;
    }

    /** A call that is NULL or fails has one piece. */
    private static Object piece(CalendarCall call, List<@Nullable Object[]> operands, int row) {
        List<Object> values = new ArrayList<>();
        for (@Nullable Object[] operand : operands) {
            Object value = operand[row];
            if (value == null || value.equals(TimedValue.FAILED)) {
                return TimedValue.FAILED;
            }
            values.add(value);
        }
        try {
            return call.piece().apply(values);
        } catch (DateTimeException | ArithmeticException | IllegalArgumentException e) {
            return TimedValue.FAILED;
        }
    }

    @Override
    public void close() {
        operands.forEach(ofCall -> ofCall.forEach(TimedValue::close));
    }
}
