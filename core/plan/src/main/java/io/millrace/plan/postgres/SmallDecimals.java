package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.stream.LongStream;

/** Arithmetic in longs for which {@link BigDecimal} would resort to big integers. The results are the same. */
final class SmallDecimals {
    private static final int LONG_DIGITS = 18;
    private static final long[] POWERS =
            LongStream.iterate(1, power -> 10 * power).limit(LONG_DIGITS + 1).toArray();

    private SmallDecimals() {}

    /** Rounds half away from zero. The divisor is not zero. */
    static BigDecimal divide(BigDecimal left, BigDecimal right, int scale) {
        long shift = (long) scale - left.scale() + right.scale();
        if (shift < 0
                || shift > 2 * LONG_DIGITS
                || left.precision() > LONG_DIGITS
                || right.precision() >= LONG_DIGITS) {
            return left.divide(right, scale, RoundingMode.HALF_UP);
        }
        long divisor = magnitude(right);
        long dividend = magnitude(left);
        long quotient = dividend / divisor;
        long remainder = dividend % divisor;
        for (int missing = (int) shift; missing > 0; ) { // long division, with as many digits at a time as fit
            int digits = Math.min(missing, LONG_DIGITS - right.precision());
            if (quotient >= Long.MAX_VALUE / POWERS[digits] - 1) {
                return left.divide(right, scale, RoundingMode.HALF_UP);
            }
            remainder *= POWERS[digits];
            quotient = quotient * POWERS[digits] + remainder / divisor;
            remainder %= divisor;
            missing -= digits;
        }
        quotient += 2 * remainder >= divisor ? 1 : 0;
        return BigDecimal.valueOf(left.signum() == right.signum() ? quotient : -quotient, scale);
    }

    /** The first significant digits, at most 18, as a number. Zeros follow the last one. */
    static long leadingDigits(BigDecimal value, int count) {
        int surplus = value.precision() - count;
        if (value.signum() == 0) {
            return 0;
        } else if (value.precision() > LONG_DIGITS) {
            return value.abs().scaleByPowerOfTen(value.scale() - surplus).longValue();
        }
        return surplus < 0 ? magnitude(value) * POWERS[-surplus] : magnitude(value) / POWERS[surplus];
    }

    private static long magnitude(BigDecimal value) {
        return Math.abs(value.scaleByPowerOfTen(value.scale()).longValue());
    }
}
