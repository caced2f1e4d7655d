package io.millrace.state;

import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.types.logical.LogicalType;

/** Values of {@link LongColumn} by slot. */
public final class LongStateColumn extends StateColumn {
    private final LongPages values = new LongPages(0);

    public long get(int slot) {
        return values.get(slot);
    }

    /** Sets a value; the slot is not null afterwards. */
    public void set(int slot, long value) {
        values.set(slot, value);
        clearNull(slot);
    }

    @Override
    public void set(int slot, Column from, int row) {
        if (from.isNull(row)) {
            setNull(slot);
        } else {
            set(slot, ((LongColumn) from).get(row));
        }
    }

    @Override
    public void set(int[] slots, Column from, int[] rows, int count) {
        if (from.nulls() != null) {
            super.set(slots, from, rows, count);
            return;
        }
        values.set(slots, ((LongColumn) from).values(), rows, count);
        clearNulls(slots, count);
    }

    @Override
    public boolean valueEquals(int slot, Column other, int row) {
        if (isNull(slot) || other.isNull(row)) {
            return isNull(slot) && other.isNull(row);
        }
        return get(slot) == ((LongColumn) other).get(row);
    }

    @Override
    void checkEqual(int[] slots, Column other, int count) {
        if (isAnyNull() || other.nulls() != null) {
            super.checkEqual(slots, other, count);
            return;
        }
        long[] wanted = ((LongColumn) other).values();
        for (int row = 0; row < count; row++) {
            if (slots[row] >= 0 && values.get(slots[row]) != wanted[row]) {
                slots[row] = -1;
            }
        }
    }

    @Override
    public LongColumn gather(int[] slots, int count) {
        return new LongColumn(values.gather(slots, count), gatherNulls(slots, count), count);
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
