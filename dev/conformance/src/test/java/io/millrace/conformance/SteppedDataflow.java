package io.millrace.conformance;

import io.millrace.data.Limits;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.engine.run.DataflowSnapshot;
import io.millrace.engine.run.ShardSplit;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFolder;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/** A dataflow that a test runs epoch by epoch, with the splits of its sources. Epochs are committed as they end. */
public final class SteppedDataflow implements AutoCloseable {
    private final String name;
    private final Graph graph;
    private final int workers;
    private final List<Split> splits = new ArrayList<>();
    private long epoch;
    private Dataflow dataflow;
    private final SpillFolder splitFiles = new SpillFolder();
    private @Nullable SlicedDataflow sliced;
    private MemoryBudget budget = MemoryBudget.ofProcess();

    /** A split of a source, by the index of its node. */
    private static final class Split {
        final int source;
        final String name;
        boolean hasEnded;

        Split(int source, String name) {
            this.source = source;
            this.name = name;
        }
    }

    /** Watermarks advance once in an epoch. The plans ask for one after each event only so that Flink's results are reproducible. */
    public SteppedDataflow(String name, Graph graph, int workers) {
        this(name, graph, workers, false);
    }

    /** @param isOnEvent whether watermarks advance as the plan says */
    SteppedDataflow(String name, Graph graph, int workers, boolean isOnEvent) {
        this.name = name;
        this.graph = isOnEvent ? graph : periodic(graph);
        this.workers = workers;
        this.dataflow = newDataflow();
    }

    /** The same graph with one watermark in each epoch. */
    static Graph periodic(Graph graph) {
        return graph.withNodes(
                graph.nodes().stream().map(SteppedDataflow::periodic).toList());
    }

    private static GraphNode periodic(GraphNode node) {
        return node instanceof GraphNode.SourceNode source
                ? new GraphNode.SourceNode(
                        source.index(),
                        source.planNodeId(),
                        source.name(),
                        source.table(),
                        source.source(),
                        source.alignment(),
                        source.isBounded(),
                        null)
                : node;
    }

    private Dataflow newDataflow() {
        Dataflow created = new Dataflow(name, graph, workers);
        created.useBudget(budget);
        created.keepRowsOf(graph.sinks().stream().map(GraphNode.SinkNode::table).collect(Collectors.toSet()));
        return created;
    }

    /** Moves all state that can spill to the cold store after every epoch. Called before the first. */
    public void evictEverything() {
        budget = new MemoryBudget(1);
        dataflow.useBudget(budget);
    }

    /**
     * Runs every epoch in random slices too, and fails unless these give the same rows in the same order. All
     * sinks have to be {@link RowSink}s.
     */
    public void compareWithSlices(long seed) {
        try {
            sliced = new SlicedDataflow(graph, dataflow.snapshot(), budget, new Random(seed));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Dataflow dataflow() {
        return dataflow;
    }

    /** The number of the last epoch. */
    public long epoch() {
        return epoch;
    }

    /** Adds a split of a source that the test itself feeds, which is open from the next epoch on. */
    public void addSplit(int source, String split) {
        splits.add(new Split(source, split));
    }

    /** Ends all splits with the next epoch. */
    public void endInput() {
        splits.forEach(split -> split.hasEnded = true);
    }

    /** Reads a source that the plan has in itself, VALUES, to its end. Its splits are open from the next epoch on. */
    public List<Dataflow.Input> read(GraphNode.SourceNode node) throws Exception {
        OutputOfPlan output = new OutputOfPlan(node.index());
        for (SourceReader reader : node.source().createReaders(Map.of())) {
            reader.run(output);
        }
        return output.inputs;
    }

    /** Ends the splits of a source that was read with the next epoch. */
    public void endRead(GraphNode.SourceNode node) {
        splits.stream().filter(split -> split.source == node.index()).forEach(split -> split.hasEnded = true);
    }

    /** Runs an epoch and commits it. */
    public void runEpoch(long processingTimeMillis, List<Dataflow.Input> inputs) throws Exception {
        openSplits(dataflow);
        for (Split split : splits) {
            if (split.hasEnded) {
                dataflow.finishSplit(split.source, split.name);
                dataflow.finishSource(split.source);
            }
        }
        List<Dataflow.Staged> all = dataflow.runEpoch(++epoch, processingTimeMillis, inputs);
        for (Dataflow.Staged staged : all) {
            staged.sink().sink().commit(epoch, staged.outputs()).get();
        }
        if (sliced != null) {
            compare(sliced, processingTimeMillis, inputs, all);
        }
    }

    private void compare(
            SlicedDataflow slices, long clockMillis, List<Dataflow.Input> inputs, List<Dataflow.Staged> staged)
            throws IOException {
        splits.forEach(split -> slices.openSplit(split.source, split.name, split.hasEnded));
        Map<Integer, List<Row>> expected = new TreeMap<>();
        for (Dataflow.Staged each : staged) {
            RowSink sink = (RowSink) each.sink().sink();
            expected.put(
                    each.sink().index(),
                    each.rows().stream()
                            .flatMap(batch -> sink.convert(batch).stream())
                            .toList());
        }
        SlicedDataflow.Result whole = new SlicedDataflow.Result(
                expected, dataflow.takeDeadLetters(inputs).size());
        SlicedDataflow.Result inSlices = slices.runEpoch(epoch, clockMillis, inputs);
        if (!inSlices.equals(whole)) {
            throw new IllegalStateException("Epoch " + epoch + " gives " + whole + ", but in slices " + inSlices);
        }
    }

    /** Takes the state out and restores it into a new dataflow. */
    public void restart() {
        DataflowSnapshot snapshot = replace();
        dataflow.restore(snapshot);
    }

    /** Continues with so many times the shards, as a move to a large cluster does; not if the state cannot be split. */
    public void splitShards(int factor) throws IOException {
        List<StateOutput> whole = dataflow.snapshot().parts();
        StateInput first = whole.get(0).toInput();
        first.readByte();
        DataflowPosition position = DataflowPosition.read(first);
        int shards = Math.min(Limits.MAX_SHARDS, factor * position.shards());
        String obstacle = ShardSplit.obstacle(graph);
        ShardSplit split = new ShardSplit(graph, position, shards, splitFiles);
        List<StateOutput> parts =
                new ArrayList<>(List.of(position.withShards(shards).toPart(graph)));
        for (StateOutput part : whole.subList(1, whole.size())) {
            StateInput in = part.toInput();
            if (obstacle != null || ShardSplit.obstacle(graph, in.readByte(), in) != null) {

                return;
            }
            List<StateOutput> pieces =
                    split.split(part, name -> SlicedDataflow.fileOf(part, name).retain());
            parts.addAll(pieces.isEmpty() ? List.of(part) : pieces);
        }

        dataflow.close();
        dataflow = newDataflow();
        dataflow.restore(DataflowSnapshot.of(parts));
        if (sliced != null) {
            sliced.close();
            compareWithSlices(epoch);
        }
    }

    /** The same, with watermarks that begin anew, since Flink's savepoints do not hold them. */
    public void restartWithoutWatermarks() {
        DataflowSnapshot snapshot = replace();
        dataflow.restoreWithoutWatermarks(snapshot);
    }

    private DataflowSnapshot replace() {
        DataflowSnapshot snapshot = dataflow.snapshot();
        dataflow.close();
        dataflow = newDataflow();
        return snapshot;
    }

    /** Another dataflow of the same graph with the same splits and no rows; to be closed by the caller. */
    public Dataflow sibling() {
        Dataflow sibling = newDataflow();
        openSplits(sibling);
        return sibling;
    }

    private void openSplits(Dataflow of) {
        splits.forEach(split -> of.openSplit(split.source, split.name));
    }

    @Override
    public void close() {
        dataflow.close();
        if (sliced != null) {
            sliced.close();
        }
        splitFiles.close();
    }

    /** Takes what a source of the plan gives when it is read. */
    private final class OutputOfPlan implements SplitOutput {
        private final int source;
        private final List<Dataflow.Input> inputs = new ArrayList<>();

        OutputOfPlan(int source) {
            this.source = source;
        }

        @Override
        public void open(Collection<String> names) {
            names.forEach(split -> addSplit(source, split));
        }

        @Override
        public void emit(SourceBatch batch) {
            inputs.add(new Dataflow.Input(source, batch.split(), Objects.requireNonNull(batch.rows(), "rows")));
        }

        @Override
        public void finish(String split) {}
    }
}
