package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.recovery.RestoreBudget;
import io.millrace.engine.recovery.RestorePoints;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.ClockAhead;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The machine's clock is a day ahead for one epoch, and is then corrected. */
class ClockJumpTest {
    private static final long TODAY = Instant.parse("2026-01-30T08:00:00Z").toEpochMilli();
    private static final Duration DAY = Duration.ofDays(1);

    /** Advances whenever it is read. */
    private final AtomicLong machineMillis = new AtomicLong(TODAY);

    private final InstantSource machine = () -> Instant.ofEpochMilli(machineMillis.addAndGet(50));
    private MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
    private int events;

    @TempDir
    private Path temp;

    private NativePipeline start(Path folder) {
        source = new MemorySource(TestGraphs.WORDS, "a");
        for (int i = 0; i < events; i++) {
            source.append("a", TestRow.row("x", 1L));
        }
        StateSettings state = new StateSettings(StateFolder.open(folder, "clicks"), 10, System::nanoTime, false);
        return NativePipeline.start(
                "clicks",
                TestGraphs.wordCount(source, new MemorySink(TestGraphs.COUNTS)),
                new PipelineSettings(1, 100, letters -> {}, machine, state));
    }

    private void snapshotOneMoreEvent(NativePipeline pipeline) throws Exception {
        long before = pipeline.rowsIn();
        events++;
        source.append("a", TestRow.row("x", 1L));
        Await.until(
                "a snapshot has the event",
                () -> pipeline.rowsIn() > before
                        && !pipeline.counters().isCatchingUp()
                        && !pipeline.isDelivering()
                        && Objects.requireNonNull(pipeline.lastSnapshot()).epoch() > pipeline.lastEpochCommitted());
    }

    private void jump(NativePipeline pipeline) throws Exception {
        long before = machineMillis.getAndAdd(DAY.toMillis());
        snapshotOneMoreEvent(pipeline);
        assertThat(pipeline.clockAhead()).isNull();
        machineMillis.set(before);
    }

    @Test
    void isReportedAlsoAfterARestartAndSnapshotsContinue() throws Exception {
        try (NativePipeline pipeline = start(temp)) {
            jump(pipeline);
            assertThat(pipeline.clockAhead()).isNotNull();
            snapshotOneMoreEvent(pipeline);
        }
        try (NativePipeline pipeline = start(temp)) {
            snapshotOneMoreEvent(pipeline);
            ClockAhead ahead = Objects.requireNonNull(pipeline.clockAhead());
            assertThat(ahead.message()).contains("clock is in the future", "2026-01-31T");
            assertThat(ahead.hint("clicks")).contains("millrace rewind clicks --to 0s");

            machineMillis.set(ahead.processingTimeMillis() - 1_000);
            assertThat(pipeline.clockAhead()).isNull();
        }
    }

    @Test
    void theLastRestorePointUpToNowIsFromBeforeTheJump() throws Exception {
        Path state = temp.resolve("state");
        RestorePoints points = new RestorePoints(temp.resolve("points"));
        try (NativePipeline pipeline = start(state)) {
            snapshotOneMoreEvent(pipeline);
        }
        points.add(state, "before", machine.millis(), DAY, new RestoreBudget());
        try (NativePipeline pipeline = start(state)) {
            jump(pipeline);
        }
        points.add(state, "after", machine.millis(), DAY, new RestoreBudget());

        assertThat(points.list())
                .filteredOn(point -> point.millis() <= machine.millis())
                .extracting(RestorePoints.Point::version)
                .containsExactly("before");

        points.add(points.list().get(0).folder(), "rewound", machine.millis(), DAY, new RestoreBudget());
        assertThat(points.list()).extracting(RestorePoints.Point::version).containsExactly("before", "rewound");
    }
}
