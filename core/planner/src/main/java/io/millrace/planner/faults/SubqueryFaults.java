package io.millrace.planner.faults;

import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.PlanCorrection;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.JoinType;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Recognizes the correlated subqueries that Flink's decorrelation gets wrong. */
final class SubqueryFaults {
    private SubqueryFaults() {}

    /** @param nodes those of one insert */
    static Optional<PlanCorrection> in(List<LogicalNode> nodes) {
        if (nodes.stream().noneMatch(DependentJoinNode.class::isInstance)) {
            return Optional.empty();
        }
        List<LogicalNode> correlated = matching(nodes, SubqueryFaults::isCorrelated);
        if (correlated.stream().anyMatch(TopNNode.class::isInstance)) {
            return Optional.empty(); // earlier releases left nothing of such a query to Flink
        }
        Set<Integer> nullable = new HashSet<>();
        for (LogicalNode node : matching(correlated, SubqueryFaults::selects)) {
            Set<Integer> outer = ownOuterIds(node);
            node.expressions()
                    .forEach(value -> Scalars.forEachReference(value, column -> {
                        if (outer.contains(column.index()) && column.type().isNullable()) {
                            nullable.add(column.index());
                        }
                    }));
        }
        if (correlated.stream().anyMatch(SubqueryFaults::isMixed)
                || !storedColumns(nodes).containsAll(nullable)) {
            return Optional.of(PlanCorrection.SUBQUERY);
        }
        return nullable.isEmpty() ? Optional.empty() : Optional.of(PlanCorrection.NULL_PARAMETER);
    }

    private static boolean isCorrelated(LogicalNode node) {
        return !node.outerIds().isEmpty();
    }

    private static Set<Integer> ownOuterIds(LogicalNode node) {
        Set<Integer> outer = references(node.expressions());
        node.inputs().forEach(input -> outer.removeAll(input.ids()));
        return outer;
    }

    /** Whether it evaluates the select list of a subquery that reads a table. The aggregate that stands for {@code IN} or {@code ANY} does not. */
    private static boolean selects(LogicalNode node) {
        return (node instanceof ProjectNode
                        || (node instanceof AggregateNode groups
                                && groups.calls().stream()
                                        .noneMatch(call -> call.calls("MAX")
                                                && operator(call.arguments().get(0))
                                                        .equals("IS TRUE"))))
                && readsTable(node);
    }

    private static boolean readsTable(LogicalNode node) {
        return FormerFaults.nodes(node).stream().anyMatch(ScanNode.class::isInstance);
    }

    private static boolean isMixed(LogicalNode node) {
        if (node instanceof JoinNode join) {
            boolean isFull = join.type() == JoinType.FULL;
            boolean padsLeft = isFull || join.type() == JoinType.RIGHT;
            boolean padsRight = isFull || join.type() == JoinType.LEFT;
            return ((padsLeft || padsRight) && !ownOuterIds(join).isEmpty())
                    || (padsLeft && isCorrelated(join.left()))
                    || (padsRight && isCorrelated(join.right()));
        } else if (selects(node)
                || (node instanceof FilterNode filter && !(filter.input() instanceof FilterNode) && readsTable(node))) {
            // Flink joins an input that reads an outer column with all values of that column again.
            Set<Integer> bound = node.inputs().get(0).outerIds();
            Set<Integer> own = ownOuterIds(node);
            return !Collections.disjoint(bound, own) && !(node instanceof FilterNode && bound.containsAll(own));
        }
        return node instanceof WindowNode || node instanceof ExpandNode;
    }

    /** The columns of tables, under all their ids. The engine corrects a subquery that selects one of these. */
    private static Set<Integer> storedColumns(List<LogicalNode> nodes) {
        Set<Integer> stored = new HashSet<>();
        for (LogicalNode node : nodes) {
            if (node instanceof ScanNode) {
                stored.addAll(node.ids());
            }
            for (Assignment each : FormerFaults.assignments(node)) {
                if (each.value() instanceof InputReference column && stored.contains(column.index())) {
                    stored.add(each.column().id());
                }
            }
        }
        return stored;
    }
}
