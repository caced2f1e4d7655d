package io.millrace.operators.aggregate;

import org.apache.flink.table.runtime.functions.aggregate.LagAggFunction;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * {@code LAG(…) IGNORE NULLS}, which Flink's function does not implement. The accumulator is that of {@code LAG}: the last values, with that
 * of the current row at the end. Public because its methods are called by reflection.
 */
public final class LagIgnoringNulls extends LagAggFunction<Object> {
    private static final long serialVersionUID = 1L;

    LagIgnoringNulls(LogicalType[] types) {
        super(types);
    }

    @Override
    public void accumulate(LagAcc<Object> accumulator, @Nullable Object value) throws Exception {
        if (!accumulator.buffer.isEmpty() && accumulator.buffer.getLast() == null) {
            accumulator.buffer.removeLast();
        }
        super.accumulate(accumulator, value);
    }
}
