package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.operators.SlotArrays;
import io.millrace.state.KeyTable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Leaves out of an epoch's changes the rows that existed only within it. A join reads one input after the other, and so can emit a row and
 * retract it again although both inputs changed together.
 */
final class NetChanges {
    private final int[] columns;

    /** Where the same columns are in {@link #keysWithPositions}. */
    private final int[] leading;

    private final List<LogicalType> types;
    private final boolean isUpsert;

    NetChanges(GraphNode.SinkRows rows) {
        this.isUpsert = !rows.hasUpdateBefore();
        this.columns = isUpsert
                ? rows.key().stream().mapToInt(rows.type()::getFieldIndex).toArray()
                : IntStream.range(0, rows.type().getFieldCount()).toArray();
        this.leading = IntStream.range(0, columns.length).toArray();
        this.types = IntStream.of(columns).mapToObj(rows.type()::getTypeAt).toList();
    }

    /** Whether a sink can get such rows. Operators with one input emit only net changes themselves. */
    static boolean areNeeded(Graph graph, GraphNode.SinkNode sink) {
        return !sink.rows().isInsertOnly()
                && (sink.rows().hasUpdateBefore() || !sink.rows().key().isEmpty())
                && graph.upstream(sink.index(), edge -> true).stream()
                        .anyMatch(node -> graph.nodes().get(node) instanceof GraphNode.OperatorNode operator
                                && operator.inputCount() > 1);
    }

    /**
     * Hands over the rows that remain, in their order and with their kinds, and empties the queue.
     *
     * @param maxKeys about how many keys are in memory at a time; a power of two
     */
    void drain(BatchQueue changes, BatchStore store, int maxKeys, Consumer<Batch> receiver) {
        Folding folding = new Folding(store, changes.batchCount());
        Consumer<Consumer<Batch>> keys = each -> {
            for (int index = 0; index < changes.batchCount(); index++) {
                each.accept(keysWithPositions(changes.get(index), index));
            }
        };
        if (changes.rows() <= maxKeys) {
            keys.accept(folding::count);
        } else {
            new KeyRounds(store, maxKeys, folding::decide)
                    .run(List.of(new KeyRounds.Input(new Routing.ByKey(leading), keys, folding::count)));
        }
        folding.decide();
        changes.drain(batch -> folding.passOn(batch, receiver));
    }

    /** The key columns, and then the number of the batch in the upper half of a long and that of the row in the lower. */
    private Batch keysWithPositions(Batch batch, int index) {
        Column[] keys = new Column[columns.length + 1];
        for (int i = 0; i < columns.length; i++) {
            keys[i] = batch.column(columns[i]);
        }
        long[] positions = new long[batch.size()];
        for (int row = 0; row < positions.length; row++) {
            positions[row] = (long) index << 32 | row;
        }
        keys[columns.length] = new LongColumn(positions, null, positions.length);
        return batch.withColumns(keys);
    }

    /** The changes of one writer in one epoch. It counts the rows of some keys, decides about them, and goes on with the next keys. */
    private final class Folding {
        /** By batch, the rows that do not remain; null if all do. */
        private final @Nullable BitSet[] dropped;

        /** For each row that was counted, its slot and its position. */
        private final BatchQueue counted;

        private @Nullable KeyTable keys;
        private int[] additions = {};
        private int[] retractions = {};
        private int passedBatches;

        Folding(BatchStore store, int batches) {
            this.dropped = new BitSet[batches];
            this.counted = new BatchQueue(store);
        }

        void count(Batch batch) {
            KeyTable table = keys == null ? new KeyTable(types) : keys;
            keys = table;
            int[] slots = new int[batch.size()];
            table.findOrInsert(batch, leading, slots);
            additions = SlotArrays.grow(additions, table.slotLimit(), 0);
            retractions = SlotArrays.grow(retractions, table.slotLimit(), 0);
            for (int row = 0; row < slots.length; row++) {
                (Batch.isAddition(batch.rowKind(row)) ? additions : retractions)[slots[row]]++;
            }
            counted.accept(batch.withColumns(new IntColumn(slots, null, slots.length), batch.column(leading.length)));
        }

        /** All rows of the keys that were counted have been counted. */
        void decide() {
            if (keys == null || keys.size() == counted.rows()) {
                counted.clear();
            } else {
                int[] net = new int[keys.slotLimit()];
                Arrays.setAll(net, slot -> additions[slot] - retractions[slot]);
                counted.drain(batch -> decide(batch, net));
            }
            keys = null;
            additions = new int[0];
            retractions = new int[0];
        }

        private void decide(Batch batch, int[] net) {
            int[] slots = ((IntColumn) batch.column(0)).values();
            long[] positions = ((LongColumn) batch.column(1)).values();
            for (int row = 0; row < batch.size(); row++) {
                int slot = slots[row];
                boolean isAddition = Batch.isAddition(batch.rowKind(row));
                (isAddition ? additions : retractions)[slot]--;
                // Of a key, the last change. Of equal rows, the first retractions or the last additions.
                if (isUpsert
                        ? additions[slot] + retractions[slot] == 0
                        : isAddition ? additions[slot] < net[slot] : net[slot] < 0) {
                    net[slot] += isAddition ? 0 : 1;
                } else {
                    drop((int) (positions[row] >>> 32), (int) positions[row]);
                }
            }
        }

        private void drop(int batch, int row) {
            BitSet rows = dropped[batch];
            if (rows == null) {
                rows = new BitSet();
                dropped[batch] = rows;
            }
            rows.set(row);
        }

        /** Takes the original batches in their order. */
        void passOn(Batch batch, Consumer<Batch> receiver) {
            BitSet rows = dropped[passedBatches++];
            if (rows == null) {
                receiver.accept(batch);
                return;
            }
            int[] kept = new int[batch.size()];
            int count = 0;
            for (int row = rows.nextClearBit(0); row < kept.length; row = rows.nextClearBit(row + 1)) {
                kept[count++] = row;
            }
            if (count > 0) {
                receiver.accept(batch.gather(kept, count));
            }
        }
    }
}
