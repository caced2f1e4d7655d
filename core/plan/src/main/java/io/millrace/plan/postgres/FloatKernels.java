package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.NumberKernels.require;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Functions of {@code double precision} and {@code real}. Where Java returns NaN or an infinity, PostgreSQL mostly fails. */
public final class FloatKernels {
    private static final double RADIANS_PER_DEGREE = Math.PI / 180;

    private FloatKernels() {}

    public static double floatValue(double value) {
        return value;
    }

    /** An integer with the order and the equality of the value: -0 equals 0, and NaN is the greatest. */
    public static long floatSortKey(double value) {
        long bits = Double.doubleToLongBits(value + 0.0);
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    public static long floatToInteger(double value) {
        double whole = Math.rint(value);
        if (!(whole >= -0x1p63 && whole < 0x1p63)) {
            throw new ArithmeticException("numeric overflow: " + value + " does not fit an integer");
        }
        return (long) whole;
    }

    /** @param digits the significant digits that the value's type guarantees */
    public static BigDecimal floatToNumeric(double value, int digits) {
        require(Double.isFinite(value), "numeric cannot hold NaN or an infinity");
        return new BigDecimal(value).round(new MathContext(digits, RoundingMode.HALF_EVEN));
    }

    public static float floatToReal(double value) {
        float real = (float) value;
        var unused = checked(real, Double.isInfinite(value), value == 0);
        return real;
    }

    public static double numericToFloat(BigDecimal value) {
        return value.doubleValue();
    }

    public static float numericToReal(BigDecimal value) {
        return value.floatValue();
    }

    public static double floatAdd(double left, double right) {
        return checked(left + right, Double.isInfinite(left) || Double.isInfinite(right), true);
    }

    public static double floatSubtract(double left, double right) {
        return floatAdd(left, -right);
    }

    public static double floatMultiply(double left, double right) {
        return checked(left * right, Double.isInfinite(left) || Double.isInfinite(right), left == 0 || right == 0);
    }

    public static double floatDivide(double left, double right) {
        NumberKernels.requireDivisor(right != 0 || Double.isNaN(left));
        return checked(left / right, Double.isInfinite(left), left == 0 || Double.isInfinite(right));
    }

    public static double floatPower(double base, double exponent) {
        if (base == 1 || (base == -1 && Double.isInfinite(exponent))) {
            return 1;
        }
        require(!(base == 0 && exponent < 0), "zero raised to a negative power is undefined");
        require(
                !(base < 0 && Math.floor(exponent) < exponent),
                "a negative number raised to a non-integer power yields a complex result");
        boolean isLimit = Double.isInfinite(base) || Double.isInfinite(exponent);
        return checked(StrictMath.pow(base, exponent), isLimit, isLimit || base == 0);
    }

    public static double floatSqrt(double value) {
        require(!(value < 0), "cannot take square root of a negative number");
        return Math.sqrt(value);
    }

    public static double floatCbrt(double value) {
        return StrictMath.cbrt(value);
    }

    public static double floatExp(double value) {
        return checked(StrictMath.exp(value), Double.isInfinite(value), Double.isInfinite(value));
    }

    public static double floatLn(double value) {
        return StrictMath.log(positive(value));
    }

    public static double floatLog(double value) {
        return StrictMath.log10(positive(value));
    }

    private static double positive(double value) {
        require(value != 0, "cannot take logarithm of zero");
        require(!(value < 0), "cannot take logarithm of a negative number");
        return value;
    }

    public static double floatAbs(double value) {
        return Math.abs(value);
    }

    public static double floatSign(double value) {
        return value > 0 ? 1 : value < 0 ? -1 : 0;
    }

    public static double floatRound(double value) {
        return Math.rint(value);
    }

    public static double floatCeil(double value) {
        return Math.ceil(value);
    }

    public static double floatFloor(double value) {
        return Math.floor(value);
    }

    public static double floatTrunc(double value) {
        return value < 0 ? Math.ceil(value) : Math.floor(value);
    }

    public static double degrees(double radians) {
        return floatDivide(radians, RADIANS_PER_DEGREE);
    }

    public static double radians(double degrees) {
        return checked(degrees * RADIANS_PER_DEGREE, true, degrees == 0);
    }

    public static double sin(double angle) {
        return StrictMath.sin(within(angle, Double.MAX_VALUE));
    }

    public static double cos(double angle) {
        return StrictMath.cos(within(angle, Double.MAX_VALUE));
    }

    public static double tan(double angle) {
        return StrictMath.tan(within(angle, Double.MAX_VALUE));
    }

    public static double asin(double value) {
        return StrictMath.asin(within(value, 1));
    }

    public static double acos(double value) {
        return StrictMath.acos(within(value, 1));
    }

    public static double atan(double value) {
        return StrictMath.atan(value);
    }

    public static double atan2(double y, double x) {
        return StrictMath.atan2(y, x);
    }

    public static double sind(double angle) {
        double turn = Math.abs(within(angle, Double.MAX_VALUE) % 360);
        double half = turn > 180 ? 360 - turn : turn;
        return ((angle % 360 < 0) == (turn > 180) ? 1 : -1) * sineOfAcute(half > 90 ? 180 - half : half);
    }

    public static double cosd(double angle) {
        double turn = Math.abs(within(angle, Double.MAX_VALUE) % 360);
        double half = turn > 180 ? 360 - turn : turn;
        return half > 90 ? -cosineOfAcute(180 - half) : cosineOfAcute(half);
    }

    public static double tand(double angle) {
        return sind(angle) / cosd(angle) / (sind(45) / cosd(45)) + 0.0;
    }

    public static double cotd(double angle) {
        return cosd(angle) / sind(angle) / (cosd(45) / sind(45)) + 0.0;
    }

    /** Scaled as in PostgreSQL, so that the results for 30, 45, 60 and 90 degrees are exact. */
    private static double sineOfAcute(double angle) {
        return angle <= 30
                ? sin(angle * RADIANS_PER_DEGREE) / sin(30 * RADIANS_PER_DEGREE) / 2
                : cosineOfAcute(90 - angle);
    }

    private static double cosineOfAcute(double angle) {
        return angle > 60
                ? sineOfAcute(90 - angle)
                : 1 - (1 - cos(angle * RADIANS_PER_DEGREE)) / (1 - cos(60 * RADIANS_PER_DEGREE)) / 2;
    }

    public static double asind(double value) {
        if (value < 0) {
            return -asind(-value);
        }
        return value <= 0.5 ? asin(value) / asin(0.5) * 30 : 90 - acos(value) / acos(0.5) * 60;
    }

    public static double acosd(double value) {
        return value <= 0.5 ? 90 - asind(value) : acos(value) / acos(0.5) * 60;
    }

    public static double atand(double value) {
        return atan(value) / atan(1) * 45;
    }

    public static double atan2d(double y, double x) {
        return atan2(y, x) / atan(1) * 45;
    }

    public static long floatBucket(double value, double low, double high, int count) {
        require(count > 0, "count must be greater than zero");
        require(
                !Double.isNaN(value) && Double.isFinite(low) && Double.isFinite(high),
                "the bounds must be finite, and the value a number");
        require(low != high, "lower bound cannot equal upper bound");
        if (low < high ? value < low : value > low) {
            return 0;
        }
        return (low < high ? value >= high : value <= high)
                ? count + 1L
                : (long) (count * (value - low) / (high - low)) + 1;
    }

    private static double within(double value, double limit) {
        require(!(Math.abs(value) > limit), "input is out of range");
        return value;
    }

    private static double checked(double result, boolean mayBeInfinite, boolean mayBeZero) {
        require(mayBeInfinite || !Double.isInfinite(result), "value out of range: overflow");
        require(mayBeZero || result != 0, "value out of range: underflow");
        return result;
    }
}
