package io.millrace.engine.run;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.LeftOutRule;
import io.millrace.engine.graph.Routing;
import io.millrace.plan.OnError;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An operator behind an exchange fails for rows whose quantity is zero. */
class LeftOutRowsTest {
    private static final RowType STOCK = TestRows.rowType("item BIGINT, qty BIGINT");
    private static final LeftOutRule BY_ITEM = new LeftOutRule.ByKey(List.of(0), List.of(new BigIntType()));
    private static final LeftOutRule BY_RETRACTION = new LeftOutRule.ByRetraction();

    @Test
    void aRetractionThatFailsTakesItsRowBack() {
        assertThat(counts(
                        BY_RETRACTION,
                        List.of(delete(9L, 0L)),
                        List.of(insert(1L, 0L), insert(2L, 0L), insert(3L, 1L)),
                        List.of(updateBefore(1L, 0L), updateAfter(1L, 0L)),
                        List.of(updateBefore(1L, 0L), updateAfter(1L, 5L)),
                        List.of(delete(2L, 0L))))
                .containsExactly(0L, 2L, 2L, 1L, 0L);
    }

    @Test
    void theLastUpsertOfAKeyDecides() {
        assertThat(counts(
                        BY_ITEM,
                        List.of(updateAfter(1L, 0L), updateAfter(2L, 1L), updateAfter(2L, 0L)),
                        List.of(updateAfter(1L, 0L), updateAfter(3L, 0L), updateAfter(3L, 1L)),
                        List.of(updateAfter(1L, 5L)),
                        List.of(delete(2L, 0L))))
                .containsExactly(2L, 2L, 1L, 0L);
    }

    /** The count after each epoch; the dataflow is restored from a snapshot before each is read. */
    @SafeVarargs
    private static List<Long> counts(LeftOutRule rule, List<TestRow>... epochs) {
        List<Long> counts = new ArrayList<>();
        Dataflow dataflow = dataflow(rule);
        dataflow.openSplit(0, "a");
        for (List<TestRow> rows : epochs) {
            run(dataflow, counts.size() + 1, rows);
            Dataflow restored = dataflow(rule);
            restored.restore(dataflow.snapshot());
            assertThat(restored.leftOutRows()).isEqualTo(dataflow.leftOutRows());
            dataflow.close();
            dataflow = restored;
            counts.add(dataflow.leftOutRows().getOrDefault("prices", 0L));
        }
        dataflow.close();
        return counts;
    }

    @Test
    void anEpochThatIsReplayedCountsOnce() throws IOException {
        List<TestRow> rows = List.of(insert(1L, 0L), insert(2L, 0L));
        try (Dataflow first = dataflow(BY_RETRACTION);
                Dataflow second = dataflow(BY_RETRACTION)) {
            first.openSplit(0, "a");
            Capture capture = first.capture();
            List<StateOutput> parts = new ArrayList<>(capture.first());
            run(first, 1, rows);
            for (StateOutput part = capture.next(1); part != null; part = capture.next(1)) {
                parts.add(part);
            }
            for (StateOutput part : parts) {
                StateInput in = part.toInput();
                second.restore(in.readByte(), in);
            }
            run(second, 1, rows);

            assertThat(second.leftOutRows()).isEqualTo(Map.of("prices", 2L));
        }
    }

    @Test
    void readsAndWritesTheUndecodableKeysOfVersion2() throws IOException {
        byte[] stored = HexFormat.of().parseHex("020005636f756e740000000000000001000000034e614e");
        LeftOutRows rows = new LeftOutRows(BY_RETRACTION, () -> {});
        rows.restore(stored);

        assertThat(rows.count()).isEqualTo(1);
        assertThat(rows.snapshot()).isEqualTo(stored);
    }

    @Test
    void readsVersion1() throws IOException {
        LeftOutRows counted = new LeftOutRows(BY_RETRACTION, () -> {});
        counted.restore(HexFormat.of().parseHex("010005636f756e740000000000000003"));
        assertThat(counted.count()).isEqualTo(3);

        byte[] item7 = HexFormat.of()
                .parseHex(
                        "01000b6b657928424947494e54290000000000000001010000000100000000000000010000000000000000070000004"
                                + "0".repeat(160) + "1" + "0".repeat(352) + "14db5713");
        LeftOutRows keyed = new LeftOutRows(BY_ITEM, () -> {});
        keyed.restore(item7);
        keyed.processed(TestRows.batch(STOCK, List.of(updateAfter(8L, 1L))));
        assertThat(keyed.count()).isEqualTo(1);
        keyed.processed(TestRows.batch(STOCK, List.of(updateAfter(7L, 1L))));
        assertThat(keyed.count()).isZero();

        LeftOutRows underAnotherRule = new LeftOutRows(BY_RETRACTION, () -> {});
        underAnotherRule.restore(item7);
        assertThat(underAnotherRule.count()).isZero();
    }

    @Test
    void aSplitRemembersWhichEventsItLacks() throws Exception {
        byte[] stored = HexFormat.of()
                .parseHex("03" + "0000000000000003" + "0000000000000002" + "00000001" + "0000000000000005"
                        + "0000000000000008" + "0005636f756e74" + "0000000000000000");
        LeftOutRows written = new LeftOutRows(null, () -> {});
        written.startAt(2);
        List.of(7L, 5L, 6L, 6L).forEach(written::lose);
        assertThat(written.snapshot()).isEqualTo(stored);

        LeftOutRows read = new LeftOutRows(null, () -> {});
        read.restore(stored);
        assertThat(read.lostEvents()).isEqualTo(3);
        assertThat(Stream.of(1L, 2L, 4L, 6L, 6L, 8L, 7L).map(read::takesResent))
                .containsExactly(true, false, false, true, false, false, true);
        assertThat(read.lostEvents()).isEqualTo(1);
        assertThat(LeftOutRows.hasRows(stored)).isFalse();
    }

    @Test
    void aComputedRowThatItsEpochTakesBackIsNoDeadLetter() {
        try (Dataflow retracting = dataflow(BY_RETRACTION);
                Dataflow keyed = dataflow(BY_ITEM)) {
            retracting.openSplit(0, "a");
            keyed.openSplit(0, "a");
            run(retracting, 1, List.of(updateAfter(7L, 0L), updateAfter(7L, 0L), TestRow.updateBefore(7L, 0L)));
            run(keyed, 1, List.of(updateAfter(7L, 0L), updateAfter(8L, 0L), updateAfter(7L, 1L)));

            assertThat(retracting.takeRejected()).hasSize(1);
            assertThat(keyed.takeRejected()).hasSize(1);
        }
    }

    private static void run(Dataflow dataflow, long epoch, List<TestRow> rows) {
        Dataflow.Input input = new Dataflow.Input(0, "a", TestRows.batch(STOCK, rows));
        assertThat(dataflow.runEpoch(epoch, 0, List.of(input))).isEmpty();
    }

    private static Dataflow dataflow(LeftOutRule rule) {
        GraphEdge byItem = new GraphEdge(0, 1, 0, 0, new Routing.ByKey(new int[] {0}));
        GraphEdge forward = new GraphEdge(1, 2, 0, 0, new Routing.Forward());
        List<GraphNode> nodes = List.of(
                new GraphNode.SourceNode(0, 0, "Source", "stock", new MemorySource(STOCK, "a"), null, false, null),
                new GraphNode.OperatorNode(1, 1, "Calc", Failing::new, 1, List.of(byItem)),
                new GraphNode.SinkNode(2, 2, "Sink", "prices", new MemorySink(STOCK), List.of(forward)));
        return new Dataflow("test", new Graph(nodes, OnError.DEAD_LETTER, Map.of(1, rule)), 1);
    }

    private static final class Failing implements StatelessOperator {
        private @Nullable OperatorContext context;

        @Override
        public void open(OperatorContext newContext) {
            context = newContext;
        }

        @Override
        public void process(int input, Batch batch, Output output) {
            for (int row = 0; row < batch.size(); row++) {
                if (((LongColumn) batch.column(1)).get(row) == 0) {
                    Objects.requireNonNull(context)
                            .reject(new FailedRow(batch, row, "zero", () -> "{}", new ArithmeticException()));
                }
            }
        }
    }
}
