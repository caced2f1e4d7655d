package io.millrace.state;

import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.PhysicalType;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/**
 * The values of one field over the slots of a state: what {@link Column} is for a batch, but growable and written in
 * place. A slot that was never set, or whose value is null, is null. Equality is that of SQL's GROUP BY: null equals null.
 */
public abstract sealed class StateColumn
        permits BooleanStateColumn,
                IntStateColumn,
                LongStateColumn,
                FloatStateColumn,
                DoubleStateColumn,
                BytesStateColumn,
                ObjectStateColumn {
    /** How many slots {@link #firstRows} looks back for, about. */
    private static final int RECENT_SLOTS = 256;

    private final SlotBits nulls = new SlotBits();
    private int capacity;

    public static StateColumn of(LogicalType type) {
        return switch (PhysicalType.of(type)) {
            case BOOLEAN -> new BooleanStateColumn();
            case INT -> new IntStateColumn();
            case LONG -> new LongStateColumn();
            case FLOAT -> new FloatStateColumn();
            case DOUBLE -> new DoubleStateColumn();
            case BYTES -> new BytesStateColumn();
            case OBJECT ->
                type.isAnyOf(
                                LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE,
                                LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)
                        ? new TimestampStateColumn()
                        : new ObjectStateColumn(type);
        };
    }

    /** Makes the slots {@code [0, slots)} usable. */
    public final void ensureCapacity(int slots) {
        if (slots > capacity) {
            resize(slots);
            nulls.ensureCapacity(slots);
            capacity = slots;
        }
    }

    /** Number of usable slots. */
    final int capacity() {
        return capacity;
    }

    public final boolean isNull(int slot) {
        return nulls.get(slot);
    }

    public void setNull(int slot) {
        nulls.on(slot);
    }

    /** The slot's row is gone: lets go what its value holds. What is read from the slot from now on has no meaning. */
    void release(int slot) {}

    final boolean isAnyNull() {
        return nulls.isAnyOn();
    }

    final void clearNull(int slot) {
        nulls.off(slot);
    }

    final void clearNulls(int[] slots, int count) {
        for (int i = 0; nulls.isAnyOn() && i < count; i++) {
            nulls.off(slots[i]);
        }
    }

    /** The null flags of {@link #gather}; null if no slot is null. */
    final boolean @Nullable [] gatherNulls(int[] slots, int count) {
        return nulls.gather(slots, count);
    }

    /** Copies the value of a row of a column of the same physical type. */
    public abstract void set(int slot, Column from, int row);

    /** Copies the values of {@code rows[0..count)} to the slots at the same positions. */
    public void set(int[] slots, Column from, int[] rows, int count) {
        for (int i = 0; i < count; i++) {
            set(slots[i], from, rows[i]);
        }
    }

    public abstract boolean valueEquals(int slot, Column other, int row);

    /** Puts -1 in place of each slot whose value is not that of the row at the same position; for slots that are not negative. */
    void checkEqual(int[] slots, Column other, int count) {
        for (int row = 0; row < count; row++) {
            if (slots[row] >= 0 && !valueEquals(slots[row], other, row)) {
                slots[row] = -1;
            }
        }
    }

    /**
     * Writes the slots {@code [0, slots)} as {@link ColumnSerializer} writes a column of them.
     *
     * @param free those that hold nothing, and are null in what is written
     */
    final void write(int slots, SlotBits free, LogicalType type, DataOutput out) throws IOException {
        SlotBits absent = nulls.or(free, slots);
        boolean isAnyAbsent = absent.next(0) < slots;
        out.writeInt(slots);
        out.writeBoolean(isAnyAbsent);
        for (int slot = 0; isAnyAbsent && slot < slots; slot++) {
            out.writeBoolean(absent.get(slot));
        }
        writeValues(slots, absent, type, out);
    }

    /** Writes the values of the slots {@code [0, slots)}, of which some are null, in the form of {@link ColumnSerializer}. */
    abstract void writeValues(int slots, SlotBits absent, LogicalType type, DataOutput out) throws IOException;

    /**
     * Reads what {@link #write} wrote into a column that has no values yet, and enough capacity.
     *
     * @param free the slots that hold nothing; they stay unset
     */
    void read(SlotBits free, LogicalType type, DataInput in) throws IOException {
        setUsed(free, ColumnSerializer.read(type, in));
    }

    private void setUsed(SlotBits free, Column column) {
        for (int slot = 0; slot < column.size(); slot++) {
            if (!free.get(slot)) {
                set(slot, column, slot);
            }
        }
    }

    /** The values of {@code slots[0..count)} as a column. */
    public abstract Column gather(int[] slots, int count);

    /** Like {@link #gather}, but a negative slot gives null: for the missing side of an outer join. */
    public final Column gatherOrNull(int[] slots, int count) {
        int present = 0;
        for (int i = 0; i < count; i++) {
            present += slots[i] < 0 ? 0 : 1;
        }
        if (present == count) {
            return gather(slots, count);
        }
        int[] presentSlots = new int[present];
        int[] positions = new int[count];
        present = 0;
        for (int i = 0; i < count; i++) {
            positions[i] = slots[i] < 0 ? -1 : present;
            if (slots[i] >= 0) {
                presentSlots[present++] = slots[i];
            }
        }
        return gather(presentSlots, present).gatherOrNull(positions, count);
    }

    /** Appends a slot's value to a builder of the same physical type. */
    public final void appendTo(ColumnBuilder builder, int slot) {
        int[] one = {slot};
        builder.append(gather(one, 1), 0);
    }

    /** Bytes held, about. */
    public final long sizeBytes() {
        return valueBytes() + nulls.sizeBytes();
    }

    /** Makes more slots usable, at least as many as named. */
    abstract void resize(int slots);

    abstract long valueBytes();

    /** For each row the row itself, or one before with the same slot. */
    static int[] firstRows(int[] slots, int count) {
        int[] rows = new int[count];
        int[] recent = new int[Math.min(RECENT_SLOTS, 2 * Integer.highestOneBit(count))];
        for (int i = 0; i < count; i++) {
            int hash = slots[i] & (recent.length - 1);
            int row = recent[hash];
            if (slots[row] != slots[i]) {
                row = i;
                recent[hash] = i;
            }
            rows[i] = row;
        }
        return rows;
    }
}
