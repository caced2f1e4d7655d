package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** An {@link EpochPace} under a simulated load, with epochs that take no time. */
class BacklogFoldingTest {
    private static final int STEP_MILLIS = 10;
    private static final int BACKLOG = 20_000;

    private final Semaphore slots = new Semaphore(1);
    private EpochPace pace = pace(MiniBatch.FOR_BACKLOG);
    private LongUnaryOperator output = groups(100_000);
    private long nowMillis;
    private long queued;
    private long queuedSinceMillis;
    private long written;

    private EpochPace pace(MiniBatch miniBatch) {
        return new EpochPace(
                PipelineSettings.of(1, letters -> {}).withMiniBatch(miniBatch), 1L << 30, new BacklogFolding(slots));
    }

    /** How many groups so many random rows change. */
    private static LongUnaryOperator groups(int keys) {
        return rows -> Math.round(-keys * Math.expm1(-(double) rows / keys));
    }

    /** Returns the longest time that a row has waited. */
    private long run(int backlog, int rowsPerSecond, int millis) {
        long longestMillis = 0;
        for (int step = 0; step < millis / STEP_MILLIS; step++) {
            nowMillis += STEP_MILLIS;
            queuedSinceMillis = queued == 0 ? nowMillis : queuedSinceMillis;
            queued += (step == 0 ? backlog : 0) + rowsPerSecond / 1000 * STEP_MILLIS;
            long ageMillis = nowMillis - queuedSinceMillis;
            longestMillis = Math.max(longestMillis, ageMillis);
            long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
            EpochPace.Backlog waiting = new EpochPace.Backlog(queued, TimeUnit.MILLISECONDS.toNanos(ageMillis), false);
            if (pace.waitMillis(waiting, nowNanos, true) == 0) {
                long rows = output.applyAsLong(queued);
                pace.ran(nowNanos, queued, new OutputSize(rows, 24 * rows), false);
                written += rows;
                queued = 0;
            }
        }
        return longestMillis;
    }

    @Test
    void aPipelineThatKeepsUpNeverWaits() {
        assertThat(run(0, 500_000, 10_000)).isZero();
    }

    @Test
    void aBacklogIsFoldedForALimitedTime() {
        assertThat(run(BACKLOG, 400_000, 5_000)).isBetween(500L, 1_000L);
        assertThat(written).isLessThan(2_000_000 / 3);
        assertThat(pace.stepRows()).isGreaterThan(MiniBatch.FOR_BACKLOG.rows());
        run(0, 400_000, 1_100);
        assertThat(run(0, 400_000, 5_000)).isZero();
    }

    @Test
    void aNewBacklogContinuesIt() {
        run(BACKLOG, 400_000, 4_500);
        run(BACKLOG, 400_000, 4_000);
        assertThat(pace.isFolding()).isTrue();
    }

    @Test
    void itEndsSoonAfterTheInputSlowsDown() {
        run(BACKLOG, 400_000, 1_500);
        assertThat(queued).isPositive();
        run(0, 10_000, 120);
        assertThat(queued).isZero();
        assertThat(run(0, 10_000, 1_000)).isZero();
    }

    @Test
    void fewGroupsAndUniqueKeysDoNotWait() {
        output = groups(100);
        assertThat(run(BACKLOG, 400_000, 1_000)).isZero();
        output = rows -> rows;
        assertThat(run(BACKLOG, 400_000, 1_000)).isZero();
    }

    @Test
    void itIsSuspendedIfLargerEpochsDoNotHelp() {
        output = rows -> rows / 2;
        assertThat(run(BACKLOG, 400_000, 2_000)).isPositive();
        assertThat(run(BACKLOG, 400_000, 60_000)).isZero();
        assertThat(run(BACKLOG, 400_000, 1_000)).isPositive();
    }

    @Test
    void itCanBeTurnedOff() {
        pace.disableFolding();
        assertThat(run(BACKLOG, 400_000, 1_000)).isZero();
        pace = pace(MiniBatch.WITHOUT_WAITING);
        assertThat(run(BACKLOG, 400_000, 1_000)).isZero();
    }

    @Test
    void itNeedsASlotAndReturnsIt() {
        EpochPace first = pace;
        run(BACKLOG, 0, STEP_MILLIS);
        pace = pace(MiniBatch.FOR_BACKLOG);
        assertThat(run(BACKLOG, 400_000, 1_000)).isZero();
        first.close();
        assertThat(run(BACKLOG, 400_000, 1_000)).isPositive();
        run(0, 0, 200);
        assertThat(slots.availablePermits()).isOne();
        pace.close();
        assertThat(slots.availablePermits()).isOne();
    }
}
