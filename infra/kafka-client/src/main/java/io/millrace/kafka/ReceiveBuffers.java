package io.millrace.kafka;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.apache.kafka.common.memory.MemoryPool;

/** The arrays that a {@link FetchClient} receives responses into. One that is not {@linkplain #reuse given back} is ordinary garbage. */
final class ReceiveBuffers implements MemoryPool {
    private static final int MIN_REUSED_BYTES = 64 << 10;

    /** One response is decoded while the next one arrives. */
    private static final int MAX_FREE = 2;

    private final ArrayDeque<byte[]> free = new ArrayDeque<>();

    @Override
    public ByteBuffer tryAllocate(int size) {
        if (size < MIN_REUSED_BYTES) {
            return ByteBuffer.allocate(size);
        }
        byte[] array = free.pollLast();
        if (array == null) {
            array = new byte[size];
        } else if (array.length < size) {
            array = new byte[Math.max(size, size + size / 8)];
        }
        return ByteBuffer.wrap(array).slice(0, size);
    }

    /** Nothing reads any part of the buffer's array any more. */
    @SuppressWarnings("ByteBufferBackingArray") // the whole array is meant
    void reuse(ByteBuffer part) {
        byte[] array = part.array();
        if (array.length >= MIN_REUSED_BYTES && free.size() < MAX_FREE) {
            free.add(array);
        }
    }

    /** Kafka's client calls it only when a connection closes. */
    @Override
    public void release(ByteBuffer buffer) {}

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
