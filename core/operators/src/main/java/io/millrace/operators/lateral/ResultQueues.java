package io.millrace.operators.lateral;

import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** For each slot, encoded results in the order in which they were added. */
final class ResultQueues {
    /** The heap that a result takes besides its bytes, if it has a queue of its own. */
    private static final int OVERHEAD_BYTES = 72;

    private final List<@Nullable ArrayDeque<byte[]>> queues = new ArrayList<>();
    private long sizeBytes;

    int size(int slot) {
        ArrayDeque<byte[]> queue = slot < queues.size() ? queues.get(slot) : null;
        return queue == null ? 0 : queue.size();
    }

    void add(int slot, byte[] result) {
        while (queues.size() <= slot) {
            queues.add(null);
        }
        if (size(slot) == 0) {
            queues.set(slot, new ArrayDeque<>(1));
        }
        queue(slot).add(result);
        sizeBytes += OVERHEAD_BYTES + result.length;
    }

    byte[] removeOldest(int slot) {
        byte[] result = queue(slot).remove();
        if (size(slot) == 0) {
            queues.set(slot, null);
        }
        sizeBytes -= OVERHEAD_BYTES + result.length;
        return result;
    }

    void clear(int slot) {
        while (size(slot) > 0) {
            removeOldest(slot);
        }
    }

    /** Bytes: the number of results, then each behind its length. */
    void write(int slot, RecordWriter out) {
        out.writeCount(size(slot));
        if (size(slot) > 0) {
            queue(slot).forEach(out::writeBytes);
        }
    }

    void read(int slot, RecordReader in) {
        for (int left = in.readSize(); left > 0; left--) {
            add(slot, in.readBytes());
        }
    }

    long sizeBytes() {
        return sizeBytes + (long) queues.size() * Long.BYTES;
    }

    private ArrayDeque<byte[]> queue(int slot) {
        return Objects.requireNonNull(queues.get(slot));
    }
}
