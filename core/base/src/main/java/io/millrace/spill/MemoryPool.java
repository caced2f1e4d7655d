package io.millrace.spill;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Adds up one kind of short-lived bytes over all pipelines of a process. It never blocks: an owner asks whether the pool {@linkplain Lease#isFull is
 * full} before it takes more, and then spills, or waits for its <em>own</em> bytes to be freed. So owners cannot deadlock. Thread-safe.
 */
@NullMarked
public final class MemoryPool {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** Decoded input that no epoch has taken yet. */
    public static final MemoryPool READ_AHEAD = new MemoryPool(HEAP_BYTES / 24);

    /** Events that one reader of a topic has decoded, and keeps for the others. */
    public static final MemoryPool SHARED_EVENTS = new MemoryPool(HEAP_BYTES / 64);

    /** The output and the input of epochs that wait for sinks. */
    public static final MemoryPool OUTPUT = new MemoryPool(HEAP_BYTES / 16);

    /** Copies of state that wait for the disk. */
    public static final MemoryPool SNAPSHOTS = new MemoryPool(HEAP_BYTES / 64);

    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public MemoryPool(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** What the pools of the process hold. */
    static long bytesOfProcess() {
        return READ_AHEAD.usedBytes() + SHARED_EVENTS.usedBytes() + OUTPUT.usedBytes() + SNAPSHOTS.usedBytes();
    }

    long usedBytes() {
        return usedBytes.get();
    }

    public long limitBytes() {
        return limitBytes;
    }

    public Lease lease() {
        return new Lease();
    }

    /** What one owner holds. Closing it returns all of that, and later changes count for nothing. */
    public final class Lease implements AutoCloseable {
        private long bytes;
        private boolean isClosed;

        private Lease() {}

        /** @param moreBytes negative to return some */
        public synchronized void add(long moreBytes) {
            if (!isClosed) {
                bytes += moreBytes;
                usedBytes.addAndGet(moreBytes);
            }
        }

        public synchronized long bytes() {
            return bytes;
        }

        /** Whether all owners together hold more than the limit. */
        public boolean isFull() {
            return usedBytes.get() > limitBytes;
        }

        @Override
        public synchronized void close() {
            add(-bytes);
            isClosed = true;
        }
    }
}
