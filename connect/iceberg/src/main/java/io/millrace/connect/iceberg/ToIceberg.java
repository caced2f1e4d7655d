package io.millrace.connect.iceberg;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.util.Utf8;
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
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Makes values of Flink what Iceberg holds within itself: days, microseconds, buffers. */
@FunctionalInterface
interface ToIceberg {
    Object convert(Object value);

    /** @throws MillraceException with {@link ErrorCode#DATA} if the column cannot hold the value */
    default @Nullable Object orNull(@Nullable Object value, String column, boolean isRequired) {
        if (value == null && isRequired) {
            throw new MillraceException(
                    ErrorCode.DATA, "'" + column + "' is NULL, which the Iceberg table does not allow", null, null);
        }
        try {
            return value == null ? null : convert(value);
        } catch (ArithmeticException e) {
            throw new MillraceException(
                    ErrorCode.DATA, "'" + column + "' is outside the range of its Iceberg type: " + value, null, e);
        }
    }

    static ToIceberg of(String column, LogicalType from, Type to) {
        LogicalTypeRoot root = from.getTypeRoot();
        Set<LogicalTypeRoot> integers =
                Set.of(LogicalTypeRoot.TINYINT, LogicalTypeRoot.SMALLINT, LogicalTypeRoot.INTEGER);
        ToIceberg found = switch (to.typeId()) {
            case BOOLEAN -> root == LogicalTypeRoot.BOOLEAN ? value -> value : null;
            case INTEGER -> integers.contains(root) ? value -> ((Number) value).intValue() : null;
            case LONG ->
                root == LogicalTypeRoot.BIGINT || integers.contains(root)
                        ? value -> ((Number) value).longValue()
                        : null;
            case FLOAT -> root == LogicalTypeRoot.FLOAT ? value -> value : null;
            case DOUBLE ->
                root == LogicalTypeRoot.DOUBLE || root == LogicalTypeRoot.FLOAT
                        ? value -> ((Number) value).doubleValue()
                        : null;
            case DECIMAL -> decimal(from, (Types.DecimalType) to);
            case STRING ->
                root == LogicalTypeRoot.CHAR || root == LogicalTypeRoot.VARCHAR
                        ? value -> new Utf8(((StringData) value).toBytes())
                        : null;
            case BINARY ->
                root == LogicalTypeRoot.BINARY || root == LogicalTypeRoot.VARBINARY
                        ? value -> ByteBuffer.wrap((byte[]) value)
                        : null;
            case DATE -> root == LogicalTypeRoot.DATE ? value -> value : null;
            case TIME ->
                root == LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE ? value -> ((Number) value).longValue() * 1_000 : null;
            case TIMESTAMP ->
                root == FromIceberg.root((Types.TimestampType) to) ? value -> micros((TimestampData) value) : null;
            case LIST -> root == LogicalTypeRoot.ARRAY ? list(column, (ArrayType) from, (Types.ListType) to) : null;
            case MAP -> root == LogicalTypeRoot.MAP ? map(column, (MapType) from, (Types.MapType) to) : null;
            case STRUCT -> root == LogicalTypeRoot.ROW ? row(column, (RowType) from, (Types.StructType) to) : null;
            default -> null;
        };
        if (found == null) {
            throw IcebergTypes.differs(column, to, from);
        }
        return found;
    }

    private static @Nullable ToIceberg decimal(LogicalType from, Types.DecimalType to) {
        return from instanceof DecimalType decimal
                        && decimal.getScale() == to.scale()
                        && decimal.getPrecision() <= to.precision()
                ? value -> ((DecimalData) value).toBigDecimal()
                : null;
    }

    private static long micros(TimestampData value) {
        return Math.addExact(Math.multiplyExact(value.getMillisecond(), 1_000L), value.getNanoOfMillisecond() / 1_000);
    }

    private static ToIceberg list(String column, ArrayType from, Types.ListType to) {
        ToIceberg element = of(column, from.getElementType(), to.elementType());
        ArrayData.ElementGetter getter =
                ArrayData.createElementGetter(from.getElementType().copy(true));
        String name = column + ".element";
        return value -> elements((ArrayData) value, getter, element, name, to.isElementRequired());
    }

    private static List<@Nullable Object> elements(
            ArrayData array, ArrayData.ElementGetter getter, ToIceberg converter, String name, boolean isRequired) {
        List<@Nullable Object> elements = new ArrayList<>(array.size());
        for (int i = 0; i < array.size(); i++) {
            elements.add(converter.orNull(getter.getElementOrNull(array, i), name, isRequired));
        }
        return elements;
    }

    private static ToIceberg map(String column, MapType from, Types.MapType to) {
        ToIceberg key = of(column, from.getKeyType(), to.keyType());
        ToIceberg value = of(column, from.getValueType(), to.valueType());
        ArrayData.ElementGetter keys =
                ArrayData.createElementGetter(from.getKeyType().copy(true));
        ArrayData.ElementGetter values =
                ArrayData.createElementGetter(from.getValueType().copy(true));
        String keyName = column + ".key";
        String valueName = column + ".value";
        return map -> {
            List<@Nullable Object> foundKeys = elements(((MapData) map).keyArray(), keys, key, keyName, true);
            List<@Nullable Object> foundValues =
                    elements(((MapData) map).valueArray(), values, value, valueName, to.isValueRequired());
            Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
            for (int i = 0; i < foundKeys.size(); i++) {
                entries.put(foundKeys.get(i), foundValues.get(i));
            }
            return entries;
        };
    }

    private static ToIceberg row(String column, RowType from, Types.StructType to) {
        RowStruct.Fields fields = RowStruct.Fields.of(column + ".", from, to);
        return value -> fields.convert((RowData) value);
    }
}
