package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.Hashing;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.SpillFile;
import io.millrace.spill.SpillFolder;
import io.millrace.state.ColdState;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the state of a graph into more shards. A key's shard is the top bits of its hash, so the keys of one shard go to consecutive new
 * shards, and each part of a snapshot is split by itself.
 */
public final class ShardSplit {
    private final Graph graph;
    private final DataflowPosition position;
    private final int shards;
    private final int factor;
    private final SpillFolder spill;

    /**
     * @param position that of the state as it is
     * @param shards a multiple of its number
     * @param spill gets the spilled files of the new parts
     */
    public ShardSplit(Graph graph, DataflowPosition position, int shards, SpillFolder spill) {
        this.graph = graph;
        this.position = position;
        this.shards = shards;
        this.factor = shards / position.shards();
        this.spill = spill;
    }

    /** Why no state of a graph can be split, as a clause; null if any can. */
    public static @Nullable String obstacle(Graph graph) {
        for (GraphNode node : graph.nodes()) {
            if (ResultsInState.isStateful(node) && isSharded(graph, node) && routedColumns(node) == null) {
                return "the state of its " + node.name() + " cannot be divided by key";
            }
        }
        return null;
    }

    /** Why one part cannot be split; null if it can. It is read behind its first byte. */
    public static @Nullable String obstacle(Graph graph, byte kind, StateInput part) throws IOException {
        // Such rows are only counted, so it is not known which new shard would get their retractions.
        if (!PartKinds.isCounting(kind) || !isOfShard(graph, PartName.read(graph, kind, part))) {
            return null;
        }
        part.readFully(new byte[StateParts.INSTANCE_HEADER_BYTES]);
        return LeftOutRows.hasRows(LengthPrefixed.read(part)) ? "it leaves rows out because of errors" : null;
    }

    private static boolean isOfShard(Graph graph, PartName name) {
        return name.instance() != null
                && name.instance().shard() >= 0
                && isSharded(graph, graph.nodes().get(name.node()));
    }

    /** Whether a node has an instance in every shard. */
    private static boolean isSharded(Graph graph, GraphNode node) {
        return graph.upstream(node.index(), GraphEdge::isForward).stream()
                .flatMap(each -> graph.nodes().get(each).inputs().stream())
                .anyMatch(edge -> !edge.isForward() && !(edge.routing() instanceof Routing.Single));
    }

    /** Which columns of the key of a node's state decide its shard, in the order in which they are hashed; null if the key does not decide it. */
    private static int @Nullable [] routedColumns(GraphNode node) {
        int[] common = null;
        try (Operator operator = create(node)) {
            for (GraphEdge edge : node.inputs()) {
                int[] key = operator.splitKey(edge.input());
                if (key == null || !(edge.routing() instanceof Routing.ByKey routing)) {
                    return null;
                }
                int[] columns = IntStream.of(routing.keys())
                        .map(IntStream.of(key).boxed().toList()::indexOf)
                        .toArray();
                if (IntStream.of(columns).anyMatch(column -> column < 0)
                        || (common != null && !Arrays.equals(common, columns))) {
                    return null;
                }
                common = columns;
            }
        }
        return common;
    }

    private static Operator create(GraphNode node) {
        return ((GraphNode.OperatorNode) node).factory().create();
    }

    /**
     * The parts that replace one; empty if it stays as it is. There must be no {@link #obstacle}.
     *
     * @param files opens the spilled files that the part names
     */
    public List<StateOutput> split(StateOutput part, Function<String, SpillFile> files) throws IOException {
        StateInput in = part.toInput();
        byte kind = in.readByte();
        PartName name = PartName.read(graph, kind, in);
        if (factor == 1 || !isOfShard(graph, name)) {
            return List.of();
        }
        GraphNode node = graph.nodes().get(name.node());
        int shard = Objects.requireNonNull(name.instance()).shard();
        byte[] header = new byte[StateParts.INSTANCE_HEADER_BYTES];
        in.readFully(header);
        byte[] lostEvents =
                PartKinds.isCounting(kind) ? LengthPrefixed.read(in) : null; // the first part keeps their count
        boolean isStateful = ResultsInState.isStateful(node);
        List<StateOutput> parts = new ArrayList<>();
        for (int i = 0; i < factor; i++) {
            StateOutput out = new StateOutput();
            out.writeByte(PartKinds.ofInstance(isStateful, i == 0 && lostEvents != null));
            out.writeUTF(graph.keys().get(node.index()));
            out.writeInt(shard * factor + i);
            out.write(header);
            if (i == 0 && lostEvents != null) {
                LengthPrefixed.write(lostEvents, out);
            }
            parts.add(out);
        }
        if (isStateful) {
            splitKeys(node, shard, in, PartKinds.isSpilled(kind) ? files : null, parts);
        } else {
            byte[] watermarks = in.readRest();
            for (StateOutput out : parts) {
                out.write(watermarks);
            }
        }
        return parts;
    }

    /** @param files null if the instance has not spilled */
    private void splitKeys(
            GraphNode node,
            int shard,
            StateInput in,
            @Nullable Function<String, SpillFile> files,
            List<StateOutput> parts)
            throws IOException {
        List<Opened> opened = new ArrayList<>();
        try {
            while (opened.size() <= factor) {
                opened.add(new Opened(create(node)));
                opened.get(opened.size() - 1).open();
            }
            Opened whole = opened.get(factor);
            if (files != null) {
                whole.cold.store().restore(in, files);
            }
            whole.operator.restore(in);
            int[] columns = Objects.requireNonNull(routedColumns(node));
            whole.operator.split(
                    opened.subList(0, factor).stream()
                            .map(each -> each.operator)
                            .toList(),
                    keys -> partsOf(keys, columns, node, shard));
            for (int i = 0; i < factor; i++) {
                parts.get(i).writeStore(opened.get(i).cold.store());
                opened.get(i).operator.snapshot(parts.get(i));
            }
        } finally {
            CloseSteps.runAll(opened.stream().<Runnable>map(each -> each::close).toList());
        }
    }

    private int[] partsOf(Batch keys, int[] columns, GraphNode node, int shard) {
        int[] hashes = new int[keys.size()];
        Hashing.hash(keys, columns, hashes);
        int[] parts = IntStream.of(hashes)
                .map(hash -> Hashing.shardOf(hash, shards) - shard * factor)
                .toArray();
        if (IntStream.of(parts).anyMatch(part -> part < 0 || part >= factor)) {
            throw new IllegalStateException("shard " + shard + " of " + node.name() + " has a key of another shard");
        }
        return parts;
    }

    /** An operator that gets no rows, and its context. */
    private final class Opened implements OperatorContext, EpochClock {
        private final Operator operator;
        private final ColdState cold = new ColdState(spill, ColdState.Sizes.DEFAULT);

        Opened(Operator operator) {
            this.operator = operator;
        }

        void open() {
            operator.open(this);
        }

        void close() {
            CloseSteps.runAll(List.of(operator::close, cold::close));
        }

        @Override
        public ColdState coldState() {
            return cold;
        }

        @Override
        public EpochClock clock() {
            return this;
        }

        @Override
        public long epoch() {
            return position.epoch();
        }

        @Override
        public long processingTimeMillis() {
            return position.clockMillis();
        }

        @Override
        public RandomGenerator random() {
            return () -> {
                throw new IllegalStateException("a split of state computes no rows");
            };
        }

        @Override
        public void countLateRows(int rows) {}

        @Override
        public long watermark() {
            return Watermarks.UNKNOWN;
        }

        @Override
        public long inputWatermark(int input) {
            return Watermarks.UNKNOWN;
        }
    }
}
