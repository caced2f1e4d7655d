package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.engine.graph.GraphNode;
import io.millrace.state.KeyTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;

/** Collects what one task has for a table with a key until a checkpoint, and keeps only the last change of each key. */
final class LastChanges {
    private final int[] keyColumns;
    private final List<LogicalType> keyTypes;
    private final long maxBytes;
    private List<Change> changes = new ArrayList<>();
    private long bytes;

    record Change(long epoch, Batch batch) {}

    LastChanges(GraphNode.SinkRows rows, long maxBytes) {
        this.keyColumns =
                rows.key().stream().mapToInt(rows.type()::getFieldIndex).toArray();
        this.keyTypes =
                IntStream.of(keyColumns).mapToObj(rows.type()::getTypeAt).toList();
        this.maxBytes = maxBytes;
    }

    /** Returns false if the changes take too much memory, and have to be {@linkplain #take taken} now. */
    boolean add(long epoch, Batch batch) {
        changes.add(new Change(epoch, batch));
        bytes += batch.sizeBytes();
        if (bytes <= maxBytes) {
            return true;
        }
        fold();
        return bytes <= maxBytes / 2;
    }

    /** In their order; it is empty afterwards. */
    List<Change> take() {
        fold();
        List<Change> taken = changes;
        changes = new ArrayList<>();
        bytes = 0;
        return taken;
    }

    private void fold() {
        KeyTable keys = new KeyTable(keyTypes);
        BitSet seen = new BitSet();
        List<Change> kept = new ArrayList<>();
        bytes = 0;
        for (int index = changes.size() - 1; index >= 0; index--) {
            Batch batch = changes.get(index).batch();
            int[] rows = lastRows(batch, keys, seen);
            if (rows.length > 0) {
                Batch last = batch.gather(rows, rows.length);
                kept.add(new Change(changes.get(index).epoch(), last));
                bytes += last.sizeBytes();
            }
        }
        Collections.reverse(kept);
        changes = kept;
    }

    /** The rows whose keys have no later change, in ascending order. */
    private int[] lastRows(Batch batch, KeyTable keys, BitSet seen) {
        int[] slots = new int[batch.size()];
        keys.findOrInsert(batch, keyColumns, slots);
        int[] rows = new int[slots.length];
        int first = rows.length;
        for (int row = slots.length - 1; row >= 0; row--) {
            if (!seen.get(slots[row])) {
                seen.set(slots[row]);
                rows[--first] = row;
            }
        }
        return Arrays.copyOfRange(rows, first, rows.length);
    }
}
