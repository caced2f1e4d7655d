package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.Batch;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.TestGraphs;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LaneDeliveriesTest {
    private static final int EPOCHS = 8;
    private static final int BATCHES_OF_EPOCH = 3;

    /** By epoch, the numbers of the rows that the destination has got with it. */
    private final NavigableMap<Long, List<Long>> committed = new ConcurrentSkipListMap<>();

    private volatile int allowedCommits = 2;

    private record Numbers(List<Long> values) implements StagedOutput {
        @Override
        public long rows() {
            return values.size();
        }
    }

    private final class Destination implements Sink, SinkWriter {
        private List<Long> written = new ArrayList<>();

        @Override
        public boolean isDivisible() {
            return true;
        }

        @Override
        public void open() {}

        @Override
        public OptionalLong resume(Lineage lineage) {
            return OptionalLong.of(committed.isEmpty() ? 0 : committed.lastKey());
        }

        @Override
        public SinkWriter createWriter() {
            return this;
        }

        @Override
        public void write(Batch batch) {
            written.add(((LongColumn) batch.column(1)).values()[0]);
        }

        @Override
        public @Nullable StagedOutput stage() {
            Numbers staged = written.isEmpty() ? null : new Numbers(written);
            written = new ArrayList<>();
            return staged;
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
            if (committed.size() == allowedCommits) {
                return CompletableFuture.failedFuture(new IOException("the broker is gone"));
            }
            committed.put(epoch, ((Numbers) staged.get(0)).values());
            return DELIVERED;
        }

        @Override
        public void close() {}
    }

    @Test
    void aFailureBetweenTheCommitsOfOneCheckpointLosesAndRepeatsNothing() throws Exception {
        JobPlan plan = plan();
        List<Long> rows =
                LongStream.range(0, (long) EPOCHS * BATCHES_OF_EPOCH).boxed().toList();
        try (BlobStore store = new BlobStore(plan.lanes())) {
            try (LaneDeliveries first = new LaneDeliveries(plan, 1, store.byLane(), after(0))) {
                for (long row : rows) {
                    Batch batch = TestRows.batch(TestGraphs.WORDS, TestRow.insert("x".repeat(600_000), row));
                    first.add(0, PendingOutput.rows(0, 2, 1 + row / BATCHES_OF_EPOCH, batch, plan.newCodec()));
                }
                first.checkpoint(1, after(EPOCHS));
                first.await();
                assertThat(committed).isEmpty();
                first.checkpointCompleted(1);
                assertThatThrownBy(first::await).hasMessage("the broker is gone");
            }
            allowedCommits = EPOCHS;
            try (LaneDeliveries second = new LaneDeliveries(plan, 1, store.byLane(), after(EPOCHS))) {
                second.await();
            }

            assertThat(committed).containsOnlyKeys(2L, 4L, 6L, 8L);
            assertThat(committed.values().stream().flatMap(List::stream)).containsExactlyElementsOf(rows);
            assertThat(store.checkpoint().files()).isEmpty();
        }
    }

    private static Tick after(long epoch) {
        return new Tick("", Tick.Kind.RUN, epoch, 0, Map.of(), null, List.of(), -1, false, null);
    }

    private JobPlan plan() {
        TableDefinition table =
                new TableDefinition("counts", "counts", TestGraphs.WORDS, List.of(), List.of(), Map.of());
        SinkRequest request = new SinkRequest(table, TestGraphs.WORDS, List.of(), Set.of(RowKind.INSERT));
        JobPipeline pipeline = new JobPipeline(
                new Lineage("words", "1"),
                connectors ->
                        TestGraphs.askedSums(new MemorySource(TestGraphs.WORDS, "a"), connectors.createSink(request)),
                DataflowPosition.initial(),
                List.of(),
                0,
                JobPipeline.Tables.NONE,
                () -> letters -> {},
                false,
                1,
                null);
        return new JobPlan(
                List.of(pipeline),
                new MemoryConnectors().sink("counts", any -> new Destination()),
                getClass().getClassLoader());
    }
}
