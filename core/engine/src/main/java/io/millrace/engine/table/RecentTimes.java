package io.millrace.engine.table;

import io.millrace.dataflow.SourceBatch;

/** When the newest events of a log were written, for the latency of their readers. Thread-safe. */
final class RecentTimes {
    private static final int BATCHES = 256;

    private final long[] starts = new long[BATCHES];
    private final long[] firstMillis = new long[BATCHES];
    private final long[] lastMillis = new long[BATCHES];
    private long count;

    synchronized void add(SourceBatch batch) {
        if (batch.hasEvents()) {
            int index = (int) (count++ % BATCHES);
            starts[index] = batch.from();
            firstMillis[index] = batch.firstTimestampMillis();
            lastMillis[index] = batch.lastTimestampMillis();
        }
    }

    /** The time of the first or last event of the batch that has an offset; Long.MIN_VALUE if that is too long ago. */
    synchronized long millis(long offset, boolean ofLast) {
        for (long batch = count - 1; batch >= Math.max(0, count - BATCHES); batch--) {
            int index = (int) (batch % BATCHES);
            if (starts[index] <= offset) {
                return ofLast ? lastMillis[index] : firstMillis[index];
            }
        }
        return Long.MIN_VALUE;
    }
}
