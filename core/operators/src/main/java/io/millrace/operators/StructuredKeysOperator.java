package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ObjectColumn;
import io.millrace.data.PhysicalType;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.spec.Columns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.binary.BinaryArrayData;
import org.apache.flink.table.data.binary.BinaryMapData;
import org.apache.flink.table.data.binary.BinarySegmentUtils;
import org.apache.flink.table.runtime.typeutils.ArrayDataSerializer;
import org.apache.flink.table.runtime.typeutils.RowDataSerializer;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Converts arrays, maps and rows to Flink's binary format, with the entries of maps in a fixed order. Equal values then have equal bytes
 * and hash codes, also after they have been stored; see {@link StructuredKeys}.
 */
public final class StructuredKeysOperator implements StatelessOperator {
    private final int[] columns;
    private final List<UnaryOperator<Object>> converters = new ArrayList<>();

    private StructuredKeysOperator(int[] columns, RowType type) {
        this.columns = columns;
        for (int column : columns) {
            converters.add(converter(type.getTypeAt(column)));
        }
    }

    public static OperatorFactory factory(List<Integer> columns, RowType inputType) {
        return () -> new StructuredKeysOperator(Columns.toArray(columns), inputType);
    }

    @Override
    public void open(OperatorContext context) {}

    @Override
    public void process(int input, Batch batch, Output output) {
        Column[] converted = batch.columns().clone();
        for (int i = 0; i < columns.length; i++) {
            ObjectColumn column = (ObjectColumn) batch.column(columns[i]);
            ColumnBuilder values = ColumnBuilder.of(PhysicalType.OBJECT);
            for (int row = 0; row < batch.size(); row++) {
                values.appendInternal(convert(converters.get(i), column.get(row)));
            }
            converted[columns[i]] = values.build();
        }
        output.emit(new Batch(converted, batch.rowKinds(), batch.size()));
    }

    @Override
    public int inputRow(int row) {
        return row;
    }

    private static @Nullable Object convert(UnaryOperator<Object> converter, @Nullable Object value) {
        return value == null ? null : converter.apply(value);
    }

    /** Each value is written by a new serializer: a reused one leaves bytes of earlier values in the padding. */
    private static UnaryOperator<Object> converter(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case ARRAY -> arrays(type.getChildren().get(0));
            case MAP -> maps(type.getChildren().get(0), type.getChildren().get(1));
            case MULTISET -> maps(type.getChildren().get(0), new IntType());
            case ROW, STRUCTURED_TYPE -> rows(type.getChildren());
            case DOUBLE -> value -> ((Double) value).isNaN() ? Double.NaN : value;
            case FLOAT -> value -> ((Float) value).isNaN() ? Float.NaN : value;
            default -> UnaryOperator.identity();
        };
    }

    private static UnaryOperator<Object> arrays(LogicalType elementType) {
        Function<ArrayData, @Nullable Object[]> elements = elements(elementType);
        return value -> binary(elements.apply((ArrayData) value), elementType);
    }

    private static Function<ArrayData, @Nullable Object[]> elements(LogicalType elementType) {
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(elementType.copy(true));
        UnaryOperator<Object> converter = converter(elementType);
        return array -> {
            @Nullable Object[] elements = new @Nullable Object[array.size()];
            for (int i = 0; i < elements.length; i++) {
                elements[i] = convert(converter, getter.getElementOrNull(array, i));
            }
            return elements;
        };
    }

    private static BinaryArrayData binary(@Nullable Object[] elements, LogicalType elementType) {
        return new ArrayDataSerializer(elementType.copy(true)).toBinaryArray(new GenericArrayData(elements));
    }

    private static UnaryOperator<Object> maps(LogicalType keyType, LogicalType valueType) {
        Function<ArrayData, @Nullable Object[]> keysOf = elements(keyType);
        Function<ArrayData, @Nullable Object[]> valuesOf = elements(valueType);
        return value -> {
            @Nullable Object[] keys = keysOf.apply(((MapData) value).keyArray());
            @Nullable Object[] values = valuesOf.apply(((MapData) value).valueArray());
            SortedMap<byte[], Integer> order = new TreeMap<>(Arrays::compareUnsigned);
            for (int i = 0; i < keys.length; i++) {
                BinaryArrayData key = binary(Arrays.copyOfRange(keys, i, i + 1), keyType);
                order.put(BinarySegmentUtils.copyToBytes(key.getSegments(), key.getOffset(), key.getSizeInBytes()), i);
            }
            return BinaryMapData.valueOf(
                    binary(inOrder(keys, order), keyType), binary(inOrder(values, order), valueType));
        };
    }

    private static @Nullable Object[] inOrder(@Nullable Object[] values, SortedMap<byte[], Integer> order) {
        @Nullable Object[] sorted = new @Nullable Object[order.size()];
        int next = 0;
        for (int index : order.values()) {
            sorted[next++] = values[index];
        }
        return sorted;
    }

    private static UnaryOperator<Object> rows(List<LogicalType> fields) {
        LogicalType[] types = fields.stream().map(type -> type.copy(true)).toArray(LogicalType[]::new);
        RowData.FieldGetter[] getters = new RowData.FieldGetter[types.length];
        Arrays.setAll(getters, i -> RowData.createFieldGetter(types[i], i));
        List<UnaryOperator<Object>> converters =
                fields.stream().map(StructuredKeysOperator::converter).toList();
        return value -> {
            GenericRowData row = new GenericRowData(types.length);
            for (int i = 0; i < types.length; i++) {
                row.setField(i, convert(converters.get(i), getters[i].getFieldOrNull((RowData) value)));
            }
            return new RowDataSerializer(types).toBinaryRow(row);
        };
    }
}
