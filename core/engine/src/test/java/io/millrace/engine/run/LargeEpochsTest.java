package io.millrace.engine.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.plan.OnError;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Epochs whose rows do not fit into memory. A row has a number and a word. */
class LargeEpochsTest {
    private static final byte[] LETTERS = "abcdefghijklmnopqrstuvwxyz".getBytes(UTF_8);
    private static final Routing BY_NUMBER = new Routing.ByKey(new int[] {0});
    private static final Routing BY_WORD = new Routing.ByKey(new int[] {1});
    private static final Routing FORWARD = new Routing.Forward();

    @TempDir
    private Path folder;

    private volatile boolean hadFile;

    /** All words share one array as long as their batches stay on the heap, and no longer once they were on disk. */
    @Test
    void operatorsGetTheSameBatchesWhateverIsSpilled() throws IOException {
        List<List<String>> onHeap = batchesReceived(1L << 30, 1);
        assertThat(hadFile).isFalse();
        assertThat(onHeap.stream().mapToInt(List::size).sum()).isGreaterThan(100);

        for (long budget : new long[] {1, 2_000_000}) {
            hadFile = false;
            assertThat(batchesReceived(budget, 3)).isEqualTo(onHeap);
            assertThat(hadFile).isTrue();
        }
    }

    /** The last node has the rows from two exchanges, and again from a lower level without one. */
    private List<List<String>> batchesReceived(long budget, int workers) throws IOException {
        List<List<String>> received = new ArrayList<>();
        OperatorFactory recorder = () -> {
            List<String> own = new ArrayList<>();
            received.add(own);
            return new Passing(batch -> {
                own.add(describe(batch));
                if (hasFiles()) {
                    hadFile = true;
                }
            });
        };
        OperatorFactory same = () -> new Passing(batch -> {});
        Graph graph = graph(
                node(1, same, new GraphEdge(0, 1, 0, 0, BY_NUMBER)),
                node(2, same, new GraphEdge(1, 2, 0, 0, BY_WORD)),
                node(3, recorder, new GraphEdge(2, 3, 0, 0, FORWARD), new GraphEdge(1, 3, 0, 1, FORWARD)));
        try (Dataflow dataflow = new Dataflow("test", graph, workers)) {
            dataflow.useBudget(new MemoryBudget(budget));
            dataflow.stateMemory().folder().moveTo(Files.createDirectories(folder));
            dataflow.openSplit(0, "a");
            Random random = new Random(3);
            for (int epoch = 1; epoch <= 2; epoch++) {
                List<Dataflow.Input> inputs = Stream.generate(() -> random.longs(1 + random.nextInt(4_000), 0, 500))
                        .limit(25)
                        .map(LargeEpochsTest::input)
                        .toList();
                assertThat(dataflow.runEpoch(epoch, 0, inputs)).isEmpty();
                assertThat(hasFiles()).isFalse();
            }
        }
        return received;
    }

    @Test
    void anOperatorThatFoldsAnEpochGetsEachKeyInOneOfSeveralRounds() {
        int keys = KeyRounds.KEYS * Limits.SHARDS * 5 / 4;
        List<Folding> instances = new ArrayList<>();
        OperatorFactory folding = () -> {
            instances.add(new Folding());
            return instances.get(instances.size() - 1);
        };
        try (Dataflow dataflow =
                new Dataflow("test", graph(node(1, folding, new GraphEdge(0, 1, 0, 0, BY_NUMBER))), 2)) {
            dataflow.openSplit(0, "a");
            List<Dataflow.Input> inputs = LongStream.range(0, 2L * keys / Limits.BATCH_ROWS)
                    .mapToObj(batch -> input(LongStream.range(0, Limits.BATCH_ROWS)
                            .map(row -> (batch * Limits.BATCH_ROWS + row) % keys)))
                    .toList();
            assertThat(dataflow.runEpoch(1, 0, inputs)).isEmpty();
        }
        assertThat(instances.stream().mapToLong(each -> each.rows).sum()).isEqualTo(2L * keys);
        assertThat(instances.stream()
                        .flatMap(each -> each.keysByRound.stream())
                        .mapToInt(Integer::intValue)
                        .summaryStatistics())
                .satisfies(rounds -> {
                    assertThat(rounds.getSum()).isEqualTo(keys);
                    assertThat(rounds.getMax()).isLessThan(KeyRounds.KEYS * 21 / 20);
                });
    }

    private boolean hasFiles() {
        return folder.toFile().list().length > 0;
    }

    private static Dataflow.Input input(LongStream numbers) {
        long[] values = numbers.toArray();
        int[] starts =
                LongStream.of(values).mapToInt(value -> (int) (value % 3)).toArray();
        int[] ends = IntStream.of(starts).map(start -> start + 2).toArray();
        return new Dataflow.Input(
                0,
                "a",
                Batch.of(
                        values.length,
                        new LongColumn(values, null, values.length),
                        BytesColumn.slices(LETTERS, starts, ends, null, values.length)));
    }

    private static String describe(Batch batch) {
        int hash = 0;
        for (int row = 0; row < batch.size(); row++) {
            hash = 31 * hash + Long.hashCode(((LongColumn) batch.column(0)).get(row));
            hash = 31 * hash + Arrays.hashCode(((BytesColumn) batch.column(1)).copy(row));
        }
        return batch.size() + " rows " + hash;
    }

    private static GraphNode node(int index, OperatorFactory factory, GraphEdge... inputs) {
        return new GraphNode.OperatorNode(index, index, "Node" + index, factory, 1, List.of(inputs));
    }

    private static Graph graph(GraphNode... operators) {
        MemorySource source = new MemorySource(TestRows.rowType("n BIGINT, word STRING"), "a");
        return new Graph(
                Stream.concat(
                                Stream.of(new GraphNode.SourceNode(0, 0, "Source", "t", source, null, false, null)),
                                Stream.of(operators))
                        .toList(),
                OnError.FAIL,
                Map.of());
    }

    private record Passing(Consumer<Batch> observer) implements StatelessOperator {
        @Override
        public void open(OperatorContext context) {}

        @Override
        public void process(int input, Batch batch, Output output) {
            observer.accept(batch);
            output.emit(batch);
        }
    }

    private static final class Folding implements StatelessOperator {
        final List<Integer> keysByRound = new ArrayList<>();
        long rows;
        private final BitSet touched = new BitSet();

        @Override
        public void open(OperatorContext context) {}

        @Override
        public Eviction eviction() {
            return Eviction.BETWEEN_EPOCHS;
        }

        @Override
        public void evict(double keptFraction) {}

        @Override
        public void process(int input, Batch batch, Output output) {
            rows += batch.size();
            for (int row = 0; row < batch.size(); row++) {
                touched.set((int) ((LongColumn) batch.column(0)).get(row));
            }
        }

        @Override
        public void endEpoch(Output output) {
            keysByRound.add(touched.cardinality());
            touched.clear();
        }
    }
}
