package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Limits;
import io.millrace.dataflow.PolledReader;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many pipelines in one process, with sources that need no thread. */
class SharedThreadsTest {
    private final List<View> views = new ArrayList<>();

    @TempDir
    Path folder;

    /** A pipeline over a log that has one word many times. */
    private final class View implements Source, PolledReader {
        private final MemorySink sink = new MemorySink(TestGraphs.COUNTS);
        private final AtomicLong end = new AtomicLong();
        private final NativePipeline pipeline;
        private volatile @Nullable Output output;
        private volatile long position;
        private volatile boolean hasLackedRoom;
        private volatile boolean hasEndedPolling;

        View() throws Exception {
            String name = "view" + views.size();
            StateSettings state = new StateSettings(StateFolder.open(folder.resolve(name), name), 3_600_000);
            pipeline = NativePipeline.start(
                    name,
                    TestGraphs.wordCount(this, sink),
                    PipelineSettings.of(4, letters -> {}).withState(state));
            views.add(this);
        }

        void append(long events) {
            end.addAndGet(events);
            Output own = output;
            if (own != null) {
                own.wake();
            }
        }

        void awaitAll() throws Exception {
            Await.until("all events have run", () -> pipeline.rowsIn() == end.get() && !pipeline.isDelivering());
        }

        @Override
        public long poll(Output to) throws InterruptedException {
            if (output == null) {
                to.open(List.of("log"));
                output = to;
            }
            int count = (int) Math.min(Limits.BATCH_ROWS, end.get() - position);
            if (!to.hasRoom()) {
                hasLackedRoom = true;
                return IDLE;
            } else if (count == 0 || to.defers(end.get() - position)) {
                return IDLE;
            }
            List<TestRow> rows = Collections.nCopies(count, TestRow.row("word", 1L));
            to.emit(SourceBatch.of("log", position, position + count, TestRows.batch(TestGraphs.WORDS, rows)));
            long next = position + count;
            position = next;
            return 0;
        }

        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) {
            return List.of(this);
        }

        @Override
        public boolean canBePolled() {
            return true;
        }

        @Override
        public void run(SplitOutput to) {
            throw new AssertionError("the reader has got a thread");
        }

        @Override
        public void endPolling() {
            hasEndedPolling = true;
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void stop() throws Exception {
        for (View view : views) {
            view.sink.releaseCommits();
            view.pipeline.stop();
            Await.until("the reader is released", () -> view.hasEndedPolling);
        }
    }

    @Test
    void threadsDoNotGrowWithThePipelines() throws Exception {
        int before = ManagementFactory.getThreadMXBean().getThreadCount();

        for (int i = 0; i < 60; i++) {
            View view = new View();
            view.append(1);
            view.awaitAll();
        }

        assertThat(ManagementFactory.getThreadMXBean().getThreadCount() - before)
                .isLessThan(30);
    }

    @Test
    void sinksThatBlockDoNotStopANeighbor() throws Exception {
        for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors() + 2; i++) {
            View blocked = new View();
            blocked.sink.holdCommits();
            blocked.append(1);
            Await.until("its commit is under way", blocked.pipeline::isDelivering);
        }
        View neighbor = new View();

        neighbor.append(1);

        assertThat(neighbor.sink.awaitRows(1, Await.LIMIT)).hasSize(1);
        assertThat(views.get(0).sink.rows()).isEmpty();
    }

    @Test
    void aReaderPausesBehindABlockedSinkAndContinuesWithIt() throws Exception {
        View view = new View();
        view.sink.holdCommits();
        view.append(1);
        for (int epoch = 0; epoch < Limits.COMMITS_IN_FLIGHT; epoch++) {
            view.append(1);
            Await.until("the event is read", () -> view.position == view.end.get());
        }

        view.append(20L * Limits.SOURCE_QUEUE_ROWS);
        Await.until("the queue is full", () -> view.hasLackedRoom);
        assertThat(view.position).isLessThan(view.end.get());

        view.sink.releaseCommits();
        view.awaitAll();
    }
}
