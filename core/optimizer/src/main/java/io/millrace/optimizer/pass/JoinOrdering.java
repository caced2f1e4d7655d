package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/**
 * Avoids cross products among inner joins. There are no statistics, so tables are joined in the order of the query, except that one without an
 * equality to those before it waits until it has one. Joins that only remove rows come early.
 */
public final class JoinOrdering {
    private final boolean isEnabled;

    public JoinOrdering(PlanningContext context) {
        isEnabled = context.settings()
                .getOptional(OptimizerConfigOptions.TABLE_OPTIMIZER_JOIN_REORDER_ENABLED)
                .orElse(true);
    }

    public LogicalNode apply(LogicalNode node) {
        if (isEnabled && node instanceof JoinNode semi && semi.type() == JoinType.SEMI) {
            return early((JoinNode) semi.mapInputs(this::apply));
        }
        if (!isEnabled || !isMovable(node)) {
            return node.mapInputs(this::apply);
        }
        List<LogicalNode> tables = new ArrayList<>();
        List<Expression> conditions = new ArrayList<>();
        LogicalNode written = collect(node, tables, conditions);
        if (crossProducts(written) == 0) {
            return filtersFirst(written);
        }
        LogicalNode reordered = connected(tables, conditions);
        while (!tables.isEmpty()) {
            reordered = join(reordered, connected(tables, conditions), conditions);
        }
        return crossProducts(reordered) < crossProducts(written)
                ? filtersFirst(reordered).filter(and(conditions))
                : filtersFirst(written);
    }

    /** A semi join on equalities only removes rows, so it comes before the inner joins that it does not depend on. */
    private static LogicalNode early(JoinNode semi) {
        if (isMovable(semi.left())
                && semi.left() instanceof JoinNode inner
                && semi.ttlMillis().isEmpty()
                && !Effects.canFail(semi.condition())) {
            Predicate<LogicalNode> suffices = input -> !semi.condition().equals(TRUE)
                    && Equality.between(input.ids(), semi.right().ids(), semi.condition())
                                    .size()
                            == conjuncts(semi.condition()).size();
            if (inner.inputs().stream().anyMatch(suffices)) {
                return inner.mapInputs(input ->
                        suffices.test(input) ? early(semi.with(input, semi.right(), semi.condition())) : input);
            }
        }
        return semi;
    }

    /**
     * A filtered table that is joined by its key only removes rows. If it refers to a table whose rows other joins repeat, it is joined with that
     * table first: countries filter the customers, and not each of their orders.
     */
    private static LogicalNode filtersFirst(LogicalNode node) {
        if (!isMovable(node)) {
            return node;
        }
        JoinNode join = (JoinNode) node.mapInputs(JoinOrdering::filtersFirst);
        return isFiltered(join.right()) && isJoinedByKey(join.right(), join)
                ? moved(join).orElse(join)
                : join;
    }

    /** The join within its left input, at the deepest table that is joined by its key and has the columns that it compares. */
    private static Optional<LogicalNode> moved(JoinNode filtering) {
        if (!(isMovable(filtering.left()) && filtering.left() instanceof JoinNode below && comparesOnlyKeys(below))) {
            return Optional.empty();
        }
        for (int side = 0; side < 2; side++) {
            LogicalNode input = below.inputs().get(side);
            JoinNode lower = filtering.with(input, filtering.right(), filtering.condition());
            if (comparesOnlyKeys(lower)) {
                boolean isLeft = side == 0;
                return moved(lower)
                        .or(() -> isJoinedByKey(input, below) ? Optional.of(lower) : Optional.empty())
                        .map(filtered -> isLeft
                                ? below.with(filtered, below.right(), below.condition())
                                : below.with(below.left(), filtered, below.condition()))
                        .map(join -> isLeft || !isJoinedByKey(join.right(), join)
                                ? join
                                : moved(join).orElse(join));
            }
        }
        return Optional.empty();
    }

    /** Whether the condition consists of equalities of columns. Times are excluded: a join that moves below would take their watermark away. */
    private static boolean comparesOnlyKeys(JoinNode join) {
        List<Equality> keys = Equality.joinKeys(join.left().ids(), join.right().ids(), join.condition());
        return !keys.isEmpty()
                && keys.size() == conjuncts(join.condition()).size()
                && keys.stream().noneMatch(key -> key.areBoth(LogicalTypeFamily.TIMESTAMP));
    }

    private static boolean isJoinedByKey(LogicalNode input, JoinNode join) {
        return comparesOnlyKeys(join) && Keys.of(input).areIn(references(join.condition()));
    }

    private static boolean isFiltered(LogicalNode node) {
        return node instanceof FilterNode
                || ((node instanceof ProjectNode || node instanceof UpsertNode || isMovable(node))
                        && node.inputs().stream().anyMatch(JoinOrdering::isFiltered));
    }

    private static boolean isMovable(LogicalNode node) {
        return node instanceof JoinNode join
                && join.type() == JoinType.INNER
                && join.ttlMillis().isEmpty();
    }

    private LogicalNode collect(LogicalNode node, List<LogicalNode> tables, List<Expression> conditions) {
        if (!isMovable(node)) {
            tables.add(apply(node));
            return tables.get(tables.size() - 1);
        }
        LogicalNode join = node.mapInputs(input -> collect(input, tables, conditions));
        conditions.addAll(conjuncts(((JoinNode) node).condition()));
        return join;
    }

    private static int crossProducts(LogicalNode node) {
        return isMovable(node) && node instanceof JoinNode join
                ? crossProducts(join.left())
                        + crossProducts(join.right())
                        + (hasEquality(join.left(), join.right(), join.condition()) ? 0 : 1)
                : 0;
    }

    private static boolean hasEquality(LogicalNode left, LogicalNode right, Expression condition) {
        return !Equality.between(left.ids(), right.ids(), condition).isEmpty();
    }

    /** Removes and joins the first table and all that equalities connect with it. */
    private static LogicalNode connected(List<LogicalNode> tables, List<Expression> conditions) {
        LogicalNode joined = tables.remove(0);
        int next = 0;
        while (next < tables.size()) {
            if (hasEquality(joined, tables.get(next), and(conditions))) {
                joined = join(joined, tables.remove(next), conditions);
                next = 0;
            } else {
                next++;
            }
        }
        return joined;
    }

    /** Takes the conditions that it can apply. One that can fail waits for all joins, unless it is a key. */
    private static LogicalNode join(LogicalNode left, LogicalNode right, List<Expression> conditions) {
        Set<Integer> available = Column.ids(concat(left.columns(), right.columns()));
        List<Expression> on = matching(
                conditions,
                test -> readsOnly(test, available) && (!Effects.canFail(test) || hasEquality(left, right, test)));
        conditions.removeAll(on);
        return new JoinNode(JoinType.INNER, left, right, and(on));
    }
}
