package io.millrace.app.pipeline;

import io.millrace.base.FileTrees;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Sink;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.LeftOutRule;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.Alignment;
import io.millrace.engine.run.NodeCounters;
import io.millrace.engine.run.Outputs;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.ShadowMemory;
import io.millrace.engine.run.StateSettings;
import io.millrace.planner.result.PlannedScript;
import io.millrace.spill.SpillingMap;
import io.millrace.verify.RowMatcher;
import io.millrace.verify.RowPace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes one table of a pipeline from scratch, beside the pipeline and with one worker. It runs as the warm-up of a version does, so it
 * stops at given positions and commits no offsets. It writes nothing outside a temporary state folder.
 */
public final class Recomputation {
    /** The name of the sinks that collect the rows. Those with the table's name are muted, and carry the bound. */
    private static final String RESULT = " result";

    private static final long POLL_MILLIS = 20;
    private static final long SNAPSHOT_INTERVAL_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final byte[] DELETED = {};

    private final PipelineRuntime runtime;
    private final PipelineStates states;
    private final String pipeline;
    private final PlannedScript script;
    private final String table;
    private long lateRows;

    public Recomputation(
            PipelineRuntime runtime, PipelineStates states, String pipeline, PlannedScript script, String table) {
        this.runtime = runtime;
        this.states = states;
        this.pipeline = pipeline;
        this.script = script;
        this.table = table;
    }

    /** How many rows its last run has dropped as late. */
    public long lateRows() {
        return lateRows;
    }

    /** The names of the tables that it reads. */
    public Set<String> sources() {
        Graph graph = runtime.link(script);
        graph.close();
        Set<String> names = new TreeSet<>();
        for (int node : nodesOfTable(graph)) {
            if (graph.nodes().get(node) instanceof GraphNode.SourceNode source) {
                names.add(source.table());
            }
        }
        return names;
    }

    /**
     * Passes on each row of the result, as JSON.
     *
     * @param bound where to stop; null if all sources end by themselves
     * @param alignment says which of the sources are tables of the project
     */
    public void run(@Nullable InputProgress bound, @Nullable Alignment alignment, RowPace pace, Consumer<byte[]> rows)
            throws IOException, InterruptedException {
        try (SpillingMap newest = RowMatcher.temporaryMap(table)) {
            run(new Bounds(bound == null ? List.of() : List.of(bound)), alignment, pace, (key, row, isAddition) -> {
                if (key == null) {
                    rows.accept(row);
                } else {
                    newest.put(key, isAddition ? row : DELETED);
                }
            });
            forEachRow(newest, (key, row) -> rows.accept(row));
        }
    }

    /**
     * Gives a matcher the rows of a table with a key at the first point, and the versions that they have at the later ones.
     *
     * @param rows has all that was found
     * @param isInsertOnly whether the query only inserts. Keys that get different rows are then skipped, because the order of events decides
     */
    void expect(
            List<InputProgress> points,
            @Nullable Alignment alignment,
            boolean isInsertOnly,
            RowPace pace,
            RowMatcher rows)
            throws IOException, InterruptedException {
        Bounds bounds = new Bounds(points);
        try (SpillingMap first = RowMatcher.temporaryMap(table)) {
            Runnable expectFirst = () -> {
                forEachRow(first, rows::expect);
                first.clear();
            };
            AtomicBoolean isPastFirst = new AtomicBoolean();
            run(bounds, alignment, pace, (keyOrNull, row, isAddition) -> {
                byte[] key = Objects.requireNonNull(keyOrNull);
                if (bounds.isAtFirst()) {
                    byte[] before = isInsertOnly ? first.get(key) : null;
                    if (before != null && !Arrays.equals(before, row)) {
                        rows.skip(key);
                    }
                    first.put(key, isAddition ? row : DELETED);
                } else {
                    if (!isPastFirst.getAndSet(true)) {
                        expectFirst.run();
                    }
                    rows.expectLater(key, isAddition ? row : null);
                }
            });
            expectFirst.run();
        }
    }

    private static void forEachRow(SpillingMap newest, BiConsumer<byte[], byte[]> rows) {
        newest.forEach((key, row) -> {
            if (row.length > 0) {
                rows.accept(key, row);
            }
        });
    }

    /** Where the run stops, one after the other. A warm-up asks for its bound again only when it has reached the last answer. */
    private static final class Bounds {
        private final List<InputProgress> all;
        private volatile int index;
        private int answers;

        Bounds(List<InputProgress> all) {
            this.all = all;
        }

        boolean isEmpty() {
            return all.isEmpty();
        }

        boolean isAtFirst() {
            return index == 0;
        }

        synchronized InputProgress current() {
            answers++;
            return all.get(index);
        }

        synchronized boolean isReached() {
            return answers > 1;
        }

        /** False if this was the last one. */
        synchronized boolean advance() {
            int next = index + 1;
            if (next < all.size()) {
                index = next;
                answers = 0;
            }
            return next < all.size();
        }
    }

    private void run(Bounds bounds, @Nullable Alignment alignment, RowPace pace, ResultSink.Receiver changes)
            throws IOException, InterruptedException {
        Path folder = states.folder(pipeline, "verify" + StateFolder.NEW);
        FileTrees.delete(folder);
        try (ShadowMemory memory = ShadowMemory.forCopyOf(pipeline)) {
            Graph graph = cut(runtime.link(script), !bounds.isEmpty(), changes);
            StateFolder stateFolder = PipelineStates.open(folder.resolve("state"), pipeline);
            Transition.NONE.withSkips(states.skips(pipeline)).write(stateFolder.files());
            StateSettings state = new StateSettings(stateFolder, SNAPSHOT_INTERVAL_MILLIS);
            PipelineSettings settings = PipelineSettings.of(1, letters -> {});
            settings = bounds.isEmpty()
                    ? settings.withState(state)
                    : settings.withState(state.withOutputs(warmUp(() -> forScansOf(graph, bounds.current()), folder)))
                            .withAlignment(alignment);
            NativePipeline run = NativePipeline.start(memory.name(), graph, settings);
            await(run, bounds, pace);
            lateRows = run.counters().nodes().stream()
                    .mapToLong(NodeCounters::lateRows)
                    .sum();
        } finally {
            FileTrees.deleteQuietly(folder);
        }
    }

    private Outputs warmUp(Supplier<InputProgress> bound, Path folder) {
        return new Outputs(
                List.of(),
                new DeliveredFolder(folder.resolve(StateTransitions.DELIVERED)),
                new Outputs.WarmUp(Set.of(table), bound, false),
                () -> {});
    }

    /** The running plan may scan a table more or less often than this one. At a point, all scans of a table are at the same positions. */
    private static InputProgress forScansOf(Graph graph, InputProgress bound) {
        Map<String, Frontier> sources = new TreeMap<>();
        for (GraphNode.SourceNode source : graph.sources()) {
            sources.put(
                    graph.keys().get(source.index()),
                    bound.scansOf(source.table()).stream()
                            .reduce(Frontier::then)
                            .orElse(Frontier.UNREAD));
        }
        return bound.withSources(sources);
    }

    private static void await(NativePipeline run, Bounds bounds, RowPace pace) throws InterruptedException {
        try (run) {
            long counted = 0;
            while (!run.await(POLL_MILLIS)) {
                if (bounds.isReached() && !run.isDelivering() && !bounds.advance()) {
                    break;
                }
                long read = run.rowsIn();
                pace.count(read - counted);
                counted = read;
            }
            MillraceException failure = run.failure();
            if (failure != null) {
                throw failure;
            }
        }
        // A stop may cut the last snapshot short, which nothing needs.
        var unused = run.await(TimeUnit.MINUTES.toMillis(1));
    }

    private SortedSet<Integer> nodesOfTable(Graph graph) {
        SortedSet<Integer> nodes = new TreeSet<>();
        graph.sinksOf(table).forEach(sink -> nodes.addAll(graph.upstream(sink.index(), edge -> true)));
        return nodes;
    }

    /** The part of a graph that computes the table, with sinks that collect its rows. The rest is closed. */
    private Graph cut(Graph whole, boolean keepsSinks, ResultSink.Receiver receiver) {
        SortedSet<Integer> needed = nodesOfTable(whole);
        Map<Integer, Integer> indexes = new HashMap<>();
        List<GraphNode> nodes = new ArrayList<>();
        for (GraphNode node : whole.nodes()) {
            boolean isNeeded = needed.contains(node.index());
            if (node instanceof GraphNode.SinkNode sink) {
                if (isNeeded) {
                    nodes.add(
                            moved(sink, table + RESULT, new ResultSink(sink.rows(), receiver), nodes.size(), indexes));
                }
                if (isNeeded && keepsSinks) {
                    nodes.add(moved(sink, table, sink.sink(), nodes.size(), indexes));
                } else {
                    sink.sink().close();
                }
            } else if (isNeeded) {
                indexes.put(node.index(), nodes.size());
                nodes.add(moved(node, nodes.size(), indexes));
            } else if (node instanceof GraphNode.SourceNode source) {
                source.source().close();
            }
        }
        Map<Integer, LeftOutRule> rules = new HashMap<>();
        indexes.forEach((before, after) -> {
            LeftOutRule rule = whole.leftOutRule(before);
            if (rule != null) {
                rules.put(after, rule);
            }
        });
        return new Graph(nodes, whole.onError(), rules);
    }

    private static GraphNode moved(GraphNode node, int index, Map<Integer, Integer> indexes) {
        if (node instanceof GraphNode.SourceNode source) {
            return new GraphNode.SourceNode(
                    index,
                    node.planNodeId(),
                    node.name(),
                    source.table(),
                    source.source(),
                    null,
                    source.isBounded(),
                    source.eventWatermarks());
        }
        GraphNode.OperatorNode operator = (GraphNode.OperatorNode) node;
        return new GraphNode.OperatorNode(
                index,
                node.planNodeId(),
                node.name(),
                operator.factory(),
                operator.inputCount(),
                inputs(node, index, indexes));
    }

    private static GraphNode moved(
            GraphNode.SinkNode node, String name, Sink sink, int index, Map<Integer, Integer> indexes) {
        return new GraphNode.SinkNode(
                index, node.planNodeId(), node.name(), name, sink, inputs(node, index, indexes), node.rows());
    }

    private static List<GraphEdge> inputs(GraphNode node, int index, Map<Integer, Integer> indexes) {
        return node.inputs().stream()
                .map(edge -> new GraphEdge(indexes.get(edge.from()), index, edge.input(), edge.place(), edge.routing()))
                .toList();
    }
}
