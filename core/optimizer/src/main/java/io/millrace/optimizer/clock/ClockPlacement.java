package io.millrace.optimizer.clock;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.without;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;
import static io.millrace.optimizer.logical.Scalars.substitute;
import static io.millrace.plan.changelog.ClockConditions.readsClock;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Only projections and filters follow the clock. This moves the clock out of other nodes, into projections of their inputs. */
public final class ClockPlacement {
    private final PlanningContext context;

    public ClockPlacement(PlanningContext context) {
        this.context = context;
    }

    /** A tree with the node's rows and perhaps more columns; empty if there is nothing to move. */
    public Optional<LogicalNode> rewrite(LogicalNode node) {
        if (node.expressions().stream().noneMatch(ClockConditions::readsClock)) {
            return Optional.empty();
        } else if (node instanceof JoinNode join) {
            if (join.type() == JoinType.INNER
                    && !isInLoop(join)
                    && ClockConditions.of(join.condition()).others().stream().noneMatch(ClockConditions::readsClock)) {
                return Optional.empty(); // a temporal filter after the join stores only the pairs that will change
            }
            return computedByInputs(join).or(() -> overPairs(join));
        } else if (node instanceof TableFunctionNode || node instanceof WindowNode) {
            return computedByInputs(node);
        }
        return (node instanceof ProjectNode || node instanceof FilterNode) && isInLoop(node)
                ? joinedWithClock(node)
                : Optional.empty();
    }

    /** Each part that reads one input becomes a column of it, so an equality becomes a key of a join. */
    private Optional<LogicalNode> computedByInputs(LogicalNode node) {
        List<Set<Integer>> ids = map(node.inputs(), LogicalNode::ids);
        List<List<Assignment>> added = map(ids, input -> new ArrayList<>());
        LogicalNode rest = node.rewrite(value -> extracted(value, ids, added, false));
        return added.stream().allMatch(List::isEmpty)
                ? Optional.empty()
                : Optional.of(rest.withInputs(zip(node.inputs(), added, LogicalNode::extend)));
    }

    /** @param isGuarded whether another input decides if the value is evaluated, so that it must not fail for other rows */
    private Expression extracted(
            Expression value, List<Set<Integer>> ids, List<List<Assignment>> added, boolean isGuarded) {
        if (!readsClock(value)) {
            return value;
        }
        boolean canMove = !context.effects().isVolatile(value)
                && (!isGuarded || references(value).isEmpty())
                && ClockSteps.changesRarely(value);
        for (int input = ids.size() - 1; canMove && input >= 0; input--) {
            if (readsOnly(value, ids.get(input))) {
                return context.columnFor(value, List.of(), added.get(input)).reference();
            }
        }
        boolean guards =
                isGuarded || operator(value).equals("CASE") || operator(value).equals("COALESCE");
        return mapChildren(value, operand -> extracted(operand, ids, added, guards));
    }

    /**
     * An inner join compares its pairs with the clock afterwards. Any other join gets its pairs from an inner one, which has each distinct left value
     * once.
     */
    private Optional<LogicalNode> overPairs(JoinNode join) {
        if (!ClockSteps.changesRarely(join.condition()) || context.effects().isVolatile(join.condition())) {
            return Optional.empty();
        } else if (join.type() == JoinType.INNER) {
            List<Expression> moving = matching(conjuncts(join.condition()), ClockConditions::readsClock);
            return Optional.of(join.with(join.left(), join.right(), and(without(conjuncts(join.condition()), moving)))
                    .filter(and(moving)));
        } else if (join.type() == JoinType.RIGHT) {
            return overPairs(new JoinNode(JoinType.LEFT, join.right(), join.left(), join.condition()));
        }
        Set<Integer> read = references(join.condition());
        List<Column> keys = matching(join.left().columns(), column -> read.contains(column.id()));
        List<Column> copies = context.copies(keys);
        Assignment present = context.assign("$present", TRUE);
        SharedNode.Definition left = new SharedNode.Definition(join.left());
        LogicalNode pairs = new JoinNode(
                join.type() == JoinType.FULL ? JoinType.RIGHT : JoinType.INNER,
                new AggregateNode(new SharedNode(left, copies, keys), copies, List.of()).extend(List.of(present)),
                join.right(),
                substitute(
                        join.condition(),
                        Assignment.byId(zip(keys, copies, (key, copy) -> new Assignment(key, copy.reference())))));
        Map<Integer, Column> paired = new HashMap<>();
        pairs.columns().forEach(column -> paired.put(column.id(), column));
        List<Expression> matches =
                zip(keys, copies, (key, copy) -> Scalars.notDistinct(key, requireNonNull(paired.get(copy.id()))));
        Expression isPair = join.type() == JoinType.FULL
                ? check("IS NOT NULL", present.column().nullable().reference())
                : TRUE;
        return Optional.of(join.with(join.left(), pairs, and(append(matches, isPair))));
    }

    private static boolean isInLoop(LogicalNode node) {
        return node instanceof WorkingTableNode
                || (!(node instanceof RecursionNode) && node.inputs().stream().anyMatch(ClockPlacement::isInLoop));
    }

    /** The loop of a recursion has no timers, so it reads the clock from a table of one row. */
    private Optional<LogicalNode> joinedWithClock(LogicalNode node) {
        List<Assignment> values = new ArrayList<>();
        LogicalNode rest = node.rewrite(value -> extracted(value, List.of(Set.of()), List.of(values), false));
        return values.isEmpty()
                ? Optional.empty()
                : Optional.of(rest.mapInputs(input ->
                        new JoinNode(JoinType.INNER, input, new ProjectNode(ValuesNode.ONE_ROW, values), TRUE)));
    }
}
