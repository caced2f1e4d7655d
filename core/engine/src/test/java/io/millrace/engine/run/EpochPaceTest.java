package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Limits;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EpochPaceTest {
    private static final long HEAP = 1L << 30;
    private static final int USUAL = Limits.EPOCH_ROWS;

    private static EpochPace pace(MiniBatch miniBatch) {
        return new EpochPace(PipelineSettings.of(1, letters -> {}).withMiniBatch(miniBatch), HEAP);
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Runs full epochs, and returns the size at which they settle. */
    private static int settle(EpochPace pace, double outputPerInput, long rowBytes, boolean areSinksBehind) {
        for (int i = 0; i < 50; i++) {
            long rows = (long) (pace.rows() * outputPerInput);
            pace.ran(0, pace.rows(), new OutputSize(rows, rows * rowBytes), areSinksBehind);
        }
        return pace.rows();
    }

    @Test
    void epochsGrowOnlyWhileThatRelievesTheSinks() {
        EpochPace pace = pace(MiniBatch.WITHOUT_WAITING);
        assertThat(settle(pace, 0.1, 100, false)).isEqualTo(USUAL);
        assertThat(settle(pace, 1, 100, true)).isEqualTo(USUAL);
        assertThat(settle(pace, 0.1, 100, true)).isEqualTo(MiniBatch.WITHOUT_WAITING.rows());
        assertThat(settle(pace, 0.1, 100, false)).isEqualTo(USUAL);
        assertThat(pace.mayWait()).isFalse();
        assertThat(settle(pace(MiniBatch.NONE), 0.1, 100, true)).isEqualTo(USUAL);
    }

    @Test
    void theOutputOfAMiniBatchFitsTheHeap() {
        MiniBatch large = new MiniBatch(1_000, 4_000_000);
        assertThat(settle(pace(large), 0.01, 100, false)).isEqualTo(large.rows());
        assertThat(settle(pace(large), 1, 10_000, false) * 10_000L).isLessThanOrEqualTo(HEAP / 64);
        assertThat(settle(pace(large), 100, 0, false)).isLessThanOrEqualTo(USUAL);
    }

    @Test
    void noRowWaitsLongerThanAllowed() {
        EpochPace pace = pace(new MiniBatch(2_000, 100));
        EpochPace.Backlog one = new EpochPace.Backlog(1, 0, false);
        assertThat(pace.waitMillis(one, 0, true)).isZero();
        pace.ran(0, 1, new OutputSize(1, 100), false);
        assertThat(pace.waitMillis(one, nanos(300), true)).isEqualTo(1_700);
        assertThat(pace.waitMillis(one, nanos(300), false)).isEqualTo(EpochPace.MAX_CATCH_UP_WAIT_MILLIS - 300);
        assertThat(pace.waitMillis(one, nanos(2_000), true)).isZero();
        EpochPace.Backlog leftOver = new EpochPace.Backlog(1, nanos(1_900), false);
        assertThat(pace.waitMillis(leftOver, nanos(300), true)).isEqualTo(100);
        assertThat(pace.waitMillis(new EpochPace.Backlog(100, 0, false), 0, true))
                .isZero();
        assertThat(pace.waitMillis(new EpochPace.Backlog(1, 0, true), 0, true)).isZero();
    }
}
