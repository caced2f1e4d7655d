package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.millrace.data.Batch;
import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.EpochRecord.Output;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.plan.OnError;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random changes with random decisions: a sink gets only rows of a result that was released, and has exactly that result after a complete epoch. */
class WithheldRowsTest {
    private static final long FROM = Long.getLong("oracle.from", 1);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 12);
    private static final RowType ROWS = TestRows.rowType("id BIGINT, text STRING");

    enum Changes {
        UPSERTS(new GraphNode.SinkRows(ROWS, List.of("id"), false, false)),
        RETRACTIONS(new GraphNode.SinkRows(ROWS, List.of(), false, true)),
        FOLDED(new GraphNode.SinkRows(ROWS, List.of("id"), false, true, true));

        @SuppressWarnings("ImmutableEnumChecker")
        final GraphNode.SinkRows rows;

        Changes(GraphNode.SinkRows rows) {
            this.rows = rows;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSinkGetsOnlyReleasedRows(Changes changes) throws Exception {
        for (long seed = FROM; seed < FROM + SEEDS; seed++) {
            List<MemorySink.Commit> inMemory = run(changes, seed, MemoryBudget.ofProcess());
            assertThat(run(changes, seed, new MemoryBudget(1 << 16)))
                    .as("a replay of seed %d with other memory", seed)
                    .isEqualTo(inMemory);
        }
    }

    @Test
    void theJournalsCopyOfALargeReleaseIsOnDiskUntilItIsFreed() throws Exception {
        try (Dataflow dataflow = dataflow(Changes.UPSERTS, new MemorySink(ROWS))) {
            dataflow.useBudget(new MemoryBudget(1 << 16));
            dataflow.keepRowsOf(Set.of("copy"));
            dataflow.openSplit(0, "a");
            List<TestRow> rows = LongStream.range(0, 1_000)
                    .mapToObj(id -> TestRow.insert(id, "text " + id))
                    .toList();
            SourceBatch batch = SourceBatch.of("a", 0, 0, TestRows.batch(ROWS, rows));
            dataflow.runEpoch(
                    1, 0, dataflow.prepare(record(1, Output.WITHHELD), List.of(new SourceFeeds.TakenBatch(0, batch))));

            List<Batch> kept = dataflow.runEpoch(2, 0, dataflow.prepare(record(2, Output.COMPLETE), List.of()))
                    .get(0)
                    .rows();
            Runnable free = dataflow.takeKeptRows();
            dataflow.runEpoch(3, 0, dataflow.prepare(record(3, Output.COMPLETE), List.of()));

            assertThat(kept.stream().mapToInt(Batch::size).sum()).isEqualTo(rows.size());
            assertThat(kept.get(0)).as("it is read anew").isNotSameAs(kept.get(0));
            free.run();
            assertThatException().isThrownBy(() -> kept.get(0));
        }
    }

    @Test
    void theLastDeliveredEpochPrecedesThoseThatAreWithheld() {
        List<EpochRecord> epochs = List.of(
                record(5, Output.WITHHELD),
                record(6, Output.COMPLETE),
                record(7, Output.WITHHELD),
                record(8, Output.PARTIAL),
                record(9, Output.COMPLETE));

        assertThat(List.of(4, 5, 6, 7, 8, 9).stream().map(arrived -> EpochRecord.lastDelivered(epochs, arrived)))
                .containsExactly(4L, 4L, 6L, 6L, 6L, 9L);
    }

    private static List<MemorySink.Commit> run(Changes changes, long seed, MemoryBudget budget) throws Exception {
        Random random = new Random(seed);
        boolean isLarge = seed % 6 == 0; // enough for folds on the way, and for several parts
        MemorySink sink = new MemorySink(ROWS);
        Map<Long, String> table = new HashMap<>();
        Map<Object, TestRow> delivered = new HashMap<>();
        Set<List<?>> released = new HashSet<>();
        try (Dataflow dataflow = dataflow(changes, sink)) {
            dataflow.useBudget(budget);
            dataflow.openSplit(0, "a");
            for (int epoch = 1; epoch <= 30; epoch++) {
                List<TestRow> rows = change(table, changes, random, isLarge ? 3_000 : 4, isLarge ? 10_000 : 6);
                Output output = epoch == 30 ? Output.COMPLETE : draw(random, isLarge);
                Set<List<?>> answer = table.entrySet().stream()
                        .map(row -> List.of(row.getKey(), row.getValue()))
                        .collect(Collectors.toSet());
                if (output != Output.WITHHELD) {
                    released.addAll(answer);
                }
                boolean wasWithholding = dataflow.output() == Output.WITHHELD;
                int before = sink.commits().size();
                EpochRecord record = record(epoch, output);
                SourceBatch batch = SourceBatch.of("a", 0, 0, TestRows.batch(ROWS, rows));
                for (Dataflow.Staged staged : dataflow.runEpoch(
                        epoch, 0, dataflow.prepare(record, List.of(new SourceFeeds.TakenBatch(0, batch))))) {
                    assertThat(output).isNotEqualTo(Output.WITHHELD);
                    sink.commit(epoch, staged.outputs()).get();
                }
                for (MemorySink.Commit commit :
                        sink.commits().subList(before, sink.commits().size())) {
                    for (TestRow row : commit.rows()) {
                        assertThat(!wasWithholding || !row.isAddition() || released.contains(row.values()))
                                .as("seed %d, epoch %d: %s was released", seed, epoch, row)
                                .isTrue();
                        apply(row, changes, delivered);
                    }
                }
                if (output == Output.COMPLETE) {
                    assertThat(delivered.values().stream()
                                    .<List<?>>map(TestRow::values)
                                    .collect(Collectors.toSet()))
                            .as("seed %d, epoch %d", seed, epoch)
                            .isEqualTo(answer);
                }
            }
        }
        return sink.commits();
    }

    private static Output draw(Random random, boolean isLarge) {
        return switch (random.nextInt(isLarge ? 12 : 4)) {
            case 0 -> Output.COMPLETE;
            case 1 -> Output.PARTIAL;
            default -> Output.WITHHELD;
        };
    }

    private static void apply(TestRow row, Changes changes, Map<Object, TestRow> delivered) {
        Object key =
                changes == Changes.RETRACTIONS ? row.values() : row.values().subList(0, 1);
        if (row.isAddition()) {
            delivered.put(key, row);
        } else {
            TestRow removed = delivered.remove(key);
            assertThat(removed != null || changes != Changes.RETRACTIONS)
                    .as("%s was delivered", row)
                    .isTrue();
        }
    }

    private static List<TestRow> change(Map<Long, String> table, Changes changes, Random random, int count, int keys) {
        List<TestRow> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long id = random.nextInt(keys);
            String old = table.remove(id);
            String text = (random.nextLong() + " ").repeat(10);
            if (old != null && random.nextInt(4) == 0) {
                rows.add(TestRow.delete(id, old));
                continue;
            } else if (old != null && changes.rows.hasUpdateBefore()) {
                rows.add(TestRow.updateBefore(id, old));
            }
            rows.add(
                    old == null || (changes == Changes.UPSERTS && random.nextBoolean())
                            ? TestRow.insert(id, text)
                            : TestRow.updateAfter(id, text));
            table.put(id, text);
        }
        return rows;
    }

    private static EpochRecord record(long epoch, Output output) {
        return new EpochRecord(epoch, 0, List.of(), List.of(), List.of(), List.of(), List.of()).with(List.of(), output);
    }

    private static Dataflow dataflow(Changes changes, MemorySink sink) {
        List<GraphEdge> edges = List.of(new GraphEdge(0, 1, 0, 0, new Routing.Forward()));
        List<GraphNode> nodes = List.of(
                new GraphNode.SourceNode(0, 0, "Source", "rows", new MemorySource(ROWS, "a"), null, false, null),
                new GraphNode.SinkNode(1, 1, "Sink", "copy", sink, edges, changes.rows));
        return new Dataflow("test", new Graph(nodes, OnError.DEAD_LETTER, Map.of()), 1);
    }
}
