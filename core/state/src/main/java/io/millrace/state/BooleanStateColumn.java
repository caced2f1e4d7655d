package io.millrace.state;

import io.millrace.data.BooleanColumn;
import io.millrace.data.Column;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.types.logical.LogicalType;

/** Values of {@link BooleanColumn} by slot, a bit each. */
public final class BooleanStateColumn extends StateColumn {
    private final SlotBits values = new SlotBits();

    public boolean get(int slot) {
        return values.get(slot);
    }

    /** Sets a value; the slot is not null afterwards. */
    public void set(int slot, boolean value) {
        if (value) {
            values.on(slot);
        } else {
            values.off(slot);
        }
        clearNull(slot);
    }

    @Override
    public void set(int slot, Column from, int row) {
        if (from.isNull(row)) {
            setNull(slot);
        } else {
            set(slot, ((BooleanColumn) from).get(row));
        }
    }

    @Override
    public boolean valueEquals(int slot, Column other, int row) {
        if (isNull(slot) || other.isNull(row)) {
            return isNull(slot) && other.isNull(row);
        }
        return get(slot) == ((BooleanColumn) other).get(row);
    }

    @Override
    public BooleanColumn gather(int[] slots, int count) {
        boolean[] gathered = new boolean[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = get(slots[i]);
        }
        return new BooleanColumn(gathered, gatherNulls(slots, count), count);
    }

    @Override
    void writeValues(int slots, SlotBits absent, LogicalType type, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot++) {
            out.writeBoolean(values.get(slot) && !absent.get(slot));
        }
    }

    @Override
    void resize(int slots) {
        values.ensureCapacity(slots);
    }

    @Override
    long valueBytes() {
        return values.sizeBytes();
    }
}
