package io.millrace.engine.run;

import io.millrace.base.Pacer;
import io.millrace.data.Limits;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Gives a pipeline mini-batches while it has a backlog, if they reduce what its sinks have to write. Folding starts after an epoch that has
 * found many rows without waiting for them. It ends when the input slows down, and in any case {@link #PERIOD_NANOS} after the last backlog, so
 * a pipeline that keeps up does not continue to wait. It reads no clock, and is used by the epoch loop's thread.
 */
final class BacklogFolding {
    /** Each pipeline that folds enlarges its queues by a share of the heap, so only a few may. */
    static final Semaphore SLOTS_OF_PROCESS = new Semaphore(4);

    static final int BACKLOG_ROWS = 2 * Limits.BATCH_ROWS;

    static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The longest wait after the last row was seen. It exceeds the gaps that {@link Pacer} and {@link DeferredWakeUp} usually make. */
    static final long MAX_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** After larger epochs have not helped, they are not tried for so long. */
    static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Each new row extends the wait by this much, so the wait ends below 100,000 rows a second. */
    private static final long NANOS_PER_ROW = 10_000;

    /** With one output row for so many input rows, writing costs less than reading. */
    private static final int SUFFICIENT_FOLDING = 16;

    /** An epoch of so many times the rows of the first has to give at most {@link #USEFUL_SHARE} of its output for each row. */
    private static final int TRIAL_GROWTH = 6;

    private static final double USEFUL_SHARE = 0.9;

    private enum State {
        READY,
        FOLDING,
        /** The input has slowed down, and the next epoch takes the rows that have waited. */
        ENDING,
        SUSPENDED
    }

    private final Semaphore slots;
    private final AtomicBoolean hasSlot = new AtomicBoolean();

    private State state = State.READY;
    private long sinceNanos;
    private long firstRows;
    private double firstOutputPerRow;
    private boolean wantsLargerEpochs;

    /** The queued rows that have extended {@link #slowAtNanos}. */
    private long seenRows;

    private long slowAtNanos;

    BacklogFolding(Semaphore slots) {
        this.slots = slots;
    }

    private boolean tryTakeSlot() {
        hasSlot.set(slots.tryAcquire());
        return hasSlot.get();
    }

    /** From any thread. */
    void releaseSlot() {
        if (hasSlot.getAndSet(false)) {
            slots.release();
        }
    }

    boolean isActive() {
        return state == State.FOLDING;
    }

    boolean wantsLargerEpochs() {
        return isActive() && wantsLargerEpochs;
    }

    /** While it is active: how much longer these rows may wait for more. */
    long waitNanos(long queuedRows, long waitedNanos, long nowNanos) {
        extend(queuedRows, nowNanos);
        if (slowAtNanos - nowNanos <= 0) {
            state = State.ENDING;
            releaseSlot();
            return 0;
        }
        return Math.max(0, Math.min(MAX_WAIT_NANOS - waitedNanos, slowAtNanos - nowNanos));
    }

    private void extend(long rows, long nowNanos) {
        if (seenRows > 0 && rows - seenRows >= BACKLOG_ROWS) {
            sinceNanos = nowNanos; // a reader was behind again
        }
        long leftNanos = slowAtNanos - nowNanos + Math.max(0, rows - seenRows) * NANOS_PER_ROW;
        slowAtNanos = nowNanos + Math.min(leftNanos, MAX_GAP_NANOS);
        seenRows = rows;
    }

    /** @param intervalNanos since the start of the previous epoch */
    void ran(long startNanos, long intervalNanos, long inputRows, long outputRows) {
        double outputPerRow = (double) outputRows / inputRows;
        boolean isOutputLarge = outputRows * SUFFICIENT_FOLDING > inputRows;
        wantsLargerEpochs = isOutputLarge && intervalNanos < MAX_WAIT_NANOS;
        State next = switch (state) {
            case READY ->
                inputRows >= BACKLOG_ROWS && isOutputLarge && outputRows != inputRows && tryTakeSlot()
                        ? State.FOLDING
                        : State.READY;
            case FOLDING -> {
                if (inputRows >= TRIAL_GROWTH * firstRows && outputPerRow > USEFUL_SHARE * firstOutputPerRow) {
                    yield State.SUSPENDED;
                }
                yield startNanos - sinceNanos < PERIOD_NANOS ? State.FOLDING : State.READY;
            }
            case ENDING -> State.READY;
            case SUSPENDED -> startNanos - sinceNanos < RETRY_NANOS ? State.SUSPENDED : State.READY;
        };
        if (next != state) {
            state = next;
            sinceNanos = startNanos;
            firstRows = inputRows;
            firstOutputPerRow = outputPerRow;
        }
        if (!isActive()) {
            releaseSlot();
        }
        seenRows = 0;
        slowAtNanos = startNanos + MAX_GAP_NANOS;
    }
}
