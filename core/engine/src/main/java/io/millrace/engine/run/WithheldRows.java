package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.engine.graph.GraphNode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The changes that wait for one writer of a sink, across epochs. Those that cancel each other are dropped, so a row that was never part of the
 * query's answer does not leave. The result depends only on the batches that were added, so a replay gives the same.
 */
@NullMarked
final class WithheldRows implements AutoCloseable {
    /** With fewer updates and deletions, they are folded only at the release. */
    private static final int MIN_REVISIONS = 1 << 14;

    /** What one writer gets in an epoch, if the sink cannot take everything at once. */
    private static final long PART_BYTES = 1 << 20;

    /** An upsert can replace a row although it is marked as an insertion. */
    private final boolean areUpserts;

    private final NetChanges netChanges;
    private final BatchStore scratch;
    private final Supplier<BatchStore> stores;

    /** Released, in their final form, and not written yet. */
    private final Queue<BatchStore.Held> released = new ArrayDeque<>();

    private final BatchStore releasedStore;
    private BatchStore store;
    private BatchQueue changes;
    /** The updates and deletions since the last fold. */
    private long revisions;

    private long bytes;
    private long releasedBytes;

    /** @param scratch for what is needed only within an epoch */
    WithheldRows(GraphNode.SinkRows rows, BatchStore scratch, Supplier<BatchStore> stores) {
        this.areUpserts = !rows.hasUpdateBefore() && !rows.key().isEmpty();
        this.netChanges = new NetChanges(new GraphNode.SinkRows(rows.type(), rows.key(), false, !areUpserts));
        this.scratch = scratch;
        this.stores = stores;
        this.releasedStore = stores.get();
        this.store = stores.get();
        this.changes = new BatchQueue(store);
    }

    void add(Batch batch) {
        append(batch);
        for (int row = 0; batch.rowKinds() != null && row < batch.size(); row++) {
            revisions += batch.rowKind(row) == Batch.INSERT ? 0 : 1;
        }
        if (revisions > Math.max(MIN_REVISIONS, changes.rows() / 2)) {
            drain(this::append);
        }
    }

    private void append(Batch batch) {
        changes.accept(batch);
        bytes += batch.sizeBytes();
    }

    /** Hands over the net changes. */
    void drain(Consumer<Batch> receiver) {
        BatchQueue all = changes;
        BatchStore old = store;
        boolean hasRevisions = revisions > 0 || areUpserts;
        store = stores.get();
        changes = new BatchQueue(store);
        revisions = 0;
        bytes = 0;
        try {
            if (hasRevisions) {
                netChanges.drain(all, scratch, KeyRounds.KEYS, receiver);
            } else {
                all.drain(receiver);
            }
        } finally {
            old.close();
        }
    }

    /** Keeps rows that are part of the answer for {@link #writeReleased}. */
    void release(Batch batch) {
        released.add(releasedStore.hold(batch));
        releasedBytes += valueBytes(batch);
    }

    void writeReleased(boolean onlyPart, Consumer<Batch> writer) {
        for (long written = 0; !released.isEmpty() && (!onlyPart || written < PART_BYTES); ) {
            Batch batch = released.remove().take();
            long size = valueBytes(batch);
            written += size;
            releasedBytes -= size;
            writer.accept(batch);
        }
    }

    /** Unlike its size on the heap, this is the same for a batch that was on disk. */
    private static long valueBytes(Batch batch) {
        long sum = (long) Long.BYTES * batch.size() * (batch.columns().length + 1);
        for (Column column : batch.columns()) {
            if (column instanceof BytesColumn strings) {
                for (int row = 0; row < batch.size(); row++) {
                    sum += strings.isNull(row) ? 0 : strings.length(row);
                }
            }
        }
        return sum;
    }

    /** About what all of them would take on the heap. */
    long bytes() {
        return bytes + releasedBytes;
    }

    boolean isEmpty() {
        return changes.isEmpty() && released.isEmpty();
    }

    @Override
    public void close() {
        store.close();
        releasedStore.close();
    }
}
