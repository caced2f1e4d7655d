package io.millrace.sql.exec;

import static java.util.Objects.requireNonNull;

import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.DivisionByZeroException;
import io.millrace.plan.postgres.KernelValues;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.SmallIntType;
import org.apache.flink.table.types.logical.TinyIntType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** The operators of a plan that are not kernels, on the values of {@link Term terms}. They agree with what {@code ScalarPrinter} has DuckDB compute. */
final class Values {
    private Values() {}

    /** NULL is the largest value, and NaN the largest number. */
    static int compare(@Nullable Object left, @Nullable Object right) {
        if (left == null || right == null) {
            return Boolean.compare(left == null, right == null);
        } else if (left instanceof String text) {
            return compareTexts(text, (String) right);
        } else if (left instanceof Number number) {
            return compareNumbers(number, (Number) right);
        } else if (left instanceof byte[] bytes) {
            return Arrays.compareUnsigned(bytes, (byte[]) right);
        }
        return left instanceof List<?> elements
                ? compareRows(elements.toArray(), ((List<?>) right).toArray())
                : Boolean.compare((Boolean) left, (Boolean) right);
    }

    static int compareRows(@Nullable Object[] left, @Nullable Object[] right) {
        for (int i = 0; i < left.length && i < right.length; i++) {
            int order = compare(left[i], right[i]);
            if (order != 0) {
                return order;
            }
        }
        return left.length - right.length;
    }

    static int compareInOrder(@Nullable Object left, @Nullable Object right, boolean isAscending, boolean nullIsLast) {
        return ((left == null || right == null) ? nullIsLast : isAscending)
                ? compare(left, right)
                : -compare(left, right);
    }

    /** By code point. */
    private static int compareTexts(String left, String right) {
        for (int i = 0; i < left.length() && i < right.length(); i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return left.codePointAt(i) - right.codePointAt(i);
            }
        }
        return left.length() - right.length();
    }

    private static int compareNumbers(Number left, Number right) {
        if (isFloat(left) || isFloat(right)) {
            return Double.compare(left.doubleValue() + 0.0, right.doubleValue() + 0.0); // -0 plus 0 is 0
        }
        return left instanceof BigDecimal || right instanceof BigDecimal
                ? decimal(left).compareTo(decimal(right))
                : Long.compare(left.longValue(), right.longValue());
    }

    static boolean isFloat(Object number) {
        return number instanceof Double || number instanceof Float;
    }

    static BigDecimal decimal(Object number) {
        return number instanceof BigDecimal decimal ? decimal : BigDecimal.valueOf(((Number) number).longValue());
    }

    /** A number as one of a type. */
    static Object fitted(Object number, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case FLOAT -> ((Number) number).floatValue();
            case DOUBLE -> ((Number) number).doubleValue();
            case DECIMAL -> checked(decimal(number), type);
            default ->
                checked(
                        decimal(number)
                                .setScale(0, RoundingMode.HALF_UP)
                                .toBigInteger()
                                .longValueExact(),
                        type instanceof TinyIntType ? new SmallIntType() : type);
        };
    }

    private static Object checked(Object number, LogicalType type) {
        return requireNonNull(KernelValues.fromInternal(KernelValues.toInternal(number, type), type));
    }

    /** The casts that the binder leaves to the executor. */
    static UnaryOperator<Object> cast(LogicalType from, LogicalType to) {
        if (to.is(LogicalTypeFamily.NUMERIC)
                && (from.is(LogicalTypeFamily.EXACT_NUMERIC)
                        || from.getTypeRoot() == to.getTypeRoot()
                        || (from instanceof FloatType && to instanceof DoubleType))) {
            return value -> fitted(value, to);
        } else if (from instanceof ArrayType source && to instanceof ArrayType target) {
            UnaryOperator<Object> element = cast(source.getElementType(), target.getElementType());
            return value -> {
                List<@Nullable Object> all = new ArrayList<>();
                for (Object each : (List<?>) value) {
                    all.add(each == null ? null : element.apply(each));
                }
                return all;
            };
        } else if ((from instanceof RowType || from instanceof MapType) && to instanceof VarCharType) {
            return json -> json;
        } else if (from instanceof BooleanType && to instanceof IntType) {
            return value -> (Boolean) value ? 1 : 0;
        } else if (to.is(LogicalTypeFamily.CHARACTER_STRING)
                && from.isAnyOf(LogicalTypeFamily.CHARACTER_STRING, LogicalTypeFamily.INTEGER_NUMERIC)) {
            return Object::toString;
        } else if (from.getTypeRoot() == to.getTypeRoot()
                || (from.is(LogicalTypeFamily.BINARY_STRING) && to.is(LogicalTypeFamily.BINARY_STRING))) {
            return value -> value;
        }
        throw new NotDirectException("a cast");
    }

    static Object negated(Object value, LogicalType type) {
        return isFloat(value)
                ? fitted(-((Number) value).doubleValue(), type)
                : fitted(decimal(value).negate(), type);
    }

    static BinaryOperator<Object> arithmetic(String symbol, LogicalType type) {
        if (type.is(LogicalTypeFamily.TIMESTAMP)) {
            long factor = symbol.equals("-") ? -1000 : 1000;
            return (time, millis) -> InfiniteTime.ofMicros((Long) time) != null
                    ? time
                    : Math.addExact((Long) time, Math.multiplyExact(factor, (long) (Long) millis));
        } else if (type.is(LogicalTypeFamily.APPROXIMATE_NUMERIC) && !symbol.equals("MOD")) {
            return (left, right) ->
                    fitted(floating(symbol, ((Number) left).doubleValue(), ((Number) right).doubleValue()), type);
        } else if (type.is(LogicalTypeFamily.INTEGER_NUMERIC)
                || (type instanceof DecimalType && "+-*".contains(symbol))) {
            return (left, right) -> fitted(exact(symbol, decimal(left), decimal(right)), type);
        }
        throw new NotDirectException(symbol);
    }

    private static double floating(String symbol, double left, double right) {
        if (symbol.equals("/") && right == 0) {
            throw new DivisionByZeroException();
        }
        return switch (symbol) {
            case "+" -> left + right;
            case "-" -> left - right;
            case "*" -> left * right;
            default -> left / right;
        };
    }

    private static BigDecimal exact(String symbol, BigDecimal left, BigDecimal right) {
        if (right.signum() == 0 && (symbol.equals("/") || symbol.equals("MOD"))) {
            throw new DivisionByZeroException();
        }
        return switch (symbol) {
            case "+" -> left.add(right);
            case "-" -> left.subtract(right);
            case "*" -> left.multiply(right);
            case "/" -> left.divideToIntegralValue(right);
            default -> left.remainder(right);
        };
    }
}
