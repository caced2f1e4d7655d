package io.millrace.connect.format;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import org.apache.flink.table.data.DecimalData;

/** Numbers from text: the common shapes from the bytes, all others as Java reads them. */
public final class NumberText {
    /** Powers of ten that a double holds exactly. */
    private static final double[] POWERS = {
        1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19,
        1e20, 1e21, 1e22
    };

    private static final long[] LONG_POWERS = new long[19];
    private static final long LARGEST_EXACT_INTEGER = 1L << 53;
    private static final int SAFE_DIGITS = 18;
    private static final int MAX_LONG_DIGITS = 19;

    static {
        long power = 1;
        for (int i = 0; i < LONG_POWERS.length; i++) {
            LONG_POWERS[i] = power;
            power *= 10;
        }
    }

    private NumberText() {}

    /** Ten to the power of 0 to 18. */
    static long powerOfTen(int exponent) {
        return LONG_POWERS[exponent];
    }

    /**
     * The double nearest to a decimal such as {@code -12.5e3}, if it can be had by one exact division or multiplication:
     * digits that make an integer up to 2<sup>53</sup> and an exponent up to 22 (Clinger's fast path). Otherwise NaN.
     */
    public static double exactDouble(byte[] in, int from, int to) {
        int i = from;
        boolean negative = i < to && in[i] == '-';
        if (negative) {
            i++;
        }
        long digits = 0;
        int digitCount = 0;
        int scale = 0;
        boolean point = false;
        for (; i < to; i++) {
            int digit = in[i] - '0';
            if (digit >= 0 && digit <= 9) {
                digits = digits * 10 + digit;
                digitCount++;
                scale += point ? 1 : 0;
            } else if (in[i] == '.' && !point) {
                point = true;
            } else {
                break;
            }
        }
        int exponent = -scale;
        if (i < to) {
            int written = smallExponent(in, i, to);
            if (written == Integer.MIN_VALUE) {
                return Double.NaN;
            }
            exponent += written;
        }
        if (digitCount == 0
                || digitCount > SAFE_DIGITS
                || digits > LARGEST_EXACT_INTEGER
                || exponent < -22
                || exponent > 22) {
            return Double.NaN;
        }
        double value = exponent < 0 ? digits / POWERS[-exponent] : digits * POWERS[exponent];
        return negative ? -value : value;
    }

    /** The number behind an {@code e}, of at most three digits; Integer.MIN_VALUE if there is no such. */
    private static int smallExponent(byte[] in, int from, int to) {
        int i = from + 1;
        if ((in[from] != 'e' && in[from] != 'E') || i == to) {
            return Integer.MIN_VALUE;
        }
        boolean negative = in[i] == '-';
        if (negative || in[i] == '+') {
            i++;
        }
        if (i == to || to - i > 3) {
            return Integer.MIN_VALUE;
        }
        int value = 0;
        for (; i < to; i++) {
            int digit = in[i] - '0';
            if (digit < 0 || digit > 9) {
                return Integer.MIN_VALUE;
            }
            value = value * 10 + digit;
        }
        return negative ? -value : value;
    }

    /** Whether a text has anything but zeros after so many places behind its point. */
    public static boolean hasDigitsBeyond(byte[] in, int from, int to, int places) {
        int point = from;
        while (point < to && in[point] != '.') {
            point++;
        }
        for (int i = point + 1 + places; i < to; i++) {
            if (in[i] != '0') {
                return true;
            }
        }
        return false;
    }

    /** What {@link #unscaledDecimal} returns for text that it does not read. */
    public static final long NOT_PLAIN = Long.MIN_VALUE;

    /** What {@link #unscaledDecimal} returns for a number with too many digits before the point. */
    public static final long OVERFLOW = Long.MIN_VALUE + 1;

    /**
     * The unscaled value of a decimal such as {@code -12.345}, of at most 18 digits and without exponent, rounded half up
     * to the scale.
     *
     * @param precision at most 18
     */
    public static long unscaledDecimal(byte[] in, int from, int to, int precision, int scale) {
        int i = from;
        boolean negative = i < to && in[i] == '-';
        if (negative) {
            i++;
        }
        long digits = 0;
        int digitCount = 0;
        int textScale = 0;
        boolean point = false;
        for (; i < to; i++) {
            int digit = in[i] - '0';
            if (digit >= 0 && digit <= 9) {
                digits = digits * 10 + digit;
                digitCount++;
                textScale += point ? 1 : 0;
            } else if (in[i] == '.' && !point) {
                point = true;
            } else {
                return NOT_PLAIN;
            }
        }
        if (digitCount == 0 || digitCount > SAFE_DIGITS) {
            return NOT_PLAIN;
        }
        if (textScale > scale) {
            long divisor = LONG_POWERS[textScale - scale];
            long quotient = digits / divisor;
            digits = digits - quotient * divisor >= divisor / 2 ? quotient + 1 : quotient;
        } else if (textScale < scale) {
            if (digitCount + scale - textScale > SAFE_DIGITS && digits != 0) {
                return NOT_PLAIN;
            }
            digits *= digits == 0 ? 1 : LONG_POWERS[scale - textScale];
        }
        if (digits >= LONG_POWERS[precision]) {
            return OVERFLOW;
        }
        return negative ? -digits : digits;
    }

    /**
     * As Flink's {@link DecimalData#fromBigDecimal}, but in time and space that do not depend on the exponent.
     *
     * @throws ArithmeticException if there are too many digits before the point
     */
    public static DecimalData decimal(BigDecimal value, int precision, int scale) {
        long integerDigits = (long) value.precision() - value.scale();
        if (value.signum() == 0 || integerDigits < -scale - 1L) {
            return DecimalData.fromBigDecimal(
                    BigDecimal.ZERO.setScale(scale, RoundingMode.UNNECESSARY), precision, scale);
        }
        DecimalData decimal = integerDigits > precision ? null : DecimalData.fromBigDecimal(value, precision, scale);
        if (decimal == null) {
            throw new ArithmeticException("too many digits");
        }
        return decimal;
    }

    /**
     * A whole number, also one that is written with a fraction of zeros or an exponent: {@code 12.0}, {@code 1.2E1}.
     *
     * @throws NumberFormatException if it is no number
     * @throws ArithmeticException if it is not whole, or no long
     */
    public static long whole(String text) {
        BigDecimal value = new BigDecimal(text);
        if (value.signum() == 0) {
            return 0;
        } else if ((long) value.precision() - value.scale() > MAX_LONG_DIGITS) {
            throw new ArithmeticException("too many digits");
        }
        return value.longValueExact();
    }

    /**
     * A double, written as a number and not as Java would also take it ({@code 1d}).
     *
     * @throws NumberFormatException if it is none, or too large
     */
    public static double parseDouble(String text) {
        double value = Double.parseDouble(text);
        boolean named = text.endsWith("y") || text.endsWith("N"); // Infinity, NaN
        if (!named && (Double.isInfinite(value) || Character.isLetter(text.charAt(text.length() - 1)))) {
            throw new NumberFormatException(text);
        }
        return value;
    }

    /**
     * A float; see {@link #parseDouble}.
     *
     * @throws NumberFormatException if it is none, or too large
     */
    public static float parseFloat(String text) {
        double nearest = parseDouble(text);
        float value = Float.parseFloat(text);
        if (Float.isInfinite(value) && !Double.isInfinite(nearest)) {
            throw new NumberFormatException(text);
        }
        return value;
    }

    /**
     * A truth value, in the words that {@code CAST} knows.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static boolean truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "1" -> true;
            case "false", "f", "no", "n", "0" -> false;
            default -> throw new IllegalArgumentException(text);
        };
    }
}
