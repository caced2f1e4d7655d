package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.columns;

import java.util.List;
import java.util.function.Predicate;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.plan.Strong;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.flink.table.planner.plan.nodes.calcite.Sink;
import org.apache.flink.table.planner.plan.nodes.calcite.WatermarkAssigner;

/**
 * The subqueries that Flink turns into joins correctly. A query that has only these is left to Flink, so that it keeps the plan of earlier releases,
 * and with it its state at the next edit. They are:
 *
 * <ul>
 *   <li>one that is not correlated and has one column, except with {@code <> ANY};
 *   <li>{@code [NOT] EXISTS} and {@code [NOT] IN} as conjuncts of WHERE, if only comparisons in the subquery's own WHERE read the outer row;
 *   <li>a value or one aggregate of the rows whose columns equal those of the outer row, in a query of plain joins and groups.
 * </ul>
 */
final class SimpleSubqueries {
    private SimpleSubqueries() {}

    static boolean areAllOf(RelNode tree) {
        boolean hasCorrelatedValue =
                Trees.any(tree, node -> Trees.subqueries(node).stream().anyMatch(SimpleSubqueries::isCorrelatedValue));
        return !Trees.any(tree, node -> !isSimple(node) || (hasCorrelatedValue && !isPlain(node)));
    }

    private static boolean isCorrelatedValue(RexSubQuery subquery) {
        return subquery.isA(SqlKind.SCALAR_QUERY) && Trees.isCorrelated(subquery.rel);
    }

    private static boolean isSimple(RelNode node) {
        if (node instanceof Correlate correlate) {
            return LateralFunctions.isFunction(correlate.getRight());
        }
        return Trees.subqueries(node).stream().allMatch(subquery -> isSimple(subquery, node));
    }

    private static boolean isSimple(RexSubQuery subquery, RelNode node) {
        if (node instanceof Join
                || !node.getVariablesSet().containsAll(Trees.freeVariables(subquery.rel))
                || !Expressions.subqueries(subquery.getOperands()).isEmpty()
                || RexOver.containsOver(subquery.getOperands(), null)
                || (SqlTypeUtil.isCollection(subquery.getType()) && subquery.isA(SqlKind.SCALAR_QUERY))) {
            return false;
        } else if (!Trees.isCorrelated(subquery.rel)) {
            return hasOnlySemiJoins(node)
                    || (subquery.getOperands().size() <= 1
                            && !subquery.getOperator().equals(SqlStdOperatorTable.SOME_NE));
        }
        return subquery.isA(SqlKind.SCALAR_QUERY)
                ? isFiltered(belowTotal(subquery.rel), conjunct -> isEquality(new Expressions(node), conjunct))
                : hasOnlySemiJoins(node) && isFiltered(subquery.rel, SimpleSubqueries::isComparison);
    }

    /** Whether its subqueries, apart from values, all become semi or anti joins. */
    private static boolean hasOnlySemiJoins(RelNode node) {
        List<RexNode> others = node instanceof Filter filter
                ? RelOptUtil.conjunctions(filter.getCondition()).stream()
                        .filter(each -> !Expressions.isSemiJoin(each))
                        .toList()
                : Trees.expressions(node);
        return Expressions.subqueries(others).stream().allMatch(subquery -> subquery.isA(SqlKind.SCALAR_QUERY));
    }

    /**
     * The input of a total whose missing row does no harm, or else the query itself. Flink has no row where the total has no input.
     * That is right if the value is then NULL, and for a lone COUNT, which Flink corrects.
     */
    static RelNode belowTotal(RelNode query) {
        RelNode node = query;
        List<RexNode> values = columns(query);
        while (node instanceof Project project && isLocal(project)) {
            values = RelOptUtil.pushPastProject(values, project);
            node = project.getInput();
        }
        if (!(node instanceof Aggregate total && Trees.isTotal(total) && EmptyTotals.areKnown(total))) {
            return query;
        }
        List<AggregateCall> calls = total.getAggCallList();
        ImmutableBitSet nulls = Expressions.inputs(columns(total).stream()
                .filter(each -> each.getType().isNullable())
                .toList());
        boolean isLoneCount = total.equals(query)
                && calls.size() == 1
                && calls.get(0).getAggregation().getKind() == SqlKind.COUNT;
        return isLoneCount || values.stream().allMatch(value -> Strong.isNull(value, nulls)) ? total.getInput() : query;
    }

    /** Whether only one filter at its top reads the outer row, and only in conjuncts of the allowed form. */
    private static boolean isFiltered(RelNode query, Predicate<RexNode> isAllowed) {
        if (query instanceof Project project) {
            return isLocal(project) && isFiltered(project.getInput(), isAllowed);
        }
        return query instanceof Filter filter
                && !Trees.any(filter.getInput(), below -> Expressions.readsOuterRow(Trees.expressions(below)))
                && Trees.subqueries(filter).isEmpty()
                && RelOptUtil.conjunctions(filter.getCondition()).stream()
                        .allMatch(
                                conjunct -> !Expressions.readsOuterRow(List.of(conjunct)) || isAllowed.test(conjunct));
    }

    private static boolean isLocal(Project project) {
        return !project.containsOver()
                && Trees.subqueries(project).isEmpty()
                && !Expressions.readsOuterRow(project.getProjects());
    }

    private static boolean isComparison(RexNode conjunct) {
        return conjunct.isA(SqlKind.COMPARISON)
                && ((RexCall) conjunct).getOperands().stream().anyMatch(RexInputRef.class::isInstance)
                && ((RexCall) conjunct).getOperands().stream().anyMatch(Expressions::isOuterColumn);
    }

    private static boolean isEquality(Expressions rex, RexNode conjunct) {
        return conjunct.isA(SqlKind.EQUALS)
                && isComparison(conjunct)
                && conjunct instanceof RexCall call
                && rex.isSameType(
                        call.getOperands().get(0).getType(),
                        call.getOperands().get(1).getType());
    }

    /** For a correlated value, Flink rebuilds all nodes of the query. It gets these right. */
    private static boolean isPlain(RelNode node) {
        if (node instanceof Aggregate aggregate) {
            return Aggregate.isSimple(aggregate)
                    && aggregate.getGroupSet().asList().stream().noneMatch(key -> isLiteral(aggregate.getInput(), key));
        }
        return hasOnlySemiJoins(node)
                && !RexOver.containsOver(Trees.expressions(node), null)
                && (node instanceof Project
                        || node instanceof Filter
                        || node instanceof Join
                        || node instanceof TableScan
                        || node instanceof WatermarkAssigner
                        || node instanceof Sink);
    }

    private static boolean isLiteral(RelNode node, int index) {
        if (node instanceof Project project) {
            return Expressions.inputs(List.of(project.getProjects().get(index))).asList().stream()
                    .allMatch(each -> isLiteral(project.getInput(), each));
        }
        return node instanceof Filter filter && isLiteral(filter.getInput(), index);
    }
}
