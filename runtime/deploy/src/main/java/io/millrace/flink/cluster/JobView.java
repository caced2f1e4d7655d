package io.millrace.flink.cluster;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A job on a cluster at one moment.
 *
 * @param state Flink's word
 * @param isWaiting whether some of its tasks do not run yet
 * @param checkpoint the newest one; null before the first
 */
public record JobView(
        String state,
        boolean isWaiting,
        long startedMillis,
        long durationMillis,

        long restarts,
        long checkpoints,

        @Nullable Checkpoint checkpoint) {
    static final String INITIALIZING = "INITIALIZING";

    private static final Set<String> OVER = Set.of("FAILED", "CANCELED", "FINISHED");

    /** State that is safe. */
    public record Checkpoint(long atMillis, long bytes, long tookMillis) {}

    static JobView initializing(long startedMillis) {
        return new JobView(INITIALIZING, true, startedMillis, 0, 0, 0, null);
    }

    static boolean isOver(String state) {
        return OVER.contains(state);
    }
}
