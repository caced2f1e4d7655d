package io.millrace.engine.run;

import io.millrace.data.Batch;
import java.util.AbstractList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the released rows that journals still have to get. They outlast their epoch, and those of a first load can exceed the heap. Thread-safe.
 */
@NullMarked
final class KeptRows implements AutoCloseable {
    private final Supplier<BatchStore> stores;

    /** Of the epochs that have not been delivered. */
    private final Set<BatchStore> open = new HashSet<>();

    private @Nullable BatchStore current;

    /** @param stores makes one that holds batches across epochs */
    KeptRows(Supplier<BatchStore> stores) {
        this.stores = stores;
    }

    BatchStore.Held hold(Batch batch) {
        return current().hold(batch);
    }

    private synchronized BatchStore current() {
        BatchStore store = current == null ? stores.get() : current;
        current = store;
        open.add(store);
        return store;
    }

    /** Returns what frees the rows so far. */
    synchronized Runnable endEpoch() {
        BatchStore store = current;
        current = null;
        return store == null ? () -> {} : () -> free(store);
    }

    private synchronized void free(BatchStore store) {
        if (open.remove(store)) {
            store.close();
        }
    }

    /** A view that reads a batch whenever it is asked for it. */
    static List<Batch> read(List<BatchStore.Held> batches) {
        return new AbstractList<>() {
            @Override
            public Batch get(int index) {
                return batches.get(index).get();
            }

            @Override
            public int size() {
                return batches.size();
            }
        };
    }

    @Override
    public synchronized void close() {
        List.copyOf(open).forEach(this::free);
    }
}
