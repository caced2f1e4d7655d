package io.millrace.connect.iceberg;

import io.millrace.connect.format.NumberText;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Makes what Iceberg holds within itself values of Flink. One that does not fit is an {@link ArithmeticException}. */
@FunctionalInterface
interface FromIceberg {
    Object convert(Object value);

    /** The type of a point in time, or of what a clock on the wall shows. */
    static LogicalTypeRoot root(Types.TimestampType type) {
        return type.shouldAdjustToUTC()
                ? LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE
                : LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE;
    }

    static FromIceberg of(String column, Type from, LogicalType to) {
        Type.TypeID id = from.typeId();
        boolean isWhole = id == Type.TypeID.INTEGER || id == Type.TypeID.LONG;
        FromIceberg found = switch (to.getTypeRoot()) {
            case BOOLEAN -> id == Type.TypeID.BOOLEAN ? value -> value : null;
            case TINYINT -> isWhole ? value -> (byte) narrow(value, Byte.MIN_VALUE, Byte.MAX_VALUE) : null;
            case SMALLINT -> isWhole ? value -> (short) narrow(value, Short.MIN_VALUE, Short.MAX_VALUE) : null;
            case INTEGER -> isWhole ? value -> Math.toIntExact(((Number) value).longValue()) : null;
            case BIGINT -> isWhole ? value -> ((Number) value).longValue() : null;
            case FLOAT -> id == Type.TypeID.FLOAT ? value -> value : null;
            case DOUBLE ->
                id == Type.TypeID.DOUBLE
                        ? value -> value
                        : id == Type.TypeID.FLOAT ? value -> Double.parseDouble(value.toString()) : null;
            case DECIMAL -> id == Type.TypeID.DECIMAL ? decimal((DecimalType) to) : null;
            case CHAR, VARCHAR ->
                id == Type.TypeID.STRING || id == Type.TypeID.UUID
                        ? value -> StringData.fromString(value.toString())
                        : null;
            case BINARY, VARBINARY ->
                id == Type.TypeID.BINARY || id == Type.TypeID.FIXED
                        ? value -> bytes((ByteBuffer) value)
                        : id == Type.TypeID.UUID ? value -> bytes((UUID) value) : null;
            case DATE -> id == Type.TypeID.DATE ? value -> value : null;
            case TIME_WITHOUT_TIME_ZONE ->
                id == Type.TypeID.TIME ? value -> (int) (((Number) value).longValue() / 1_000) : null;
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                from instanceof Types.TimestampType time && root(time) == to.getTypeRoot()
                        ? value -> timestamp(((Number) value).longValue())
                        : null;
            case ARRAY -> from instanceof Types.ListType list ? list(column, list, (ArrayType) to) : null;
            case MAP -> from instanceof Types.MapType map ? map(column, map, (MapType) to) : null;
            case ROW -> from instanceof Types.StructType struct ? row(column, struct, (RowType) to) : null;
            default -> null;
        };
        if (found == null) {
            throw IcebergTypes.differs(column, from, to);
        }
        return found;
    }

    private static long narrow(Object value, long smallest, long largest) {
        long number = ((Number) value).longValue();
        if (number < smallest || number > largest) {
            throw new ArithmeticException("out of its range");
        }
        return number;
    }

    private static FromIceberg decimal(DecimalType type) {
        return value -> NumberText.decimal((BigDecimal) value, type.getPrecision(), type.getScale());
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private static byte[] bytes(UUID id) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    private static TimestampData timestamp(long micros) {
        return TimestampData.fromEpochMillis(
                Math.floorDiv(micros, 1_000L), (int) Math.floorMod(micros, 1_000L) * 1_000);
    }

    private static FromIceberg list(String column, Types.ListType from, ArrayType to) {
        FromIceberg element = of(column, from.elementType(), to.getElementType());
        return value -> new GenericArrayData(
                ((List<?>) value).stream().map(each -> orNull(element, each)).toArray());
    }

    private static FromIceberg map(String column, Types.MapType from, MapType to) {
        FromIceberg key = of(column, from.keyType(), to.getKeyType());
        FromIceberg value = of(column, from.valueType(), to.getValueType());
        return entries -> {
            Map<@Nullable Object, @Nullable Object> converted = new LinkedHashMap<>();
            ((Map<?, ?>) entries).forEach((one, other) -> converted.put(orNull(key, one), orNull(value, other)));
            return new GenericMapData(converted);
        };
    }

    private static FromIceberg row(String column, Types.StructType from, RowType to) {
        int count = to.getFieldCount();
        int[] positions = new int[count];
        FromIceberg[] converters = new FromIceberg[count];
        for (int i = 0; i < count; i++) {
            String name = to.getFieldNames().get(i);
            Types.NestedField field = from.field(name);
            if (field == null) {
                throw IcebergTypes.differs(column, from, to);
            }
            positions[i] = from.fields().indexOf(field);
            converters[i] = of(column + "." + name, field.type(), to.getTypeAt(i));
        }
        return value -> {
            GenericRowData row = new GenericRowData(count);
            for (int i = 0; i < count; i++) {
                row.setField(i, orNull(converters[i], ((StructLike) value).get(positions[i], Object.class)));
            }
            return row;
        };
    }

    private static @Nullable Object orNull(FromIceberg converter, @Nullable Object value) {
        return value == null ? null : converter.convert(value);
    }
}
