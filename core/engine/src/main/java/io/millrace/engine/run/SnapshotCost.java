package io.millrace.engine.run;

import java.util.concurrent.TimeUnit;

/** A snapshot reads all state in memory to find its changes, and only saves the replay of the epochs since the last one. */
final class SnapshotCost {
    /** Below this, a snapshot is too cheap to be postponed. */
    private static final long MIN_BYTES = 16L << 20;

    /** About what capturing and comparing state takes on a slow machine. */
    private static final long NANOS_PER_BYTE = 10;

    /** Any snapshot writes and syncs some files, and becomes a restore point. That takes about a twentieth of this. */
    private static final long MIN_REPLAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long a trickle of events puts a snapshot off. */
    private static final long MAX_TRICKLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** After this time without an epoch, the trickle has ended. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A shorter interval was chosen on purpose. */
    private static final long MIN_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(10);

    private SnapshotCost() {}

    /** Whether a snapshot would be outdated at once, and would save a recovery next to nothing. */
    static boolean waitsForTrickle(
            long intervalMillis, long sinceSnapshotMillis, long sinceEpochNanos, long replayNanos) {
        return intervalMillis >= MIN_INTERVAL_MILLIS
                && sinceSnapshotMillis < MAX_TRICKLE_MILLIS
                && sinceEpochNanos < PAUSE_NANOS
                && replayNanos < MIN_REPLAY_NANOS;
    }

    static boolean exceedsReplay(long stateBytes, long replayNanos) {
        return stateBytes >= MIN_BYTES && replayNanos / NANOS_PER_BYTE < stateBytes;
    }
}
