package io.millrace.app.pipeline;

import io.millrace.dataflow.CommitPath;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.NodeCounters;
import io.millrace.engine.run.SplitCounters;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Plan;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlPosition;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A graph as the page shows it: sources, sinks, and the operators that remember something. Projections, filters, local
 * halves of aggregates and checks lie on the edges between them; what they count is counted where their rows go.
 */
final class GraphView {
    private static final Set<String> ON_EDGES = Set.of(
            "Calc",
            "Constraint",
            "TableChanges",
            "WatermarkAssigner",
            "LocalWindowAggregate",
            "LocalGroupAggregate",
            "DropUpdateBefore",
            "Expand",
            "WindowTableFunction");

    private final Graph graph;
    private final NodeLabels labels;
    private final EventTimes times;
    private final Plan plan;

    // Guarded by this.
    private PlannedScript script;
    private @Nullable ScriptPlaces places;

    GraphView(Graph graph, Plan plan, PlannedScript script, EventTimes times) {
        this.times = times;
        this.graph = graph;
        this.plan = plan;
        this.script = script;
        this.labels = new NodeLabels(plan);
    }

    /** Its statements may have moved within their files. A script with other statements is ignored. */
    synchronized void follow(PlannedScript newest) {
        if (newest.sql().equals(script.sql()) && !newest.files().equals(script.files())) {
            script = newest;
            places = null;
        }
    }

    private synchronized @Nullable String place(GraphNode node) {
        if (!(node instanceof GraphNode.OperatorNode) || plan.node(node.planNodeId()) instanceof ChangelogNormalize) {
            return null;
        }
        if (places == null) {
            places = new ScriptPlaces(plan, script);
        }
        return places.of(node.planNodeId()).map(SqlPosition::toString).orElse(null);
    }

    private boolean isShown(int node) {
        return !ON_EDGES.contains(graph.nodes().get(node).name());
    }

    List<PipelineStatus.Node> nodes(List<NodeCounters> counters, Map<String, Long> leftOutRows) {
        List<PipelineStatus.Node> nodes = new ArrayList<>();
        for (GraphNode node : graph.nodes()) {
            if (isShown(node.index())) {
                NodeCounters own = counters.get(node.index());
                nodes.add(new PipelineStatus.Node(
                        String.valueOf(node.index()),
                        labels.of(node),
                        labels.title(node),
                        kind(node),
                        own.rowsIn(),
                        own.rowsOut(),
                        own.lateRows() + lateRowsBefore(node, counters),
                        own.stateRows(),
                        own.stateBytes(),
                        times.of(node, own.watermarkMillis()),
                        includesEventsSinceMillis(node),
                        node instanceof GraphNode.SinkNode sink ? leftOutRows.getOrDefault(sink.table(), 0L) : 0,
                        commitPath(node),
                        cpuNanos(node, counters) / 1e9,
                        place(node)));
            }
        }
        return nodes;
    }

    private static @Nullable Long includesEventsSinceMillis(GraphNode node) {
        OptionalLong since = node instanceof GraphNode.SourceNode source
                ? source.source().includesEventsSinceMillis()
                : OptionalLong.empty();
        return since.isPresent() ? since.getAsLong() : null;
    }

    private static PipelineStatus.@Nullable CommitPath commitPath(GraphNode node) {
        CommitPath path = node instanceof GraphNode.SinkNode sink ? sink.sink().commitPath() : null;
        return path == null ? null : new PipelineStatus.CommitPath(path.backend(), path.reason());
    }

    private static PipelineStatus.Kind kind(GraphNode node) {
        if (node instanceof GraphNode.SourceNode) {
            return PipelineStatus.Kind.SOURCE;
        }
        return node instanceof GraphNode.SinkNode ? PipelineStatus.Kind.SINK : PipelineStatus.Kind.OPERATOR;
    }

    private long lateRowsBefore(GraphNode node, List<NodeCounters> counters) {
        long late = 0;
        for (GraphEdge edge : node.inputs()) {
            if (!isShown(edge.from())) {
                late += counters.get(edge.from()).lateRows()
                        + lateRowsBefore(graph.nodes().get(edge.from()), counters);
            }
        }
        return late;
    }

    /** With that of the nodes on its edges. One that has several readers counts for the first. */
    private long cpuNanos(GraphNode node, List<NodeCounters> counters) {
        long nanos = counters.get(node.index()).cpuNanos();
        for (GraphEdge edge : node.inputs()) {
            if (!isShown(edge.from()) && graph.outputs(edge.from()).get(0).equals(edge)) {
                nanos += cpuNanos(graph.nodes().get(edge.from()), counters);
            }
        }
        return nanos;
    }

    /** Edges between shown nodes; their rows are those that arrive. */
    List<PipelineStatus.Edge> edges(List<NodeCounters> counters) {
        Map<List<Integer>, Long> rows = new LinkedHashMap<>();
        for (GraphNode node : graph.nodes()) {
            if (isShown(node.index())) {
                for (GraphEdge edge : node.inputs()) {
                    long arriving = counters.get(edge.from()).rowsOut();
                    origins(edge.from()).forEach(from -> rows.merge(List.of(from, node.index()), arriving, Long::sum));
                }
            }
        }
        List<PipelineStatus.Edge> edges = new ArrayList<>();
        rows.forEach((ends, count) ->
                edges.add(new PipelineStatus.Edge(String.valueOf(ends.get(0)), String.valueOf(ends.get(1)), count)));
        return edges;
    }

    /** The nearest shown nodes from which a node's rows come; itself if it is shown. */
    private List<Integer> origins(int node) {
        if (isShown(node)) {
            return List.of(node);
        }
        return graph.nodes().get(node).inputs().stream()
                .flatMap(edge -> origins(edge.from()).stream())
                .distinct()
                .toList();
    }

    /** How many rows the sinks of these tables have got. */
    long alerts(List<NodeCounters> counters, Set<String> alertTables) {
        long alerts = 0;
        for (NodeCounters node : counters) {
            if (graph.nodes().get(node.index()) instanceof GraphNode.SinkNode sink
                    && alertTables.contains(sink.table())) {
                alerts += node.rowsIn();
            }
        }
        return alerts;
    }

    List<PipelineStatus.Split> splits(List<SplitCounters> counters, Function<SplitCounters, @Nullable Long> lag) {
        List<PipelineStatus.Split> splits = new ArrayList<>();
        for (SplitCounters split : counters) {
            GraphNode.SourceNode source = (GraphNode.SourceNode) graph.nodes().get(split.source());
            long watermark = split.watermarkMillis();
            splits.add(new PipelineStatus.Split(
                    String.valueOf(split.source()),
                    source.table(),
                    shortName(split.split()),
                    lag.apply(split),
                    watermark == Watermarks.UNKNOWN || watermark == Watermarks.END_OF_INPUT ? null : watermark,
                    split.rows(),
                    watermark == Watermarks.END_OF_INPUT
                            ? PipelineStatus.Activity.ENDED
                            : split.isIdle() ? PipelineStatus.Activity.IDLE : PipelineStatus.Activity.ACTIVE));
        }
        return splits;
    }

    /** The last part of a file's path; the name of a partition as it is. */
    private static String shortName(String split) {
        return split.substring(split.lastIndexOf('/') + 1);
    }
}
