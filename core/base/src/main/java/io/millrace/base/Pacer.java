package io.millrace.base;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Makes the CPU time of a process follow its load. An epoch has a fixed cost, so under a steady trickle of events, fewer and larger epochs
 * do the same work for less.
 *
 * <p>Input is taken in <em>rounds</em>, in each of which every pipeline has one turn. The next round starts at once while the epochs stay
 * within a budget of CPU time, and otherwise after a wait that grows with what the last round has cost. Pacing only decides when input is
 * taken, which the epoch's record fixes, so results do not depend on it. Thread-safe.
 */
public final class Pacer {
    public static final Pacer OF_PROCESS = new Pacer(System::nanoTime);

    /** The budget is one part in so many of a core. */
    private static final int BUDGET_DIVISOR = 20;

    /** The same for a database's stream. Its reader, the shared tables, the export and the snapshots are not charged, and cost as much again. */
    private static final int STREAM_BUDGET_DIVISOR = 2 * BUDGET_DIVISOR;

    /** What a quiet process may save up, so that a short burst does not wait. */
    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A round lasts no longer than this for the sake of the budget, but only to stay within {@link #LIMIT_DIVISOR}. */
    public static final long USUAL_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /** The same for a database's stream, whose transactions each wake many pipelines. */
    static final long USUAL_STREAM_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Rounds of up to {@link #LARGE_COST_NANOS} take about one part in so many of a core. */
    private static final int LIMIT_DIVISOR = 6;

    /** What a round costs beyond this stays within the budget. With so many views, the export and the collector add half as much again. */
    private static final long LARGE_COST_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    /** Below the time after which a pipeline stops waiting for another. */
    private static final long MAX_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** Work for each row is not saved by waiting, so this much of it is free. */
    private static final long ROW_ALLOWANCE_NANOS = 500;

    /** More than most rows cost. Only the time beyond this is certainly fixed, and makes a round longer than usual. */
    private static final long MAX_ROW_NANOS = 4_000;

    /** What one pipeline costs beyond this in a round is not the fixed cost of an epoch either, and must not delay the others. */
    private static final long MAX_CHARGE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LongSupplier nanoClock;
    private long round;
    private long roundStartNanos;
    private long roundCostNanos;
    private long roundFixedNanos;
    private long totalCostNanos;
    private long totalFixedNanos;
    private long creditNanos = MAX_CREDIT_NANOS;
    private long creditedAtNanos;

    Pacer(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.roundStartNanos = nanoClock.getAsLong();
        this.creditedAtNanos = roundStartNanos;
    }

    public Account account() {
        return new Account();
    }

    public Gate gate() {
        return new Gate();
    }

    public StreamGate streamGate() {
        return new StreamGate();
    }

    private long accrue() {
        long now = nanoClock.getAsLong();
        creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + (now - creditedAtNanos) / BUDGET_DIVISOR);
        creditedAtNanos = now;
        return now;
    }

    /** How long a round has to last to keep this cost within the limits. */
    private static long withinLimitNanos(long costNanos) {
        long usualNanos = Math.min(costNanos, LARGE_COST_NANOS);
        return Math.min(MAX_ROUND_NANOS, usualNanos * LIMIT_DIVISOR + (costNanos - usualNanos) * BUDGET_DIVISOR);
    }

    private long untilNextRoundNanos(long now) {
        long untilRepaid = -creditNanos * BUDGET_DIVISOR;
        return Math.min(
                untilRepaid, roundStartNanos + Math.max(USUAL_ROUND_NANOS, withinLimitNanos(roundFixedNanos)) - now);
    }

    private void beginRound(long now) {
        round++;
        roundStartNanos = now;
        roundCostNanos = 0;
        roundFixedNanos = 0;
        creditNanos = Math.max(0, creditNanos);
    }

    /** What the epochs of one pipeline cost. */
    public final class Account {
        private long chargedRound = -1;
        private long usedNanos;
        private long usedRows;

        /** Reports the CPU time and the input rows since the last call. */
        public void charge(long cpuNanos, long rows) {
            synchronized (Pacer.this) {
                long unused = accrue();
                if (chargedRound != round) {
                    chargedRound = round;
                    usedNanos = 0;
                    usedRows = 0;
                }
                long costBefore = netNanos(ROW_ALLOWANCE_NANOS);
                long fixedBefore = netNanos(MAX_ROW_NANOS);
                usedNanos += cpuNanos;
                usedRows += rows;
                long change = netNanos(ROW_ALLOWANCE_NANOS) - costBefore;
                roundCostNanos += change;
                creditNanos -= change;
                totalCostNanos += change;
                long fixedChange = netNanos(MAX_ROW_NANOS) - fixedBefore;
                roundFixedNanos += fixedChange;
                totalFixedNanos += fixedChange;
            }
        }

        private long netNanos(long rowNanos) {
            return Math.max(0, Math.min(MAX_CHARGE_NANOS, usedNanos - usedRows * rowNanos));
        }
    }

    /** Where the input of one pipeline waits for its turn. */
    public final class Gate {
        private long turnRound = -1;
        private long turnNanos;
        private boolean isWaiting;

        /** Called when there is input. Returns 0 if it may be taken now; otherwise, the time after which to ask again. */
        public long waitNanos() {
            synchronized (Pacer.this) {
                long now = accrue();
                if (turnRound == round) {
                    boolean isAfterPause = !isWaiting && now - turnNanos >= withinLimitNanos(roundCostNanos);
                    long waitNanos = isAfterPause ? 0 : untilNextRoundNanos(now);
                    if (waitNanos > 0) {
                        isWaiting = true;
                        return waitNanos;
                    }
                    beginRound(now);
                }
                turnRound = round;
                turnNanos = now;
                isWaiting = false;
                return 0;
            }
        }
    }

    /** Where a database's transactions wait, so that one commit takes several to all their views. Those views need no {@link Gate}. */
    public final class StreamGate {
        private long turnNanos = nanoClock.getAsLong();
        private long costAtTurnNanos;
        private long fixedAtTurnNanos;

        /** How much longer the next transactions wait, judging by what the process has spent since the last ones. */
        public long waitNanos() {
            synchronized (Pacer.this) {
                long roundNanos = Math.min(
                        (totalCostNanos - costAtTurnNanos) * STREAM_BUDGET_DIVISOR,
                        Math.max(USUAL_STREAM_ROUND_NANOS, withinLimitNanos(totalFixedNanos - fixedAtTurnNanos)));
                return Math.max(0, turnNanos + roundNanos - nanoClock.getAsLong());
            }
        }

        /** Transactions are passed on, whether or not they have waited. */
        public void takeTurn() {
            synchronized (Pacer.this) {
                turnNanos = accrue();
                costAtTurnNanos = totalCostNanos;
                fixedAtTurnNanos = totalFixedNanos;
                beginRound(turnNanos);
            }
        }
    }
}
