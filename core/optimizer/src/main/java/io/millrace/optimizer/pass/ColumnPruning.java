package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.spec.JoinType;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.types.RowKind;

/** Removes the columns that nothing reads, the calls that compute them, and the left joins that only add such columns. */
public final class ColumnPruning {
    /** What all readers together need of each definition. */
    private final Map<SharedNode.Definition, Set<Integer>> shared = new HashMap<>();

    private ColumnPruning() {}

    public static LogicalPlan apply(LogicalPlan plan) {
        ColumnPruning pruning = new ColumnPruning();
        List<LogicalNode> roots = map(plan.roots(), root -> pruning.prune(root, root.ids()));
        List<SharedNode.Definition> definitions = List.copyOf(plan.readers().keySet());
        Map<SharedNode.Definition, LogicalNode> pruned = new HashMap<>();
        for (int i = definitions.size() - 1; i >= 0; i--) {
            Set<Integer> needed = pruning.shared.get(definitions.get(i));
            if (needed != null) {
                pruned.put(definitions.get(i), pruning.prune(definitions.get(i).root(), needed));
            }
        }
        Map<SharedNode.Definition, SharedNode.Definition> changed = new HashMap<>();
        for (SharedNode.Definition definition : matching(definitions, pruned::containsKey)) {
            changed.put(
                    definition,
                    new SharedNode.Definition(LogicalPlan.redirected(requireNonNull(pruned.get(definition)), changed)));
        }
        return new LogicalPlan(map(roots, root -> LogicalPlan.redirected(root, changed)));
    }

    /** @param needed may also name columns of other nodes */
    private LogicalNode prune(LogicalNode given, Set<Integer> needed) {
        if (addsOnlyUnneeded(given, needed)) {
            return prune(given.inputs().get(0), needed);
        }
        LogicalNode node = withoutUnneeded(given, needed);
        Set<Integer> read = node.readIds();
        read.addAll(matching(node.ids(), needed::contains));
        if (node instanceof DependentJoinNode join) {
            read.addAll(join.right().outerIds());
        } else if (node instanceof LookupJoinNode join) {
            // What was found is retained for each row that can change. Without their key, rows that found different
            // values could look alike.
            if (canChange(join.left())) {
                Keys.of(join.left()).shortest().ifPresent(read::addAll);
            }
        }
        boolean copiesRows = !(node instanceof ProjectNode
                || node instanceof FilterNode
                || node instanceof AggregateNode
                || node instanceof WatermarkNode
                || node instanceof InsertNode);
        return node.mapInputs(input -> copiesRows ? narrowed(prune(input, read), read) : prune(input, read));
    }

    private static boolean canChange(LogicalNode node) {
        if (node instanceof ScanNode scan) {
            return !scan.source().changes().containsOnly(RowKind.INSERT);
        }
        return !(node instanceof ProjectNode
                        || node instanceof FilterNode
                        || node instanceof WatermarkNode
                        || node instanceof LookupJoinNode)
                || canChange(node.inputs().get(0));
    }

    private static LogicalNode narrowed(LogicalNode node, Set<Integer> needed) {
        return needed.containsAll(node.ids())
                ? node
                : new ProjectNode(
                        node, Assignment.identities(matching(node.columns(), column -> needed.contains(column.id()))));
    }

    private static boolean addsOnlyUnneeded(LogicalNode node, Set<Integer> needed) {
        if (node instanceof WindowNode window) {
            return neededCalls(window.calls(), needed).isEmpty();
        }
        boolean isLeftJoin = (node instanceof JoinNode join && join.type() == JoinType.LEFT)
                || (node instanceof DependentJoinNode dependent && dependent.type() == JoinType.LEFT);
        if (!isLeftJoin) {
            return false;
        }
        LogicalNode right = node.inputs().get(1);
        return Collections.disjoint(right.ids(), needed)
                && Keys.of(right)
                        .areIn(map(
                                Equality.joinKeys(
                                        node.inputs().get(0).ids(),
                                        right.ids(),
                                        node.expressions().get(0)),
                                Equality::rightId));
    }

    private static List<Aggregation> neededCalls(List<Aggregation> calls, Set<Integer> needed) {
        return matching(calls, call -> needed.contains(call.result().id()));
    }

    private LogicalNode withoutUnneeded(LogicalNode node, Set<Integer> needed) {
        List<Column> all = node.columns();
        List<Integer> kept =
                matching(range(all.size()), i -> needed.contains(all.get(i).id()));
        if (node instanceof ProjectNode project) {
            return new ProjectNode(project.input(), map(kept, project.assignments()::get));
        } else if (node instanceof AggregateNode aggregate) {
            return aggregate.with(aggregate.input(), aggregate.keys(), neededCalls(aggregate.calls(), needed));
        } else if (node instanceof WindowNode window) {
            return new WindowNode(
                    window.input(),
                    window.partition(),
                    window.order(),
                    window.frame(),
                    neededCalls(window.calls(), needed));
        } else if (node instanceof TopNNode top && top.number() != null && !kept.contains(all.size() - 1)) {
            return new TopNNode(top.input(), top.partition(), top.order(), top.first(), top.last(), null);
        } else if (node instanceof SetOperationNode union
                && union.kind() == SetOperationNode.Kind.UNION
                && union.isAll()) {
            return SetOperationNode.unionAll(
                    union.inputs(),
                    map(union.arguments(), arguments -> map(kept, arguments::get)),
                    map(kept, all::get));
        } else if (node instanceof ValuesNode values) {
            return new ValuesNode(map(kept, all::get), map(values.rows(), row -> map(kept, row::get)));
        } else if (node instanceof ScanNode scan) {
            List<Column> key = scan.primaryKey();
            List<Integer> read =
                    matching(range(all.size()), i -> kept.contains(i) || (canChange(scan) && key.contains(all.get(i))));
            return new ScanNode(scan.source(), map(read, all::get), map(read, scan.positions()::get));
        } else if (node instanceof SharedNode reader) {
            List<Column> sources = map(kept, reader.sources()::get);
            shared.computeIfAbsent(reader.definition(), definition -> new HashSet<>())
                    .addAll(Column.ids(sources));
            return new SharedNode(reader.definition(), map(kept, all::get), sources);
        }
        return node;
    }
}
