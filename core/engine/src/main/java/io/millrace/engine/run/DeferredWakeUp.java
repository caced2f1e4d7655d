package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.dataflow.SourceBatch;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a reader with a backlog wakes the epoch loop. A loop that is faster than its reader would otherwise run an epoch, and
 * commit a transaction, for every poll. The batches are queued all the same, so a loop that looks for another reason takes them.
 */
final class DeferredWakeUp {
    /** Half of a queue, so that the reader can continue while the epoch starts. */
    static final int MAX_ROWS = Limits.SOURCE_QUEUE_ROWS / 2;

    static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LongSupplier nanoClock;
    private boolean isDeferring;
    private long sinceNanos;
    private long rows;

    DeferredWakeUp(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** The reader cannot continue; returns whether the loop still has to be woken. */
    boolean end() {
        boolean was = isDeferring;
        isDeferring = false;
        return was;
    }

    /** Whether the loop can be left asleep after these batches were queued. */
    boolean defers(List<SourceBatch> batches, boolean isMoreToCome) {
        if (!isMoreToCome) {
            isDeferring = false;
            return false;
        }
        long now = nanoClock.getAsLong();
        if (!isDeferring) {
            sinceNanos = now;
            rows = 0;
        }
        for (SourceBatch batch : batches) {
            rows += batch.rowCount();
        }
        isDeferring = rows < MAX_ROWS && now - sinceNanos < MAX_NANOS;
        return isDeferring;
    }
}
