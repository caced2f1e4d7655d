package io.millrace.expression.runtime;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.apache.flink.table.data.DecimalData;
import org.jspecify.annotations.Nullable;

/** Conversions between columns' primitive forms and Flink's internal data structures. */
public final class Convert {
    private static final long[] POWERS_OF_TEN = new long[19];

    static {
        POWERS_OF_TEN[0] = 1;
        for (int i = 1; i < POWERS_OF_TEN.length; i++) {
            POWERS_OF_TEN[i] = POWERS_OF_TEN[i - 1] * 10;
        }
    }

    private Convert() {}

    /** Ten to the power of 0 to 18. */
    public static long powerOfTen(int exponent) {
        return POWERS_OF_TEN[exponent];
    }

    /** The unscaled value of a decimal at the scale of a column; a function of Flink's may return another scale. */
    public static long unscaled(DecimalData decimal, int scale) {
        if (decimal.scale() == scale) {
            return decimal.toUnscaledLong();
        }
        return decimal.toBigDecimal()
                .setScale(scale, RoundingMode.HALF_UP)
                .unscaledValue()
                .longValueExact();
    }

    /** The product of two numbers, or the end of the range of long beyond which it lies. */
    public static long clampedProduct(long left, long right) {
        long product = left * right;
        long high = Math.multiplyHigh(left, right);
        if (high == product >> (Long.SIZE - 1)) {
            return product;
        }
        return high < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }

    /** The product of two unscaled values, as a decimal; null if it has more digits than that. */
    public static @Nullable DecimalData product(long left, long right, int precision, int scale) {
        long product = left * right;
        boolean fits = Math.multiplyHigh(left, right) == product >> (Long.SIZE - 1);
        BigDecimal value = fits
                ? BigDecimal.valueOf(product, scale)
                : new BigDecimal(BigInteger.valueOf(left).multiply(BigInteger.valueOf(right)), scale);
        return DecimalData.fromBigDecimal(value, precision, scale);
    }
}
