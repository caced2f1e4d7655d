package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.recovery.StateCopy;
import io.millrace.engine.table.TableCursors;
import io.millrace.spill.MemoryBudget;
import io.millrace.state.StateInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/** Gives some nodes of a graph the state that they would have after reading the rows of shared tables. Nothing reaches a sink. */
public final class TableLoad implements AutoCloseable {
    /** The rows of an epoch are held together. */
    private static final long EPOCH_BYTES = 8L << 20;

    private final Graph graph;
    private final Dataflow dataflow;
    private final SettledState state;
    private final DataflowPosition position;
    private final List<Dataflow.Input> inputs = new ArrayList<>();
    private final long viewClockMillis;
    private long inputBytes;
    private long epoch;

    /**
     * @param state has the splits, the shards and the clock
     * @param spillDirectory a new directory
     */
    public TableLoad(Graph graph, SettledState state, MemoryBudget budget, Path spillDirectory) throws IOException {
        this.graph = graph.withSinks(node -> new MutedSink(node.sink()));
        this.state = state;
        this.position = DataflowPosition.read(state.dataflowPart());
        this.viewClockMillis = viewClockMillis(state.dataflowPart(), position);
        this.dataflow = new Dataflow(
                state.lineage().pipeline(),
                this.graph,
                Runtime.getRuntime().availableProcessors(),
                Placement.WHOLE,
                position.shards());
        dataflow.useBudget(budget);
        dataflow.stateMemory().folder().moveTo(spillDirectory);
    }

    private static long viewClockMillis(StateInput part, DataflowPosition position) throws IOException {
        part.skipBytes(StateParts.DATAFLOW_HEADER_BYTES);
        for (int left = part.readInt(); left > 0; left--) {
            var unused = part.readUTF();
        }
        return StateParts.Tail.read(part, position.clockMillis()).viewClockMillis();
    }

    /** Opens a split of a source. All are opened before {@link #restrictTo}. */
    public void openSplit(int source, String split) {
        dataflow.openSplit(source, split);
    }

    /** The other nodes ignore their input. */
    public void restrictTo(BitSet nodes) {
        for (GraphNode node : graph.nodes()) {
            if (!nodes.get(node.index())) {
                dataflow.instances().of(node.index()).forEach(instance -> instance.assign(Instance.Role.IDLE));
            }
        }
    }

    /**
     * Gives a source the rows that a shared table has at its cursor.
     *
     * @param shared the source of the cursor, which is of the graph that has computed the state
     */
    public void read(TableCursors cursors, GraphNode.SourceNode shared, int source) throws Exception {
        var frontier = state.sources().get(shared.index());
        if (frontier == null || frontier.positions().isEmpty()) {
            return;
        }
        var skips = state.transition().skips();
        cursors.share(shared, skips, batch -> SkippedEvents.without(skips, batch));
        shared.source().recall(frontier.notes());
        var unused = shared.source().follow(frontier.positions()).orElseThrow();
        cursors.readRows(shared, (split, rows) -> add(source, split, rows));
        runEpoch();
    }

    private void add(int source, String split, Batch rows) {
        inputs.add(new Dataflow.Input(source, split, rows));
        inputBytes += rows.sizeBytes();
        if (inputBytes >= EPOCH_BYTES) {
            runEpoch();
        }
    }

    private void runEpoch() {
        dataflow.runEpoch(++epoch, viewClockMillis, inputs);
        dataflow.takeRejected(); // they are dead letters already
        inputs.clear();
        inputBytes = 0;
    }

    /** Hands over parts of a snapshot of the state's epoch, one at a time. */
    public void writeParts(Predicate<PartName> isWanted, StateCopy.Parts parts) throws IOException {
        for (Exchange exchange : dataflow.instances().exchanges()) {
            if (isWanted.test(PartName.of(exchange.edge()))) {
                parts.add(dataflow.parts().ofExchange(exchange));
            }
        }
        for (GraphNode node : graph.nodes()) {
            for (Instance instance : dataflow.instances().of(node.index())) {
                if (isWanted.test(new PartName(node.index(), instance.id(), 0))) {
                    parts.add(dataflow.parts().ofInstance(position.epoch(), instance));
                }
            }
        }
    }

    /** Whether the bytes of an instance's left-out rows have any that a later change can correct. */
    public static boolean leavesRowsOut(byte[] leftOut) throws IOException {
        return LeftOutRows.hasRows(leftOut);
    }

    @Override
    public void close() {
        dataflow.close();
    }
}
