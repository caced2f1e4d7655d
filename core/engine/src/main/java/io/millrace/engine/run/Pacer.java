package io.millrace.engine.run;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Makes the CPU time of a process follow its load. An epoch has a fixed cost, so under a steady trickle of events, fewer and larger epochs
 * do the same work for less.
 *
 * <p>Input is taken in <em>rounds</em>, in each of which every source has one turn. The next round starts at once while the epochs stay
 * within a budget of CPU time, and otherwise after a wait that grows with what the last round has cost. Pacing only decides when input is
 * taken, which the epoch's record fixes, so results do not depend on it. Thread-safe.
 */
final class Pacer {
    static final Pacer OF_PROCESS = new Pacer(System::nanoTime);

    /** The budget is one part in so many of a core. */
    private static final int BUDGET_DIVISOR = 20;

    /** What a quiet process may save up, so that a short burst does not wait. */
    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A round lasts no longer than this for the sake of the budget, but only to stay within {@link #LIMIT_DIVISOR}. */
    private static final long USUAL_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(35);

    /** Rounds of any cost take about one part in so many of a core. */
    private static final int LIMIT_DIVISOR = 6;

    /** Below the time after which a pipeline stops waiting for another. */
    private static final long MAX_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    /** Work for each row is not saved by waiting, so this much of it is free. */
    private static final long ROW_ALLOWANCE_NANOS = 500;

    /** What one pipeline costs beyond this in a round is not the fixed cost of an epoch either, and must not delay the others. */
    private static final long MAX_CHARGE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LongSupplier nanoClock;
    private long round;
    private long roundStartNanos;
    private long roundCostNanos;
    private long creditNanos = MAX_CREDIT_NANOS;
    private long creditedAtNanos;

    Pacer(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.roundStartNanos = nanoClock.getAsLong();
        this.creditedAtNanos = roundStartNanos;
    }

    Account account() {
        return new Account();
    }

    Gate gate() {
        return new Gate();
    }

    private long accrue() {
        long now = nanoClock.getAsLong();
        creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + (now - creditedAtNanos) / BUDGET_DIVISOR);
        creditedAtNanos = now;
        return now;
    }

    /** The time from the start of this round that keeps its cost within the limit. */
    private long shortestRoundNanos() {
        return Math.min(MAX_ROUND_NANOS, roundCostNanos * LIMIT_DIVISOR);
    }

    private long untilNextRoundNanos(long now) {
        long untilRepaid = -creditNanos * BUDGET_DIVISOR;
        return Math.min(untilRepaid, roundStartNanos + Math.max(USUAL_ROUND_NANOS, shortestRoundNanos()) - now);
    }

    /** What the epochs of one pipeline cost. */
    final class Account {
        private long chargedRound = -1;
        private long netNanos;
        private long chargedNanos;

        /** Reports the CPU time and the input rows since the last call. */
        void charge(long cpuNanos, long rows) {
            synchronized (Pacer.this) {
                long unused = accrue();
                if (chargedRound != round) {
                    chargedRound = round;
                    netNanos = 0;
                    chargedNanos = 0;
                }
                netNanos += cpuNanos - rows * ROW_ALLOWANCE_NANOS;
                long change = Math.max(0, Math.min(MAX_CHARGE_NANOS, netNanos)) - chargedNanos;
                chargedNanos += change;
                roundCostNanos += change;
                creditNanos -= change;
            }
        }
    }

    /** Where the input of one reader or pipeline waits for its turn. */
    final class Gate {
        private long turnRound = -1;
        private long turnNanos;
        private boolean isWaiting;

        /** Called when there is input. Returns 0 if it may be taken now; otherwise, the time after which to ask again. */
        long waitNanos() {
            synchronized (Pacer.this) {
                long now = accrue();
                if (turnRound == round) {
                    boolean isAfterPause = !isWaiting && now - turnNanos >= shortestRoundNanos();
                    long waitNanos = isAfterPause ? 0 : untilNextRoundNanos(now);
                    if (waitNanos > 0) {
                        isWaiting = true;
                        return waitNanos;
                    }
                    round++;
                    roundStartNanos = now;
                    roundCostNanos = 0;
                    creditNanos = Math.max(0, creditNanos);
                }
                turnRound = round;
                turnNanos = now;
                isWaiting = false;
                return 0;
            }
        }
    }
}
