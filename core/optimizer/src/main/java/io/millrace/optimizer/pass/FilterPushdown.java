package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.isSameType;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.or;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;
import static io.millrace.optimizer.logical.Scalars.substitute;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TemporalJoinNode;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/**
 * Moves each conjunct as close to the sources as it can go, and turns an outer join into an inner one where a filter rejects its padded rows.
 *
 * <p>A conjunct that can fail must not meet rows that it would not have met. The exception is that of SQL: a conjunct of {@code WHERE} or {@code ON}
 * may be evaluated for any row of the tables in its own {@code FROM}. Nothing passes a watermark, a shared result, or the table of a temporal join.
 */
public final class FilterPushdown {
    /** @param isLocal whether it is still within the {@code FROM} that it was written for */
    private record Conjunct(Expression test, boolean isLocal) {
        boolean canMeetOtherRows() {
            return isLocal || !Fallibility.canFail(test);
        }
    }

    private final Effects effects;
    private final boolean isAsWritten;

    /** @param isAsWritten whether conditions are still where the query has them */
    public FilterPushdown(PlanningContext context, boolean isAsWritten) {
        this.effects = context.effects();
        this.isAsWritten = isAsWritten;
    }

    public LogicalNode apply(LogicalNode tree) {
        return push(tree, List.of());
    }

    /** @param above the conjuncts to apply to the node's result, in the order of their evaluation */
    private LogicalNode push(LogicalNode node, List<Conjunct> above) {
        if (node instanceof JoinNode join) {
            return join(join, above);
        }
        List<Conjunct> rest = new ArrayList<>(map(above, each -> new Conjunct(each.test, false)));
        LogicalNode result;
        if (node instanceof FilterNode filter) {
            rest.addAll(0, split(filter.condition()));
            Set<Integer> own = filter.ids();
            result = push(filter.input(), take(rest, false, test -> readsOnly(test, own) && !effects.isVolatile(test)));
        } else if (node instanceof ProjectNode project) {
            Map<Integer, Expression> values = Assignment.byId(project.assignments());
            Set<Integer> available = project.input().ids();
            List<Conjunct> moved = take(
                    rest,
                    false,
                    test -> references(test).stream()
                            .map(id -> requireNonNull(values.get(id)))
                            .allMatch(value -> effects.canCopy(value)
                                    && readsOnly(value, available)
                                    && (children(value).isEmpty() || effects.canCopy(test))));
            result = node.mapInputs(input -> push(input, substituted(moved, values)));
        } else if (node instanceof SetOperationNode union) {
            List<Conjunct> moved = take(rest, false, test -> true);
            result = node.withInputs(zip(
                    union.inputs(),
                    union.arguments(),
                    (input, arguments) -> push(
                            input,
                            substituted(
                                    moved,
                                    Assignment.byId(zip(
                                            union.columns(),
                                            arguments,
                                            (column, argument) -> new Assignment(column, argument.reference())))))));
        } else {
            List<Conjunct> moved = throughFirstInput(node, rest);
            result = node.withInputs(
                    map(range(node.inputs().size()), i -> push(node.inputs().get(i), i == 0 ? moved : List.of())));
        }
        if (result instanceof LookupJoinNode lookup && lookup.type() == JoinType.INNER) {
            List<Conjunct> moved = take(rest, false, test -> effects.isImmutable(test)); // may provide further keys
            result = result.rewrite(condition -> and(condition, conjunction(moved)));
        }
        return result.filter(conjunction(rest));
    }

    private List<Conjunct> throughFirstInput(LogicalNode node, List<Conjunct> rest) {
        if (node instanceof AggregateNode aggregate) {
            boolean isWindowed = aggregate.input() instanceof TimeWindowNode;
            return aggregate.keys().isEmpty()
                    ? List.of()
                    : takeOnKeys(
                            rest,
                            false,
                            isWindowed
                                    ? matching(
                                            aggregate.keys(),
                                            passingColumns((TimeWindowNode) aggregate.input())::contains)
                                    : aggregate.keys());
        } else if (node instanceof WindowNode window) {
            return takeOnKeys(rest, false, window.partition());
        } else if (node instanceof TopNNode top) {
            return takeOnKeys(rest, top.first() > 1, top.partition());
        } else if (node instanceof UpsertNode upsert) {
            return takeOnKeys(rest, true, upsert.key());
        } else if (node instanceof TimeWindowNode windows) {
            return takeOnKeys(rest, false, passingColumns(windows));
        } else if (node instanceof DependentJoinNode
                || node instanceof TableFunctionNode
                || node instanceof LookupJoinNode
                || node instanceof TemporalJoinNode
                || node instanceof ExpandNode) {
            Set<Integer> available = node.inputs().get(0).ids();
            return take(
                    rest,
                    true,
                    test -> readsOnly(test, available)
                            && (node instanceof DependentJoinNode || effects.isImmutable(test)));
        }
        return List.of();
    }

    private static List<Column> passingColumns(TimeWindowNode windows) {
        return windows.dependsOnOtherRows()
                ? windows.partition()
                : windows.input().columns();
    }

    /** A condition on the clock stays: below the node it would be evaluated at another time. */
    private List<Conjunct> takeOnKeys(List<Conjunct> rest, boolean removesRows, List<Column> keys) {
        Set<Integer> ids = Column.ids(keys);
        return take(rest, removesRows, test -> readsOnly(test, ids) && effects.isImmutable(test));
    }

    /** Removes and returns the conjuncts that can move below a node. */
    private static List<Conjunct> take(List<Conjunct> rest, boolean removesRows, Predicate<Expression> canMove) {
        List<Conjunct> taken = new ArrayList<>();
        boolean meetsOtherRows = removesRows;
        for (Iterator<Conjunct> each = rest.iterator(); each.hasNext(); ) {
            Conjunct conjunct = each.next();
            if (canMove.test(conjunct.test) && (!meetsOtherRows || conjunct.canMeetOtherRows())) {
                taken.add(conjunct);
                each.remove();
            } else {
                meetsOtherRows = true;
            }
        }
        return taken;
    }

    private LogicalNode join(JoinNode join, List<Conjunct> above) {
        Set<Integer> leftIds = join.left().ids();
        Set<Integer> rightIds = join.right().ids();
        Predicate<Expression> onLeft = test -> readsOnly(test, leftIds) && !effects.isVolatile(test);
        Predicate<Expression> onRight = test -> readsOnly(test, rightIds) && !effects.isVolatile(test);
        JoinType type = NullRejection.strengthened(join.type(), conjunction(above), leftIds, rightIds);
        List<Conjunct> on = new ArrayList<>(split(join.condition()));
        List<Conjunct> rest = new ArrayList<>(above);
        List<Conjunct> left = new ArrayList<>();
        List<Conjunct> right = new ArrayList<>();
        switch (type) {
            case INNER -> {
                on.addAll(rest);
                rest.clear();
            }
            case LEFT, SEMI, ANTI -> left.addAll(take(rest, type != JoinType.LEFT, onLeft));
            case RIGHT -> right.addAll(take(rest, false, onRight));
            case FULL -> {}
        }
        boolean filtersLeft = type == JoinType.INNER || type == JoinType.SEMI || type == JoinType.RIGHT;
        boolean filtersRight = type != JoinType.RIGHT && type != JoinType.FULL;
        if (filtersLeft) {
            left.addAll(take(on, true, onLeft));
        }
        if (filtersRight) {
            right.addAll(take(on, true, onRight));
        }
        List<Conjunct> intoLeft = filtersLeft ? concat(left, implied(on, right, rightIds, leftIds)) : left;
        List<Conjunct> intoRight = filtersRight ? concat(right, implied(on, left, leftIds, rightIds)) : right;
        return new JoinNode(
                        type,
                        push(join.left(), intoLeft),
                        push(join.right(), intoRight),
                        conjunction(on),
                        join.ttlMillis())
                .filter(conjunction(rest));
    }

    /** What every matching row of one input satisfies: the filters on the other input's join keys, and its own part of each disjunction. */
    private List<Conjunct> implied(
            List<Conjunct> on, List<Conjunct> ofOther, Set<Integer> otherIds, Set<Integer> ownIds) {
        Predicate<Expression> isSafe = test -> effects.isImmutable(test) && !Fallibility.canFail(test);
        Map<Integer, Expression> equal = new HashMap<>();
        for (Equality key : Equality.joinKeys(otherIds, ownIds, conjunction(on))) {
            if (!key.matchesNulls()
                    && isSameType(key.left().type(), key.right().type())
                    && !key.areBoth(LogicalTypeFamily.APPROXIMATE_NUMERIC)) {
                equal.put(key.leftId(), key.right());
            }
        }
        List<Conjunct> implied = new ArrayList<>(substituted(
                matching(ofOther, each -> readsOnly(each.test, equal.keySet()) && isSafe.test(each.test)), equal));
        for (Conjunct each :
                matching(on, each -> isAsWritten && operator(each.test).equals("OR"))) {
            implied.addAll(split(or(map(
                    children(each.test),
                    alternative -> and(
                            matching(conjuncts(alternative), part -> readsOnly(part, ownIds) && isSafe.test(part)))))));
        }
        return implied;
    }

    private List<Conjunct> split(Expression condition) {
        return map(conjuncts(condition), test -> new Conjunct(test, isAsWritten));
    }

    private static List<Conjunct> substituted(List<Conjunct> conjuncts, Map<Integer, Expression> values) {
        return conjuncts.stream()
                .flatMap(each -> conjuncts(substitute(each.test, values)).stream())
                .map(test -> new Conjunct(test, false))
                .toList();
    }

    private static Expression conjunction(List<Conjunct> conjuncts) {
        return and(map(conjuncts, Conjunct::test));
    }
}
