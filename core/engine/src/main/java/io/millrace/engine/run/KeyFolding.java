package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.engine.graph.GraphNode;
import io.millrace.operators.SortOrder;
import io.millrace.operators.UpdatePairs;
import io.millrace.state.KeyTable;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Gives each key of a sink one change, in place of retractions and additions. Equal rows cancel each other, and of the rest the last one stays. */
final class KeyFolding {
    private final NetChanges ofRows;
    private final NetChanges ofKeys;
    private final int[] key;
    private final List<LogicalType> keyTypes;

    /** Otherwise {@link UpdatePairs} cannot tell that an update changes nothing. */
    private final boolean hasOnlyScalars;

    private KeyFolding(GraphNode.SinkRows rows) {
        this.ofRows = new NetChanges(rows);
        this.ofKeys = new NetChanges(new GraphNode.SinkRows(rows.type(), rows.key(), false));
        this.key = rows.key().stream().mapToInt(rows.type()::getFieldIndex).toArray();
        this.keyTypes = IntStream.of(key).mapToObj(rows.type()::getTypeAt).toList();
        this.hasOnlyScalars = rows.type().getChildren().stream().allMatch(SortOrder::canSort);
    }

    /** Null if the sink needs no folding, or allows none. */
    static @Nullable KeyFolding of(GraphNode.SinkRows rows) {
        return rows.takesNetChanges() && rows.hasUpdateBefore() && !rows.key().isEmpty() ? new KeyFolding(rows) : null;
    }

    /** Empties the queue, whose batches have passed {@link UpdatePairs#withoutUnchanged}. */
    void drain(BatchQueue changes, BatchStore store, Consumer<Batch> receiver) {
        BatchQueue repeated = hasOnlyScalars && changes.rows() <= KeyRounds.KEYS
                ? passSingleChanges(changes, store, receiver)
                : changes;
        BatchQueue remaining = new BatchQueue(store);
        ofRows.drain(repeated, store, KeyRounds.KEYS, remaining);
        ofKeys.drain(remaining, store, KeyRounds.KEYS, receiver);
    }

    /** Most keys change once, and their rows need not be compared. Returns the changes of the other keys. */
    private BatchQueue passSingleChanges(BatchQueue changes, BatchStore store, Consumer<Batch> receiver) {
        KeyTable keys = new KeyTable(keyTypes);
        Queue<int[]> slotsOfBatches = new ArrayDeque<>();
        int[] changeCounts = new int[Math.toIntExact(changes.rows())];
        for (int index = 0; index < changes.batchCount(); index++) {
            Batch batch = changes.get(index);
            int[] slots = new int[batch.size()];
            keys.findOrInsert(batch, key, slots);
            for (int row = 0; row < slots.length; row++) {
                changeCounts[slots[row]] += beginsUpdate(batch, slots, row) ? 0 : 1;
            }
            slotsOfBatches.add(slots);
        }
        BatchQueue repeated = new BatchQueue(store);
        changes.drain(batch -> {
            int[] slots = slotsOfBatches.remove();
            int[] single = new int[slots.length];
            int[] others = new int[slots.length];
            int singleCount = 0;
            int otherCount = 0;
            for (int row = 0; row < slots.length; row++) {
                if (changeCounts[slots[row]] > 1) {
                    others[otherCount++] = row;
                } else if (!beginsUpdate(batch, slots, row)) {
                    single[singleCount++] = row;
                }
            }
            pass(batch, single, singleCount, receiver);
            pass(batch, others, otherCount, repeated);
        });
        return repeated;
    }

    private static boolean beginsUpdate(Batch batch, int[] slots, int row) {
        return UpdatePairs.beginsAt(batch, row) && slots[row] == slots[row + 1];
    }

    private static void pass(Batch batch, int[] rows, int count, Consumer<Batch> receiver) {
        if (count > 0) {
            receiver.accept(count == batch.size() ? batch : batch.gather(rows, count));
        }
    }
}
