package io.millrace.engine.run;

import io.millrace.data.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Batches that wait in a {@link BatchStore}, in the order in which they were accepted. Used by one thread at a time. */
final class BatchQueue implements Consumer<Batch> {
    private final BatchStore store;
    private final List<BatchStore.Held> batches = new ArrayList<>();
    private long rows;

    BatchQueue(BatchStore store) {
        this.store = store;
    }

    @Override
    public void accept(Batch batch) {
        add(store.hold(batch));
    }

    void add(BatchStore.Held batch) {
        batches.add(batch);
        rows += batch.rows();
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    long rows() {
        return rows;
    }

    int batchCount() {
        return batches.size();
    }

    /** Reads a batch, and keeps it. */
    Batch get(int index) {
        return batches.get(index).get();
    }

    /** Hands over one batch at a time, and is empty. */
    void drain(Consumer<Batch> receiver) {
        for (int i = 0; i < batches.size(); i++) {
            receiver.accept(batches.get(i).take());
        }
        batches.clear();
        rows = 0;
    }

    void clear() {
        batches.forEach(BatchStore.Held::discard);
        batches.clear();
        rows = 0;
    }
}
