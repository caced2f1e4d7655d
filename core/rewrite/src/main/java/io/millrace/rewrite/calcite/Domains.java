package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.column;
import static io.millrace.rewrite.calcite.Trees.concat;
import static io.millrace.rewrite.calcite.Trees.width;

import io.millrace.rewrite.UnsupportedSubqueryException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;

/**
 * Finds the values for which a correlated subquery has to be computed. They are taken from the node that supplies them, without the joins of
 * other subqueries: a copy of those in each further subquery would double the plan each time. So there may be more values than the outer rows have.
 */
final class Domains {
    private static final Set<String> RANDOM = Set.of("RAND", "RAND_INTEGER", "UUID");

    private final Set<RelNode> subqueryJoins = new HashSet<>();

    /** Remembers a join whose right side is a subquery. */
    RelNode noted(RelNode join) {
        subqueryJoins.add(join);
        return join;
    }

    /** The distinct combinations of some columns. */
    RelNode of(RelNode outer, List<Integer> parameters) {
        RelNode values = supplier(
                outer, parameters.stream().map(index -> column(outer, index)).toList(), List.of());
        if (Trees.any(values, Domains::isRandom)) {
            throw new UnsupportedSubqueryException(
                    "The outer rows are computed twice for it, and a random function would have another value each time."
                            + " Store those rows in a materialized view first.");
        }
        return Trees.distinct(values);
    }

    /** @param conditions are kept where possible, since they may guard the subquery against values for which it fails */
    private RelNode supplier(RelNode node, List<RexNode> values, List<RexNode> conditions) {
        if (Trees.any(node, below -> subqueryJoins.contains(below) || isRandom(below))) {
            if (node instanceof Filter filter) {
                return supplier(
                        filter.getInput(), values, concat(RelOptUtil.conjunctions(filter.getCondition()), conditions));
            } else if (node instanceof Project project) {
                List<RexNode> below = RelOptUtil.pushPastProject(values, project);
                if (!RexOver.containsOver(below, null)) {
                    return supplier(
                            project.getInput(),
                            below,
                            RelOptUtil.pushPastProject(conditions, project).stream()
                                    .filter(each -> !RexOver.containsOver(each))
                                    .toList());
                }
            } else if (node instanceof Join join
                    && !join.getJoinType().generatesNullsOnLeft()
                    && readsOnly(join.getLeft(), values)) {
                return supplier(
                        join.getLeft(),
                        values,
                        conditions.stream()
                                .filter(each -> readsOnly(join.getLeft(), List.of(each)))
                                .toList());
            }
        }
        return Trees.project(
                Trees.filter(
                        node,
                        conditions.stream().filter(each -> !isRandom(each)).toList()),
                values);
    }

    private static boolean readsOnly(RelNode left, List<RexNode> expressions) {
        return Expressions.inputs(expressions).length() <= width(left);
    }

    private static boolean isRandom(RelNode node) {
        return Trees.expressions(node).stream().anyMatch(Domains::isRandom);
    }

    /** The clock is no such function, since it stands still within an epoch. */
    private static boolean isRandom(RexNode expression) {
        return expression instanceof RexCall call
                && (RANDOM.contains(call.getOperator().getName())
                        || call.getOperands().stream().anyMatch(Domains::isRandom));
    }
}
