package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.column;
import static io.millrace.rewrite.calcite.Trees.columns;
import static io.millrace.rewrite.calcite.Trees.concat;
import static io.millrace.rewrite.calcite.Trees.width;

import io.millrace.rewrite.UnsupportedSubqueryException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/**
 * Replaces all subqueries and lateral joins of a query by joins, from the inside out. While an inner one is replaced, the columns of queries
 * further out count as constants.
 */
final class SubqueryRemoval {
    private final Domains domains = new Domains();

    private SubqueryRemoval() {}

    /** @throws UnsupportedSubqueryException if one cannot be replaced */
    static RelNode of(RelNode tree) {
        return new SubqueryRemoval().visit(tree, null, false);
    }

    /** @param isAggregated whether an aggregate reads the node */
    private RelNode visit(RelNode given, @Nullable Scope outer, boolean isAggregated) {
        if (given instanceof Correlate correlate) {
            return lateral(correlate, outer);
        }
        Expressions.outerColumns(Trees.expressions(given)).forEach(column -> Scope.resolve(column, outer));
        RelNode node = Trees.mapInputs(given, input -> visit(input, outer, given instanceof Aggregate));
        if (Trees.subqueries(node).isEmpty()) {
            return node;
        }
        // Only the projections of the outermost query are merged before this step.
        Scope scope = new Scope(
                outer, node, node instanceof Filter || (node instanceof Project && !isAggregated && outer != null));
        List<RexNode> expressions = new RexShuttle() {
            @Override
            public RexNode visitSubQuery(RexSubQuery subquery) {
                return super.visitSubQuery(subquery.clone(visit(subquery.rel, scope, false)));
            }
        }.apply(Trees.expressions(node));
        DependentJoins joins = new DependentJoins(new Expressions(node), scope.row(), domains);
        if (node instanceof Project project) {
            SubqueryValues values = new SubqueryValues(joins, project.getInput());
            List<RexNode> projection = values.apply(expressions);
            return Trees.projectLike(node, values.rows(), projection);
        } else if (node instanceof Filter filter) {
            return filter(
                    joins,
                    RelOptUtil.conjunctions(expressions.get(0)),
                    plain -> Trees.filter(filter.getInput(), plain));
        } else if (node instanceof Join join && join.getJoinType() == JoinRelType.INNER) {
            return filter(
                    joins,
                    RelOptUtil.conjunctions(expressions.get(0)),
                    plain -> Trees.join(join.getLeft(), join.getRight(), JoinRelType.INNER, plain));
        } else if (node instanceof Join join) {
            return outerJoin(joins, join, expressions.get(0));
        }
        throw new UnsupportedSubqueryException("Select it in a derived table, and use that column.");
    }

    private RelNode lateral(Correlate node, @Nullable Scope outer) {
        RelNode left = visit(node.getLeft(), outer, false);
        Scope scope = new Scope(outer, node, true);
        RelNode right = visit(node.getRight(), scope, false);
        if (LateralFunctions.isFunction(right)) {
            return node.copy(node.getTraitSet(), List.of(left, right));
        }
        DependentJoins joins = new DependentJoins(new Expressions(node), scope.row(), domains);
        return Trees.projectLike(node, joins.join(left, right, node.getJoinType(), List.of()));
    }

    /** @param input gives the rows that meet the conjuncts without subqueries */
    private static RelNode filter(
            DependentJoins joins, List<RexNode> conjuncts, Function<List<RexNode>, RelNode> input) {
        RelNode rows = input.apply(conjuncts.stream()
                .filter(each -> !Expressions.hasSubquery(each))
                .toList());
        for (RexNode conjunct : conjuncts) {
            if (Expressions.isSemiJoin(conjunct)) {
                rows = semiJoin(joins, rows, (RexSubQuery) Expressions.withoutNot(conjunct), conjunct.isA(SqlKind.NOT));
            } else if (Expressions.hasSubquery(conjunct)) {
                SubqueryValues values = new SubqueryValues(joins, rows);
                RexNode condition = conjunct.accept(values);
                rows = Trees.projectLike(rows, Trees.filter(values.rows(), List.of(condition)));
            }
        }
        return rows;
    }

    /** A comparison that is NULL excludes a row from NOT IN as a match does. */
    private static RelNode semiJoin(DependentJoins joins, RelNode outer, RexSubQuery subquery, boolean isAnti) {
        Expressions rex = joins.rex();
        RelNode rows = Trees.extend(
                outer,
                subquery.getOperands().stream()
                        .filter(each -> !(each instanceof RexInputRef))
                        .toList());
        List<RexNode> conditions = new ArrayList<>();
        int computed = width(outer);
        for (RexNode operand : subquery.getOperands()) {
            RexNode equal = rex.call(
                    SqlStdOperatorTable.EQUALS,
                    operand instanceof RexInputRef ? operand : column(rows, computed++),
                    RexUtil.shift(column(subquery.rel, conditions.size()), width(rows)));
            conditions.add(isAnti ? rex.or(List.of(equal, rex.isNull(equal))) : equal);
        }
        return Trees.projectLike(
                outer, joins.join(rows, subquery.rel, isAnti ? JoinRelType.ANTI : JoinRelType.SEMI, conditions));
    }

    /** The subqueries of ON are computed for the left rows, before the join. */
    private static RelNode outerJoin(DependentJoins joins, Join join, RexNode condition) {
        int split = width(join.getLeft());
        SubqueryValues values = new SubqueryValues(joins, join.getLeft());
        for (RexSubQuery subquery : Expressions.subqueries(List.of(condition))) {
            if (Expressions.inputs(subquery.getOperands())
                            .union(joins.outerRow().columnsIn(subquery.rel))
                            .length()
                    > split) {
                throw new UnsupportedSubqueryException(
                        "In the ON of an outer join, a subquery can use only the left table. Compute it before the join, or write it as a join.");
            }
            subquery.accept(values);
        }
        int wider = width(values.rows());
        RelNode joined = Trees.join(
                values.rows(),
                join.getRight(),
                join.getJoinType(),
                List.of(RexUtil.shift(condition, split, wider - split).accept(values)));
        return Trees.projectLike(
                join, joined, concat(columns(joined, 0, split), columns(joined, wider, width(joined))));
    }
}
