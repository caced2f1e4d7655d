package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.Lists;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.plan.changelog.Fallibility;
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
 * equality to those before it waits until it has one. Another order is taken if more of its joins compare a unique key.
 * Joins that only remove rows come early.
 */
public final class JoinOrdering {
    /** The search for an order by keys takes about the fourth power of their number. */
    private static final int MAX_TABLES_BY_KEYS = 16;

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
        Order best = new Order(written, List.of());
        if (crossProducts(written) > 0) {
            Order connected = Order.of(tables, conditions, 0, false);
            best = crossProducts(connected.joins) < crossProducts(written) ? connected : best;
        }
        int attempts = tables.size() > 2
                        && tables.size() <= MAX_TABLES_BY_KEYS
                        && conditions.stream().allMatch(JoinOrdering::isFreeToMove)
                ? tables.size()
                : 0;
        for (int first = 0; first < attempts && manyToMany(best.joins) > 0; first++) {
            Order other = Order.of(tables, conditions, first, true);
            if (crossProducts(other.joins) <= crossProducts(best.joins)
                    && manyToMany(other.joins) < manyToMany(best.joins)) {
                best = other;
            }
        }
        return filtersFirst(best.joins).filter(and(best.rest));
    }

    /** @param rest the conditions that no join has taken */
    private record Order(LogicalNode joins, List<Expression> rest) {
        static Order of(List<LogicalNode> all, List<Expression> conditions, int first, boolean followsKeys) {
            List<LogicalNode> tables = new ArrayList<>(all);
            List<Expression> rest = new ArrayList<>(conditions);
            tables.add(0, tables.remove(first));
            LogicalNode joins = connected(tables, rest, followsKeys);
            while (!tables.isEmpty()) {
                joins = join(joins, connected(tables, rest, followsKeys), rest);
            }
            return new Order(joins, rest);
        }
    }

    /** A comparison of times may make an interval join or a window join, which has to come before the regular ones. */
    private static boolean isFreeToMove(Expression test) {
        return !Fallibility.canFail(test)
                && !test.type().is(LogicalTypeFamily.TIMESTAMP)
                && Scalars.children(test).stream().allMatch(JoinOrdering::isFreeToMove);
    }

    /** How many of the joins can give more rows than either of their inputs has. */
    private static int manyToMany(LogicalNode node) {
        return isMovable(node) && node instanceof JoinNode join
                ? manyToMany(join.left())
                        + manyToMany(join.right())
                        + (comparesKey(join.left(), join.right(), join.condition()) ? 0 : 1)
                : 0;
    }

    private static boolean comparesKey(LogicalNode left, LogicalNode right, Expression condition) {
        List<Equality> on = Equality.joinKeys(left.ids(), right.ids(), condition);
        return Keys.of(right).areIn(Lists.map(on, Equality::rightId))
                || Keys.of(left).areIn(Lists.map(on, Equality::leftId));
    }

    /** A semi join on equalities only removes rows, so it comes before the inner joins that it does not depend on. */
    private static LogicalNode early(JoinNode semi) {
        if (isMovable(semi.left())
                && semi.left() instanceof JoinNode inner
                && semi.ttlMillis().isEmpty()
                && !Fallibility.canFail(semi.condition())) {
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
    private static LogicalNode connected(List<LogicalNode> tables, List<Expression> conditions, boolean followsKeys) {
        LogicalNode joined = tables.remove(0);
        while (true) {
            LogicalNode left = joined;
            Expression condition = and(conditions);
            List<Integer> candidates =
                    matching(Lists.range(tables.size()), each -> hasEquality(left, tables.get(each), condition));
            if (candidates.isEmpty()) {
                return joined;
            }
            int next = candidates.stream()
                    .filter(each -> followsKeys && comparesKey(left, tables.get(each), condition))
                    .findFirst()
                    .orElse(candidates.get(0));
            joined = join(left, tables.remove(next), conditions);
        }
    }

    /** Takes the conditions that it can apply. One that can fail waits for all joins, unless it is a key. */
    private static LogicalNode join(LogicalNode left, LogicalNode right, List<Expression> conditions) {
        Set<Integer> available = Column.ids(concat(left.columns(), right.columns()));
        List<Expression> on = matching(
                conditions,
                test -> readsOnly(test, available) && (!Fallibility.canFail(test) || hasEquality(left, right, test)));
        conditions.removeAll(on);
        return new JoinNode(JoinType.INNER, left, right, and(on));
    }
}
