package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random lives of a job's real tasks, with failures, aborted checkpoints, lost notifications, and other numbers of workers and writers. Its state
 * is backed up, and moves to a successor, through a state folder, and from a new version that has caught up beside it, from scratch or from
 * a copy of the state. Operators change their levels on the way. The keyed sink equals
 * the query, gets no row twice or out of order, and its journal has the same rows.
 *
 * <p>{@code -Doracle.from=N -Doracle.seeds=N} select the lives. Sources and sinks have threads, so a seed does not fix all timing.
 */
class JobSimulationTest {
    /** An idle job waits between its rounds, so lives run side by side. */
    private static final int THREADS = 12;

    @Test
    void theSinkEqualsItsQueryThroughFailuresAndMoves(@TempDir Path folder) throws Exception {
        long from = Long.getLong("oracle.from", 0);
        List<Callable<Set<String>>> lives = LongStream.range(from, from + Integer.getInteger("oracle.seeds", 24))
                .<Callable<Set<String>>>mapToObj(
                        seed -> () -> new SimulatedJobLife(seed, folder.resolve("life" + seed)).live())
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<String> writers = new ArrayList<>();
            for (Future<Set<String>> life : threads.invokeAll(lives)) {
                writers.addAll(life.get());
            }
            assertThat(writers).contains("words", "words@1", "words@switch");
        } finally {
            threads.shutdownNow();
            assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
