package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuSharesTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long RUN = 20_000 * MILLISECOND;

    private final OneProcessor machine = new OneProcessor();
    private final CpuShares shares = new CpuShares(machine);

    private static final class OneProcessor implements CpuShares.Machine {
        long now;
        long used;

        @Override
        public int processors() {
            return 1;
        }

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long threadCpuNanos() {
            return used;
        }

        @Override
        public void pause(long nanos) {
            now += nanos;
        }

        void compute(long nanos) {
            now += nanos;
            used += nanos;
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1", "true, false, 0.75", "false, true, 0.5", "true, true, 0.375"})
    void aScanGetsItsShare(boolean hasUrgentWork, boolean isCatchingUp, double share) {
        CpuShares.Turn scan = shares.scan();
        while (machine.now < RUN) {
            if (hasUrgentWork) {
                shares.noteUrgent();
            }
            if (isCatchingUp) {
                assertThat(shares.threadsForBacklog(1)).isOne();
            }
            machine.compute(MILLISECOND);
            scan.pauseIfDue(() -> false);
        }
        assertThat((double) machine.used / machine.now).isCloseTo(share, within(0.01));
    }

    @Test
    void aBacklogYieldsOnlyWhileThereIsOtherWork() {
        assertThat(shares.threadsForBacklog(8)).isEqualTo(8);
        shares.noteUrgent();
        assertThat(shares.threadsForBacklog(8)).isEqualTo(6);
        CpuShares.Turn scan = shares.scan();
        machine.compute(25 * MILLISECOND);
        scan.pauseIfDue(() -> false);
        assertThat(shares.threadsForBacklog(8)).isEqualTo(3);
        machine.pause(RUN);
        assertThat(shares.threadsForBacklog(8)).isEqualTo(8);
    }

    @Test
    void shortAndCanceledScansDoNotPause() {
        shares.noteUrgent();
        CpuShares.Turn scan = shares.scan();
        machine.compute(15 * MILLISECOND);
        scan.pauseIfDue(() -> false);
        machine.compute(200 * MILLISECOND);
        scan.pauseIfDue(() -> true);
        assertThat(machine.now).isEqualTo(machine.used);
    }
}
