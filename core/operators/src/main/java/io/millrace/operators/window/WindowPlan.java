package io.millrace.operators.window;

import io.millrace.data.NotNativeException;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.StateTtl;
import io.millrace.operators.aggregate.AggregateCalls;
import io.millrace.operators.aggregate.GroupingKeys;
import io.millrace.plan.PlanNode;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import java.time.ZoneId;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * A window aggregate made ready: what its slices, keys and calls are. Immutable.
 *
 * @param strategy where the slice of a row comes from
 * @param zone in which windows lie
 * @param grouping key columns of the input
 */
record WindowPlan(
        Windows windows,
        WindowingStrategy strategy,
        ZoneId zone,
        int[] grouping,
        List<LogicalType> keyTypes,
        AggregateCalls calls,
        List<WindowProperty> properties,
        RowType outputType) {
    /**
     * Checks and resolves a node that puts rows into windows and aggregates them.
     *
     * @param inputType type of the rows that come in
     * @param expressions finds the functions of users
     */
    static WindowPlan of(WindowAggregate node, RowType inputType, ExpressionCompiler expressions) {
        RowSlices.check(node.windowing(), inputType);
        return of(
                node,
                node.grouping(),
                calls(node.aggregateCalls(), node.windowing(), node.needRetraction(), inputType, expressions),
                node.windowing(),
                node.properties(),
                inputType);
    }

    /**
     * Checks and resolves a node.
     *
     * @param inputType type of the rows that come in
     */
    static WindowPlan of(
            PlanNode node,
            List<Integer> groupingColumns,
            AggregateCalls calls,
            WindowingStrategy strategy,
            List<WindowProperty> properties,
            RowType inputType) {
        StateTtl.refuse(node);
        Windows windows = Windows.of(strategy.window());
        boolean isAttached = !(strategy instanceof WindowingStrategy.TimeAttribute);
        if (isAttached && !strategy.isRowtime()) {
            throw new NotNativeException("an aggregate over windows of processing time that were assigned earlier");
        }
        int[] grouping = Columns.toArray(groupingColumns);
        WindowPlan plan = new WindowPlan(
                windows,
                strategy,
                LocalTime.zone(node, strategy.timeAttributeType()),
                grouping,
                GroupingKeys.types(grouping, inputType),
                calls,
                properties,
                node.outputType());
        if (!plan.isUnshared()) {
            calls.requireMerge();
        }
        return plan;
    }

    /**
     * Resolves the calls of a node.
     *
     * @param inputType type that the calls' arguments refer to; that of the local aggregate's input for a global one
     * @param expressions finds the functions of users
     */
    static AggregateCalls calls(
            List<AggregateCall> aggregateCalls,
            WindowingStrategy strategy,
            boolean needRetraction,
            RowType inputType,
            ExpressionCompiler expressions) {
        return AggregateCalls.of(
                aggregateCalls,
                AggregateCalls.sameRetraction(aggregateCalls, needRetraction),
                inputType,
                needRetraction || strategy.window() instanceof WindowSpec.Hopping,
                null,
                expressions);
    }

    /** Whether a slice is a window, since rows carry their windows or windows do not overlap. */
    private boolean isUnshared() {
        return windows.kind() == Windows.Kind.TUMBLING || strategy instanceof WindowingStrategy.WindowAttached;
    }

    boolean isCumulative() {
        return windows.kind() == Windows.Kind.CUMULATIVE && !isUnshared();
    }

    /** How many slices a hopping window is merged from; 1 for other windows. */
    long slicesPerHop() {
        return isUnshared() || isCumulative() ? 1 : windows.windowsPerRow();
    }

    boolean isRowtime() {
        return strategy.isRowtime();
    }

    /** The last window that a slice is part of. */
    long lastWindowEnd(long sliceEnd) {
        return isUnshared() ? sliceEnd : windows.lastWindowEnd(sliceEnd);
    }
}
