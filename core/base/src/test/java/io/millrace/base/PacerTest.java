package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacerTest {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;
    private static final long SECONDS = 20;

    private long nowNanos;
    private final Pacer pacer = new Pacer(() -> nowNanos);
    private final Pacer.Gate gate = pacer.gate();

    /** @param cores what the epochs have used */
    private record Outcome(double cores, long longestWaitNanos) {}

    /** Events come at even intervals, and each turn runs one epoch in every view. */
    private Outcome steadily(long intervalNanos, int views, long epochNanos, long rowsPerEvent) {
        List<Pacer.Account> accounts =
                Stream.generate(pacer::account).limit(views).toList();
        long endNanos = nowNanos + SECONDS * 1_000 * MILLI;
        long usedNanos = 0;
        long longestWaitNanos = 0;
        for (long firstUnread = nowNanos; nowNanos < endNanos; ) {
            nowNanos = Math.max(nowNanos, firstUnread);
            awaitTurn(gate);
            longestWaitNanos = Math.max(longestWaitNanos, nowNanos - firstUnread);
            long events = 1 + (nowNanos - firstUnread) / intervalNanos;
            firstUnread += events * intervalNanos;
            accounts.forEach(account -> account.charge(epochNanos, events * rowsPerEvent));
            usedNanos += views * epochNanos;
        }
        return new Outcome(usedNanos / (SECONDS * 1e9), longestWaitNanos);
    }

    private void awaitTurn(Pacer.Gate own) {
        for (long wait = own.waitNanos(); wait > 0; wait = own.waitNanos()) {
            nowNanos += wait;
        }
    }

    @Test
    void aLightLoadNeverWaits() {
        assertThat(steadily(100 * MILLI, 12, 300 * MICRO, 1).longestWaitNanos()).isZero();
        assertThat(steadily(20 * MILLI, 1, 1_500 * MICRO, 1).longestWaitNanos()).isZero();
    }

    @Test
    void aTrickleOfEventsStaysWithinTheBudget() {
        Outcome outcome = steadily(MILLI / 2, 1, 300 * MICRO, 0);

        assertThat(outcome.cores()).isBetween(0.045, 0.055);
        assertThat(outcome.longestWaitNanos()).isLessThanOrEqualTo(6 * MILLI);
    }

    @Test
    void anOrdinaryProjectExceedsTheBudgetRatherThanWaitLong() {
        Outcome outcome = steadily(MILLI, 12, 300 * MICRO, 1);

        assertThat(outcome.longestWaitNanos()).isLessThanOrEqualTo(40 * MILLI);
        assertThat(outcome.cores()).isLessThan(0.11);
    }

    @Test
    void theWaitGrowsWithTheCostOfARoundUpToALimit() {
        Outcome medium = steadily(10 * MILLI, 60, 250 * MICRO, 1);
        Outcome large = steadily(10 * MILLI, 200, 250 * MICRO, 1);
        Outcome huge = steadily(10 * MILLI, 1_000, 250 * MICRO, 1);

        assertThat(medium.longestWaitNanos()).isBetween(60 * MILLI, 90 * MILLI);
        assertThat(large.cores()).isLessThan(0.2);
        assertThat(large.longestWaitNanos()).isBetween(150 * MILLI, 600 * MILLI);
        assertThat(huge.longestWaitNanos()).isLessThanOrEqualTo(1_500 * MILLI);
    }

    @Test
    void workForEachRowCausesNoWait() {
        assertThat(steadily(MILLI, 1, 900 * MICRO, 2_000).longestWaitNanos()).isZero();
    }

    @Test
    void aRoundThatIsExpensiveForItsRowsIsNotProlonged() {
        assertThat(gate.waitNanos()).isZero();
        for (int view = 0; view < 12; view++) {
            pacer.account().charge(300 * MICRO + 500 * 3 * MICRO, 500);
        }

        assertThat(gate.waitNanos()).isEqualTo(40 * MILLI);
    }

    @Test
    void aShortBurstDoesNotWait() {
        Pacer.Account account = pacer.account();
        for (int event = 0; event < 20; event++) {
            assertThat(gate.waitNanos()).isZero();
            account.charge(300 * MICRO, 1);
        }
    }

    @Test
    void aQuietSourceDoesNotWaitForBusyOnesAndThenJoinsTheirRounds() {
        var unused = steadily(10 * MILLI, 200, 250 * MICRO, 1);
        Pacer.Gate quiet = pacer.gate();
        nowNanos += MILLI;

        assertThat(quiet.waitNanos()).isZero();
        assertThat(quiet.waitNanos()).isPositive().isEqualTo(gate.waitNanos());
    }

    @Test
    void oneExpensivePipelineDoesNotDelayTheOthersForLong() {
        assertThat(gate.waitNanos()).isZero();
        Pacer.Account expensive = pacer.account();
        for (int epoch = 0; epoch < 100; epoch++) {
            expensive.charge(50 * MILLI, 1);
        }

        assertThat(gate.waitNanos()).isLessThanOrEqualTo(40 * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"1, 12", "12, 144", "50, 200", "200, 780"})
    void aStreamWaitsInProportionToWhatItsViewsHaveCost(int views, long waitMillis) {
        Pacer.StreamGate stream = pacer.streamGate();
        stream.takeTurn();
        for (int view = 0; view < views; view++) {
            pacer.account().charge(300 * MICRO, 0);
        }

        assertThat(stream.waitNanos()).isEqualTo(waitMillis * MILLI);
        nowNanos += waitMillis * MILLI;
        assertThat(stream.waitNanos()).isZero();
        stream.takeTurn();
        assertThat(stream.waitNanos())
                .as("after transactions that woke no view")
                .isZero();
    }
}
