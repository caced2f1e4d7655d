package io.millrace.conformance;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.NodeCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs a query over streams, whose changes come by turns, cut into epochs as a subclass says. */
public abstract class StreamRun {
    private static final long START_MILLIS = 1_700_000_000_001L;
    private static final int EPOCHS_BEFORE_SPLIT = Integer.getInteger("oracle.epochsBeforeSplit", 60);

    private final Graph graph;
    private final List<String> splits;
    private final SteppedDataflow dataflow;
    private @Nullable Random shardSplits;
    private long stateBytes;

    /** @param splits of every scan */
    protected StreamRun(Graph graph, int workers, List<String> splits) {
        this(graph, workers, splits, false);
    }

    /** @param isOnEvent whether watermarks advance within epochs, if the plan asks for that */
    protected StreamRun(Graph graph, int workers, List<String> splits, boolean isOnEvent) {
        this.graph = graph;
        this.splits = List.copyOf(splits);
        this.dataflow = new SteppedDataflow("judged", graph, workers, isOnEvent);
    }

    /** A source without readers: the run puts rows in. */
    public interface FedTable extends Source {
        @Override
        default List<SourceReader> createReaders(Map<String, Long> positions) {
            throw new IllegalStateException("the run puts the rows in");
        }

        @Override
        default void close() {}
    }

    /** The tables of a query, each source a {@link FedTable}, and what the query gives. For one graph. */
    public abstract static class QueryTables implements Connectors {
        private @Nullable RowSink sink;

        public final RowSink sink() {
            return Objects.requireNonNull(sink, "the plan has no sink");
        }

        @Override
        public final Sink createSink(SinkRequest request) {
            boolean isServed = "served".equals(request.table().options().get("connector"));
            if (isServed && request.table().primaryKey().isEmpty() && !request.insertOnly()) {
                throw new MillraceException(
                        ErrorCode.SQL, "A served table without a key takes only inserts", null, null);
            }
            sink = new RowSink(request.consumedType(), isServed);
            return sink;
        }
    }

    /** The size of the state after the last row. */
    public final long stateBytes() {
        return stateBytes;
    }

    /** How many of the changes that are left come in the next epoch. */
    protected abstract int epochRows(int left);

    /** Whether the state is taken out and restored into a new dataflow after the epoch that has just ended. */
    protected abstract boolean restores();

    /** See {@link SteppedDataflow#evictEverything}. */
    protected final void evictEverything() {
        dataflow.evictEverything();
    }

    /** See {@link SteppedDataflow#compareWithSlices}. */
    protected final void compareWithSlices(long seed) {
        dataflow.compareWithSlices(seed);
    }

    /** Has the shards {@linkplain SteppedDataflow#splitShards split} once, after a random epoch, unless the run ends before it. */
    protected final void splitShardsAtRandom(long seed) {
        shardSplits = new Random(seed * 31 + graph.nodes().size());
    }

    /** The processing time of an epoch, counted from 0. */
    protected long clockMillis(long epoch, boolean isLast) {
        return START_MILLIS + epoch;
    }

    /** Changes of a stream, from one to before another, for every scan of its table. */
    protected abstract List<Dataflow.Input> inputs(int stream, int from, int to);

    /**
     * Runs to the end; throws what an epoch or a restore throws.
     *
     * @param sizes how many changes each stream has
     */
    protected final void run(int[] sizes) throws Exception {
        try {
            runEpoch(openSources(), false);
            int[] next = new int[sizes.length];
            int left = IntStream.of(sizes).sum();
            while (left > 0) {
                int rows = Math.min(left, epochRows(left));
                runEpoch(take(next, sizes, rows), false);
                left -= rows;
            }
            stateBytes = dataflow.dataflow().counters().stream()
                    .mapToLong(NodeCounters::stateBytes)
                    .sum();
            dataflow.endInput();
            runEpoch(List.of(), true);
        } finally {
            dataflow.close();
        }
    }

    private List<Dataflow.Input> openSources() throws Exception {
        List<Dataflow.Input> inputs = new ArrayList<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            if (node.source() instanceof FedTable) {
                splits.forEach(split -> dataflow.addSplit(node.index(), split));
            } else {
                inputs.addAll(dataflow.read(node));
                dataflow.endRead(node);
            }
        }
        return inputs;
    }

    /** The next changes, of the streams by turns. */
    private List<Dataflow.Input> take(int[] next, int[] sizes, int rows) {
        int[] from = next.clone();
        for (int taken = 0; taken < rows; ) {
            for (int i = 0; i < next.length && taken < rows; i++) {
                if (next[i] < sizes[i]) {
                    next[i]++;
                    taken++;
                }
            }
        }
        List<Dataflow.Input> inputs = new ArrayList<>();
        for (int i = 0; i < next.length; i++) {
            if (next[i] > from[i]) {
                inputs.addAll(inputs(i, from[i], next[i]));
            }
        }
        return inputs;
    }

    private void runEpoch(List<Dataflow.Input> inputs, boolean isLast) throws Exception {
        dataflow.runEpoch(clockMillis(dataflow.epoch(), isLast), inputs);
        if (restores()) {
            dataflow.restart();
        }
        if (shardSplits != null && shardSplits.nextInt(EPOCHS_BEFORE_SPLIT) == 0) {
            dataflow.splitShards(shardSplits.nextInt(8) == 0 ? 8 : 2);
            shardSplits = null;
        }
    }
}
