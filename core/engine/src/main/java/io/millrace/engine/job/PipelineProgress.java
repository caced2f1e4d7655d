package io.millrace.engine.job;

import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.run.NodeCounters;
import io.millrace.engine.run.SplitCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far one pipeline of a job, or one of its slices, has come at a checkpoint. Rows are counted since the tasks started.
 *
 * @param nodes only those that have instances
 * @param leftOutRows by table; see {@link io.millrace.engine.run.Dataflow#leftOutRows}
 * @param lostEvents the same for {@link io.millrace.engine.run.Dataflow#lostEvents}; a job of an earlier release has none
 * @param sinkTimes by index of the sink
 * @param waitingFor see {@link Source#waitingFor}
 */
public record PipelineProgress(
        List<NodeCounters> nodes,
        List<Split> splits,
        Map<String, Long> leftOutRows,
        Map<String, Long> lostEvents,
        Map<Integer, Watermarks.Summary> sinkTimes,
        long deadLetters,
        @Nullable String waitingFor,
        @Nullable SourceProblem problem) {
    public static final PipelineProgress NOTHING =
            new PipelineProgress(List.of(), List.of(), Map.of(), Map.of(), Map.of(), 0, null, null);

    public PipelineProgress {
        lostEvents = Objects.requireNonNullElse(lostEvents, Map.of());
    }

    /**
     * @param logId see {@link Source#logId}
     * @param lag null if it is not known
     */
    public record Split(
            SplitCounters counters,
            @Nullable String logId,
            long position,
            @Nullable Long lag) {}

    static PipelineProgress ofSinks(Map<Integer, Watermarks.Summary> sinkTimes) {
        return new PipelineProgress(List.of(), List.of(), Map.of(), Map.of(), sinkTimes, 0, null, null);
    }

    PipelineProgress plus(PipelineProgress other) {
        Map<Integer, NodeCounters> allNodes = new TreeMap<>();
        Stream.concat(nodes.stream(), other.nodes.stream())
                .forEach(node -> allNodes.merge(node.index(), node, PipelineProgress::sum));
        Map<String, Long> allLeftOut = new TreeMap<>(leftOutRows);
        other.leftOutRows.forEach((table, count) -> allLeftOut.merge(table, count, Long::sum));
        Map<String, Long> allLost = new TreeMap<>(lostEvents);
        other.lostEvents.forEach((table, count) -> allLost.merge(table, count, Long::sum));
        Map<Integer, Watermarks.Summary> allTimes = new TreeMap<>(sinkTimes);
        other.sinkTimes.forEach((sink, time) -> allTimes.merge(sink, time, Watermarks.Summary::plus));
        return new PipelineProgress(
                List.copyOf(allNodes.values()),
                Stream.concat(splits.stream(), other.splits.stream()).toList(),
                allLeftOut,
                allLost,
                allTimes,
                deadLetters + other.deadLetters,
                waitingFor == null ? other.waitingFor : waitingFor,
                problem == null ? other.problem : problem);
    }

    /** A slice whose splits are all idle has no watermark, and does not count. */
    private static NodeCounters sum(NodeCounters one, NodeCounters other) {
        long low = Math.min(one.watermarkMillis(), other.watermarkMillis());
        return new NodeCounters(
                one.index(),
                one.planNodeId(),
                one.name(),
                one.rowsIn() + other.rowsIn(),
                one.rowsOut() + other.rowsOut(),
                one.lateRows() + other.lateRows(),
                one.stateRows() + other.stateRows(),
                one.stateBytes() + other.stateBytes(),
                low == Watermarks.UNKNOWN ? Math.max(one.watermarkMillis(), other.watermarkMillis()) : low,
                one.cpuNanos() + other.cpuNanos());
    }

    /** The same with a node for each of a graph, by index. */
    public List<NodeCounters> allNodes(Graph graph) {
        List<NodeCounters> all = new ArrayList<>();
        graph.nodes()
                .forEach(node -> all.add(new NodeCounters(
                        node.index(), node.planNodeId(), node.name(), 0, 0, 0, 0, 0, Watermarks.UNKNOWN, 0)));
        nodes.forEach(node -> all.set(node.index(), node));
        return all;
    }
}
