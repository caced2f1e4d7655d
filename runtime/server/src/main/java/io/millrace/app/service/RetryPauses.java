package io.millrace.app.service;

/**
 * How long to wait before a failed pipeline is tried again: a second at first, twice as long after each failure, at most a
 * minute. One that had run for a minute begins with a second again.
 */
final class RetryPauses {
    static final long FIRST_MILLIS = 1_000;
    static final long LONGEST_MILLIS = 60_000;

    private long nextMillis = FIRST_MILLIS;

    /** @param ranMillis how long the pipeline ran before it failed */
    long next(long ranMillis) {
        if (ranMillis >= LONGEST_MILLIS) {
            reset();
        }
        long pause = nextMillis;
        nextMillis = Math.min(LONGEST_MILLIS, nextMillis * 2);
        return pause;
    }

    /** What comes now has not failed yet: a new version of the SQL, or somebody asked for it. */
    void reset() {
        nextMillis = FIRST_MILLIS;
    }
}
