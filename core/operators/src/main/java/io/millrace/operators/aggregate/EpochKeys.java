package io.millrace.operators.aggregate;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.operators.SlotArrays;
import io.millrace.state.KeyTable;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;

/** The keys of one epoch in the order in which it brought them, numbered by slots. Forgotten when the epoch ends. */
public final class EpochKeys {
    private static final int SMALL_EPOCH_DIVISOR = 16;

    private final KeyTable keys;
    private int[] slots = {};
    private int[] order = {};
    private int count;

    public EpochKeys(List<LogicalType> types) {
        this.keys = new KeyTable(types);
    }

    /** The slot of each row's key; valid until the next call. */
    public int[] find(Batch batch, int[] columns) {
        slots = SlotArrays.scratch(slots, batch.size());
        keys.findOrInsert(batch, columns, slots);
        int newCount = keys.newSlotCount();
        order = SlotArrays.grow(order, count + newCount, 0);
        System.arraycopy(keys.newSlots(), 0, order, count, newCount);
        count += newCount;
        return slots;
    }

    /** All slots are below. */
    public int slotLimit() {
        return keys.slotLimit();
    }

    /** How many keys there are. */
    public int count() {
        return count;
    }

    /** The slots of all keys in order, in {@code [0, count)}. */
    public int[] order() {
        return order;
    }

    /** The columns of all keys in order. */
    public Column[] columns() {
        return keys.gatherKeys(order, count);
    }

    /** The columns of all keys in order, with others behind them. */
    public Column[] columnsWith(Column[] others) {
        Column[] keyColumns = columns();
        Column[] columns = Arrays.copyOf(keyColumns, keyColumns.length + others.length);
        System.arraycopy(others, 0, columns, keyColumns.length, others.length);
        return columns;
    }

    /** A small epoch does not pay for the size that a large one has given the table. */
    public void clear() {
        if (count < keys.slotLimit() / SMALL_EPOCH_DIVISOR) {
            for (int i = 0; i < count; i++) {
                keys.remove(order[i]);
            }
        } else {
            keys.clear();
        }
        count = 0;
    }
}
