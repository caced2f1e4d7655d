package io.millrace.engine.graph;

import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Correlate;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.PlanNode;
import io.millrace.plan.PythonCall;
import io.millrace.plan.Recursion;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.changelog.UniqueKeys;
import io.millrace.plan.engines.SoundPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * How a node learns that a row which it has left out because of an error is corrected or deleted. A node without a rule does not count such
 * rows: where input is only appended, nothing could ever correct them, and they are only dead letters.
 */
public sealed interface LeftOutRule {
    /** The retraction of such a row fails in the same way. */
    record ByRetraction() implements LeftOutRule {}

    /** A later row of the input has its key. */
    record ByKey(List<Integer> columns, List<LogicalType> types) implements LeftOutRule {
        static ByKey of(RowType type, List<Integer> columns) {
            return new ByKey(
                    columns,
                    columns.stream()
                            .map(column -> type.getTypeAt(column).copy(true))
                            .toList());
        }
    }

    /**
     * By the index of each node that has a rule.
     *
     * @param isShared whether a node is of the {@link SharedPlan}
     */
    static Map<Integer, LeftOutRule> of(List<GraphNode> nodes, SoundPlan sound, Predicate<PlanNode> isShared) {
        Map<Integer, LeftOutRule> rules = new HashMap<>();
        UniqueKeys keys = new UniqueKeys(sound.plan());
        for (GraphNode node : nodes) {
            LeftOutRule rule = null;
            if (node instanceof GraphNode.SinkNode sink) {
                rule = ofSink(sink.rows());
            } else if (node instanceof GraphNode.OperatorNode) {
                rule = isShared.test(sound.plan().node(node.planNodeId()))
                        ? new ByRetraction()
                        : ofOperator(node, sound, keys);
            } else if (node instanceof GraphNode.SourceNode source
                    && (source.source().deletesUndecodableRows()
                            || isShared.test(sound.plan().node(node.planNodeId())))) {
                rule = byKey(sound.plan().node(node.planNodeId()), keys);
            }
            if (rule != null) {
                rules.put(node.index(), rule);
            }
        }
        return rules;
    }

    private static @Nullable LeftOutRule ofSink(GraphNode.SinkRows rows) {
        List<Integer> key = rows.key().stream().map(rows.type()::getFieldIndex).toList();
        return rows.isInsertOnly() || key.isEmpty() || key.contains(-1) ? null : ByKey.of(rows.type(), key);
    }

    private static @Nullable LeftOutRule ofOperator(GraphNode operator, SoundPlan sound, UniqueKeys keys) {
        PlanNode node = sound.plan().node(operator.planNodeId());
        if (node instanceof GroupAggregate
                || node instanceof GlobalGroupAggregate
                || node instanceof Recursion
                || (node instanceof OverAggregate over && !over.followsTime())) {
            return new ByRetraction();
        } else if (node instanceof Join) {
            return sound.input(node, 0).isInsertOnly() && sound.input(node, 1).isInsertOnly()
                    ? null
                    : new ByRetraction();
        } else if (PythonCall.of(node).isPresent()) {
            return sound.input(node, 0).isInsertOnly() ? null : new ByRetraction();
        } else if (node instanceof ChangelogNormalize normalize) {
            return ByKey.of(node.outputType(), normalize.uniqueKeys());
        } else if (node instanceof TableSourceScan scan && operator.name().equals("WatermarkAssigner")) {
            return KeyedChangelogs.isNormalized(sound.plan(), scan) ? byKey(scan, keys) : ofRows(scan, sound, keys);
        } else if (node instanceof Calc
                || node instanceof Correlate
                || node instanceof TemporalFilter
                || node instanceof WatermarkAssigner
                || node instanceof Sink) {
            return ofRows(sound.plan().node(node.inputs().get(0).sourceId()), sound, keys);
        }
        return null;
    }

    /** For an operator that looks at each row of a node's output by itself. */
    private static @Nullable LeftOutRule ofRows(PlanNode node, SoundPlan sound, UniqueKeys keys) {
        Changes changes = sound.output(node);
        if (changes.isInsertOnly()) {
            return null;
        }
        return changes.updateBefore() ? new ByRetraction() : byKey(node, keys);
    }

    private static @Nullable LeftOutRule byKey(PlanNode node, UniqueKeys keys) {
        Optional<List<Integer>> key = keys.shortest(node);
        return key.isEmpty() ? null : ByKey.of(node.outputType(), key.get());
    }
}
