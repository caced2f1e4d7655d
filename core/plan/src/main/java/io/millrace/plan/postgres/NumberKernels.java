package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Functions of integers and {@code numeric}. The caller rounds a result to its type, and checks its range. */
public final class NumberKernels {
    private static final MathContext WIDE = new MathContext(60, RoundingMode.HALF_EVEN);
    private static final BigDecimal NEGLIGIBLE = BigDecimal.ONE.movePointLeft(WIDE.getPrecision());
    private static final BigDecimal TWO = BigDecimal.valueOf(2);

    /** PostgreSQL gives a quotient at least so many significant digits. */
    private static final int QUOTIENT_DIGITS = 16;

    /** No result type has more digits on either side of the point. */
    private static final int MAX_PLACES = 40;

    /** The logarithm of a number that no result type holds. */
    private static final BigDecimal MAX_EXPONENT = BigDecimal.valueOf(100);

    /** The decimal places of a {@code numeric} without a scale. */
    public static final int FREE_SCALE = 18;

    private static final int CENT_PLACES = 2;
    private static final Pattern MONEY =
            Pattern.compile("\\s*\\$?\\s*[-+(]?\\s*\\$?\\s*+([\\d,]*(?:\\.\\d*)?)[\\s)$+-]*");

    private NumberKernels() {}

    public static long integerValue(long value) {
        return value;
    }

    public static long integerAdd(long left, long right) {
        return Math.addExact(left, right);
    }

    public static long integerSubtract(long left, long right) {
        return Math.subtractExact(left, right);
    }

    public static long integerMultiply(long left, long right) {
        return Math.multiplyExact(left, right);
    }

    public static long integerDivide(long left, long right) {
        requireDivisor(right != 0);
        return right == -1 ? Math.negateExact(left) : left / right;
    }

    public static long integerModulo(long left, long right) {
        requireDivisor(right != 0);
        return left % right;
    }

    public static long integerAbs(long value) {
        return Math.absExact(value);
    }

    public static long gcd(long left, long right) {
        return BigInteger.valueOf(left).gcd(BigInteger.valueOf(right)).longValueExact();
    }

    public static long lcm(long left, long right) {
        return left == 0 || right == 0 ? 0 : Math.absExact(Math.multiplyExact(left / gcd(left, right), right));
    }

    public static long bitAnd(long left, long right) {
        return left & right;
    }

    public static long bitOr(long left, long right) {
        return left | right;
    }

    public static long bitXor(long left, long right) {
        return left ^ right;
    }

    /** @param bits the width of the value's type */
    public static long shiftLeft(long value, int distance, int bits) {
        return bits == Long.SIZE
                ? value << distance
                : bits == Integer.SIZE ? (int) value << distance : (short) ((int) value << distance);
    }

    public static long shiftRight(long value, int distance, int bits) {
        return bits == Long.SIZE ? value >> distance : (int) value >> distance;
    }

    public static String toHex(long value, int bits) {
        return bits == Long.SIZE ? Long.toHexString(value) : Integer.toHexString((int) value);
    }

    public static BigDecimal scaled(long unscaled, int scale) {
        return BigDecimal.valueOf(unscaled, scale);
    }

    public static BigDecimal numericValue(BigDecimal value) {
        return value;
    }

    public static long numericToInteger(BigDecimal value) {
        BigInteger whole = value.setScale(0, RoundingMode.HALF_UP).toBigInteger();
        if (whole.bitLength() >= Long.SIZE) {
            throw new ArithmeticException("numeric overflow: " + whole + " does not fit an integer");
        }
        return whole.longValue();
    }

    public static BigDecimal numericAdd(BigDecimal left, BigDecimal right) {
        return left.add(right);
    }

    public static BigDecimal numericSubtract(BigDecimal left, BigDecimal right) {
        return left.subtract(right);
    }

    public static BigDecimal numericMultiply(BigDecimal left, BigDecimal right) {
        return left.multiply(right);
    }

    /** Rounds where PostgreSQL does, which estimates the size of the quotient in groups of four digits. */
    public static BigDecimal numericDivide(BigDecimal left, BigDecimal right) {
        requireDivisor(right.signum() != 0);
        int groups = group(left) - group(right) - (leadingGroup(left) <= leadingGroup(right) ? 1 : 0);
        int scale = Math.max(QUOTIENT_DIGITS - 4 * groups, Math.max(0, Math.max(left.scale(), right.scale())));
        return SmallDecimals.divide(left, right, scale);
    }

    private static int group(BigDecimal value) {
        return value.signum() == 0 ? 0 : Math.floorDiv(value.precision() - value.scale() - 1, 4);
    }

    private static int leadingGroup(BigDecimal value) {
        return (int) SmallDecimals.leadingDigits(value, value.precision() - value.scale() - 4 * group(value));
    }

    public static BigDecimal numericQuotient(BigDecimal left, BigDecimal right) {
        requireDivisor(right.signum() != 0);
        return left.divide(right, 0, RoundingMode.DOWN);
    }

    public static BigDecimal numericModulo(BigDecimal left, BigDecimal right) {
        return left.subtract(numericQuotient(left, right).multiply(right));
    }

    /** An operator on the texts of two numerics, with the scale that PostgreSQL gives its result. */
    public static String exactArithmetic(String left, String symbol, String right) {
        BigDecimal first = new BigDecimal(left);
        BigDecimal second = new BigDecimal(right);
        BigDecimal result = switch (symbol) {
            case "+" -> first.add(second);
            case "-" -> first.subtract(second);
            case "*" -> first.multiply(second);
            case "/" -> numericDivide(first, second);
            default -> numericModulo(first, second);
        };
        return result.toPlainString();
    }

    /** Rounds the text of a numeric as one of the kernels with these names does. */
    public static BigDecimal exactRounding(String text, String kernel, int places) {
        BigDecimal value = ConversionKernels.textToNumeric(text);
        // As in KernelValues, a huge exponent must not be scaled.
        long whole = (long) value.precision() - value.scale();
        require(value.signum() == 0 || whole <= MAX_PLACES, "numeric overflow: " + text + " has too many digits");
        BigDecimal near = value.signum() == 0 || whole < -2 * MAX_PLACES
                ? BigDecimal.valueOf(value.signum(), 2 * MAX_PLACES)
                : value;
        return switch (kernel) {
            case "numericRound" -> numericRound(near, places);
            case "numericTrunc" -> numericTrunc(near, places);
            case "numericFloor" -> numericFloor(near);
            default -> numericCeil(near);
        };
    }

    /** Fails if a numeric without a scale would round the value. */
    public static BigDecimal numericUnrounded(BigDecimal value) {
        if (value.scale() > FREE_SCALE && value.stripTrailingZeros().scale() > FREE_SCALE) {
            throw new ArithmeticException("numeric overflow: " + value + " has more than " + FREE_SCALE
                    + " decimal places, so it needs a numeric(p, s) or double precision");
        }
        return value;
    }

    public static BigDecimal textToUnrounded(String text) {
        return numericUnrounded(ConversionKernels.textToNumeric(text));
    }

    /** As the locale C reads an amount. */
    public static BigDecimal textToMoney(String text) {
        Matcher parts = MONEY.matcher(text);
        if (!parts.matches()) {
            throw ConversionKernels.invalid("money", text);
        }
        BigDecimal amount = new BigDecimal("0" + parts.group(1).replace(",", ""));
        return text.contains("-") || text.contains("(") ? amount.negate() : amount;
    }

    /** Drops the fractions of a cent. */
    public static BigDecimal moneyShare(BigDecimal amount, BigDecimal divisor) {
        requireDivisor(divisor.signum() != 0);
        return amount.divide(divisor, CENT_PLACES, RoundingMode.DOWN);
    }

    /** PostgreSQL multiplies or divides the cents in floating point. */
    public static BigDecimal moneyScaled(BigDecimal amount, double factor, boolean divides) {
        requireDivisor(!divides || factor != 0);
        return BigDecimal.valueOf(
                FloatKernels.floatToInteger(divides ? cents(amount) / factor : cents(amount) * factor), CENT_PLACES);
    }

    public static double moneyRatio(BigDecimal amount, BigDecimal divisor) {
        requireDivisor(divisor.signum() != 0);
        return cents(amount) / cents(divisor);
    }

    private static double cents(BigDecimal amount) {
        return amount.movePointRight(CENT_PLACES).doubleValue();
    }

    public static BigDecimal numericAbs(BigDecimal value) {
        return value.abs();
    }

    public static BigDecimal numericSign(BigDecimal value) {
        return BigDecimal.valueOf(value.signum());
    }

    public static BigDecimal numericCeil(BigDecimal value) {
        return value.setScale(0, RoundingMode.CEILING);
    }

    public static BigDecimal numericFloor(BigDecimal value) {
        return value.setScale(0, RoundingMode.FLOOR);
    }

    public static BigDecimal numericRound(BigDecimal value, int places) {
        return value.setScale(Math.max(-MAX_PLACES, Math.min(MAX_PLACES, places)), RoundingMode.HALF_UP);
    }

    public static BigDecimal numericTrunc(BigDecimal value, int places) {
        return value.setScale(Math.max(-MAX_PLACES, Math.min(MAX_PLACES, places)), RoundingMode.DOWN);
    }

    public static BigDecimal numericSqrt(BigDecimal value) {
        require(value.signum() >= 0, "cannot take square root of a negative number");
        return value.sqrt(WIDE);
    }

    public static BigDecimal numericExp(BigDecimal exponent) {
        if (exponent.abs().compareTo(MAX_EXPONENT) > 0) {
            require(exponent.signum() < 0, "numeric overflow: the power has too many digits");
            return BigDecimal.ZERO;
        }
        int halvings = 10;
        BigDecimal small = exponent.divide(TWO.pow(halvings), WIDE);
        BigDecimal sum = BigDecimal.ONE;
        BigDecimal term = BigDecimal.ONE;
        for (int n = 1; term.abs().compareTo(NEGLIGIBLE) > 0; n++) {
            term = term.multiply(small).divide(BigDecimal.valueOf(n), WIDE);
            sum = sum.add(term, WIDE);
        }
        return sum.pow(1 << halvings, WIDE);
    }

    /** Two steps of Halley's method from the floating-point logarithm; each triples the correct digits. */
    public static BigDecimal numericLn(BigDecimal value) {
        require(value.signum() != 0, "cannot take logarithm of zero");
        require(value.signum() > 0, "cannot take logarithm of a negative number");
        BigDecimal guess = BigDecimal.valueOf(StrictMath.log(value.doubleValue()));
        for (int step = 0; step < 2; step++) {
            BigDecimal power = numericExp(guess);
            guess = guess.add(TWO.multiply(value.subtract(power)).divide(value.add(power), WIDE), WIDE);
        }
        return guess;
    }

    public static BigDecimal numericLog(BigDecimal base, BigDecimal value) {
        BigDecimal divisor = numericLn(base);
        requireDivisor(divisor.signum() != 0);
        return numericLn(value).divide(divisor, WIDE);
    }

    public static BigDecimal numericPower(BigDecimal base, BigDecimal exponent) {
        boolean isWhole = exponent.stripTrailingZeros().scale() <= 0;
        require(base.signum() != 0 || exponent.signum() >= 0, "zero raised to a negative power is undefined");
        require(
                base.signum() >= 0 || isWhole,
                "a negative number raised to a non-integer power yields a complex result");
        if (isWhole && exponent.abs().compareTo(BigDecimal.valueOf(1_000_000)) <= 0) {
            return base.pow(exponent.intValue(), WIDE);
        } else if (base.signum() == 0) {
            return base;
        }
        BigDecimal power = numericExp(numericLn(base.abs()).multiply(exponent, WIDE));
        return base.signum() < 0 && exponent.toBigInteger().testBit(0) ? power.negate() : power;
    }

    /** From the count of the values, their sum, and the sum of their squares. */
    public static @Nullable BigDecimal numericVariance(
            long count, BigDecimal sum, BigDecimal squares, boolean isSample, boolean isRoot) {
        if (count <= (isSample ? 1 : 0)) {
            return null;
        }
        BigDecimal n = BigDecimal.valueOf(count);
        BigDecimal spread = n.multiply(squares).subtract(sum.multiply(sum));
        if (spread.signum() <= 0) {
            return BigDecimal.ZERO;
        }
        BigDecimal variance = numericDivide(spread, n.multiply(isSample ? n.subtract(BigDecimal.ONE) : n));
        return isRoot ? variance.sqrt(WIDE).setScale(variance.scale(), RoundingMode.HALF_UP) : variance;
    }

    public static long numericBucket(BigDecimal value, BigDecimal low, BigDecimal high, int count) {
        require(count > 0, "count must be greater than zero");
        int direction = high.compareTo(low);
        require(direction != 0, "lower bound cannot equal upper bound");
        if (value.compareTo(low) == -direction) {
            return 0;
        } else if (value.compareTo(high) != -direction) {
            return count + 1L;
        }
        BigDecimal offset = value.subtract(low).multiply(BigDecimal.valueOf(count));
        return offset.divide(high.subtract(low), 0, RoundingMode.FLOOR).longValue() + 1;
    }

    static void requireDivisor(boolean isNotZero) {
        if (!isNotZero) {
            throw new DivisionByZeroException();
        }
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ArithmeticException(otherwise);
        }
    }

    /** Its argument. The planner does not compute it beforehand, so it stays a key of a window. */
    public static long peer(long value) {
        return value;
    }

    public static BigDecimal factorial(long number) {
        require(number >= 0, "factorial of a negative number is undefined");
        if (number > 33) {
            throw new ArithmeticException("numeric overflow: the factorial of " + number + " has more than 38 digits");
        }
        return number == 0 ? BigDecimal.ONE : factorial(number - 1).multiply(BigDecimal.valueOf(number));
    }
}
