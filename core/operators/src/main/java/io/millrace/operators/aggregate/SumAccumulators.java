package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColumnSerializer;
import io.millrace.state.RowCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * What {@code SUM}, {@code $SUM0} and {@code AVG} have in common: number of values, nulls, the layout of accumulators.
 *
 * <p>The accumulator column has the type that Flink gives it, which cannot hold every sum. What it lacks is the {@linkplain #remainder remainder},
 * which is stored and sent beside it.
 */
abstract class SumAccumulators extends Accumulators {
    final SumMode mode;

    final GroupWords groups;

    /** The word with the number of values. Where a sum is merged of which the number is not known, it counts as one. */
    final int countWord;

    /** By slot, the part of a sum that the subclass's primitives cannot hold; grows only when there is one. */
    private @Nullable ExactSum[] excesses = {};

    private long excessBytes;

    SumAccumulators(GroupWords groups, SumMode mode, LogicalType sumType) {
        super(mode.hasCountColumn() ? new LogicalType[] {sumType, new BigIntType()} : new LogicalType[] {sumType});
        this.mode = mode;
        this.groups = groups;
        this.countWord = groups.reserve(1);
    }

    /** Adds the sums of another instance, leaving out nulls; the number of values is not its business. */
    abstract void addSums(Column sums, int[] slots, int count);

    abstract void addSumSlots(int[] from, int[] to, int count);

    /** The sums, of the type of the accumulator; null where {@code nulls} says so. */
    abstract Column sums(int[] slots, int count, boolean @Nullable [] nulls);

    /** The sums as results. */
    Column totals(int[] slots, int count, boolean @Nullable [] nulls) {
        return sums(slots, count, nulls);
    }

    abstract Column averages(int[] slots, int count, boolean @Nullable [] nulls);

    /** The difference between a sum and its value in {@link #sums}. */
    ExactSum remainder(int slot) {
        return ExactSum.ZERO;
    }

    /** Adds what {@link #remainder} gave, or the excess of another slot. */
    abstract void addRemainder(int slot, ExactSum remainder);

    final boolean hasExcess(int slot) {
        return slot < excesses.length && excesses[slot] != null;
    }

    final ExactSum excess(int slot) {
        ExactSum excess = slot < excesses.length ? excesses[slot] : null;
        return excess == null ? ExactSum.ZERO : excess;
    }

    final void setExcess(int slot, ExactSum excess) {
        if (hasExcess(slot)) {
            excessBytes -= excess(slot).sizeBytes();
            excesses[slot] = null;
        }
        if (!excess.isZero()) {
            if (slot >= excesses.length) {
                excesses = Arrays.copyOf(excesses, Math.max(slot + 1, 2 * excesses.length));
            }
            excesses[slot] = excess;
            excessBytes += excess.sizeBytes();
        }
    }

    @Override
    void reset(int slot) {
        groups.set(slot, countWord, 0);
        if (hasExcess(slot)) {
            setExcess(slot, ExactSum.ZERO);
        }
    }

    @Override
    final void merge(Column[] accumulators, int[] slots, int count) {
        Column sums = accumulators[0];
        addSums(sums, slots, count);
        if (mode.hasCountColumn()) {
            long[] others = ((LongColumn) accumulators[1]).values();
            for (int i = 0; i < count; i++) {
                groups.add(slots[i], countWord, others[i]);
            }
        } else {
            for (int i = 0; i < count; i++) {
                groups.add(slots[i], countWord, sums.isNull(i) ? 0 : 1);
            }
        }
    }

    @Override
    final void mergeSlots(int[] from, int[] to, int count) {
        addSumSlots(from, to, count);
        for (int i = 0; i < count; i++) {
            groups.add(to[i], countWord, groups.get(from[i], countWord));
            if (hasExcess(from[i])) {
                addRemainder(to[i], excess(from[i]));
            }
        }
    }

    @Override
    final Column result(int[] slots, int count) {
        boolean[] nulls = mode.isNullWithoutValues() ? withoutValues(slots, count) : null;
        for (int i = 0; canOverflow() && i < count; i++) {
            if (overflows(slots[i])) {
                nulls = Overflows.set(nulls, i, count);
            }
        }
        return mode == SumMode.AVERAGE ? averages(slots, count, nulls) : totals(slots, count, nulls);
    }

    @Override
    final Column[] accumulatorColumns(int[] slots, int count) {
        Column sums = sums(slots, count, mode == SumMode.SUM ? withoutValues(slots, count) : null);
        return mode.hasCountColumn()
                ? new Column[] {sums, new LongColumn(groups.gather(slots, countWord, count), null, count)}
                : new Column[] {sums};
    }

    private boolean @Nullable [] withoutValues(int[] slots, int count) {
        boolean[] nulls = null;
        for (int i = 0; i < count; i++) {
            if (groups.get(slots[i], countWord) == 0) {
                if (nulls == null) {
                    nulls = new boolean[count];
                }
                nulls[i] = true;
            }
        }
        return nulls;
    }

    @Override
    long sizeBytes() {
        return (long) excesses.length * Integer.BYTES + excessBytes;
    }

    /** Bytes: for each slot with a remainder, {@link #EXTENDED_SNAPSHOT} and a record of the two; then the accumulator columns. */
    @Override
    final void snapshot(int slotLimit, DataOutput out) throws IOException {
        RecordWriter record = new RecordWriter();
        for (int slot = 0; slot < slotLimit; slot++) {
            ExactSum remainder = remainder(slot);
            if (!remainder.isZero()) {
                out.writeInt(EXTENDED_SNAPSHOT);
                remainder.write(record.writeCount(slot));
                writeRecord(record, out);
            }
        }
        super.snapshot(slotLimit, out);
    }

    @Override
    final void restore(int slotLimit, DataInput in) throws IOException {
        ensureCapacity(slotLimit);
        int next = in.readInt();
        for (; next == EXTENDED_SNAPSHOT; next = in.readInt()) {
            RecordReader record = readRecord(in);
            addRemainder(record.readSize(), ExactSum.read(record));
        }
        LogicalType[] types = accumulatorTypes();
        Column[] columns = new Column[types.length];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = ColumnSerializer.read(types[i], i == 0 ? next : in.readInt(), in);
        }
        merge(columns, slotsBelow(slotLimit), slotLimit);
    }

    /** A record has {@link #EXTENDED_RECORD} and the remainder if there is one, then the accumulator. */
    @Override
    final void write(int[] slots, int count, RecordWriter[] records) {
        Column[] columns = accumulatorColumns(slots, count);
        RowCodec codec = codec(accumulatorTypes());
        for (int i = 0; i < count; i++) {
            ExactSum remainder = remainder(slots[i]);
            if (!remainder.isZero()) {
                remainder.write(records[i].writeByte(EXTENDED_RECORD));
            }
            codec.write(columns, i, records[i]);
        }
    }

    @Override
    final void read(int[] slots, int count, RecordReader[] records) {
        Column[] columns = codec(accumulatorTypes()).read(records, count, i -> {
            if (takeExtendedMarker(records[i])) {
                addRemainder(slots[i], ExactSum.read(records[i]));
            }
        });
        merge(columns, slots, count);
    }

    /** The unscaled value of a sum of exact numbers. */
    BigInteger exact(int slot) {
        throw new IllegalStateException("Only exact sums change their type");
    }

    @Override
    final void snapshotAs(Accumulators layout, int slotLimit, DataOutput out) throws IOException {
        (hasLayoutOf(layout) ? this : copyTo((SumAccumulators) layout, slotsBelow(slotLimit), slotLimit))
                .snapshot(slotLimit, out);
    }

    @Override
    final void writeAs(Accumulators layout, int[] slots, int count, RecordWriter[] records) {
        if (hasLayoutOf(layout)) {
            write(slots, count, records);
        } else {
            copyTo((SumAccumulators) layout, slots, count).write(slotsBelow(count), count, records);
        }
    }

    private boolean hasLayoutOf(Accumulators other) {
        return accumulatorTypes()[0].getTypeRoot() == other.accumulatorTypes()[0].getTypeRoot();
    }

    /** Gives the first slots of sums with another type and the same scale the values of some of these. */
    private SumAccumulators copyTo(SumAccumulators other, int[] slots, int count) {
        other.groups.ensureCapacity(count);
        other.ensureCapacity(count);
        for (int i = 0; i < count; i++) {
            other.reset(i);
            other.addRemainder(i, ExactSum.of(exact(slots[i])));
            other.groups.set(i, other.countWord, groups.get(slots[i], countWord));
        }
        return other;
    }
}
