package io.millrace.connect.kafka;

import io.millrace.data.Limits;
import io.millrace.dataflow.SourceBatch;
import io.millrace.spill.MemoryPool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The newest events of some partitions, fetched and decoded once for all readers in this process that read them in the same way.
 *
 * <p>One reader leads: it polls as usual and appends what it gets. The others follow, and leave their consumers idle. The leader never waits
 * for a follower, and a follower waits only briefly for the leader: a reader that is not in step returns to its own consumer. Readers without a
 * thread are woken instead, and their leader resigns when it cannot continue. Thread-safe.
 */
final class SharedTail {
    /** A leader that has not polled for so long is held up by its pipeline or its broker. */
    private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MAX_CHUNKS = 32;
    private static final int CHUNKS_PER_WAKE_UP = 4;

    /** A reader that is further ahead than this takes the lead. */
    private static final long MAX_LEAD = 8_192;

    private static final Map<Object, SharedTail> TAILS = new HashMap<>();

    private final Object key;

    /** The columns that each reader needs. */
    private final Map<Object, List<Boolean>> readers = new HashMap<>();

    /** Wakes each reader that has no thread. */
    private final Map<Object, Runnable> polled = new LinkedHashMap<>();

    private final Map<Object, Map<TopicPartition, Long>> positionsOfReaders = new HashMap<>();
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

    /** What each chunk was counted with. */
    private final ArrayDeque<Long> chunkBytes = new ArrayDeque<>();

    private final MemoryPool.Lease memory = MemoryPool.SHARED_EVENTS.lease();
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private @Nullable List<Boolean> union;
    private @Nullable Object leader;
    private long heardNanos;
    private long lastNumber;
    private boolean hasBacklog;
    private boolean isHurried;
    private volatile Map<String, Long> lag = Map.of();

    /** What one poll gave. */
    record Chunk(long number, List<Boolean> columns, Map<TopicPartition, Part> parts) {
        long bytes() {
            long bytes = 0;
            for (Part part : parts.values()) {
                bytes += part.events().heapBytes();
                for (SourceBatch batch : Objects.requireNonNullElse(part.batches(), List.<SourceBatch>of())) {
                    bytes += batch.sizeBytes();
                }
            }
            return bytes;
        }
    }

    /**
     * The offsets {@code [from, to)} of a partition.
     *
     * @param batches null if an event cannot be decoded; whether it is a dead letter depends on the columns that a reader needs
     */
    record Part(long from, long to, Events events, @Nullable List<SourceBatch> batches) {}

    enum Role {
        ALONE,
        LEADER,
        FOLLOWER
    }

    private SharedTail(Object key) {
        this.key = key;
    }

    /**
     * @param key equal for readers of the same partitions that decode them alike
     * @param wake null for a reader that waits in {@link #after}
     */
    static SharedTail join(Object key, Object reader, List<Boolean> columns, @Nullable Runnable wake) {
        synchronized (TAILS) {
            SharedTail tail = TAILS.computeIfAbsent(key, SharedTail::new);
            synchronized (tail) {
                tail.readers.put(reader, columns);
                tail.union = null;
                if (wake != null) {
                    tail.polled.put(reader, wake);
                }
            }
            return tail;
        }
    }

    void leave(Object reader) {
        synchronized (TAILS) {
            synchronized (this) {
                resign(reader);
                readers.remove(reader);
                polled.remove(reader);
                positionsOfReaders.remove(reader);
                dropPassedChunks();
                union = null;
                if (readers.isEmpty()) {
                    TAILS.remove(key);
                }
            }
        }
    }

    /** What a reader at these positions is to do next. */
    synchronized Role roleOf(Object reader, Map<TopicPartition, Long> positions) {
        advance(reader, positions);
        if (readers.size() < 2) {
            resign(reader);
            return Role.ALONE;
        }
        boolean isLed = leader != null
                && !reader.equals(leader)
                && (polled.containsKey(leader) || System.nanoTime() - heardNanos < SILENCE_NANOS);
        if (isLed && positions.entrySet().stream().allMatch(at -> at.getValue() <= end(at.getKey()) + MAX_LEAD)) {
            return positions.entrySet().stream().allMatch(at -> at.getValue() >= start(at.getKey()))
                    ? Role.FOLLOWER
                    : Role.ALONE;
        }
        if (isLed && positions.entrySet().stream().anyMatch(at -> at.getValue() < start(at.getKey()))) {
            return Role.ALONE;
        }
        boolean hasMoved = !positions.equals(ends);
        if (hasMoved) {
            while (!chunks.isEmpty()) {
                dropOldest();
            }
            ends.clear();
            ends.putAll(positions);
        }
        if (hasMoved || !reader.equals(leader)) {
            wakeAllBut(reader); // they may be out of step now
        }
        leader = reader;
        heardNanos = System.nanoTime();
        return Role.LEADER;
    }

    /** Notes where a reader is, so that an idle tail keeps no events. */
    synchronized void advance(Object reader, Map<TopicPartition, Long> positions) {
        positionsOfReaders.put(reader, positions);
        dropPassedChunks();
    }

    private void dropPassedChunks() {
        while (!chunks.isEmpty() && positionsOfReaders.size() == readers.size() && isPassed(chunks.element())) {
            dropOldest();
        }
    }

    private void dropOldest() {
        chunks.remove();
        memory.add(-chunkBytes.remove());
    }

    /** A reader that is far behind, such as one whose load is queued, will not get to the chunk before it is dropped. */
    private boolean isPassed(Chunk chunk) {
        for (Map.Entry<TopicPartition, Part> part : chunk.parts().entrySet()) {
            for (Map<TopicPartition, Long> positions : positionsOfReaders.values()) {
                long position = positions.getOrDefault(part.getKey(), 0L);
                if (position < part.getValue().to()
                        && position >= part.getValue().from() - MAX_LEAD) {
                    return false;
                }
            }
        }
        return true;
    }

    private long end(TopicPartition partition) {
        return ends.getOrDefault(partition, 0L);
    }

    private long start(TopicPartition partition) {
        for (Chunk chunk : chunks) {
            Part part = chunk.parts().get(partition);
            if (part != null) {
                return part.from();
            }
        }
        return end(partition);
    }

    synchronized void resign(Object reader) {
        if (reader.equals(leader)) {
            leader = null;
            hasBacklog = false;
            wakeAllBut(reader);
        }
    }

    private void wakeAllBut(Object reader) {
        notifyAll();
        polled.forEach((other, wake) -> {
            if (!other.equals(reader)) {
                wake.run();
            }
        });
    }

    /** A follower's pipeline waits for events, so the leader must not leave them for later. */
    synchronized void hurry() {
        Runnable wake = polled.get(leader);
        if (wake != null) {
            isHurried = true;
            wake.run();
        }
    }

    /** For the leader: whether {@link #hurry} was called since it last asked. */
    synchronized boolean takeHurry() {
        boolean was = isHurried;
        isHurried = false;
        return was;
    }

    /** The columns that any of the readers needs. */
    synchronized List<Boolean> columns() {
        if (union == null) {
            union = unionOfColumns();
        }
        return union;
    }

    private List<Boolean> unionOfColumns() {
        List<Boolean> all = new ArrayList<>();
        for (List<Boolean> needed : readers.values()) {
            for (int column = 0; column < needed.size(); column++) {
                if (column == all.size()) {
                    all.add(false);
                }
                all.set(column, all.get(column) || needed.get(column));
            }
        }
        return all;
    }

    /**
     * Appends what the leader has polled, unless it has lost the lead meanwhile.
     *
     * @param isMoreToCome whether its next poll will bring events at once; followers are then woken for several polls together
     */
    synchronized void append(
            Object reader, List<Boolean> columns, Map<TopicPartition, Part> parts, boolean isMoreToCome) {
        if (!reader.equals(leader)) {
            return;
        }
        boolean hadBacklog = hasBacklog;
        hasBacklog = isMoreToCome;
        if (!parts.isEmpty()) {
            chunks.add(new Chunk(++lastNumber, columns, parts));
            parts.forEach((partition, part) -> ends.put(partition, part.to()));
            chunkBytes.add(chunks.getLast().bytes());
            memory.add(chunkBytes.getLast());
            while (chunks.size() > MAX_CHUNKS
                    || (chunks.size() > 1 && memory.isFull() && memory.bytes() > Limits.BATCH_BYTES)) {
                dropOldest();
            }
        }
        if (hasBacklog ? lastNumber % CHUNKS_PER_WAKE_UP == 0 : hadBacklog || !parts.isEmpty()) {
            wakeAllBut(reader);
        }
    }

    synchronized boolean hasBacklog() {
        return hasBacklog;
    }

    /** The chunks after the one with this number; waits at most so long for one, and not while nobody leads. */
    @SuppressWarnings("WaitNotInLoop") // the reader asks again, after it has checked its role
    synchronized List<Chunk> after(long number, long timeoutMillis) throws InterruptedException {
        // A new leader may have dropped the chunks, so their numbers do not tell.
        if (timeoutMillis > 0 && (chunks.isEmpty() || lastNumber <= number) && leader != null) {
            wait(timeoutMillis);
        }
        List<Chunk> newer = new ArrayList<>();
        for (Chunk chunk : chunks) {
            if (chunk.number() > number) {
                newer.add(chunk);
            }
        }
        return newer;
    }

    /** As the leader has last seen it, by split. */
    Map<String, Long> lag() {
        return lag;
    }

    void setLag(Map<String, Long> newLag) {
        lag = newLag;
    }
}
