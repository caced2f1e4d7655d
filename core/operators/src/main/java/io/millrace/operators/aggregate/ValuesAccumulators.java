package io.millrace.operators.aggregate;

import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ObjectColumn;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Functions that keep all values of a group in a {@link ValueBag}: the general path, a value at a time. The accumulator is
 * one column, in Flink a structured value; here it holds the bags themselves, or their listings if they come from another process.
 */
final class ValuesAccumulators extends Accumulators {

    private final LogicalType valueType;
    private final LogicalType resultType;
    private final boolean keepsNulls;
    private final Supplier<ValueBag> newBag;

    /** Whether a value is the row of all arguments. Otherwise it is the first argument, and a second one is the delimiter. */
    private final boolean takesRows;

    private final ValueBags bags;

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
        this.bags = new ValueBags(valueType, newBag);
    }

    @Override
    void resize(int newCapacity) {
        bags.resize(newCapacity);
    }

    @Override
    void reset(int slot) {
        bags.remove(slot);
    }

    @Override
    void compact() {
        bags.packIfMany();
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int row = 0; row < count; row++) {
            Object value = takesRows ? rowOf(arguments, row) : ValueBags.value(arguments[0], valueType, row);
            if (value == null && !keepsNulls) {
                continue;
            }
            ValueBag bag = bags.get(slots[row]);
            if (arguments.length > 1 && !takesRows) {
                bag.delimiter = ((BytesColumn) arguments[1]).string(row).toString();
            }
            bags.change(bag, value, isRetraction(rowKinds, row));
        }
    }

    /** Whether a bag only counts its values, so that it can give back those of another. */
    boolean isInvertible() {
        ValueBag bag = newBag.get();
        return bag instanceof SortedBag || bag instanceof ExtremumBag;
    }

    /** Adds the values of groups to others, or with a sign of -1 subtracts them. */
    void addSlots(int[] from, int[] to, int count, int sign) {
        for (int i = 0; i < count; i++) {
            ValueBag bag = bags.find(from[i]);
            if (bag != null) {
                ValueBag.Listing values = bag.portableForm();
                bags.addAll(
                        bags.get(to[i]),
                        Arrays.asList(values.values().values()),
                        values.occurrences().stream().map(each -> sign * each).toList());
            }
        }
    }

    private RowData rowOf(Column[] arguments, int row) {
        GenericRowData values = new GenericRowData(arguments.length);
        for (int i = 0; i < arguments.length; i++) {
            values.setField(i, ValueBags.value(arguments[i], ((RowType) valueType).getTypeAt(i), row));
        }
        return values;
    }

    @Override
    void merge(Column[] accumulators, int[] slots, int count) {
        ObjectColumn others = (ObjectColumn) accumulators[0];
        for (int row = 0; row < count; row++) {
            Object value = others.get(row);
            if ((value instanceof ValueBag local ? local.portableForm() : value) instanceof ValueBag.Listing other) {
                ValueBag bag = bags.get(slots[row]);
                bag.delimiter = other.delimiter();
                bags.addAll(bag, Arrays.asList(other.values().values()), other.occurrences());
            }
        }
    }

    @Override
    Column result(int[] slots, int count) {
        ColumnBuilder builder = ColumnBuilder.of(resultType);
        for (int row = 0; row < count; row++) {
            ValueBag bag = bags.find(slots[row]);
            builder.appendInternal(bag == null ? newBag.get().result() : bag.result());
        }
        return builder.build();
    }

    @Override
    Column[] accumulatorColumns(int[] slots, int count) {
        @Nullable Object[] gathered = new @Nullable Object[count];
        for (int row = 0; row < count; row++) {
            gathered[row] = bags.find(slots[row]);
        }
        return new Column[] {new ObjectColumn(gathered, count)};
    }

    @Override
    long sizeBytes() {
        return bags.sizeBytes();
    }

    @Override
    void snapshot(int slotLimit, DataOutput out) throws IOException {
        bags.snapshot(slotLimit, out);
    }

    @Override
    void restore(int slotLimit, DataInput in) throws IOException {
        ensureCapacity(slotLimit);
        bags.restore(slotLimit, in);
    }

    @Override
    void write(int[] slots, int count, RecordWriter[] records) {
        bags.write(slots, count, records);
    }

    @Override
    void read(int[] slots, int count, RecordReader[] records) {
        for (int i = 0; i < count; i++) {
            bags.read(slots[i], records[i]);
        }
    }
}
