package io.millrace.server.supervisor;

import io.millrace.base.Backoff;
import java.time.Duration;

/** The delay before a failed pipeline is restarted. A pipeline that ran for a minute starts with the shortest delay again. */
public record RestartBackoff(long failures) {
    /** For a new version, or a start that a user asked for. */
    static final RestartBackoff NONE = new RestartBackoff(0);

    private static final Duration MAX = Duration.ofMinutes(1);

    /** The manual promises the exact schedule. */
    private static final Backoff BACKOFF =
            Backoff.exponential(Duration.ofSeconds(1), MAX).withoutJitter();

    /** @param ranMillis how long the pipeline ran before it failed */
    RestartBackoff afterFailure(long ranMillis) {
        return new RestartBackoff(ranMillis >= MAX.toMillis() ? 1 : failures + 1);
    }

    /** The delay after the last failure; there must have been one. */
    long delayMillis() {
        return BACKOFF.delay(failures).toMillis();
    }
}
