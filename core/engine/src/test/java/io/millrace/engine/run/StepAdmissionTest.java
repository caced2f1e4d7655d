package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StepAdmissionTest {
    private static final long MB = 1 << 20;

    private final AtomicLong clock = new AtomicLong();
    private final AtomicBoolean isMemoryFull = new AtomicBoolean();
    private final StepAdmission admission = new StepAdmission(100 * MB, 3, clock::get, isMemoryFull::get);

    private StepAdmission.Ticket asking(String pipeline, long megabytes, boolean isAdmitted) {
        StepAdmission.Ticket ticket = admission.ticket(pipeline, bytes -> {});
        assertThat(ticket.tryReserve(megabytes * MB)).as(pipeline).isEqualTo(isAdmitted);
        return ticket;
    }

    @Test
    void largeStepsTakeTurnsWhileSmallerOnesPass() {
        StepAdmission.Ticket first = asking("a", 40, true);
        asking("b", 40, true);
        StepAdmission.Ticket third = asking("c", 40, false);
        StepAdmission.Ticket fourth = asking("d", 40, false);
        asking("transaction", 10, true);
        asking("one too many", 5, false);
        asking("ordinary", 1, true);
        assertThat(third.waitingFor()).containsExactly("a", "b", "transaction");

        first.release();

        assertThat(fourth.tryReserve(40 * MB)).isFalse();
        assertThat(third.tryReserve(40 * MB)).isTrue();
        assertThat(third.waitingFor()).isEmpty();
    }

    @Test
    void aStepThatStandsStillStopsCounting() {
        StepAdmission.Ticket stuck = asking("stuck", 200, true);
        StepAdmission.Ticket waiting = asking("waiting", 40, false);
        clock.addAndGet(StepAdmission.MAX_STANDSTILLS * StepAdmission.STANDSTILL_NANOS);
        stuck.advance();
        assertThat(waiting.tryReserve(40 * MB)).isFalse();

        clock.addAndGet(StepAdmission.MAX_STANDSTILLS * StepAdmission.STANDSTILL_NANOS);

        assertThat(stuck.tryReserve(200 * MB)).isTrue();
        assertThat(waiting.tryReserve(40 * MB)).isTrue();
    }

    @Test
    void aStepThatTurnsOutMuchLargerAsksAgain() {
        asking("other", 80, true);
        StepAdmission.Ticket wide = asking("wide", 6, true);

        assertThat(wide.tryReserve(40 * MB)).isFalse();
    }

    @Test
    void theOldestLoadContinuesAloneOnceMemoryIsFull() {
        StepAdmission.Ticket first = asking("a", 10, true);
        StepAdmission.Ticket second = asking("b", 10, true);
        isMemoryFull.set(true);
        assertThat(second.tryReserve(10 * MB)).isFalse();

        isMemoryFull.set(false);
        asking("c", 10, false);
        assertThat(first.tryReserve(10 * MB)).isTrue();
        StepAdmission.Ticket transaction = admission.ticket("current", bytes -> {});
        transaction.caughtUp();
        assertThat(transaction.tryReserve(10 * MB)).isTrue();

        first.release();
        assertThat(second.tryReserve(10 * MB)).isTrue();
    }

    @Test
    void progressHasAnEstimate() {
        assertThat(new LargeSteps.Progress("Loading", "rows", 500_000, 2_000_000, 0).describe(10_000_000_000L))
                .isEqualTo("Loading: 500,000 of 2,000,000 rows, about 30 s left.");
    }
}
