package io.millrace.connect.parquet;

import io.millrace.data.NotNativeException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.ConversionPatterns;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Type.Repetition;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

/** A field as it is written: its type in the file, and its values. */
final class ParquetField {
    private static final int INT_DIGITS = 9;
    private static final int LONG_DIGITS = 18;
    private static final int DECIMAL_BYTES = 16;
    private static final int MILLIS = 3;
    private static final int MICROS = 6;

    private final String name;
    private final LogicalType type;
    private final RowData.FieldGetter getter;

    private ParquetField(String name, LogicalType type, int index) {
        this.name = name;
        this.type = type;
        this.getter = RowData.createFieldGetter(type.copy(true), index);
    }

    static List<ParquetField> of(RowType type) {
        return IntStream.range(0, type.getFieldCount())
                .mapToObj(i -> new ParquetField(type.getFieldNames().get(i), type.getTypeAt(i), i))
                .toList();
    }

    static MessageType schema(RowType type) {
        return new MessageType("table", fields(type));
    }

    private static List<Type> fields(RowType type) {
        return IntStream.range(0, type.getFieldCount())
                .mapToObj(i -> stored(type.getFieldNames().get(i), type.getTypeAt(i), Repetition.OPTIONAL))
                .toList();
    }

    private static Type stored(String name, LogicalType type, Repetition repetition) {
        return switch (type.getTypeRoot()) {
            case ARRAY ->
                ConversionPatterns.listOfElements(
                        repetition, name, stored("element", ((ArrayType) type).getElementType(), Repetition.OPTIONAL));
            case MAP -> {
                MapType map = (MapType) type;
                yield Types.map(repetition)
                        .key(stored("key", map.getKeyType(), Repetition.REQUIRED))
                        .value(stored("value", map.getValueType(), Repetition.OPTIONAL))
                        .named(name);
            }
            case ROW ->
                Types.buildGroup(repetition)
                        .addFields(fields((RowType) type).toArray(Type[]::new))
                        .named(name);
            default -> primitive(type, repetition).named(name);
        };
    }

    private static Types.PrimitiveBuilder<PrimitiveType> primitive(LogicalType type, Repetition repetition) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> Types.primitive(PrimitiveTypeName.BOOLEAN, repetition);
            case TINYINT -> integer(Byte.SIZE, repetition);
            case SMALLINT -> integer(Short.SIZE, repetition);
            case INTEGER -> Types.primitive(PrimitiveTypeName.INT32, repetition);
            case BIGINT -> Types.primitive(PrimitiveTypeName.INT64, repetition);
            case FLOAT -> Types.primitive(PrimitiveTypeName.FLOAT, repetition);
            case DOUBLE -> Types.primitive(PrimitiveTypeName.DOUBLE, repetition);
            case CHAR, VARCHAR ->
                Types.primitive(PrimitiveTypeName.BINARY, repetition).as(LogicalTypeAnnotation.stringType());
            case BINARY, VARBINARY -> Types.primitive(PrimitiveTypeName.BINARY, repetition);
            case DATE -> Types.primitive(PrimitiveTypeName.INT32, repetition).as(LogicalTypeAnnotation.dateType());
            case TIME_WITHOUT_TIME_ZONE ->
                Types.primitive(PrimitiveTypeName.INT32, repetition)
                        .as(LogicalTypeAnnotation.timeType(false, TimeUnit.MILLIS));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                Types.primitive(PrimitiveTypeName.INT64, repetition)
                        .as(LogicalTypeAnnotation.timestampType(
                                type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE), unit(type)));
            case DECIMAL -> decimal((DecimalType) type, repetition);
            default ->
                throw new NotNativeException(
                        "type " + type + " in format 'parquet'", "Cast the value to text, or to a ROW of other types.");
        };
    }

    private static Types.PrimitiveBuilder<PrimitiveType> integer(int bits, Repetition repetition) {
        return Types.primitive(PrimitiveTypeName.INT32, repetition).as(LogicalTypeAnnotation.intType(bits, true));
    }

    private static Types.PrimitiveBuilder<PrimitiveType> decimal(DecimalType type, Repetition repetition) {
        LogicalTypeAnnotation meaning = LogicalTypeAnnotation.decimalType(type.getScale(), type.getPrecision());
        if (type.getPrecision() <= LONG_DIGITS) {
            return Types.primitive(
                            type.getPrecision() <= INT_DIGITS ? PrimitiveTypeName.INT32 : PrimitiveTypeName.INT64,
                            repetition)
                    .as(meaning);
        }
        return Types.primitive(PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY, repetition)
                .length(DECIMAL_BYTES)
                .as(meaning);
    }

    private static TimeUnit unit(LogicalType type) {
        int precision = LogicalTypeChecks.getPrecision(type);
        return precision <= MILLIS ? TimeUnit.MILLIS : precision <= MICROS ? TimeUnit.MICROS : TimeUnit.NANOS;
    }

    /** Writes the value of a row, if it is not null. */
    void write(RowData row, int index, RecordConsumer to) {
        Object value = getter.getFieldOrNull(row);
        if (value != null) {
            to.startField(name, index);
            write(value, type, to);
            to.endField(name, index);
        }
    }

    private static void write(Object value, LogicalType type, RecordConsumer to) {
        switch (type.getTypeRoot()) {
            case BOOLEAN -> to.addBoolean((Boolean) value);
            case TINYINT, SMALLINT, INTEGER, DATE, TIME_WITHOUT_TIME_ZONE -> to.addInteger(((Number) value).intValue());
            case BIGINT -> to.addLong((Long) value);
            case FLOAT -> to.addFloat((Float) value);
            case DOUBLE -> to.addDouble((Double) value);
            case CHAR, VARCHAR -> to.addBinary(Binary.fromConstantByteArray(((StringData) value).toBytes()));
            case BINARY, VARBINARY -> to.addBinary(Binary.fromConstantByteArray((byte[]) value));
            case DECIMAL -> writeDecimal(((DecimalData) value).toBigDecimal(), (DecimalType) type, to);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                to.addLong(since((TimestampData) value, unit(type)));
            case ARRAY -> writeArray((ArrayData) value, ((ArrayType) type).getElementType(), to);
            case MAP -> writeMap((MapData) value, (MapType) type, to);
            default -> {
                to.startGroup();
                List<ParquetField> fields = of((RowType) type);
                for (int i = 0; i < fields.size(); i++) {
                    fields.get(i).write((RowData) value, i, to);
                }
                to.endGroup();
            }
        }
    }

    private static long since(TimestampData value, TimeUnit unit) {
        return switch (unit) {
            case MILLIS -> value.getMillisecond();
            case MICROS ->
                Math.addExact(Math.multiplyExact(value.getMillisecond(), 1_000L), value.getNanoOfMillisecond() / 1_000);
            case NANOS ->
                Math.addExact(Math.multiplyExact(value.getMillisecond(), 1_000_000L), value.getNanoOfMillisecond());
        };
    }

    private static void writeDecimal(BigDecimal value, DecimalType type, RecordConsumer to) {
        if (type.getPrecision() <= INT_DIGITS) {
            to.addInteger(value.unscaledValue().intValueExact());
        } else if (type.getPrecision() <= LONG_DIGITS) {
            to.addLong(value.unscaledValue().longValueExact());
        } else {
            byte[] digits = value.unscaledValue().toByteArray();
            byte[] padded = new byte[DECIMAL_BYTES];
            Arrays.fill(padded, (byte) (value.signum() < 0 ? -1 : 0));
            System.arraycopy(digits, 0, padded, DECIMAL_BYTES - digits.length, digits.length);
            to.addBinary(Binary.fromConstantByteArray(padded));
        }
    }

    private static void writeArray(ArrayData values, LogicalType type, RecordConsumer to) {
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(type.copy(true));
        to.startGroup();
        if (values.size() > 0) {
            to.startField("list", 0);
            for (int i = 0; i < values.size(); i++) {
                to.startGroup();
                writeField("element", 0, getter.getElementOrNull(values, i), type, to);
                to.endGroup();
            }
            to.endField("list", 0);
        }
        to.endGroup();
    }

    private static void writeMap(MapData map, MapType type, RecordConsumer to) {
        ArrayData.ElementGetter keys =
                ArrayData.createElementGetter(type.getKeyType().copy(true));
        ArrayData.ElementGetter values =
                ArrayData.createElementGetter(type.getValueType().copy(true));
        to.startGroup();
        if (map.size() > 0) {
            to.startField("key_value", 0);
            for (int i = 0; i < map.size(); i++) {
                to.startGroup();
                writeField("key", 0, keys.getElementOrNull(map.keyArray(), i), type.getKeyType(), to);
                writeField("value", 1, values.getElementOrNull(map.valueArray(), i), type.getValueType(), to);
                to.endGroup();
            }
            to.endField("key_value", 0);
        }
        to.endGroup();
    }

    private static void writeField(
            String name, int index, @Nullable Object value, LogicalType type, RecordConsumer to) {
        if (value != null) {
            to.startField(name, index);
            write(value, type, to);
            to.endField(name, index);
        }
    }
}
