package io.millrace.state;

import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Values of {@link LongColumn} by slot. They take two or four bytes each until one needs more, which most ids and amounts never do. */
public final class LongStateColumn extends StateColumn {
    private final LongPages values = new LongPages(0);

    /** Null once they are in {@link #values}. */
    private @Nullable NarrowIntPages narrow = new NarrowIntPages();

    public long get(int slot) {
        NarrowIntPages ints = narrow;
        return ints != null ? ints.get(slot) : values.get(slot);
    }

    /** Sets a value; the slot is not null afterwards. */
    public void set(int slot, long value) {
        NarrowIntPages ints = narrow;
        if (ints != null && (int) value == value) {
            ints.set(slot, (int) value);
        } else {
            if (ints != null) {
                widen(ints);
            }
            values.set(slot, value);
        }
        clearNull(slot);
    }

    private void widen(NarrowIntPages ints) {
        narrow = null;
        values.ensureCapacity(ints.capacity());
        for (int slot = 0; slot < ints.capacity(); slot++) {
            values.set(slot, ints.get(slot));
        }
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
        long[] given = ((LongColumn) from).values();
        NarrowIntPages ints = narrow;
        if (ints != null && !ints.trySet(slots, given, rows, count)) {
            widen(ints);
        }
        if (narrow == null) {
            values.set(slots, given, rows, count);
        }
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
        if (narrow != null) {
            narrow.checkEqual(slots, wanted, count);
        } else {
            values.checkEqual(slots, wanted, count);
        }
    }

    @Override
    public LongColumn gather(int[] slots, int count) {
        return new LongColumn(
                narrow != null ? narrow.gatherLongs(slots, count) : values.gather(slots, count),
                gatherNulls(slots, count),
                count);
    }

    @Override
    void writeValues(int slots, SlotBits absent, LogicalType type, DataOutput out) throws IOException {
        if (narrow != null) {
            narrow.writeLongs(slots, absent, out);
        } else {
            values.write(slots, absent, out);
        }
    }

    @Override
    void resize(int slots) {
        if (narrow != null) {
            narrow.ensureCapacity(slots);
        } else {
            values.ensureCapacity(slots);
        }
    }

    @Override
    long valueBytes() {
        return narrow != null ? narrow.sizeBytes() : values.sizeBytes();
    }
}
