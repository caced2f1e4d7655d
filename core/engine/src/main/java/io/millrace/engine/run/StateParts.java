package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.SpillFile;
import io.millrace.state.ColdState;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Writes the parts of a dataflow, and finds them again: a byte that says what it is, then the names that it has in every plan of
 * the same SQL, then the state.
 */
public final class StateParts {
    /** What stands before the sources that have ended. */
    public static final int DATAFLOW_HEADER_BYTES = 2 * Long.BYTES + RandomKey.BYTES;

    /** What stands between the names of an instance and the state of its operator. */
    public static final int INSTANCE_HEADER_BYTES = 3 * Long.BYTES + 1;

    private final Graph graph;
    private final List<SortedMap<InstanceId, Instance>> instances;
    private final Collection<Exchange> exchanges;

    /** The last epoch that any restored instance had seen. */
    private long newestEpoch;

    private Function<String, SpillFile> files = name -> {
        throw new IllegalStateException("there is no folder with " + name);
    };

    /** @param instances by node; they, and the exchanges, may still come */
    StateParts(Graph graph, List<SortedMap<InstanceId, Instance>> instances, Collection<Exchange> exchanges) {
        this.graph = graph;
        this.instances = instances;
        this.exchanges = exchanges;
    }

    /** @param byName opens the files of spilled instances that are restored */
    void findFiles(Function<String, SpillFile> byName) {
        files = byName;
    }

    /** What belongs to no instance: the epoch, the clock, the key of random numbers, the sources that have ended, and a {@link Tail}. */
    StateOutput ofDataflow(
            long epoch, long clockMillis, RandomKey randomKey, Collection<Integer> endedSources, Tail tail) {
        return StateOutput.of(out -> {
            out.writeByte(PartKinds.DATAFLOW);
            out.writeLong(epoch);
            out.writeLong(clockMillis);
            out.write(randomKey.bytes());
            out.writeInt(endedSources.size());
            for (int source : endedSources) {
                out.writeUTF(graph.keys().get(source));
            }
            if (tail.shards != Limits.SHARDS) {
                out.writeByte(tail.shards);
            }
            if (tail.viewClockMillis != clockMillis) {
                out.writeLong(tail.viewClockMillis);
            }
        });
    }

    /** The end of that part: a byte, which only a state that was split has, and a long, if the view clock is behind the epoch's. */
    record Tail(int shards, long viewClockMillis) {
        static Tail read(StateInput part, long clockMillis) throws IOException {
            ByteBuffer rest = ByteBuffer.wrap(part.readRest());
            int shards = rest.remaining() % Long.BYTES == 0 ? Limits.SHARDS : Byte.toUnsignedInt(rest.get());
            return new Tail(shards, rest.hasRemaining() ? rest.getLong() : clockMillis);
        }
    }

    StateOutput ofExchange(Exchange exchange) {
        return StateOutput.of(out -> {
            out.writeByte(PartKinds.EXCHANGE);
            out.writeUTF(key(graph, exchange.edge()));
            out.writeLong(exchange.watermarkMillis());
            out.writeBoolean(exchange.isIdle());
        });
    }

    public static String key(Graph graph, GraphEdge edge) {
        return graph.keys().get(edge.from()) + " > " + graph.keys().get(edge.to()) + " " + edge.input() + "."
                + graph.nodes().get(edge.to()).inputs().indexOf(edge);
    }

    void restoreExchange(StateInput part) throws IOException {
        String key = part.readUTF();
        Exchange exchange = exchanges.stream()
                .filter(each -> key(graph, each.edge()).equals(key))
                .findFirst()
                .orElseThrow(() -> anotherPlan(key));
        exchange.restoreWatermark(part.readLong(), part.readBoolean());
    }

    /** @param epoch after which epoch this is */
    StateOutput ofInstance(long epoch, Instance instance) {
        return StateOutput.of(instance.node().index() + " " + instance.id(), writing(epoch, instance));
    }

    StateOutput.Writing writing(long epoch, Instance instance) {
        InstanceId id = instance.id();
        return out -> {
            ColdState cold = instance.coldState();
            boolean isCounting = !instance.leftOut().isEmpty();
            out.writeByte(PartKinds.ofInstance(cold.isUsed(), isCounting));
            out.writeUTF(graph.keys().get(instance.node().index()));
            out.writeInt(id.shard());
            if (id.shard() < 0) {
                out.writeUTF(graph.keys().get(id.source()));
                out.writeUTF(id.split());
            }
            out.writeLong(epoch);
            out.writeLong(instance.watermark());
            out.writeLong(instance.outputWatermarkMillis());
            out.writeBoolean(instance.isIdle());
            if (isCounting) {
                LengthPrefixed.write(instance.leftOut().snapshot(), out);
            }
            if (cold.isUsed()) {
                out.writeStore(cold.store());
            }
            instance.operator().snapshot(out);
        };
    }

    /**
     * Restores an instance.
     *
     * @param begun the epoch after which the snapshot was begun
     * @param openSplit called with source and name for an instance of a split
     */
    void restoreInstance(byte kind, StateInput part, long begun, BiConsumer<Integer, String> openSplit)
            throws IOException {
        int node = node(part.readUTF());
        int shard = part.readInt();
        InstanceId id =
                shard < 0 ? InstanceId.ofSplit(node(part.readUTF()), part.readUTF()) : InstanceId.ofShard(shard);
        if (shard < 0) {
            openSplit.accept(id.source(), id.split());
        }
        Instance instance = instance(node, id);
        long epoch = part.readLong();
        long watermark = part.readLong();
        long outputWatermark = part.readLong();
        boolean isIdle = part.readBoolean();
        try {
            if (PartKinds.isCounting(kind)) {
                instance.leftOut().restore(LengthPrefixed.read(part));
            }
            if (PartKinds.isSpilled(kind)) {
                instance.coldState().store().restore(part, files);
            }
            instance.operator().restore(part);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The state of " + instance.node().name() + " cannot be read: " + e.getMessage(),
                    "Start the release that wrote it.",
                    e);
        }
        instance.fitRestoredState();
        instance.restoreTime(watermark, outputWatermark, isIdle);
        if (epoch > begun) {
            instance.hasSeen(epoch);
            newestEpoch = Math.max(newestEpoch, epoch);
        }
    }

    long newestEpoch() {
        return newestEpoch;
    }

    int node(String key) {
        return node(graph, key);
    }

    static int node(Graph graph, String key) {
        int node = graph.keys().indexOf(key);
        if (node < 0) {
            throw anotherPlan(key);
        }
        return node;
    }

    private Instance instance(int node, InstanceId id) {
        Instance instance = instances.get(node).get(id);
        if (instance == null) {
            throw anotherPlan(graph.keys().get(node) + " " + id);
        }
        return instance;
    }

    static MillraceException anotherPlan(String key) {
        return new MillraceException(
                ErrorCode.DATA, "the state is that of another plan: it has '" + key + "'", null, null);
    }

    /** What the outside has answered in the last epoch. */
    static List<EpochRecord.Answers> takeAnswers(List<Instance> asking) {
        List<EpochRecord.Answers> answers = new ArrayList<>();
        for (Instance instance : asking) {
            byte[] bytes = calls(instance).take();
            if (bytes != null) {
                InstanceId id = instance.id();
                SplitName split = id.shard() < 0 ? new SplitName(id.source(), id.split()) : null;
                answers.add(new EpochRecord.Answers(instance.node().index(), split, id.shard(), bytes));
            }
        }
        return answers;
    }

    private static RecordedCalls calls(Instance instance) {
        return Objects.requireNonNull(instance.calls(), "an instance that asks nobody");
    }

    void giveAnswers(List<EpochRecord.Answers> recorded) {
        for (EpochRecord.Answers answers : recorded) {
            SplitName split = answers.split();
            InstanceId id = split == null
                    ? InstanceId.ofShard(answers.shard())
                    : InstanceId.ofSplit(split.source(), split.split());
            calls(instance(answers.node(), id)).answer(answers.bytes());
        }
    }
}
