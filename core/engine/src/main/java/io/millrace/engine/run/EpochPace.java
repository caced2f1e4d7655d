package io.millrace.engine.run;

import java.util.concurrent.TimeUnit;

/** Decides how many rows the next epoch takes at most, and how long it waits for them. Used by the epoch loop's thread. */
final class EpochPace {
    /** Until a pipeline has caught up, readiness and a new version's takeover depend on its last epoch. */
    static final long MAX_CATCH_UP_WAIT_MILLIS = 500;

    private final MiniBatch miniBatch;
    private final int usualRows;
    private final long heapBytes;
    private int rows;
    private boolean hasRun;
    private long lastEpochNanos;

    /**
     * What the sources have read ahead.
     *
     * @param ageNanos how long the oldest batch has waited; 0 if there is none
     * @param isUrgent whether a queue is full, or something other than rows has to be delivered
     */
    record Backlog(long rows, long ageNanos, boolean isUrgent) {}

    EpochPace(PipelineSettings settings, long heapBytes) {
        this.miniBatch = settings.miniBatch();
        this.usualRows = settings.maxEpochRows();
        this.heapBytes = heapBytes;
        this.rows = usualRows;
    }

    int rows() {
        return rows;
    }

    boolean mayWait() {
        return miniBatch.latencyMillis() > 0 && hasRun;
    }

    /** How much longer the next epoch waits for more input. The first event after a quiet period does not wait. */
    long waitMillis(Backlog backlog, long nowNanos, boolean hasCaughtUp) {
        if (!mayWait() || backlog.isUrgent() || backlog.rows() >= Math.min(rows, miniBatch.rows())) {
            return 0;
        }
        long latencyMillis =
                hasCaughtUp ? miniBatch.latencyMillis() : Math.min(miniBatch.latencyMillis(), MAX_CATCH_UP_WAIT_MILLIS);
        long waitedNanos = Math.max(backlog.ageNanos(), nowNanos - lastEpochNanos);
        return Math.max(0, latencyMillis - TimeUnit.NANOSECONDS.toMillis(waitedNanos));
    }

    /** An epoch that started at {@code startNanos} has turned so many input rows into this output. */
    void ran(long startNanos, long inputRows, OutputSize output, boolean areSinksBehind) {
        if (inputRows == 0) {
            return;
        }
        hasRun = true;
        lastEpochNanos = startNanos;
        boolean helpsSinks = areSinksBehind && output.rows() < inputRows;
        int wanted = rows;
        if (miniBatch.latencyMillis() == 0 && !helpsSinks) {
            wanted = rows - rows / 8;
        } else if (inputRows > rows / 2) {
            wanted = Math.min(2 * rows, miniBatch.rows());
        }
        // A sink that does not report its bytes must not let an epoch with a large fan-out grow.
        OutputSize counted = wanted > usualRows ? output.withEstimatedBytes() : output;
        rows = counted.nextEpochRows(inputRows, Math.max(usualRows, wanted), heapBytes);
    }
}
