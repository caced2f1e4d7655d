package io.millrace.engine.change;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.SpilledConversion;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.engine.recovery.StateCopy;
import io.millrace.engine.run.StateParts;
import io.millrace.operators.delta.TableChangesOperator;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.SpillFile;
import io.millrace.spill.SpillFolder;
import io.millrace.state.ColdState;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Turns the parts of one version's snapshot into those of the next. */
public final class PartMigration implements StateCopy.Renaming {
    private final Graph from;
    private final Graph to;

    /** By node of the old version. */
    private final Map<Integer, NodeMatch> successors = new HashMap<>();

    private final Function<String, SpillFile> spilled;
    private final SpillFolder spill;
    private final List<SourceMove> moves;
    private final FillSize size = new FillSize();

    /**
     * @param spilled opens a file that an old part names; this releases it
     * @param spill gets the files of converted state
     * @param moves the sources that the new version reads in a copy
     */
    public PartMigration(
            Graph from,
            Graph to,
            List<NodeMatch> matches,
            Function<String, SpillFile> spilled,
            SpillFolder spill,
            List<SourceMove> moves) {
        this.from = from;
        this.to = to;
        this.spilled = spilled;
        this.spill = spill;
        this.moves = moves;
        matches.forEach(match -> successors.put(match.from(), match));
    }

    /** Of the parts that it has kept so far. */
    FillSize size() {
        return size;
    }

    @Override
    public @Nullable SourceMove moveOf(int node) {
        return moves.stream()
                .filter(move -> from.nodes().get(node) instanceof GraphNode.SourceNode source
                        && source.table().equals(move.table()))
                .findFirst()
                .orElse(null);
    }

    @Override
    public @Nullable String newKey(int node) {
        NodeMatch successor = successors.get(node);
        return successor == null ? null : to.keys().get(successor.to());
    }

    @Override
    public boolean isUnchanged(int node) {
        NodeMatch successor = successors.get(node);
        return successor != null && successor.isExact();
    }

    /** Follows the layout that {@link StateParts} writes. */
    @Override
    public @Nullable StateOutput part(byte kind, StateInput part) throws IOException {
        if (successors.isEmpty() && kind != PartKinds.DATAFLOW) {
            return null; // it may be of the plan's other graph; see TableCopies
        }
        StateOutput copy = new StateOutput();
        copy.writeByte(kind);
        boolean isKept = switch (kind) {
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
        NodeMatch successor = successors.get(edge.to());
        if (successor == null || from.nodes().get(edge.to()) instanceof GraphNode.SinkNode) {
            return false;
        }
        int position = from.nodes().get(edge.to()).inputs().indexOf(edge);
        List<GraphEdge> edges = to.nodes().get(successor.to()).inputs();
        if (position >= edges.size() || edges.get(position).isForward()) {
            return false;
        }
        copy.writeUTF(StateParts.key(to, edges.get(position)));
        part.transferTo(copy);
        return true;
    }

    private boolean copyInstance(StateInput part, StateOutput copy, byte kind) throws IOException {
        int old = oldNode(part.readUTF());
        NodeMatch successor = successors.get(old);
        boolean keepsCount = PartKinds.isCounting(kind) && isUnchanged(old);
        // The writers of a sink have no other state, and take their watermarks from their inputs.
        if (successor == null || (from.nodes().get(old) instanceof GraphNode.SinkNode && !keepsCount)) {
            return false;
        }
        copy.writeUTF(to.keys().get(successor.to()));
        int shard = part.readInt();
        copy.writeInt(shard);
        LongUnaryOperator movedPositions = null;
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
            movedPositions = move == null ? null : position -> move.position(split, position);
        }
        copyBytes(StateParts.INSTANCE_HEADER_BYTES, part, copy);
        boolean isSame = successor.hasSameCalls();
        if (PartKinds.isCounting(kind)) {
            byte[] leftOut = LengthPrefixed.read(part);
            boolean isSource =
                    from.nodes().get(old) instanceof GraphNode.SourceNode; // it remembers which events have failed
            LengthPrefixed.write(isSource || (keepsCount && successor.hasSameTypes()) ? leftOut : new byte[0], copy);
        }
        List<Integer> calls = successor.calls();
        long diskBytes = 0;
        TableChangesOperator.Factory cursor = Graph.cursorOf(from.nodes().get(old));
        if (cursor != null && movedPositions != null) {
            cursor.moveState(part, copy, movedPositions);
        } else if (PartKinds.isSpilled(kind)) {
            diskBytes = copySpilled(
                    part,
                    copy,
                    isSame ? null : new SpilledConversion(factory(from, old), factory(to, successor.to()), calls));
        } else if (isSame) {
            part.transferTo(copy);
        } else {
            factory(to, successor.to()).convertState(factory(from, old), calls, part, copy);
        }
        size.addInstance(to.keys().get(successor.to()), shard, copy.size() + diskBytes);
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
            old.store().restore(part, spilled);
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
