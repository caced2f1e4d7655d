package io.millrace.server.comparison;

import io.millrace.dataflow.LogEnds;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.PipelineProgress;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.run.NodeCounters;
import io.millrace.server.project.RemotePipelines;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One table of a job at the last checkpoint that the job has delivered.
 *
 * @param ends where its rows end in its topic
 * @param input what these rows include
 */
record DeliveredPoint(LogEnds ends, InputProgress input) {
    /**
     * Null if this status does not tell; a later one may.
     *
     * @param sources the names of the tables that it is computed from
     */
    static @Nullable DeliveredPoint of(
            RemotePipelines.Published job, String pipeline, String topic, Set<String> sources) {
        JobStatus.Point point = job.status().point();
        JobStatus.Table table = point == null ? null : point.tables().get(topic);
        InputProgress input = inputOf(job, pipeline, sources);
        return table == null || input == null ? null : new DeliveredPoint(table.ends(), input);
    }

    /** The same without a table, as for a sink. */
    static @Nullable InputProgress inputOf(RemotePipelines.Published job, String pipeline, Set<String> sources) {
        JobPlan plan = job.plan();
        JobStatus.Point point = job.status().point();
        PipelineProgress progress = job.status().pipelines().get(pipeline);
        if (point == null || progress == null || job.status().epoch() != point.epoch()) {
            return null;
        }
        int index = IntStream.range(0, plan.size())
                .filter(each -> plan.pipeline(each).name().equals(pipeline))
                .findFirst()
                .orElseThrow();
        Graph graph = plan.graph(index);
        List<NodeCounters> nodes = progress.allNodes(graph);
        Map<String, Frontier> frontiers = new TreeMap<>();
        Map<String, Map<String, Long>> byTable = new HashMap<>();
        for (GraphNode.SourceNode source : graph.sources()) {
            if (!sources.contains(source.table())) {
                continue;
            }
            Map<String, Long> positions = plan.externalSources(index).contains(source)
                    ? positionsOf(progress, source)
                    : endsOf(point, plan.pipeline(index).tables().read().get(source.table()));
            // A recomputation stops all scans of a table at the same positions.
            if (positions == null || !positions.equals(byTable.computeIfAbsent(source.table(), first -> positions))) {
                return null;
            }
            frontiers.put(
                    graph.keys().get(source.index()),
                    new Frontier(
                            positions, Map.of(), "", nodes.get(source.index()).watermarkMillis()));
        }
        String lineage = plan.pipeline(index).lineage().id();
        return new InputProgress(lineage, point.epoch(), frontiers, point.epoch(), List.of());
    }

    private static Map<String, Long> positionsOf(PipelineProgress progress, GraphNode.SourceNode source) {
        return progress.splits().stream()
                .filter(split -> split.counters().source() == source.index())
                .collect(Collectors.toMap(split -> split.counters().split(), PipelineProgress.Split::position));
    }

    /** A reader within the job gets a table's rows in the epoch that writes them, so it has all that its topic has at the point. */
    private static @Nullable Map<String, Long> endsOf(JobStatus.Point point, @Nullable String topic) {
        JobStatus.Table table = topic == null ? null : point.tables().get(topic);
        return table == null ? null : table.ends().positions();
    }
}
