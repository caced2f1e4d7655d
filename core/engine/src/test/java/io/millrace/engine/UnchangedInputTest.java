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
import org.junit.jupiter.api.Test;

/** A view over a table whose writer runs epochs that do not change it. */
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
        timeline.declare("writer", Set.of("upstream"), Set.of());
        timeline.declare("view", Set.of("downstream"), Set.of("upstream"));
        Map<String, String> topics = Map.of("words", "upstream", "counts", "downstream");
        PipelineSettings settings = PipelineSettings.of(1, letters -> {})
                .withAlignment(new Alignment(timeline, "view", topics, Map.of(), "", (topic, schema) -> true));
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        Table table = new Table(new MemorySink(TestGraphs.COUNTS));
        try (NativePipeline view = NativePipeline.start("view", TestGraphs.wordCount(source, table), settings)) {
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

    private void advance(NativePipeline view, long watermarkMillis) throws Exception {
        Cut cut = writer.next(List.of(), Set.of(), true);
        writer.completed(cut, List.of(), Set.of());
        writer.committed(cut, Map.of("upstream", EMPTY), Map.of("upstream", watermarkMillis));
        assertThat(timeline.read(Set.of("downstream")).awaitAcknowledged(Await.LIMIT))
                .isTrue();
        Await.until("it is idle", () -> !view.isDelivering());
    }
}
