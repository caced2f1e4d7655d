package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.dataflow.StagedOutput;
import java.util.List;

/** What an epoch has staged for its sinks. That is on the heap, so large outputs make epochs fewer and smaller. */
record OutputSize(long rows, long bytes) {
    /** The collector would copy more rows than this for each permit, and move them to the old generation. */
    private static final int ROWS_PER_PERMIT = 8_192;

    /** The fractions of the heap for all epochs that wait for the sinks, and for one. */
    private static final int IN_FLIGHT_DIVISOR = 16;

    private static final int EPOCH_DIVISOR = 64;

    private static final int ESTIMATED_ROW_BYTES = 100;

    static OutputSize of(List<Dataflow.Staged> staged) {
        long rows = 0;
        long bytes = 0;
        for (Dataflow.Staged ofSink : staged) {
            for (StagedOutput output : ofSink.outputs()) {
                rows += output.rows();
                bytes += output.bytes();
            }
        }
        return new OutputSize(rows, bytes);
    }

    /** For how many of the {@link Limits#COMMITS_IN_FLIGHT} epochs it counts. */
    long permits(long heapBytes) {
        long bytesPerPermit = heapBytes / IN_FLIGHT_DIVISOR / Limits.COMMITS_IN_FLIGHT;
        return 1 + Math.max(rows / ROWS_PER_PERMIT, bytes / bytesPerPermit);
    }

    OutputSize withEstimatedBytes() {
        return bytes > 0 ? this : new OutputSize(rows, rows * ESTIMATED_ROW_BYTES);
    }

    /** How many input rows the next epoch may take, given those that led to this output. */
    int nextEpochRows(long inputRows, int maxRows, long heapBytes) {
        if (bytes == 0) {
            return maxRows;
        }
        return (int) Math.max(1, Math.min(maxRows, (double) inputRows * heapBytes / EPOCH_DIVISOR / bytes));
    }
}
