package io.millrace.sql.duck;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.table.Cancellation;
import java.util.function.LongToDoubleFunction;
import org.junit.jupiter.api.Test;

/** How long a scan takes on a machine with two processors whose time is only counted. */
class PaceTest {
    private static final long MILLI = 1_000_000;

    private final Cancellation cancellation = new Cancellation(() -> {});
    private boolean areTablesChanging = true;

    @Test
    void hasAllOfAFreeProcessor() {
        assertThat(millisFor(1_000, at -> 0.5)).isEqualTo(1_000);
    }

    @Test
    void hasThreePercentOfAFullMachine() {
        assertThat(millisFor(1_000, at -> 1.9)).isBetween(16_000L, 17_000L);
    }

    @Test
    void leavesShortLullsToThePipeline() {
        assertThat(millisFor(1_000, at -> at % 1_000 < 700 ? 1.9 : 0.5)).isBetween(16_000L, 17_000L);
    }

    @Test
    void goesOnWhenThePipelineHasCaughtUp() {
        assertThat(millisFor(1_000, at -> at < 3_000 ? 1.9 : 0.1)).isBetween(3_500L, 4_200L);
    }

    @Test
    void aShortQueryNeverWaits() {
        assertThat(millisFor(15, at -> 1.9)).isEqualTo(15);
    }

    @Test
    void givesWayToPipelinesOnly() {
        areTablesChanging = false;
        assertThat(millisFor(1_000, at -> 1.9)).isLessThan(4_000);
    }

    @Test
    void aCanceledQueryDoesNotWait() {
        cancellation.cancel();
        assertThat(millisFor(1_000, at -> 1.9)).isEqualTo(1_000);
    }

    /** @param others the processors that all else takes, by the millisecond; the query begins at 1,000 */
    private long millisFor(int workMillis, LongToDoubleFunction others) {
        var machine = new Pace.Machine() {
            long now;
            long ofQuery;
            long ofOthers;

            @Override
            public int processors() {
                return 2;
            }

            @Override
            public long nanos() {
                return now;
            }

            @Override
            public long threadCpuNanos() {
                return ofQuery;
            }

            @Override
            public long processCpuNanos() {
                return ofQuery + ofOthers;
            }

            @Override
            public void pause(long nanos) {
                ofOthers += (long) (nanos * others.applyAsDouble(now / MILLI));
                now += nanos;
            }

            @Override
            public long changes() {
                return areTablesChanging ? now : 0;
            }
        };
        Runnable betweenChunks = new Pace(machine).ofQuery(cancellation);
        machine.pause(1_000 * MILLI);
        for (int i = 0; i < workMillis; i++) {
            machine.ofQuery += MILLI;
            machine.pause(MILLI);
            betweenChunks.run();
        }
        return machine.now / MILLI - 1_000;
    }
}
