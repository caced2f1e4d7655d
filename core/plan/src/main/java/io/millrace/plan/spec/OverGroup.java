package io.millrace.plan.spec;

import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * Aggregates over one frame.
 *
 * @param orderBy sort keys; the first is the time attribute
 * @param isRows whether the frame counts rows; otherwise it spans a range of time
 */
public record OverGroup(
        List<SortField> orderBy,
        boolean isRows,
        WindowBound lowerBound,
        WindowBound upperBound,
        List<AggregateCall> aggregateCalls,
        Exclusion exclusion) {
    private static final String[] NEED_ALL_ROWS = {"LEAD", "NTILE", "PERCENT_RANK", "CUME_DIST", "$NTH_VALUE"};

    public OverGroup {
        orderBy = List.copyOf(orderBy);
        aggregateCalls = List.copyOf(aggregateCalls);
    }

    public OverGroup(
            List<SortField> orderBy,
            boolean isRows,
            WindowBound lowerBound,
            WindowBound upperBound,
            List<AggregateCall> aggregateCalls) {
        this(orderBy, isRows, lowerBound, upperBound, aggregateCalls, Exclusion.NO_OTHERS);
    }

    /**
     * Whether results are final when time has come to a row, since only rows before it count.
     *
     * @param inputType type of the rows that come in; what stands behind their columns does not matter
     */
    public boolean followsTime(RowType inputType) {
        if (orderBy.size() != 1
                || !orderBy.get(0).isAscending()
                || !(upperBound instanceof WindowBound.CurrentRow)
                || aggregateCalls.stream().anyMatch(call -> call.isBuiltIn(NEED_ALL_ROWS))) {
            return false;
        }
        LogicalType type = inputType.getTypeAt(orderBy.get(0).index());
        return LogicalTypeChecks.isRowtimeAttribute(type) || LogicalTypeChecks.isProctimeAttribute(type);
    }
}
