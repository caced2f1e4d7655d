package io.millrace.rewrite.calcite;

import io.millrace.plan.PlanCorrection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.calcite.rel.BiRel;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.sql.SqlKind;
import org.apache.flink.table.planner.plan.nodes.calcite.WatermarkAssigner;

/** Recognizes the queries whose subqueries Flink's decorrelation gets wrong. It has no effect on a plan. */
final class FormerSubqueryFaults {
    private FormerSubqueryFaults() {}

    static Optional<PlanCorrection> in(RelNode tree) {
        if (Trees.any(tree, FormerSubqueryFaults::bypassedFlink)) {
            return Optional.empty();
        } else if (Trees.any(
                tree,
                node -> isMixedByFlink(node)
                        || selectsNullable(node, column -> isComputed(node.getInput(0), column)))) {
            return Optional.of(PlanCorrection.SUBQUERY);
        }
        return Trees.any(tree, node -> selectsNullable(node, column -> true))
                ? Optional.of(PlanCorrection.NULL_PARAMETER)
                : Optional.empty();
    }

    private static boolean isMixedByFlink(RelNode node) {
        if (node instanceof Project || node instanceof Filter) {
            return bindsTwice(node)
                    || (RexOver.containsOver(Trees.expressions(node), null) && Trees.isCorrelated(node));
        } else if (node instanceof Aggregate aggregate) {
            return !Aggregate.isSimple(aggregate) && Trees.isCorrelated(aggregate);
        }
        return node instanceof Join join
                && join.getJoinType().isOuterJoin()
                && (Expressions.readsOuterRow(List.of(join.getCondition()))
                        || (join.getJoinType().generatesNullsOnLeft() && Trees.isCorrelated(join.getLeft()))
                        || (join.getJoinType().generatesNullsOnRight() && Trees.isCorrelated(join.getRight())));
    }

    /** Whether a node reads an outer column that its input reads too. Flink joins the input with all values of that column again. */
    private static boolean bindsTwice(RelNode node) {
        List<Boolean> isBound = Expressions.outerColumns(Trees.expressions(node)).stream()
                .map(column -> new OuterRow(Set.of(Expressions.variable(column).id))
                        .columnsIn(node.getInput(0))
                        .get(column.getField().getIndex()))
                .toList();
        return isBound.contains(true) && (node instanceof Project || isBound.contains(false));
    }

    /** Whether a subquery selects such a column of the node's row that can be NULL. The engine corrected that for most columns of tables. */
    private static boolean selectsNullable(RelNode node, IntPredicate test) {
        OuterRow row = new OuterRow(node.getVariablesSet());
        return !row.variables().isEmpty()
                && Trees.any(
                        node,
                        inner -> inner instanceof Project project
                                && !(project.getInput() instanceof Values)
                                && Expressions.outerColumns(project.getProjects()).stream()
                                        .anyMatch(column -> row.column(column) >= 0
                                                && column.getType().isNullable()
                                                && test.test(row.column(column))));
    }

    private static boolean isComputed(RelNode node, int column) {
        if (node instanceof Project project) {
            return !(project.getProjects().get(column) instanceof RexInputRef reference)
                    || isComputed(project.getInput(), reference.getIndex());
        } else if (node instanceof BiRel join) {
            int split = Trees.width(join.getLeft());
            return column < split ? isComputed(join.getLeft(), column) : isComputed(join.getRight(), column - split);
        } else if (node instanceof Filter || node instanceof Sort || node instanceof WatermarkAssigner) {
            return isComputed(node.getInput(0), column);
        }
        return !(node instanceof TableScan);
    }

    /** With such a node, earlier planners left nothing of the query to Flink. */
    private static boolean bypassedFlink(RelNode node) {
        if (node instanceof Sort sort) {
            return (sort.fetch != null || sort.offset != null) && Trees.isCorrelated(sort);
        } else if (node instanceof Correlate lateral) {
            return needsEmptyTotal(lateral.getRight(), lateral.getJoinType() == JoinRelType.LEFT);
        }
        return Trees.subqueries(node).stream()
                .anyMatch(subquery -> needsEmptyTotal(subquery.rel, subquery.isA(SqlKind.SCALAR_QUERY)));
    }

    /** @param isOptional whether a missing row reads as NULL */
    private static boolean needsEmptyTotal(RelNode query, boolean isOptional) {
        RelNode rows = isOptional ? SimpleSubqueries.belowTotal(query) : query;
        return (Trees.isTotal(rows) && Trees.isCorrelated(rows))
                || rows.getInputs().stream()
                        .limit(rows instanceof Correlate ? 1 : Long.MAX_VALUE)
                        .anyMatch(input -> needsEmptyTotal(input, false));
    }
}
