package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.columns;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Snapshot;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.core.Uncollect;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.logical.LogicalCorrelate;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.flink.calcite.shaded.com.google.common.collect.ImmutableList;
import org.apache.flink.table.planner.plan.nodes.logical.FlinkLogicalValues;

/** Table functions, UNNEST, lookups and temporal joins. They stay correlated, since the engine computes them for each row. */
final class LateralFunctions {
    private LateralFunctions() {}

    /** Whether the right side of a lateral join is one of these, in a form that Flink plans. */
    static boolean isFunction(RelNode node) {
        if (node instanceof Filter && node.getInput(0) instanceof Snapshot) {
            return Trees.subqueries(node).isEmpty();
        } else if (node instanceof Project project) {
            return project.getProjects().equals(columns(project.getInput())) && isFunction(project.getInput());
        } else if (node instanceof Filter filter) {
            return !Expressions.readsOuterRow(Trees.expressions(filter))
                    && Trees.subqueries(filter).isEmpty()
                    && isFunction(filter.getInput());
        }
        return node instanceof Uncollect
                || node instanceof Snapshot
                || (node instanceof TableFunctionScan && Expressions.readsOuterRow(Trees.expressions(node)));
    }

    /**
     * Calls a function for the rows of another node than it was written for.
     *
     * @param replacements given the columns of that node, these replace the function's references to outer rows
     */
    static RelNode correlate(
            RelNode left, RelNode function, JoinRelType type, Function<List<RexNode>, List<RexShuttle>> replacements) {
        CorrelationId id = left.getCluster().createCorrel();
        RelNode right = function;
        for (RexShuttle replacement : replacements.apply(new Expressions(left).correlated(left, id))) {
            right = Trees.bottomUp(right, node -> node.accept(replacement));
        }
        return LogicalCorrelate.create(left, right, List.of(), id, new OuterRow(Set.of(id)).columnsIn(right), type);
    }

    /** A condition that is never true leaves a table function without its call, for which Flink has no node, or a recursion without its terms. */
    static RelNode withoutEmpty(RelNode node) {
        boolean isEmpty = node instanceof Correlate correlate
                && (isEmpty(correlate.getLeft())
                        || (correlate.getJoinType() == JoinRelType.INNER && isEmpty(correlate.getRight())));
        return isEmpty
                ? new FlinkLogicalValues(node.getCluster(), node.getTraitSet(), node.getRowType(), ImmutableList.of())
                : node;
    }

    private static boolean isEmpty(RelNode node) {
        return node instanceof Values values && Values.isEmpty(values);
    }
}
