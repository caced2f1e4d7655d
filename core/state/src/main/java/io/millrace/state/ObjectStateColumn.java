package io.millrace.state;

import io.millrace.data.Column;
import io.millrace.data.ObjectColumn;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Values of {@link ObjectColumn} by slot. */
public sealed class ObjectStateColumn extends StateColumn permits TimestampStateColumn {
    private final @Nullable LogicalType type;
    private @Nullable Object[] values = {};

    /** Values of any class, equal as they say. */
    public ObjectStateColumn() {
        this.type = null;
    }

    /** Values of a type, equal whatever class they are of. */
    ObjectStateColumn(LogicalType type) {
        this.type = type;
    }

    public @Nullable Object get(int slot) {
        return isNull(slot) ? null : values[slot];
    }

    public void set(int slot, @Nullable Object value) {
        values[slot] = value;
        if (value == null) {
            setNull(slot);
        } else {
            clearNull(slot);
        }
    }

    @Override
    public void setNull(int slot) {
        release(slot);
        super.setNull(slot);
    }

    @Override
    void release(int slot) {
        values[slot] = null;
    }

    @Override
    public void set(int slot, Column from, int row) {
        set(slot, ((ObjectColumn) from).get(row));
    }

    @Override
    public boolean valueEquals(int slot, Column other, int row) {
        Object value = get(slot);
        Object otherValue = ((ObjectColumn) other).get(row);
        return type == null ? Objects.equals(value, otherValue) : StructuredValues.equal(value, otherValue, type);
    }

    @Override
    public ObjectColumn gather(int[] slots, int count) {
        @Nullable Object[] gathered = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = get(slots[i]);
        }
        return new ObjectColumn(gathered, count);
    }

    @Override
    void writeValues(int slots, SlotBits absent, LogicalType writtenType, DataOutput out) throws IOException {
        @Nullable Object[] present = Arrays.copyOf(values, slots);
        for (int slot = absent.next(0); slot < slots; slot = absent.next(slot + 1)) {
            present[slot] = null;
        }
        ColumnSerializer.writeObjects(new ObjectColumn(present, slots), writtenType, out);
    }

    @Override
    void resize(int slots) {
        if (slots > values.length) {
            values = Arrays.copyOf(values, Math.max(slots, Math.max(16, values.length + (values.length >> 1))));
        }
    }

    @Override
    long valueBytes() {
        return HeapSize.ofArray(values);
    }
}
