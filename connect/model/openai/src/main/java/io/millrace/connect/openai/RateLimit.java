package io.millrace.connect.openai;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Spaces requests evenly, and holds all of them back while the server has asked for a pause. Times are in nanoseconds. */
final class RateLimit {
    private final long gapNanos;
    private long nextNanos;
    private long pausedUntilNanos;

    /** @param perMinute null: no limit */
    RateLimit(@Nullable Integer perMinute, long nowNanos) {
        this.gapNanos = perMinute == null ? 0 : TimeUnit.MINUTES.toNanos(1) / perMinute;
        this.nextNanos = nowNanos;
        this.pausedUntilNanos = nowNanos;
    }

    /** Takes the next turn and says how far away it is; -1, and takes none, if it is behind the deadline. */
    synchronized long reserve(long nowNanos, long deadlineNanos) {
        long wait = Math.max(0, Math.max(nextNanos - nowNanos, pausedUntilNanos - nowNanos));
        if (wait >= deadlineNanos - nowNanos) {
            return -1;
        }
        nextNanos = nowNanos + wait + gapNanos;
        return wait;
    }

    synchronized void pauseUntil(long nanos) {
        if (nanos - pausedUntilNanos > 0) {
            pausedUntilNanos = nanos;
        }
    }

    synchronized boolean isPaused(long nowNanos) {
        return pausedUntilNanos - nowNanos > 0;
    }
}
