package io.millrace.plan;

import io.millrace.plan.expression.Expression;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Passes a row for as long as two conditions on the clock hold, and retracts it afterwards. Flink has no such node. The conditions read the
 * clock from two columns that follow those of the input: as an instant, and as seconds since the epoch.
 *
 * @param begins once true for a row, it stays true, apart from setbacks of the calendar; null if rows are valid from the start
 * @param lasts likewise stays false; null if rows never expire
 */
public record TemporalFilter(
        NodeHeader header,
        @Nullable Expression begins,
        @Nullable Expression lasts) implements PlanNode {
    public static final LogicalType INSTANT = new LocalZonedTimestampType(false, 3);
    public static final LogicalType SECONDS = new BigIntType(false);

    /** The columns that the conditions read. */
    public RowType conditionInputType() {
        List<LogicalType> types = new ArrayList<>(outputType().getChildren());
        types.addAll(List.of(INSTANT, SECONDS));
        return RowType.of(types.toArray(LogicalType[]::new));
    }
}
