package io.millrace.planner.faults;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.PlanCorrection;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the parts of a query that Flink's optimizer could get wrong, where its plan alone does not show that. */
public final class FormerFaults {
    private FormerFaults() {}

    /** @param plan as written, before any pass */
    public static Set<PlanCorrection> in(LogicalPlan plan) {
        Set<PlanCorrection> found = EnumSet.noneOf(PlanCorrection.class);
        for (LogicalNode root : plan.roots()) {
            List<LogicalNode> nodes = nodes(root);
            SubqueryFaults.in(nodes).ifPresent(found::add);
            if (new ConstantFaults(nodes).exist()) {
                found.add(PlanCorrection.CONSTANT);
            }
            for (LogicalNode node : nodes) {
                if (node instanceof JoinNode join && looksDecorrelated(join)) {
                    found.add(PlanCorrection.NULL_JOIN);
                }
                if (node instanceof JoinNode join && readsRemovableJoin(join)) {
                    found.add(PlanCorrection.REMOVED_JOIN);
                }
                if (node instanceof FilterNode filter && skipsFirstRows(filter)) {
                    found.add(PlanCorrection.OFFSET);
                }
                if (node instanceof AggregateNode groups && filtersSessions(groups.input(), Set.of())) {
                    found.add(PlanCorrection.SESSION_FILTER);
                }
            }
        }
        return found;
    }

    /** With those of shared results, each once, and each after its inputs. */
    static List<LogicalNode> nodes(LogicalNode root) {
        List<LogicalNode> nodes = new ArrayList<>();
        add(root, new HashSet<>(), nodes);
        return nodes;
    }

    private static void add(LogicalNode node, Set<SharedNode.Definition> seen, List<LogicalNode> nodes) {
        if (node instanceof SharedNode shared && seen.add(shared.definition())) {
            add(shared.definition().root(), seen, nodes);
        }
        node.inputs().forEach(input -> add(input, seen, nodes));
        nodes.add(node);
    }

    /** The columns that a projection or a reader of a shared result defines. */
    static List<Assignment> assignments(LogicalNode node) {
        if (node instanceof ProjectNode project) {
            return matching(project.assignments(), each -> !each.isIdentity());
        }
        return node instanceof SharedNode shared
                ? matching(shared.assignments(), each -> !each.isIdentity())
                : List.of();
    }

    private static boolean skipsFirstRows(FilterNode filter) {
        return filter.input() instanceof WindowNode numbers
                && numbers.partition().isEmpty()
                && numbers.calls().get(0).calls("ROW_NUMBER")
                && Scalars.operator(filter.condition()).equals(">")
                && !Scalars.operand(filter.condition(), 1).equals(Scalars.bigint(0));
    }

    private static boolean looksDecorrelated(JoinNode join) {
        List<LogicalNode> right = nodes(join.right());
        return right.stream().anyMatch(node -> node instanceof JoinNode || node instanceof DependentJoinNode)
                && right.stream()
                        .anyMatch(node -> node instanceof SetOperationNode
                                || (node instanceof AggregateNode groups
                                        && groups.calls().isEmpty()));
    }

    private static boolean readsRemovableJoin(JoinNode second) {
        Set<Integer> read = references(second.condition());
        LogicalNode left = second.left();
        while (left instanceof ProjectNode project) {
            read = below(project, read);
            left = project.input();
        }
        return second.type() == JoinType.LEFT
                && left instanceof JoinNode first
                && first.type() == JoinType.LEFT
                && !Collections.disjoint(read, first.right().ids())
                && matching(
                                first.left().columns(),
                                column -> references(first.condition()).contains(column.id()))
                        .stream()
                        .map(Column::id)
                        .allMatch(read::contains);
    }

    private static Set<Integer> below(LogicalNode node, Set<Integer> columns) {
        Map<Integer, Expression> values = Assignment.byId(assignments(node));
        return columns.stream()
                .flatMap(id -> values.containsKey(id) ? references(values.get(id)).stream() : Stream.of(id))
                .collect(Collectors.toSet());
    }

    /** @param tested the columns that the filters between the aggregate and this node read */
    private static boolean filtersSessions(LogicalNode node, Set<Integer> tested) {
        if (node instanceof FilterNode filter) {
            Set<Integer> more = references(filter.condition());
            more.addAll(tested);
            return filtersSessions(filter.input(), more);
        } else if (node instanceof ProjectNode project) {
            return filtersSessions(project.input(), below(node, tested));
        } else if (node instanceof SharedNode shared) {
            return filtersSessions(shared.definition().root(), below(node, tested));
        }
        return node instanceof TimeWindowNode windows
                && windows.dependsOnOtherRows()
                && !windows.isGroupWindow()
                && !Column.ids(concat(windows.partition(), windows.bounds().all()))
                        .containsAll(tested);
    }
}
