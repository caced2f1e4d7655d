package io.millrace.optimizer.logical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;

import io.millrace.plan.spec.WindowSpec;
import java.util.List;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.TimestampType;

/**
 * Copies each row into the time windows that contain it.
 *
 * @param partition the keys that have sessions of their own
 * @param isGroupWindow whether it is written in {@code GROUP BY}, where windows can also fire early or late
 */
public record TimeWindowNode(
        LogicalNode input, WindowSpec window, Column time, List<Column> partition, Bounds bounds, boolean isGroupWindow)
        implements LogicalNode {
    /** @param time the last millisecond of the window, which is a time attribute */
    public record Bounds(Column start, Column end, Column time) {
        /** New columns, for windows over a time of this type. */
        public static Bounds of(PlanningContext context, LogicalType time) {
            LogicalType local = new TimestampType(false, 3);
            return new Bounds(
                    context.column("window_start", local),
                    context.column("window_end", local),
                    context.column(
                            "window_time",
                            time instanceof TimestampType ? local : new LocalZonedTimestampType(false, 3)));
        }

        public List<Column> all() {
            return List.of(start, end, time);
        }
    }

    /** Whether the windows of a row depend on the other rows of its partition. */
    public boolean dependsOnOtherRows() {
        return window instanceof WindowSpec.Session;
    }

    public boolean isGroupedBy(List<Column> keys) {
        return keys.contains(bounds.start) && keys.contains(bounds.end);
    }

    @Override
    public List<Column> columns() {
        return concat(input.columns(), bounds.all());
    }

    @Override
    public List<LogicalNode> inputs() {
        return List.of(input);
    }

    @Override
    public LogicalNode withInputs(List<LogicalNode> inputs) {
        return new TimeWindowNode(inputs.get(0), window, time, partition, bounds, isGroupWindow);
    }

    @Override
    public List<Column> operands() {
        return append(partition, time);
    }
}
