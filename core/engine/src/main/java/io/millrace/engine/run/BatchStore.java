package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.BatchPacker;
import io.millrace.data.BatchUnpacker;
import io.millrace.spill.MemoryPool;
import io.millrace.spill.ScratchFile;
import io.millrace.spill.SpillFolder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds the batches that wait within one epoch of a dataflow: on the heap while their pool has room, and in a temporary file beyond it. Thread-safe.
 *
 * <p>Which batches go to disk depends on the heap and on the timing of the workers, so nothing else may depend on it. A batch comes back
 * with the same rows, and ends where it ended.
 */
final class BatchStore {
    private static final int GUARANTEED_DIVISOR = 64;

    private final ScratchFile file;
    private final AtomicLong diskBytes = new AtomicLong();

    private final boolean isLasting;
    private MemoryPool.Lease heap;

    /** What stays on the heap even while others have filled the pool, so that a small epoch needs no file. */
    private long guaranteedBytes;

    BatchStore(SpillFolder folder, MemoryPool pool) {
        this(folder, pool, false);
    }

    /** @param isLasting whether it holds batches across epochs; it then leaves most of the pool to others */
    BatchStore(SpillFolder folder, MemoryPool pool, boolean isLasting) {
        this.isLasting = isLasting;
        this.file = new ScratchFile(folder);
        this.heap = pool.lease();
        this.guaranteedBytes = pool.limitBytes() / GUARANTEED_DIVISOR;
    }

    /** Before the first batch. */
    void use(MemoryPool pool) {
        heap = pool.lease();
        guaranteedBytes = pool.limitBytes() / GUARANTEED_DIVISOR;
    }

    /** A batch that waits. Used by one thread at a time, and only until the epoch ends. */
    interface Held {
        int rows();

        /** May read it from disk. */
        Batch get();

        /** The last {@link #get}, which frees its memory. */
        default Batch take() {
            return get();
        }

        /** Frees its memory without reading it. */
        default void discard() {}
    }

    /** For a batch that its owner keeps on the heap anyway. */
    record Borrowed(Batch get) implements Held {
        @Override
        public int rows() {
            return get.size();
        }
    }

    private record OnDisk(int rows, ScratchFile.Block block, List<Object> references) implements Held {
        @Override
        public Batch get() {
            return BatchUnpacker.unpack(block.read(), references);
        }
    }

    private final class OnHeap implements Held {
        private final int rows;
        private @Nullable Batch batch;

        OnHeap(Batch batch) {
            this.rows = batch.size();
            this.batch = batch;
        }

        @Override
        public int rows() {
            return rows;
        }

        @Override
        public Batch get() {
            return Objects.requireNonNull(batch, "the batch was taken");
        }

        @Override
        public Batch take() {
            Batch taken = get();
            discard();
            return taken;
        }

        @Override
        public void discard() {
            heap.add(-get().sizeBytes());
            batch = null;
        }
    }

    /** Waits if the batch has to go to a disk that is full. */
    Held hold(Batch batch) {
        long bytes = batch.sizeBytes();
        heap.add(bytes);
        if (isLasting ? staysOnHeap() : heap.bytes() <= guaranteedBytes || !heap.isFull()) {
            return new OnHeap(batch);
        }
        heap.add(-bytes);
        BatchPacker packed = new BatchPacker(batch);
        diskBytes.addAndGet(packed.length());
        return new OnDisk(batch.size(), file.write(packed.bytes(), packed.length()), packed.references());
    }

    private boolean staysOnHeap() {
        return heap.bytes() <= (heap.isFull() ? guaranteedBytes / GUARANTEED_DIVISOR : guaranteedBytes);
    }

    /** Deletes the file, when the epoch has ended or failed. */
    void endEpoch() {
        if (diskBytes.get() > 0) {
            diskBytes.set(0);
            file.clear();
        }
    }

    long diskBytes() {
        return diskBytes.get();
    }

    void close() {
        endEpoch();
        heap.close();
    }
}
