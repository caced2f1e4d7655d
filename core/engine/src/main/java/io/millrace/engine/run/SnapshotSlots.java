package io.millrace.engine.run;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Spreads the periodic snapshots of a process over time. Even a tiny snapshot takes milliseconds for its files and syncs, which adds up over
 * hundreds of views, and only shortens a replay that is short already. Thread-safe.
 */
final class SnapshotSlots {
    static final SnapshotSlots OF_PROCESS = new SnapshotSlots(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    /** So many pipelines keep their interval. */
    private static final int SLOTS_PER_INTERVAL = 40;

    private static final long MAX_SLOT_MILLIS = 250;
    private static final int MAX_INTERVALS_LATE = 5;

    private final LongSupplier clockMillis;
    private long freeFromMillis;

    SnapshotSlots(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
        this.freeFromMillis = clockMillis.getAsLong();
    }

    /** Reserves the next slot for a snapshot that is due, and returns how long it is until then. */
    synchronized long reserve(long intervalMillis) {
        long now = clockMillis.getAsLong();
        long waitMillis = Math.max(0, freeFromMillis - now);
        if (waitMillis / MAX_INTERVALS_LATE >= intervalMillis) {
            return MAX_INTERVALS_LATE * intervalMillis;
        }
        freeFromMillis = now + waitMillis + Math.min(MAX_SLOT_MILLIS, intervalMillis / SLOTS_PER_INTERVAL);
        return waitMillis;
    }
}
