package io.millrace.engine.change;

import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.engine.recovery.SavedState;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.engine.recovery.SpilledFiles;
import io.millrace.engine.recovery.StateCopy;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PartName;
import io.millrace.engine.run.StateParts;
import io.millrace.engine.run.TableLoad;
import io.millrace.engine.table.TableCursors;
import io.millrace.operators.delta.TableChangesOperator;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFolder;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import io.millrace.table.TableCursor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A plan over shared tables has two graphs: one that holds positions in them, and one whose operators keep copies of their rows, as in a job.
 * This turns the state of the first into that of the second, with the same lineage and epoch.
 *
 * <p>The copies are computed from the tables' rows at those positions. So is every node that follows them without an exchange, because its rows
 * are on other instances in the two graphs. The other nodes keep their state, which may depend on the order in which rows have come.
 */
public final class TableCopies {
    private final Graph shared;
    private final Graph copying;
    private final SettledState state;

    /** By node of the shared graph, the same one in the other. */
    private final Map<Integer, Integer> twins = new TreeMap<>();

    /** The operators and sinks of the copying graph that take no state from the shared one. */
    private final BitSet computed = new BitSet();

    /** The state cannot be converted as it is. The message is a clause that says why. */
    public static final class Obstacle extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Obstacle(String reason) {
            super(reason);
        }
    }

    private TableCopies(Graph shared, Graph copying, SettledState state) {
        this.shared = shared;
        this.copying = copying;
        this.state = state;
        for (GraphNode node : shared.nodes()) {
            copying.nodes().stream()
                    .filter(other -> other.planNodeId() == node.planNodeId()
                            && other.name().equals(node.name())
                            && !twins.containsValue(other.index()))
                    .findFirst()
                    .ifPresent(twin -> twins.put(node.index(), twin.index()));
        }
        for (GraphNode node : copying.nodes()) {
            if (!twins.containsValue(node.index())) {
                copying.upstream(node.index(), edge -> true).forEach(computed::set);
            }
        }
        for (GraphNode node : copying.nodes()) {
            if (node.inputs().stream().anyMatch(edge -> edge.isForward() && computed.get(edge.from()))) {
                computed.set(node.index());
            }
        }
        copying.sources().forEach(source -> computed.clear(source.index()));
    }

    /** Whether a graph shares tables of which the state in a folder has copies. False if there is no state, or if it cannot be read. */
    public static boolean areIn(Path folder, Graph graph) {
        return SavedState.hasOtherNodes(folder, graph.keys(), graph.cursorKeys());
    }

    /**
     * Writes a state folder for the copying graph. The state is only read.
     *
     * @param state of the shared graph, without an {@linkplain SettledState#obstacle obstacle}
     * @param shared its sources have not been read, and are the caller's to close
     * @param budget copies beyond it spill
     * @param target a folder that does not exist; after a failure, it must be deleted
     * @throws io.millrace.dataflow.ChangedInputException if a table's log no longer has the rows that the state was computed from
     */
    public static void write(SettledState state, Graph shared, Graph copying, MemoryBudget budget, Path target)
            throws Exception {
        new TableCopies(shared, copying, state).write(budget, target);
    }

    private void write(MemoryBudget budget, Path target) throws Exception {
        try (TableCursors cursors = new TableCursors(shared);
                TableLoad load = new TableLoad(copying, state, budget, spillDirectory(target, "load"));
                SpillFolder spill = new SpillFolder()) {
            spill.cancelWaiting();
            spill.moveTo(spillDirectory(target, "kept"));
            state.project().ifPresent(cursors::storeIn);
            requireComputable(cursors);
            state.read((kind, part) -> examine(kind, part, cursors));
            load(load, cursors);
            List<String> linked = new ArrayList<>(List.of(DeliveredFolder.DESTINATIONS));
            copying.sinks().stream()
                    .map(sink -> RowJournal.prefix(sink.table()))
                    .distinct()
                    .forEach(linked::add);
            state.copyTo(target, new Conversion(load, spill), linked);
        }
    }

    private static Path spillDirectory(Path target, String name) {
        return target.resolve(SpilledFiles.DIRECTORY + name + StateFolder.NEW);
    }

    /** A node with state has to get all its rows. */
    private void requireComputable(TableCursors cursors) {
        BitSet complete = (BitSet) computed.clone();
        cursors.sources().forEach(source -> complete.set(twinOf(source)));
        for (int node : computed.stream().toArray()) {
            if (ResultsInState.isStateful(copying.nodes().get(node))
                    && !copying.upstream(node, edge -> true).stream().allMatch(complete::get)) {
                throw new Obstacle("its " + copying.nodes().get(node).name()
                        + " has rows of a shared table together with computed ones");
            }
        }
    }

    private int twinOf(int node) {
        return Objects.requireNonNull(twins.get(node));
    }

    private boolean isKept(int node) {
        return twins.containsKey(node) && !computed.get(twinOf(node));
    }

    /** Restores the cursors. A row that is left out by a node which is computed again might not be counted there. */
    private void examine(byte kind, StateInput part, TableCursors cursors) throws IOException {
        if (kind == PartKinds.DATAFLOW || kind == PartKinds.EXCHANGE) {
            return;
        }
        PartName name = PartName.read(shared, kind, part);
        int node = name.node();
        part.skipBytes(StateParts.INSTANCE_HEADER_BYTES);
        if (PartKinds.isCounting(kind) && TableLoad.leavesRowsOut(LengthPrefixed.read(part)) && !isKept(node)) {
            throw new Obstacle("a row fails in its query");
        }
        TableChangesOperator.Factory table = Graph.cursorOf(shared.nodes().get(node));
        if (table != null) {
            cursors.ofScan(table.scan())
                    .of(Objects.requireNonNull(name.instance()).split())
                    .restore(part);
        }
    }

    /** The largest table comes last, so that joins revise the fewest rows. */
    private void load(TableLoad load, TableCursors cursors) throws Exception {
        state.sources()
                .forEach((source, frontier) ->
                        frontier.positions().keySet().forEach(split -> load.openSplit(twinOf(source), split)));
        BitSet running = (BitSet) computed.clone();
        copying.sources().forEach(source -> running.set(source.index()));
        copying.sinks().forEach(sink -> running.clear(sink.index()));
        load.restrictTo(running);
        List<GraphNode.SourceNode> sources = new ArrayList<>(shared.sources());
        sources.removeIf(source -> !cursors.sources().contains(source.index()));
        sources.sort(Comparator.comparingLong(
                source -> cursors.ofScan(source.planNodeId()).rows(TableCursor.Moment.AFTER)));
        for (GraphNode.SourceNode source : sources) {
            load.read(cursors, source, twinOf(source.index()));
        }
    }

    /** Takes the parts of the nodes that keep their state, and then all others from the load. */
    private final class Conversion implements StateCopy.Renaming {
        private final TableLoad load;
        private final PartMigration kept;
        private final Set<PartName> written = new HashSet<>();

        Conversion(TableLoad load, SpillFolder spill) {
            this.load = load;
            List<NodeMatch> matches = IntStream.range(0, shared.nodes().size())
                    .filter(TableCopies.this::isKept)
                    .mapToObj(node -> new NodeMatch(node, twinOf(node), true, List.of(), true, true))
                    .toList();
            this.kept = new PartMigration(
                    shared, copying, matches, file -> state.openSpilled(file, spill), spill, List.of());
        }

        @Override
        public @Nullable String newKey(int node) {
            return twins.containsKey(node) ? copying.keys().get(twinOf(node)) : null;
        }

        @Override
        public boolean isUnchanged(int node) {
            return twins.containsKey(node);
        }

        @Override
        public @Nullable SourceMove moveOf(int node) {
            return null;
        }

        @Override
        public @Nullable StateOutput part(byte kind, StateInput part) throws IOException {
            StateOutput copy = kept.part(kind, part);
            if (copy != null && kind != PartKinds.DATAFLOW) {
                StateInput name = copy.toInput();
                written.add(PartName.read(copying, name.readByte(), name));
            }
            return copy;
        }

        @Override
        public void addParts(StateCopy.Parts parts) throws IOException {
            load.writeParts(name -> !written.contains(name), parts);
        }
    }
}
