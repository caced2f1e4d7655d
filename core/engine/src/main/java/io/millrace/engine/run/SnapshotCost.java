package io.millrace.engine.run;

/** A snapshot reads all state in memory to find its changes, and only saves the replay of the epochs since the last one. */
final class SnapshotCost {
    /** Below this, a snapshot is too cheap to be postponed. */
    private static final long MIN_BYTES = 16L << 20;

    /** About what capturing and comparing state takes on a slow machine. */
    private static final long NANOS_PER_BYTE = 10;

    private SnapshotCost() {}

    static boolean exceedsReplay(long stateBytes, long replayNanos) {
        return stateBytes >= MIN_BYTES && replayNanos / NANOS_PER_BYTE < stateBytes;
    }
}
