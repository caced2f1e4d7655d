package io.millrace.engine.run;

import java.util.concurrent.TimeUnit;

/** Decides how many rows the next epoch takes at most, and how long it waits for them. Used by the epoch loop's thread. */
final class EpochPace {
    /** Until a pipeline has caught up, readiness and a new version's takeover depend on its last epoch. */
    static final long MAX_CATCH_UP_WAIT_MILLIS = 500;

    static final int MAX_FOLDED_ROWS = 1 << 19;

    private final MiniBatch miniBatch;
    private final BacklogFolding folding;
    private final int usualRows;
    private final long heapBytes;
    private int rows;
    private boolean mayFold;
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
        this(settings, heapBytes, new BacklogFolding(BacklogFolding.SLOTS_OF_PROCESS));
    }

    EpochPace(PipelineSettings settings, long heapBytes, BacklogFolding folding) {
        this.folding = folding;
        this.miniBatch = settings.miniBatch();
        this.usualRows = settings.maxEpochRows();
        this.heapBytes = heapBytes;
        this.rows = usualRows;
        this.mayFold = miniBatch.foldsBacklog();
    }

    int rows() {
        return rows;
    }

    /** For input that comes in transactions, whose size says nothing about a backlog. */
    void disableFolding() {
        mayFold = false;
    }

    /** How many rows a step between two points of the timeline should have at most. */
    int stepRows() {
        if (miniBatch.latencyMillis() > 0) {
            return Math.max(usualRows, miniBatch.rows());
        }
        return folding.isActive() ? Math.max(usualRows, rows) : usualRows;
    }

    boolean isFolding() {
        return folding.isActive();
    }

    boolean mayWait() {
        return (miniBatch.latencyMillis() > 0 && hasRun) || folding.isActive();
    }

    /** How much longer the next epoch waits for more input. The first event after a quiet period does not wait. */
    long waitMillis(Backlog backlog, long nowNanos, boolean hasCaughtUp) {
        if (!mayWait() || backlog.isUrgent() || backlog.rows() >= Math.min(rows, maxRows())) {
            return 0;
        }
        long waitedNanos = Math.max(backlog.ageNanos(), nowNanos - lastEpochNanos);
        if (folding.isActive()) {
            // Rounded up, so that the next look finds the wait over.
            return TimeUnit.NANOSECONDS.toMillis(folding.waitNanos(backlog.rows(), waitedNanos, nowNanos) + 999_999);
        }
        long latencyMillis =
                hasCaughtUp ? miniBatch.latencyMillis() : Math.min(miniBatch.latencyMillis(), MAX_CATCH_UP_WAIT_MILLIS);
        return Math.max(0, latencyMillis - TimeUnit.NANOSECONDS.toMillis(waitedNanos));
    }

    /** An epoch that started at {@code startNanos} has turned so many input rows into this output. */
    void ran(long startNanos, long inputRows, OutputSize output, boolean areSinksBehind) {
        if (inputRows == 0) {
            return;
        }
        if (mayFold) {
            folding.ran(startNanos, hasRun ? startNanos - lastEpochNanos : 0, inputRows, output.rows());
        }
        hasRun = true;
        lastEpochNanos = startNanos;
        boolean helpsSinks = folding.wantsLargerEpochs() || (areSinksBehind && output.rows() < inputRows);
        int wanted = rows;
        if (miniBatch.latencyMillis() == 0 && !helpsSinks) {
            wanted = rows - rows / 8;
        } else if (inputRows > rows / 2) {
            wanted = 2 * rows;
        }
        wanted = Math.min(wanted, Math.max(usualRows, maxRows()));
        // A sink that does not report its bytes must not let an epoch with a large fan-out grow.
        OutputSize counted = wanted > usualRows ? output.withEstimatedBytes() : output;
        rows = counted.nextEpochRows(inputRows, Math.max(usualRows, wanted), heapBytes);
    }

    void close() {
        folding.releaseSlot();
    }

    private int maxRows() {
        return folding.isActive() ? MAX_FOLDED_ROWS : miniBatch.rows();
    }
}
