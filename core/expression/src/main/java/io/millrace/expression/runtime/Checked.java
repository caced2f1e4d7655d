package io.millrace.expression.runtime;

import java.math.BigInteger;
import org.apache.flink.table.data.DecimalData;
import org.jspecify.annotations.Nullable;

/** Conversions and arithmetic that throw {@link ArithmeticException} for a result that does not fit its type. Fractions are truncated. */
public final class Checked {
    private Checked() {}

    public static byte toByte(long value) {
        if ((byte) value != value) {
            throw outOfRange("TINYINT", value);
        }
        return (byte) value;
    }

    public static short toShort(long value) {
        if ((short) value != value) {
            throw outOfRange("SMALLINT", value);
        }
        return (short) value;
    }

    public static int toInt(long value) {
        if ((int) value != value) {
            throw outOfRange("INT", value);
        }
        return (int) value;
    }

    public static long toLong(double value) {
        if (value >= -0x1p63 && value < 0x1p63) {
            return (long) value;
        }
        throw outOfRange("an integer", value);
    }

    public static long toLong(DecimalData value) {
        BigInteger whole = value.toBigDecimal().toBigInteger();
        if (whole.bitLength() >= Long.SIZE) {
            throw outOfRange("an integer", value);
        }
        return whole.longValue();
    }

    public static float toFloat(double value) {
        if (Float.isInfinite((float) value) && Double.isFinite(value)) {
            throw outOfRange("FLOAT", value);
        }
        return (float) value;
    }

    public static long divide(long dividend, long divisor) {
        return divisor == -1 ? Math.negateExact(dividend) : dividend / divisor;
    }

    /** @param value what Flink's library has computed, which is null after an overflow */
    public static DecimalData decimal(@Nullable DecimalData value, int precision, int scale) {
        if (value == null) {
            throw new ArithmeticException(
                    "numeric overflow: the value does not fit DECIMAL(" + precision + ", " + scale + ")");
        }
        return value;
    }

    private static ArithmeticException outOfRange(String type, Object value) {
        return new ArithmeticException("numeric overflow: " + value + " does not fit " + type);
    }
}
