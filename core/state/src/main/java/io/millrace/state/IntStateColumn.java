package io.millrace.state;

import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.types.logical.LogicalType;

/** Values of {@link IntColumn} by slot. */
public final class IntStateColumn extends StateColumn {
    private final NarrowIntPages values = new NarrowIntPages();

    public int get(int slot) {
        return values.get(slot);
    }

    /** Sets a value; the slot is not null afterwards. */
    public void set(int slot, int value) {
        values.set(slot, value);
        clearNull(slot);
    }

    @Override
    public void set(int slot, Column from, int row) {
        if (from.isNull(row)) {
            setNull(slot);
        } else {
            set(slot, ((IntColumn) from).get(row));
        }
    }

    @Override
    public void set(int[] slots, Column from, int[] rows, int count) {
        if (from.nulls() != null) {
            super.set(slots, from, rows, count);
            return;
        }
        values.set(slots, ((IntColumn) from).values(), rows, count);
        clearNulls(slots, count);
    }

    @Override
    public boolean valueEquals(int slot, Column other, int row) {
        if (isNull(slot) || other.isNull(row)) {
            return isNull(slot) && other.isNull(row);
        }
        return get(slot) == ((IntColumn) other).get(row);
    }

    @Override
    void checkEqual(int[] slots, Column other, int count) {
        if (isAnyNull() || other.nulls() != null) {
            super.checkEqual(slots, other, count);
            return;
        }
        int[] wanted = ((IntColumn) other).values();
        for (int row = 0; row < count; row++) {
            if (slots[row] >= 0 && values.get(slots[row]) != wanted[row]) {
                slots[row] = -1;
            }
        }
    }

    @Override
    public IntColumn gather(int[] slots, int count) {
        return new IntColumn(values.gather(slots, count), gatherNulls(slots, count), count);
    }

    @Override
    void writeValues(int slots, SlotBits absent, LogicalType type, DataOutput out) throws IOException {
        values.write(slots, absent, out);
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
