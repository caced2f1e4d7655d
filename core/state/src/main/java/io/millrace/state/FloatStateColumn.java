package io.millrace.state;

import io.millrace.data.Column;
import io.millrace.data.FloatColumn;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.types.logical.LogicalType;

/** Values of {@link FloatColumn} by slot, as their bits. */
public final class FloatStateColumn extends StateColumn {
    private final IntPages values = new IntPages(0);

    public float get(int slot) {
        return Float.intBitsToFloat(values.get(slot));
    }

    /** Sets a value; the slot is not null afterwards. */
    public void set(int slot, float value) {
        values.set(slot, Float.floatToRawIntBits(value));
        clearNull(slot);
    }

    @Override
    public void set(int slot, Column from, int row) {
        if (from.isNull(row)) {
            setNull(slot);
        } else {
            set(slot, ((FloatColumn) from).get(row));
        }
    }

    @Override
    public boolean valueEquals(int slot, Column other, int row) {
        if (isNull(slot) || other.isNull(row)) {
            return isNull(slot) && other.isNull(row);
        }
        return Float.floatToIntBits(get(slot)) == Float.floatToIntBits(((FloatColumn) other).get(row));
    }

    @Override
    public FloatColumn gather(int[] slots, int count) {
        float[] gathered = new float[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = get(slots[i]);
        }
        return new FloatColumn(gathered, gatherNulls(slots, count), count);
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
