package io.millrace.state;

import io.millrace.data.ObjectColumn;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Timestamps that are finer than milliseconds, without an object for each. */
final class TimestampStateColumn extends ObjectStateColumn {
    private final LongPages millis = new LongPages(0);

    /** The nanoseconds of the millisecond; -1 in a slot without a value. */
    private final IntPages nanos = new IntPages(-1);

    @Override
    public @Nullable TimestampData get(int slot) {
        int nano = nanos.get(slot);
        return nano < 0 ? null : TimestampData.fromEpochMillis(millis.get(slot), nano);
    }

    @Override
    public void set(int slot, @Nullable Object value) {
        if (value == null) {
            setNull(slot);
            return;
        }
        TimestampData timestamp = (TimestampData) value;
        millis.set(slot, timestamp.getMillisecond());
        nanos.set(slot, timestamp.getNanoOfMillisecond());
        clearNull(slot);
    }

    /** A slot that is named again soon gets the same object: the rows of a join often share theirs. */
    @Override
    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of an array are nullable
    public ObjectColumn gather(int[] slots, int count) {
        int[] rows = firstRows(slots, count);
        @Nullable Object[] gathered = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = rows[i] == i ? get(slots[i]) : gathered[rows[i]];
        }
        return new ObjectColumn(gathered, count);
    }

    @Override
    void release(int slot) {
        nanos.set(slot, -1);
    }

    /** The bytes are those of Flink's serializer. */
    @Override
    void writeValues(int slots, SlotBits absent, LogicalType type, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot++) {
            if (!absent.get(slot)) {
                out.writeInt(Long.BYTES + Integer.BYTES);
                out.writeLong(millis.get(slot));
                out.writeInt(nanos.get(slot));
            }
        }
    }

    @Override
    void resize(int slots) {
        millis.ensureCapacity(slots);
        nanos.ensureCapacity(slots);
    }

    @Override
    long valueBytes() {
        return millis.sizeBytes() + nanos.sizeBytes();
    }
}
