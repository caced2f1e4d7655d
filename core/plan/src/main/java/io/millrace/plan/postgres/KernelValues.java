package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.jspecify.annotations.Nullable;

/**
 * Converts between Flink's internal data structures and the values of kernels.
 *
 * <p>Numbers and booleans are primitives, a decimal is a {@link BigDecimal}, text a {@link String}, and an array a {@link List}. A date
 * counts days since 1970, a time milliseconds since midnight, and a timestamp microseconds since 1970. JSON and intervals are text.
 */
public final class KernelValues {
    private KernelValues() {}

    public static long micros(TimestampData timestamp) {
        return timestamp.getMillisecond() * 1000 + timestamp.getNanoOfMillisecond() / 1000;
    }

    public static TimestampData timestamp(long micros) {
        return TimestampData.fromEpochMillis(Math.floorDiv(micros, 1000), Math.floorMod(micros, 1000) * 1000);
    }

    /** Rounds half away from zero, and fails if too many digits remain. */
    public static @Nullable DecimalData decimal(@Nullable BigDecimal value, int precision, int scale) {
        if (value == null) {
            return null;
        }
        int whole = value.signum() == 0 ? 0 : value.precision() - value.scale();
        // Both tests of the magnitude avoid a rescaling by a huge exponent.
        DecimalData decimal = whole > precision
                ? null
                : DecimalData.fromBigDecimal(whole < -precision ? BigDecimal.ZERO : value, precision, scale);
        if (decimal == null) {
            throw new ArithmeticException(
                    "numeric overflow: " + value + " does not fit numeric(" + precision + ", " + scale + ")");
        }
        return decimal;
    }

    public static @Nullable Object fromInternal(@Nullable Object value, LogicalType type) {
        if (value instanceof StringData) {
            return value.toString();
        } else if (value instanceof DecimalData decimal) {
            return decimal.toBigDecimal();
        } else if (value instanceof TimestampData timestamp) {
            return micros(timestamp);
        } else if (value instanceof Short || value instanceof Byte) {
            return ((Number) value).intValue();
        } else if (value instanceof ArrayData array) {
            LogicalType element = type.getChildren().get(0).copy(true);
            ArrayData.ElementGetter getter = ArrayData.createElementGetter(element);
            List<@Nullable Object> elements = new ArrayList<>(array.size());
            for (int i = 0; i < array.size(); i++) {
                elements.add(fromInternal(getter.getElementOrNull(array, i), element));
            }
            return elements;
        }
        return value;
    }

    public static @Nullable Object toInternal(@Nullable Object value, LogicalType type) {
        if (value == null) {
            return null;
        }
        return switch (type.getTypeRoot()) {
            case SMALLINT -> (short) within(value, Short.MAX_VALUE, "smallint");
            case INTEGER, DATE, TIME_WITHOUT_TIME_ZONE -> (int) within(value, Integer.MAX_VALUE, "integer");
            case BIGINT -> ((Number) value).longValue();
            case FLOAT -> ((Number) value).floatValue();
            case DOUBLE -> ((Number) value).doubleValue();
            case DECIMAL ->
                decimal((BigDecimal) value, LogicalTypeChecks.getPrecision(type), LogicalTypeChecks.getScale(type));
            case VARCHAR -> StringData.fromString((String) value);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamp((Long) value);
            case ARRAY -> array((List<?>) value, type.getChildren().get(0));
            default -> value;
        };
    }

    private static long within(Object number, long max, String type) {
        long value = ((Number) number).longValue();
        if (value > max || value < -max - 1) {
            throw new ArithmeticException("numeric overflow: " + value + " does not fit " + type);
        }
        return value;
    }

    /** The Java array has the class of its elements, to which Flink's serializers cast it. */
    private static ArrayData array(List<?> values, LogicalType element) {
        @Nullable
        Object[] elements = (Object[])
                java.lang.reflect.Array.newInstance(LogicalTypeUtils.toInternalConversionClass(element), values.size());
        for (int i = 0; i < elements.length; i++) {
            elements[i] = toInternal(values.get(i), element);
        }
        return new GenericArrayData(elements);
    }
}
