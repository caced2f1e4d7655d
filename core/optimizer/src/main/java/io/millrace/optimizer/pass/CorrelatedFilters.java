package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.readsAny;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Lifts the conditions that read outer columns to the top of a subquery. An equality passes an aggregate, a window function or a top-N by
 * becoming one of its keys. The rest of the subquery then also computes rows that no outer row asks for, so it must not be able to fail on them.
 */
final class CorrelatedFilters {
    /** A tree without outer references, and the filter that makes it the original one. */
    record Lifted(LogicalNode node, Expression condition) {}

    private final PlanningContext context;
    private final Set<Integer> outer;

    CorrelatedFilters(PlanningContext context, Set<Integer> outer) {
        this.context = context;
        this.outer = outer;
    }

    /** Empty if an outer reference remains. */
    Optional<Lifted> lift(LogicalNode node) {
        if (!isCorrelated(node)) {
            return Optional.of(new Lifted(node, TRUE));
        } else if (node instanceof FilterNode filter) {
            return lift(filter.input()).map(input -> filtered(input, filter.condition()));
        } else if (node instanceof JoinNode join && join.type() == JoinType.INNER) {
            return lift(join.left())
                    .flatMap(left -> lift(join.right())
                            .map(right -> filtered(
                                    new Lifted(
                                            join.with(left.node, right.node, TRUE),
                                            and(left.condition, right.condition)),
                                    join.condition())));
        } else if (node instanceof AggregateNode aggregate) {
            return aggregate.keys().isEmpty() ? Optional.empty() : liftThroughGroups(aggregate);
        } else if (!isIndependent(node)) {
            return Optional.empty();
        } else if (node instanceof ProjectNode project) {
            return lift(project.input())
                    .map(input -> new Lifted(project.over(input.node, references(input.condition)), input.condition));
        } else if (node instanceof TopNNode top) {
            return asKeys(top.input(), top::per);
        } else if (node instanceof WindowNode window) {
            return asKeys(window.input(), window::per);
        } else if ((node instanceof JoinNode join && join.type() != JoinType.RIGHT && join.type() != JoinType.FULL)
                || node instanceof DependentJoinNode) {
            LogicalNode right = node.inputs().get(1);
            return isCorrelated(right) || (node instanceof DependentJoinNode && canFail(right))
                    ? Optional.empty()
                    : lift(node.inputs().get(0))
                            .map(left -> new Lifted(node.withInputs(List.of(left.node, right)), left.condition));
        }
        return Optional.empty();
    }

    /** For an aggregate without keys, the caller must supply the result over no rows. */
    Optional<Lifted> liftThroughGroups(AggregateNode aggregate) {
        return isIndependent(aggregate)
                ? asKeys(
                        aggregate.input(),
                        (keys, input) ->
                                aggregate.with(input, distinct(concat(aggregate.keys(), keys)), aggregate.calls()))
                : Optional.empty();
    }

    private boolean isCorrelated(LogicalNode tree) {
        return !Collections.disjoint(tree.outerIds(), outer);
    }

    private boolean isIndependent(LogicalNode node) {
        return node.expressions().stream().noneMatch(value -> readsAny(value, outer) || Fallibility.canFail(value));
    }

    private static boolean canFail(LogicalNode tree) {
        return tree.expressions().stream().anyMatch(Fallibility::canFail)
                || tree.inputs().stream().anyMatch(CorrelatedFilters::canFail);
    }

    private Lifted filtered(Lifted input, Expression condition) {
        List<Expression> lifted = new ArrayList<>(conjuncts(input.condition));
        List<Expression> kept = new ArrayList<>();
        for (Expression conjunct : conjuncts(condition)) {
            (readsAny(conjunct, outer) || (!lifted.isEmpty() && Fallibility.canFail(conjunct)) ? lifted : kept)
                    .add(conjunct);
        }
        return new Lifted(input.node.filter(and(kept)), and(lifted));
    }

    private Optional<Lifted> asKeys(LogicalNode tree, BiFunction<List<Column>, LogicalNode, LogicalNode> keyed) {
        return lift(tree).flatMap(input -> {
            List<Assignment> computed = new ArrayList<>();
            List<Column> keys = new ArrayList<>();
            List<Expression> lifted = new ArrayList<>();
            for (Expression conjunct : conjuncts(input.condition)) {
                Optional<Equality> equality = Equality.between(input.node.ids(), outer, conjunct).stream()
                        .findFirst()
                        .flatMap(Equality::coerced);
                if (context.effects().isVolatile(conjunct)) {
                    return Optional.empty();
                } else if (readsOnly(conjunct, outer)) {
                    lifted.add(conjunct);
                } else if (equality.isPresent()
                        && JoinKeys.canPrecompute(equality.get().left(), context)) {
                    Column key = context.columnFor(equality.get().left(), input.node.columns(), computed);
                    keys.add(key);
                    lifted.add(equality.get()
                            .with(key.reference(), equality.get().right())
                            .conjunct());
                } else {
                    return Optional.empty();
                }
            }
            return Optional.of(new Lifted(keyed.apply(keys, input.node.extend(computed)), and(lifted)));
        });
    }
}
