package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.Scheduler;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.run.MiniBatch;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.testkit.Await;
import io.millrace.testkit.Changelog;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NativePipelineTest {

    private final List<DeadLetter> letters = new ArrayList<>();
    private final DeadLetters deadLetters = letters::addAll;
    private final MemorySink sink = new MemorySink(TestGraphs.COUNTS);

    private NativePipeline start(MemorySource source) {
        return NativePipeline.start("test", TestGraphs.wordCount(source, sink), PipelineSettings.of(2, deadLetters));
    }

    @Test
    void runsBoundedInputToItsEnd() throws Exception {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a", "b");
        for (int i = 0; i < 3_000; i++) {
            source.append(i % 2 == 0 ? "a" : "b", TestRow.row("word-" + i % 10, (long) i));
        }
        try (NativePipeline pipeline = start(source.finish())) {
            pipeline.await();
            assertThat(pipeline.state()).isEqualTo(NativePipeline.State.FINISHED);
            assertThat(pipeline.counters().rowsIn()).isEqualTo(3_000);
        }
        assertThat(Changelog.upsertTable(sink.rows(), 0))
                .hasSize(10)
                .allMatch(row -> row.value(1).equals(300L));
        assertThat(sink.isFinished()).isTrue();
        assertThat(sink.isClosed()).isTrue();
        assertThat(source.isClosed()).isTrue();
    }

    @Test
    void deliversARowWhileItsSourceGoesOn() throws Exception {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        try (NativePipeline pipeline = start(source)) {
            source.append("a", TestRow.row("x", 1L));
            assertThat(sink.awaitRows(1, Await.LIMIT)).hasSize(1);
            assertThat(pipeline.state()).isEqualTo(NativePipeline.State.RUNNING);
        }
    }

    @Test
    void aMiniBatchEndsWithItsSizeOrWithTheInput() throws Exception {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a").batchRows(1);
        PipelineSettings settings =
                PipelineSettings.of(2, deadLetters).withMiniBatch(new MiniBatch(TimeUnit.HOURS.toMillis(1), 50));
        try (NativePipeline pipeline = NativePipeline.start("test", TestGraphs.wordCount(source, sink), settings)) {
            source.append("a", TestRow.row("first", 1L));
            Await.until(
                    "the first row has not waited",
                    () -> pipeline.counters().rowsOut() == 1
                            && !pipeline.counters().isCatchingUp());
            for (int i = 0; i < 50; i++) {
                source.append("a", TestRow.row("word-" + i, 1L));
            }
            sink.awaitRows(51, Await.LIMIT);
            source.append("a", TestRow.row("last", 1L)).finish();
            pipeline.await();
        }
        assertThat(sink.commits()).extracting(commit -> commit.rows().size()).containsExactly(1, 50, 1);
    }

    @Test
    void stopsWithinFiveSecondsAndClosesEverything() throws Exception {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        NativePipeline pipeline = start(source);
        source.append("a", TestRow.row("x", 1L));
        sink.awaitRows(1, Await.LIMIT);
        pipeline.stop();
        assertThat(pipeline.await(1)).isTrue();
        assertThat(pipeline.state()).isEqualTo(NativePipeline.State.STOPPED);
        assertThat(sink.isClosed()).isTrue();
        assertThat(sink.isFinished()).isFalse();
        pipeline.close();
    }

    @Test
    void anEndlessEpochReportsItsWorkAndIsCanceled() throws Exception {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a").append("a", TestRow.row("x", 1L));
        try (NativePipeline pipeline = NativePipeline.start(
                "endless",
                TestGraphs.byKey(source, sink, "Endless", Endless::new),
                PipelineSettings.of(1, deadLetters))) {
            Await.until(
                    "its CPU time and rows count",
                    () -> pipeline.counters().nodes().get(1).rowsIn() == 1
                            && Scheduler.EPOCHS.jobs().stream()
                                    .anyMatch(job ->
                                            job.name().equals("endless-epochs") && job.cpuNanos() > 300_000_000));

            pipeline.stop();

            assertThat(pipeline.await(Await.LIMIT.toMillis())).isTrue();
            assertThat(pipeline.state()).isEqualTo(NativePipeline.State.STOPPED);
        }
    }

    private static final class Endless implements StatelessOperator {
        private OperatorContext context;

        @Override
        public void open(OperatorContext newContext) {
            context = newContext;
        }

        @Override
        public void process(int input, Batch batch, Output output) {
            while (true) {
                context.checkCanceled();
            }
        }
    }

    @Test
    void stopsThoughItsSinkTakesNothing() throws Exception {
        sink.holdCommits();
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a").batchRows(1);
        NativePipeline pipeline = start(source);
        for (int i = 0; i < 50; i++) {
            source.append("a", TestRow.row("x", (long) i));
        }
        pipeline.stop();
        assertThat(pipeline.await(Await.LIMIT.toMillis())).isTrue();
        assertThat(pipeline.state()).isEqualTo(NativePipeline.State.STOPPED);
        assertThat(source.commits()).isEmpty();
        assertThat(sink.isClosed()).isTrue();
    }

    @Test
    void aReaderThatFailsEndsThePipelineWithItsMessage() {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        source.append("a", TestRow.row("x", 1L), TestRow.row("y", 1L))
                .failAt("a", 1, new MillraceException(ErrorCode.UNAVAILABLE, "the broker is away"));
        NativePipeline pipeline = start(source);
        assertThatThrownBy(pipeline::await)
                .isInstanceOf(MillraceException.class)
                .hasMessage("the broker is away");
        assertThat(pipeline.state()).isEqualTo(NativePipeline.State.FAILED);
        assertThat(sink.isClosed()).isTrue();
    }

    @Test
    void positionsAreCommittedAfterTheRowsOnly() throws Exception {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        source.append("a", TestRow.row("x", 1L));
        sink.failNextCommit(new IOException("disk full"));
        NativePipeline pipeline = start(source.finish());
        assertThatThrownBy(pipeline::await)
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("disk full");
        assertThat(source.commits()).isEmpty();
    }

    @Test
    void aSinkThatIsNotThereFailsAtTheStart() {
        sink.failOpen(new IOException("connection refused"));
        assertThatThrownBy(() -> start(new MemorySource(TestGraphs.WORDS, "a")))
                .isInstanceOf(MillraceException.class)
                .hasMessage("Table counts cannot be written: connection refused");
    }

    @Test
    void deadLettersAreDeliveredAndCounted() throws Exception {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        source.append("a", TestRow.row("x", 1L))
                .appendDeadLetter("a", "not JSON")
                .append("a", TestRow.row("x", 2L));
        try (NativePipeline pipeline = start(source.finish())) {
            pipeline.await();
            assertThat(pipeline.counters().deadLetters()).isEqualTo(1);
        }
        assertThat(letters).extracting(DeadLetter::reason).containsExactly("not JSON");
        assertThat(Changelog.upsertTable(sink.rows(), 0))
                .allMatch(row -> row.value(1).equals(2L));
    }

    @Test
    void aSlowSinkHoldsTheEpochsBack() throws Exception {
        sink.holdCommits();
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a").batchRows(1);
        NativePipeline pipeline = start(source);
        for (int i = 0; i < 100; i++) {
            source.append("a", TestRow.row("x", (long) i));
        }
        Await.until("an epoch waits for the sink", pipeline::isDelivering);
        assertThat(pipeline.state()).isEqualTo(NativePipeline.State.RUNNING);
        assertThat(pipeline.counters().rowsOut()).isZero();
        sink.releaseCommits();
        sink.awaitRows(rows -> rows.stream().anyMatch(row -> row.value(1).equals(100L)), Await.LIMIT);
        pipeline.close();
    }

    @Test
    void aRowThatItsDestinationRefusesIsADeadLetterBeforePositionsAreCommitted() throws Exception {
        sink.refuse(new DeadLetter(new byte[] {1}, "words", -1, -1, Long.MIN_VALUE, "too large"));
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        source.append("a", TestRow.row("x", 1L), TestRow.row("y", 1L));
        try (NativePipeline pipeline = start(source)) {
            Await.until("positions", () -> !source.commits().isEmpty());
            assertThat(letters).extracting(DeadLetter::reason).containsExactly("too large");
            assertThat(pipeline.counters().deadLetters()).isEqualTo(1);
            assertThat(pipeline.counters().rowsOut()).isEqualTo(1);
        }
    }

    @Test
    void anEpochIsSentBeforeTheOneBeforeIsAcknowledgedButPositionsKeepTheirOrder() throws Exception {
        sink.acknowledgeLater();
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        try (NativePipeline pipeline = start(source)) {
            source.append("a", TestRow.row("x", 1L));
            sink.awaitRows(1, Await.LIMIT);
            source.append("a", TestRow.row("y", 1L));
            sink.awaitRows(2, Await.LIMIT);
            sink.acknowledge(1);
            assertThat(pipeline.await(50)).isFalse();
            assertThat(source.commits()).isEmpty();
            assertThat(pipeline.counters().rowsOut()).isZero();
            sink.acknowledge(0);
            Await.until("positions of both epochs", () -> source.commits().size() == 2);
            assertThat(source.commits()).containsExactly(Map.of("a", 1L), Map.of("a", 2L));
        }
    }

    @Test
    void timeAdvancesForASinkAfterItsRowsAndThoughNoneCome() throws Exception {
        sink.advanceTimeEvery(5);
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        source.append("a", TestRow.row("x", 1L));
        try (NativePipeline pipeline = start(source)) {
            Await.until("time without rows", () -> sink.times().size() >= 4);
            assertThat(sink.commits()).hasSize(1);
            source.finish();
            pipeline.await();
        }
        List<MemorySink.Time> times = sink.times();
        assertThat(times).extracting(MemorySink.Time::processingTimeMillis).isSorted();
        // The end of the split and that of the source may be seen one after the other.
        assertThat(times)
                .extracting(MemorySink.Time::watermarkMillis)
                .isSorted()
                .startsWith(Long.MIN_VALUE, Long.MIN_VALUE)
                .containsOnly(Long.MIN_VALUE, Long.MAX_VALUE);
        assertThat(times.get(times.size() - 1).watermarkMillis()).isEqualTo(Long.MAX_VALUE);
    }
}
