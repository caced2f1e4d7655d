package io.millrace.app.service;

import io.millrace.base.Backoff;
import java.time.Duration;

/** The delay before a failed pipeline is restarted. A pipeline that ran for a minute starts with the shortest delay again. */
final class RestartBackoff {
    private static final Duration MAX = Duration.ofMinutes(1);
    /** The manual promises the exact schedule. */
    private static final Backoff BACKOFF =
            Backoff.exponential(Duration.ofSeconds(1), MAX).withoutJitter();

    private long failures;

    /** @param ranMillis how long the pipeline ran before it failed */
    long nextMillis(long ranMillis) {
        if (ranMillis >= MAX.toMillis()) {
            reset();
        }
        return BACKOFF.delay(++failures).toMillis();
    }

    /** Forgets the failures, for a new version or a start that a user asked for. */
    void reset() {
        failures = 0;
    }
}
