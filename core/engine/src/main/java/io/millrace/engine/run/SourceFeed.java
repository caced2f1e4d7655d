package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.spill.MemoryPool;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** What one source has read ahead. Guarded by the lock of {@link SourceFeeds}. */
final class SourceFeed {
    /** What the queues of a source may take of the heap to hold more rows than usual. */
    private static final long MAX_ENLARGED_BYTES = Runtime.getRuntime().maxMemory() / 32;

    final SortedMap<String, SplitQueue> queues = new TreeMap<>();

    /** With the positions from which they are read. */
    final SortedMap<String, Long> opened = new TreeMap<>();

    final Set<String> finished = new HashSet<>();

    /** All that have ended; {@link #finished} has only those of which no epoch was told yet. */
    final Set<String> ended = new HashSet<>();

    int readersRunning;
    int readersSilent;

    /** Whether an epoch was told that the source has ended. */
    boolean isEndTaken;

    /** The positions that the next epoch waits for, by split. Readers may exceed the usual bounds to reach them. */
    final Map<String, Long> wanted = new HashMap<>();

    /** What one of these splits may hold in any case. */
    long maxWantedBytes;

    /** Whether it may hold more, because the splits of all sources together are below their limit. */
    BooleanSupplier hasSpareBytes = () -> false;

    /** The rows that the next epoch may take. The queues grow to hold them. */
    int epochRows;

    final MemoryPool.Lease memory;

    SourceFeed(MemoryPool.Lease memory) {
        this.memory = memory;
    }

    Map<String, Long> queuedRows() {
        Map<String, Long> rows = new HashMap<>();
        queues.forEach((split, queue) -> rows.put(split, queue.rows()));
        return rows;
    }

    Map<String, Long> queueEnds() {
        Map<String, Long> ends = new HashMap<>();
        queues.forEach((split, queue) -> ends.put(split, queue.end()));
        return ends;
    }

    boolean isTakenUpTo(Map<String, Long> positions) {
        return opened.isEmpty()
                && drainedSplits().isEmpty()
                && positions.entrySet().stream().noneMatch(split -> {
                    SplitQueue queue = queues.get(split.getKey());
                    return queue != null && queue.hasEventsBefore(split.getValue());
                });
    }

    boolean isDrained() {
        for (SplitQueue queue : queues.values()) {
            if (!queue.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Those that have ended and of which epochs have taken everything. */
    List<String> drainedSplits() {
        if (finished.isEmpty()) {
            return List.of();
        }
        return finished.stream()
                .filter(split -> !queues.containsKey(split) || queues.get(split).isEmpty())
                .sorted()
                .toList();
    }

    /** Drops the splits of whose end an epoch has been told. */
    void dropEnded() {
        for (String split : List.copyOf(ended)) {
            if (!finished.contains(split)) {
                ended.remove(split);
                queues.remove(split);
            }
        }
    }

    /** Whether a split has not been read up to its wanted position yet. */
    boolean isShort(String split) {
        Long limit = wanted.get(split);
        SplitQueue queue = queues.get(split);
        return limit != null && queue != null && queue.end() < limit && readersRunning > 0 && !ended.contains(split);
    }

    /** Whether the next epoch has its end already, and waits only for the events up to there. */
    boolean isAwaited() {
        return !wanted.isEmpty();
    }

    boolean isAnyShort() {
        for (String split : wanted.keySet()) {
            if (isShort(split)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a split cannot be read up to its wanted position unless epochs take some of it. */
    boolean overflows(String split) {
        SplitQueue queue = queues.get(split);
        return queue != null && isShort(split) && queue.bytes() >= maxWantedBytes && !hasSpareBytes.getAsBoolean();
    }

    /** What the queues hold before their wanted positions. */
    long wantedBytes() {
        long bytes = 0;
        for (Map.Entry<String, Long> limit : wanted.entrySet()) {
            SplitQueue queue = queues.get(limit.getKey());
            bytes += queue == null ? 0 : queue.bytesBefore(limit.getValue());
        }
        return bytes;
    }

    /** Whether a split has to wait; one that is held back only counts itself, and not for others. */
    boolean isFullFor(String name, SplitQueue split) {
        if (isAnyShort()) {
            return overflows(name);
        } else if (split.isHeldBack()) {
            return isFull(split);
        }
        return isFull();
    }

    boolean isFull() {
        long rows = 0;
        long bytes = 0;
        for (SplitQueue queue : queues.values()) {
            if (!queue.isHeldBack()) {
                rows += queue.rows();
                bytes += queue.bytes();
            }
        }
        return exceedsPool(bytes)
                || (isFull(rows, bytes)
                        && (rows >= epochRows || bytes >= Math.min(MAX_ENLARGED_BYTES, Limits.SOURCE_QUEUE_BYTES)));
    }

    boolean isFull(SplitQueue queue) {
        return exceedsPool(queue.bytes()) || isFull(queue.rows(), queue.bytes());
    }

    /** One batch is always allowed. */
    private boolean exceedsPool(long bytes) {
        return bytes >= Limits.BATCH_BYTES && memory.isFull();
    }

    private static boolean isFull(long rows, long bytes) {
        return rows >= Limits.SOURCE_QUEUE_ROWS || bytes >= Limits.SOURCE_QUEUE_BYTES;
    }

    /** Whether waiting for more input would hold up its readers, its dead letters, or the start or end of a split. */
    boolean isUrgent() {
        return !opened.isEmpty()
                || !finished.isEmpty()
                || (readersRunning == 0 && !isEndTaken)
                || isFull()
                || queues.values().stream().anyMatch(SplitQueue::hasDeadLetters);
    }
}
