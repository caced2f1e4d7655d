package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.run.Alignment;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** When a view over a table runs no epoch. */
class UnchangedInputTest {
    private static final LogEnds EMPTY = new LogEnds("log", Map.of());

    private final Timeline timeline = new Timeline(InstantSource.system());
    private final Member writer = timeline.join(
            new Member.Setup("writer", Map.of(), Map.of(), "", (topic, schema) -> true, 10, () -> {}, Map::of));

    private record Table(MemorySink rows) implements Sink {
        @Override
        public void open() {}

        @Override
        public boolean trackEnds() {
            return true;
        }

        @Override
        public LogEnds endsAfter(long epoch) {
            return EMPTY;
        }

        @Override
        public SinkWriter createWriter() {
            return rows.createWriter();
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
            return DELIVERED;
        }

        @Override
        public void close() {}
    }

    @Test
    void itReachesTheWritersPointsWithoutEpochsUnlessTimeAdvances() throws Exception {
        try (NativePipeline view = startView()) {
            advance(view, 1_000);
            long epochs = view.epochsCommitted();

            for (int i = 0; i < 5; i++) {
                advance(view, 1_000);
            }
            assertThat(view.epochsCommitted()).isEqualTo(epochs);

            advance(view, 2_000);
            assertThat(view.epochsCommitted()).isEqualTo(epochs + 1);
        }
    }

    @Test
    void itWaitsWhileItsOwnTableIsBehindExceptForAStatement() throws Exception {
        AtomicBoolean isBehind = new AtomicBoolean();
        AtomicInteger looks = new AtomicInteger();
        timeline.holdWritersWhile(topic -> topic.equals("downstream") && isBehind.get() && looks.incrementAndGet() > 0);
        try (NativePipeline view = startView()) {
            advance(view, 1_000);
            long epochs = view.epochsCommitted();

            isBehind.set(true);
            // A step that has already passed its check could still take the next point.
            Await.until("it has seen that its table is behind", () -> looks.get() > 0);
            publish(2_000);
            int looksBefore = looks.get();
            Await.until("it has looked several times", () -> looks.get() >= looksBefore + 3);
            assertThat(view.epochsCommitted()).isEqualTo(epochs);

            isBehind.set(false);
            Await.until("it continues by itself", () -> view.epochsCommitted() > epochs);

            isBehind.set(true);
            advance(view, 3_000);
        }
    }

    private NativePipeline startView() throws Exception {
        timeline.declare("writer", Set.of("upstream"), Set.of());
        timeline.declare("view", Set.of("downstream"), Set.of("upstream"));
        Map<String, String> topics = Map.of("words", "upstream", "counts", "downstream");
        PipelineSettings settings = PipelineSettings.of(1, letters -> {})
                .withAlignment(new Alignment(timeline, "view", topics, Map.of(), "", (topic, schema) -> true));
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        Table table = new Table(new MemorySink(TestGraphs.COUNTS));
        return NativePipeline.start("view", TestGraphs.wordCount(source, table), settings);
    }

    private void publish(long watermarkMillis) {
        Cut cut = writer.next(List.of(), Set.of(), true);
        writer.completed(cut, List.of(), Set.of());
        writer.committed(cut, Map.of("upstream", EMPTY), Map.of("upstream", watermarkMillis));
    }

    private void advance(NativePipeline view, long watermarkMillis) throws Exception {
        publish(watermarkMillis);
        assertThat(timeline.read(Set.of("downstream")).awaitAcknowledged(Await.LIMIT))
                .isTrue();
        Await.until("it is idle", () -> !view.isDelivering());
    }
}
