package io.millrace.operators.frame;

import io.millrace.operators.SortOrder;
import io.millrace.state.DoubleStateColumn;
import io.millrace.state.FloatStateColumn;
import io.millrace.state.StateColumn;

/** A bound of a {@code RANGE} frame at an infinite distance. As in PostgreSQL, infinity minus infinity is on a level with every number. */
record InfiniteOffset(StateColumn keys, boolean isAscending, SortOrder order, boolean isPreceding)
        implements Frame.Range.Bound {
    @Override
    public int compare(int row, int current) {
        if (Double.isNaN(key(row)) || Double.isNaN(key(current))) {
            return order.compareSlots(row, current);
        }
        double bound =
                key(current) + (isPreceding == isAscending ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
        return Double.isNaN(bound) || key(row) == bound ? 0 : isPreceding ? 1 : -1;
    }

    /** NULL counts as NaN, and all exact numbers are alike. */
    private double key(int row) {
        if (keys.isNull(row)) {
            return Double.NaN;
        }
        return keys instanceof DoubleStateColumn doubles
                ? doubles.get(row)
                : keys instanceof FloatStateColumn floats ? floats.get(row) : 0;
    }
}
