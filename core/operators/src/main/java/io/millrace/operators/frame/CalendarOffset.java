package io.millrace.operators.frame;

import static java.util.Objects.requireNonNull;

import io.millrace.operators.SortOrder;
import io.millrace.plan.postgres.Interval;
import io.millrace.plan.postgres.IntervalKernels;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import io.millrace.state.LongStateColumn;
import io.millrace.state.ObjectStateColumn;
import io.millrace.state.RowTable;
import io.millrace.state.StateColumn;
import java.time.DateTimeException;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.TimestampData;

/** A bound of a {@code RANGE} frame over timestamps, at a distance whose length depends on the calendar. */
final class CalendarOffset implements Frame.Range.Bound {
    /** At the end of a month and at a change of the clocks, a later row can have an earlier bound, by less than this. */
    private static final long MAX_REVERSAL_MICROS = TimeUnit.DAYS.toMicros(2);

    private final StateColumn keys;
    private final SortOrder order;
    private final int direction;
    private final long sign;
    private final Interval distance;
    private final String zone;

    /** @param order by the one sort key, which is {@code field} */
    CalendarOffset(SortField field, RowTable rows, SortOrder order, WindowBound.Calendar bound) {
        this.keys = rows.column(field.index());
        this.order = order;
        this.direction = field.isAscending() ? 1 : -1;
        this.sign = bound.isPreceding() ? -direction : direction;
        this.distance = Interval.parse(bound.interval());
        this.zone = bound.zone();
    }

    @Override
    public int compare(int row, int current) {
        return compare(row, current, 0);
    }

    @Override
    public int compareRoughly(int row, int current) {
        return compare(row, current, MAX_REVERSAL_MICROS);
    }

    @Override
    public boolean isMonotonic() {
        return false;
    }

    private int compare(int row, int current, long toleranceMicros) {
        if (keys.isNull(row) || keys.isNull(current)) {
            return order.compareSlots(row, current);
        }
        long difference = micros(row) - bound(micros(current));
        return Math.abs(difference) <= toleranceMicros ? 0 : direction * Long.signum(difference);
    }

    private long bound(long micros) {
        try {
            return IntervalKernels.timestampAdd(
                    micros, sign * distance.months(), sign * distance.days(), sign * distance.micros(), zone);
        } catch (ArithmeticException | DateTimeException | IllegalArgumentException e) {
            return sign * (Long.MAX_VALUE / 2); // beyond all timestamps
        }
    }

    private long micros(int row) {
        return keys instanceof LongStateColumn millis
                ? millis.get(row) * 1000
                : KernelValues.micros((TimestampData) requireNonNull(((ObjectStateColumn) keys).get(row)));
    }
}
