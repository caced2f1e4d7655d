package io.millrace.state;

import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.types.logical.LogicalType;

/** Values of {@link DoubleColumn} by slot, as their bits. */
public final class DoubleStateColumn extends StateColumn {
    private final LongPages values = new LongPages(0);

    public double get(int slot) {
        return Double.longBitsToDouble(values.get(slot));
    }

    /** Sets a value; the slot is not null afterwards. */
    public void set(int slot, double value) {
        values.set(slot, Double.doubleToRawLongBits(value));
        clearNull(slot);
    }

    @Override
    public void set(int slot, Column from, int row) {
        if (from.isNull(row)) {
            setNull(slot);
        } else {
            set(slot, ((DoubleColumn) from).get(row));
        }
    }

    @Override
    public boolean valueEquals(int slot, Column other, int row) {
        if (isNull(slot) || other.isNull(row)) {
            return isNull(slot) && other.isNull(row);
        }
        return Double.doubleToLongBits(get(slot)) == Double.doubleToLongBits(((DoubleColumn) other).get(row));
    }

    @Override
    public DoubleColumn gather(int[] slots, int count) {
        double[] gathered = new double[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = get(slots[i]);
        }
        return new DoubleColumn(gathered, gatherNulls(slots, count), count);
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
