package io.millrace.engine.change;

import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.SpilledConversion;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalLayout;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.engine.recovery.SnapshotExtent;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.engine.recovery.SpilledFiles;
import io.millrace.engine.recovery.StateCopy;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateLinks;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.StateParts;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.SpillFolder;
import io.millrace.state.ColdState;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of one version as that of the next: the newest snapshot with the parts that are kept, under their new names, and the
 * epochs after it. The new version then resumes as it would after a crash. It keeps the lineage and the epoch numbers, so its sinks
 * continue exactly once.
 */
public final class StateMigration implements StateCopy.Renaming {
    private final StateMapping mapping;
    private final Graph from;
    private final Graph to;
    private final SpilledFiles spilled;
    private final SpillFolder spill;
    private final FillSize size = new FillSize();

    private final List<SourceMove> moves;

    private StateMigration(StateMapping mapping, StateFolder source, SpillFolder spill, List<SourceMove> moves) {
        this.moves = moves;
        this.spilled = source.spilledFiles();
        this.spill = spill;
        this.mapping = mapping;
        this.from = mapping.from().graph();
        this.to = mapping.to().graph();
    }

    /**
     * @param target a folder that does not exist; the source is only read
     * @param journals the tables whose journals stay valid
     */
    public static void run(StateMapping mapping, StateFolder source, Path target, Set<String> journals)
            throws IOException {
        run(mapping, source, target, journals, List.of());
    }

    /** The same for a version that reads copies of some logs. */
    public static void run(
            StateMapping mapping, StateFolder source, Path target, Set<String> journals, List<SourceMove> moves)
            throws IOException {
        if (mapping.isIdentity()
                && moves.isEmpty()
                && journals.stream()
                        .allMatch(table -> mapping.renamedColumns(table).isEmpty())) {
            StateLinks.linkNewest(source.path(), target);
            AtomicFile.sync(target);
            return;
        }
        StateMigration migration;
        SnapshotExtent snapshot;
        try (SpillFolder spill = new SpillFolder()) {
            spill.cancelWaiting();
            spill.moveTo(target.resolve(SpilledFiles.DIRECTORY + StateFolder.NEW));
            migration = new StateMigration(mapping, source, spill, moves);
            snapshot = StateCopy.copy(source, migration.from.keys(), target, migration);
        }
        StateLinks.linkAll(source.path(), DeliveredFolder.DESTINATIONS, target);
        for (String table : journals) {
            Map<String, String> columns = mapping.isUnchanged(table) ? mapping.renamedColumns(table) : Map.of();
            if (columns.isEmpty()) {
                StateLinks.linkAll(source.path(), RowJournal.prefix(table), target);
            } else {
                new RowJournal(StateFiles.of(target), table, mapping.to().layout(table))
                        .beginRenamed(
                                new RowJournal(
                                        source.files(), table, mapping.from().layout(table)),
                                snapshot.newestEpoch(),
                                columns);
            }
        }
        Transition transition = Transition.read(source.files());
        Transition.Fill fill = transition.fill();
        transition
                .withFill(fill == null ? null : migration.renamed(fill))
                .withSkips(transition.skips().stream().map(migration::moved).toList())
                .write(StateFiles.of(target));
    }

    private Transition.Skip moved(Transition.Skip skip) {
        String split = skip.split();
        return moves.stream()
                .filter(move -> move.hasSplit(split))
                .map(move -> new Transition.Skip(
                        move.split(split), move.position(split, skip.from()), move.position(split, skip.to())))
                .findFirst()
                .orElse(skip);
    }

    @Override
    public @Nullable SourceMove moveOf(int node) {
        return moves.stream()
                .filter(move -> from.nodes().get(node) instanceof GraphNode.SourceNode source
                        && source.table().equals(move.table()))
                .findFirst()
                .orElse(null);
    }

    private Transition.Fill renamed(Transition.Fill fill) {
        Set<String> seeded = new TreeSet<>(fill.seeded());
        seeded.removeIf(table -> to.sinksOf(table).isEmpty());
        return new Transition.Fill(
                fill.epochs(),
                fill.chunksPerShard(),
                renamed(fill.empty()),
                renamed(fill.emitting()),
                renamed(fill.idle()),
                seeded);
    }

    private Set<String> renamed(Set<String> keys) {
        return keys.stream()
                .map(key -> newKey(from.keys().indexOf(key)))
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Starts another lineage from the newest snapshot of a folder. No sink gets anything of the copied epochs.
     *
     * @param target a folder without state
     * @param destinations those of the new version
     * @param moves the sources that the new version reads in a copy
     */
    public static void fork(
            RefillPlan refill,
            StateFolder source,
            StateFolder target,
            List<Destination> destinations,
            List<Transition.Skip> skips,
            List<SourceMove> moves)
            throws IOException {
        SnapshotExtent snapshot;
        StateMigration migration;
        try (SpillFolder spill = new SpillFolder()) {
            spill.cancelWaiting();
            target.spilledFiles().attach(spill);
            migration = new StateMigration(refill.kept(), source, spill, moves);
            snapshot = StateCopy.fork(source, migration.from.keys(), target, migration);
        }
        Transition.Fill unfinished = Transition.read(source.files()).fill();
        if (unfinished != null
                && snapshot.firstEpoch() <= unfinished.lastEpoch()
                && refill.takesAnyOf(unfinished.empty())) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "the state that the version starts from has not been filled completely yet");
        }
        long epoch = snapshot.newestEpoch();
        for (Destination destination : destinations) {
            String table = destination.table();
            if (destination.kind() == Destination.Kind.LOG) {
                continue;
            }
            JournalLayout layout = refill.mapping().to().layout(table);
            boolean takesJournal = refill.takesJournal(table);
            RowJournal copy = new RowJournal(target.files(), table, layout);
            try (Entries rows = takesJournal
                    ? new RowJournal(source.files(), refill.journalOf(table), layout).read(epoch, RowJournal.ALL)
                    : () -> null) {
                copy.begin(epoch, rows);
            }
        }
        Transition.forked(
                        epoch,
                        refill.fill(epoch, migration.size),
                        skips.stream().map(migration::moved).toList())
                .write(target.files());
    }

    @Override
    public @Nullable String newKey(int node) {
        Map.Entry<Integer, StateMapping.Match> successor = mapping.successorOf(node);
        return successor == null ? null : to.keys().get(successor.getKey());
    }

    @Override
    public boolean isUnchanged(int node) {
        Map.Entry<Integer, StateMapping.Match> successor = mapping.successorOf(node);
        return successor != null && successor.getValue().isExact();
    }

    /** Follows the layout that {@link StateParts} writes. */
    @Override
    public @Nullable StateOutput part(byte kind, StateInput part) throws IOException {
        StateOutput copy = new StateOutput();
        copy.writeByte(kind);
        boolean isKept =
                switch (kind) {
                    case PartKinds.DATAFLOW -> copyDataflow(part, copy);
                    case PartKinds.EXCHANGE -> copyExchange(part, copy);
                    case PartKinds.INSTANCE,
                            PartKinds.SPILLED_INSTANCE,
                            PartKinds.COUNTING_INSTANCE,
                            PartKinds.COUNTING_SPILLED_INSTANCE -> copyInstance(part, copy, kind);
                    default -> throw new IOException("a part of a kind that this release does not know");
                };
        return isKept ? copy : null;
    }

    private boolean copyDataflow(StateInput part, StateOutput copy) throws IOException {
        copyBytes(StateParts.DATAFLOW_HEADER_BYTES, part, copy);
        List<String> ended = new ArrayList<>();
        for (int left = part.readInt(); left > 0; left--) {
            String source = newKey(oldNode(part.readUTF()));
            if (source != null) {
                ended.add(source);
            }
        }
        copy.writeInt(ended.size());
        for (String source : ended) {
            copy.writeUTF(source);
        }
        part.transferTo(copy);
        return true;
    }

    private boolean copyExchange(StateInput part, StateOutput copy) throws IOException {
        String key = part.readUTF();
        GraphEdge edge = from.nodes().stream()
                .flatMap(node -> node.inputs().stream())
                .filter(each -> StateParts.key(from, each).equals(key))
                .findFirst()
                .orElseThrow(() -> unknown(key));
        Map.Entry<Integer, StateMapping.Match> successor = mapping.successorOf(edge.to());
        if (successor == null || from.nodes().get(edge.to()) instanceof GraphNode.SinkNode) {
            return false;
        }
        int position = from.nodes().get(edge.to()).inputs().indexOf(edge);
        List<GraphEdge> edges = to.nodes().get(successor.getKey()).inputs();
        if (position >= edges.size() || edges.get(position).isForward()) {
            return false;
        }
        copy.writeUTF(StateParts.key(to, edges.get(position)));
        part.transferTo(copy);
        return true;
    }

    private boolean copyInstance(StateInput part, StateOutput copy, byte kind) throws IOException {
        int old = oldNode(part.readUTF());
        Map.Entry<Integer, StateMapping.Match> successor = mapping.successorOf(old);
        boolean keepsCount = PartKinds.isCounting(kind) && isUnchanged(old);
        // The writers of a sink have no other state, and take their watermarks from their inputs.
        if (successor == null || (from.nodes().get(old) instanceof GraphNode.SinkNode && !keepsCount)) {
            return false;
        }
        copy.writeUTF(to.keys().get(successor.getKey()));
        int shard = part.readInt();
        copy.writeInt(shard);
        if (shard < 0) {
            String source = part.readUTF();
            String renamed = newKey(oldNode(source));
            if (renamed == null) {
                throw unknown(source);
            }
            copy.writeUTF(renamed);
            SourceMove move = moveOf(oldNode(source));
            String split = part.readUTF();
            copy.writeUTF(move == null ? split : move.split(split));
        }
        copyBytes(StateParts.INSTANCE_HEADER_BYTES, part, copy);
        boolean isSame = mapping.hasSameCalls(successor.getKey());
        if (PartKinds.isCounting(kind)) {
            byte[] leftOut = LengthPrefixed.read(part);
            LengthPrefixed.write(keepsCount && mapping.hasSameTypes(successor.getKey()) ? leftOut : new byte[0], copy);
        }
        List<Integer> calls = successor.getValue().calls();
        long diskBytes = 0;
        if (PartKinds.isSpilled(kind)) {
            diskBytes = copySpilled(
                    part,
                    copy,
                    isSame ? null : new SpilledConversion(factory(from, old), factory(to, successor.getKey()), calls));
        } else if (isSame) {
            part.transferTo(copy);
        } else {
            factory(to, successor.getKey()).convertState(factory(from, old), calls, part, copy);
        }
        size.addInstance(to.keys().get(successor.getKey()), shard, copy.size() + diskBytes);
        return true;
    }

    private static OperatorFactory factory(Graph graph, int node) {
        return ((GraphNode.OperatorNode) graph.nodes().get(node)).factory();
    }

    /**
     * Returns the size of the spilled files.
     *
     * @param conversion null if the files are shared as they are
     */
    private long copySpilled(StateInput part, StateOutput copy, @Nullable SpilledConversion conversion)
            throws IOException {
        try (ColdState old = new ColdState(spill, ColdState.Sizes.DEFAULT);
                ColdState converted = new ColdState(spill, ColdState.Sizes.DEFAULT)) {
            old.store().restore(part, name -> spilled.open(name, spill));
            long diskBytes = old.store().diskBytes();
            if (conversion == null) {
                copy.writeStore(old.store());
                part.transferTo(copy);
            } else {
                StateOutput resident = new StateOutput();
                conversion.convert(part, old, resident, converted);
                copy.writeStore(converted.store());
                resident.toInput().transferTo(copy);
                resident.release();
            }
            return diskBytes;
        }
    }

    private static void copyBytes(int count, StateInput part, StateOutput copy) throws IOException {
        byte[] bytes = new byte[count];
        part.readFully(bytes);
        copy.write(bytes);
    }

    private int oldNode(String key) throws IOException {
        int node = from.keys().indexOf(key);
        if (node < 0) {
            throw unknown(key);
        }
        return node;
    }

    private static IOException unknown(String key) {
        return new IOException("the state does not fit the plan beside it: it has '" + key + "'");
    }
}
