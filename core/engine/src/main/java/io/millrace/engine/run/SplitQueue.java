package io.millrace.engine.run;

import io.millrace.dataflow.SourceBatch;
import io.millrace.spill.MemoryPool;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The batches of one split that have been read ahead of the epochs. */
final class SplitQueue {
    private static final int ASSUMED_ROW_BYTES = 128;
    private static final double SAMPLE_DECAY = 0.9;

    private final ArrayDeque<Queued> batches = new ArrayDeque<>();
    private final MemoryPool.Lease memory;
    private long position;
    private long rows;
    private long bytes;
    private long letters;
    private boolean isHeldBack;
    private double sampleBytes;
    private double samplePositions;

    /** A batch, the bytes that it was counted with, and when it was read. */
    record Queued(SourceBatch batch, long bytes, long readNanos) {
        static Queued of(SourceBatch batch, long readNanos) {
            return new Queued(batch, batch.sizeBytes(), readNanos);
        }
    }

    SplitQueue(long position, MemoryPool.Lease memory) {
        this.memory = memory;
        this.position = position;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    boolean hasEventsBefore(long limit) {
        return batches.stream()
                .anyMatch(queued ->
                        queued.batch().from() < limit && queued.batch().hasEvents());
    }

    long rows() {
        return rows;
    }

    long bytes() {
        return bytes;
    }

    /** The bytes of the batches that start before a position. */
    long bytesBefore(long limit) {
        return end() <= limit
                ? bytes
                : batches.stream()
                        .filter(queued -> queued.batch().from() < limit)
                        .mapToLong(Queued::bytes)
                        .sum();
    }

    boolean hasDeadLetters() {
        return letters > 0;
    }

    /** How long its first batch has waited; 0 if it is empty. */
    long ageNanos(long nowNanos) {
        return batches.isEmpty() ? 0 : nowNanos - batches.element().readNanos();
    }

    boolean isHeldBack() {
        return isHeldBack;
    }

    void holdBack(boolean holds) {
        isHeldBack = holds;
    }

    /** How far epochs have taken the split. */
    long position() {
        return position;
    }

    /** The position behind the first so many batches. */
    long endOf(int count) {
        long end = position;
        for (Queued queued : batches) {
            if (count-- == 0) {
                break;
            }
            end = queued.batch().to();
        }
        return end;
    }

    /** The position behind all batches. */
    long end() {
        return batches.isEmpty() ? position : batches.getLast().batch().to();
    }

    /** Whether a batch starts before the end of the one before it, as after the log was truncated. */
    boolean goesBack() {
        long end = position;
        for (Queued queued : batches) {
            if (queued.batch().from() < end) {
                return true;
            }
            end = queued.batch().to();
        }
        return false;
    }

    /** The size of so many positions, judging by the batches that it has had lately. */
    long estimatedBytes(long positions) {
        return (long) (positions * (samplePositions > 0 ? sampleBytes / samplePositions : ASSUMED_ROW_BYTES));
    }

    void add(Queued queued) {
        sampleBytes = SAMPLE_DECAY * sampleBytes + queued.bytes();
        samplePositions = SAMPLE_DECAY * samplePositions
                + (queued.batch().to() - queued.batch().from());
        batches.add(queued);
        rows += queued.batch().rowCount();
        bytes += queued.bytes();
        memory.add(queued.bytes());
        letters += queued.batch().deadLetters().size();
    }

    SourceBatch remove() {
        Queued next = batches.remove();
        rows -= next.batch().rowCount();
        bytes -= next.bytes();
        memory.add(-next.bytes());
        letters -= next.batch().deadLetters().size();
        position = next.batch().to();
        return next.batch();
    }

    /**
     * Makes a batch end at a position, and counts the batches up to there.
     *
     * @param isExact false if positions without events behind the limit may be taken with it
     */
    int cutAt(long limit, boolean isExact) {
        if (end() <= limit && !goesBack()) {
            return batches.size();
        }
        List<Queued> all = List.copyOf(batches);
        for (int i = 0; i < all.size(); i++) {
            SourceBatch batch = all.get(i).batch();
            if (batch.to() <= limit) {
                continue;
            } else if (!hasPartBefore(batch, limit)) {
                return i;
            }
            SourceBatch rest = batch.slice(limit, batch.to());
            if (isExact || rest.hasEvents()) {
                batches.clear();
                memory.add(-bytes);
                rows = 0;
                bytes = 0;
                letters = 0;
                all.subList(0, i).forEach(this::add);
                add(Queued.of(batch.slice(batch.from(), limit), all.get(i).readNanos()));
                add(Queued.of(rest, all.get(i).readNanos()));
                all.subList(i + 1, all.size()).forEach(this::add);
            }
            return i + 1;
        }
        return all.size();
    }

    /** Null if it is empty. */
    @Nullable
    SourceBatch peek() {
        return batches.isEmpty() ? null : batches.element().batch();
    }

    /** Whether a batch, or a part that can be cut off, lies before a position. */
    static boolean hasPartBefore(SourceBatch batch, long limit) {
        return batch.to() <= limit || (batch.from() < limit && canBeCut(batch));
    }

    private static boolean canBeCut(SourceBatch batch) {
        return batch.rows() == null || batch.rowPositions() != null;
    }

    /** The rows of each of the first so many batches. */
    int[] rowsOf(int count) {
        int[] counts = new int[Math.min(count, batches.size())];
        Iterator<Queued> each = batches.iterator();
        for (int i = 0; i < counts.length; i++) {
            counts[i] = each.next().batch().rowCount();
        }
        return counts;
    }

    /** Rows by batch, of what the next epoch may take. */
    int[] rowsToTake() {
        return rowsOf(isHeldBack ? 0 : batches.size());
    }
}
