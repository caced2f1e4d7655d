package io.millrace.operators.aggregate;

import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ObjectColumn;
import io.millrace.data.Values;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColumnSerializer;
import io.millrace.state.HeapSize;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Functions that keep all values of a group in a {@link ValueBag}: the general path, a value at a time. The accumulator is
 * one column, in Flink a structured value; here it holds the bags themselves, or their listings if they come from another process.
 */
final class ValuesAccumulators extends Accumulators {
    private static final int ASSUMED_BAG_BYTES = 128;

    /** What a bag needs to hold a value: between a reference and the node of a tree. */
    private static final int ASSUMED_ENTRY_BYTES = 32;

    private final LogicalType valueType;
    private final LogicalType resultType;
    private final boolean keepsNulls;
    private final Supplier<ValueBag> newBag;

    /** Whether a value is the row of all arguments. Otherwise it is the first argument, and a second one is the delimiter. */
    private final boolean takesRows;

    private @Nullable ValueBag[] bags = {};

    private final HeapSize valueSizes = new HeapSize();

    /** The sum of the sizes of all bags. */
    private long valueCount;

    /** @param accumulatorType any type without a primitive form */
    ValuesAccumulators(
            LogicalType accumulatorType,
            LogicalType valueType,
            LogicalType resultType,
            boolean keepsNulls,
            Supplier<ValueBag> newBag) {
        this(accumulatorType, valueType, resultType, keepsNulls, newBag, false);
    }

    /** For bags that get the arguments of each call as one {@link RowData}. */
    static ValuesAccumulators ofAllArguments(
            List<LogicalType> argumentTypes, LogicalType resultType, Supplier<ValueBag> newBag) {
        RowType row = RowType.of(argumentTypes.toArray(LogicalType[]::new));
        return new ValuesAccumulators(row, row, resultType, true, newBag, true);
    }

    private ValuesAccumulators(
            LogicalType accumulatorType,
            LogicalType valueType,
            LogicalType resultType,
            boolean keepsNulls,
            Supplier<ValueBag> newBag,
            boolean takesRows) {
        super(accumulatorType);
        this.takesRows = takesRows;
        this.valueType = valueType;
        this.resultType = resultType;
        this.keepsNulls = keepsNulls;
        this.newBag = newBag;
    }

    @Override
    void resize(int newCapacity) {
        bags = Arrays.copyOf(bags, newCapacity);
    }

    @Override
    void reset(int slot) {
        ValueBag bag = bags[slot];
        valueCount -= bag == null ? 0 : bag.size();
        bags[slot] = null;
    }

    private ValueBag bag(int slot) {
        ValueBag bag = bags[slot];
        if (bag == null) {
            bag = newBag.get();
            bags[slot] = bag;
        }
        return bag;
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int row = 0; row < count; row++) {
            Object value = takesRows ? rowOf(arguments, row) : value(arguments[0], row);
            if (value == null && !keepsNulls) {
                continue;
            }
            ValueBag bag = bag(slots[row]);
            if (arguments.length > 1 && !takesRows) {
                bag.delimiter = ((BytesColumn) arguments[1]).string(row).toString();
            }
            int before = bag.size();
            if (isRetraction(rowKinds, row)) {
                bag.retract(value);
            } else {
                bag.add(value);
                valueSizes.sample(value);
            }
            valueCount += bag.size() - before;
        }
    }

    private RowData rowOf(Column[] arguments, int row) {
        GenericRowData values = new GenericRowData(arguments.length);
        for (int i = 0; i < arguments.length; i++) {
            values.setField(i, value(arguments[i], ((RowType) valueType).getTypeAt(i), row));
        }
        return values;
    }

    private @Nullable Object value(Column column, int row) {
        return value(column, valueType, row);
    }

    /** A value that does not hold on to the bytes of its batch. */
    private static @Nullable Object value(Column column, LogicalType type, int row) {
        Object value = Values.get(column, type, row);
        return value instanceof BinaryStringData string ? string.copy() : value;
    }

    @Override
    void merge(Column[] accumulators, int[] slots, int count) {
        ObjectColumn others = (ObjectColumn) accumulators[0];
        for (int row = 0; row < count; row++) {
            Object value = others.get(row);
            if ((value instanceof ValueBag local ? local.portableForm() : value) instanceof ValueBag.Listing other) {
                ValueBag bag = bag(slots[row]);
                bag.delimiter = other.delimiter();
                addAll(bag, Arrays.asList(other.values().values()), other.occurrences());
            }
        }
    }

    private void addAll(ValueBag bag, List<@Nullable Object> values, List<Long> occurrences) {
        int before = bag.size();
        bag.addAll(values, occurrences);
        valueCount += bag.size() - before;
        values.forEach(valueSizes::sample);
    }

    @Override
    Column result(int[] slots, int count) {
        ColumnBuilder builder = ColumnBuilder.of(resultType);
        for (int row = 0; row < count; row++) {
            ValueBag bag = bags[slots[row]];
            builder.appendInternal(bag == null ? newBag.get().result() : bag.result());
        }
        return builder.build();
    }

    @Override
    Column[] accumulatorColumns(int[] slots, int count) {
        @Nullable Object[] gathered = new @Nullable Object[count];
        for (int row = 0; row < count; row++) {
            gathered[row] = bags[slots[row]];
        }
        return new Column[] {new ObjectColumn(gathered, count)};
    }

    @Override
    long sizeBytes() {
        return (long) bags.length * ASSUMED_BAG_BYTES + valueCount * (ASSUMED_ENTRY_BYTES + valueSizes.meanBytes());
    }

    /** Bytes: for each slot the number of its values (-1: no bag), the delimiter, the values as a column, occurrences. */
    @Override
    void snapshot(int slotLimit, DataOutput out) throws IOException {
        for (int slot = 0; slot < slotLimit; slot++) {
            ValueBag bag = bags[slot];
            if (bag == null) {
                out.writeInt(-1);
                continue;
            }
            List<@Nullable Object> values = new ArrayList<>();
            List<Long> occurrences = new ArrayList<>();
            bag.listTo(values, occurrences);
            out.writeInt(values.size());
            out.writeUTF(bag.delimiter);
            ColumnBuilder builder = ColumnBuilder.of(valueType);
            values.forEach(builder::appendInternal);
            ColumnSerializer.write(builder.build(), valueType, out);
            for (long each : occurrences) {
                out.writeLong(each);
            }
        }
    }

    @Override
    void restore(int slotLimit, DataInput in) throws IOException {
        ensureCapacity(slotLimit);
        for (int slot = 0; slot < slotLimit; slot++) {
            int size = in.readInt();
            if (size >= 0) {
                ValueBag bag = bag(slot);
                bag.delimiter = in.readUTF();
                Column column = ColumnSerializer.read(valueType, in);
                List<@Nullable Object> values = new ArrayList<>(size);
                List<Long> occurrences = new ArrayList<>(size);
                for (int i = 0; i < size; i++) {
                    values.add(value(column, i));
                    occurrences.add(in.readLong());
                }
                addAll(bag, values, occurrences);
            }
        }
    }

    /** A record has whether there is a bag; then its delimiter, the number of its values, and each with its occurrences. */
    @Override
    void write(int[] slots, int count, RecordWriter[] records) {
        ColumnBuilder builder = ColumnBuilder.of(valueType);
        for (int i = 0; i < count; i++) {
            ValueBag bag = bags[slots[i]];
            records[i].writeBoolean(bag != null);
            if (bag != null) {
                List<@Nullable Object> values = new ArrayList<>();
                List<Long> occurrences = new ArrayList<>();
                bag.listTo(values, occurrences);
                records[i]
                        .writeBytes(bag.delimiter.getBytes(StandardCharsets.UTF_8))
                        .writeCount(values.size());
                values.forEach(builder::appendInternal);
                Column[] column = {builder.build()};
                for (int row = 0; row < values.size(); row++) {
                    codec(valueType).write(column, row, records[i]);
                }
                occurrences.forEach(records[i]::writeNumber);
            }
        }
    }

    @Override
    void read(int[] slots, int count, RecordReader[] records) {
        for (int i = 0; i < count; i++) {
            if (records[i].readBoolean()) {
                ValueBag bag = bag(slots[i]);
                bag.delimiter = new String(records[i].readBytes(), StandardCharsets.UTF_8);
                RecordReader[] same = new RecordReader[records[i].readSize()];
                Arrays.fill(same, records[i]);
                Column column = codec(valueType).read(same, same.length)[0];
                List<@Nullable Object> values = new ArrayList<>(same.length);
                List<Long> occurrences = new ArrayList<>(same.length);
                for (int row = 0; row < same.length; row++) {
                    values.add(value(column, row));
                    occurrences.add(records[i].readNumber());
                }
                addAll(bag, values, occurrences);
            }
        }
    }
}
