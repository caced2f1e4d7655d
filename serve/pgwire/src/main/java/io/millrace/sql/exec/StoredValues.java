package io.millrace.sql.exec;

import io.millrace.plan.postgres.KernelValues;
import io.millrace.plan.type.Type;
import io.millrace.serve.store.Domain;
import io.millrace.serve.store.ValueType;
import io.millrace.sql.table.JsonFields;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BinaryType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.jspecify.annotations.Nullable;

/** Converts between the cells of served tables and the values of {@link Term terms}. */
final class StoredValues {
    private static final BigInteger THOUSAND = BigInteger.valueOf(1000);

    private StoredValues() {}

    /** Whether it is an array that stays JSON, because clients get it so. No term computes with it. */
    static boolean isOpaque(LogicalType type) {
        return type instanceof ArrayType array
                && (!array.getElementType().getChildren().isEmpty()
                        || array.getElementType().is(LogicalTypeFamily.BINARY_STRING));
    }

    /** @throws IllegalArgumentException if a nested value does not fit its type */
    static Object value(Object cell, ValueType stored, LogicalType type) {
        return switch (stored.kind()) {
            case BOOLEAN -> (Long) cell != 0;
            case INTEGER, DATE -> stored.precision() == Long.SIZE ? cell : (Object) ((Long) cell).intValue();
            case FLOAT -> (float) ValueType.toDouble((Long) cell);
            case DOUBLE -> ValueType.toDouble((Long) cell);
            case DECIMAL -> stored.toDecimal(cell);
            case TIME -> (int) ((Long) cell / 1000);
            case TIMESTAMP, TIMESTAMP_LTZ ->
                cell instanceof Long
                        ? cell
                        : (Object) KernelValues.micros(TimestampData.fromLocalDateTime(ValueType.toTimestamp(cell)));
            case TEXT ->
                type instanceof VarBinaryType || type instanceof BinaryType
                        ? Base64.getDecoder().decode((byte[]) cell)
                        : new String((byte[]) cell, StandardCharsets.UTF_8);
            case JSON ->
                type instanceof ArrayType array && !isOpaque(type)
                        ? elements((byte[]) cell, array.getElementType())
                        : new String((byte[]) cell, StandardCharsets.UTF_8);
        };
    }

    private static List<@Nullable Object> elements(byte[] json, LogicalType type) {
        ValueType stored = ValueType.of(type);
        List<@Nullable Object> values = new ArrayList<>();
        for (byte[] text : JsonFields.elements(json)) {
            values.add(parsed(text, stored, type));
        }
        return values;
    }

    /** A field of a struct. */
    static @Nullable Object member(String json, String name, LogicalType type) {
        byte[][] texts = new byte[1][];
        new JsonFields(List.of(new ResultColumn(name, BaseType.TEXT.single())))
                .read(json.getBytes(StandardCharsets.UTF_8), texts);
        return parsed(texts[0], ValueType.of(type), type);
    }

    private static @Nullable Object parsed(byte @Nullable [] text, ValueType stored, LogicalType type) {
        if (text == null) {
            return null;
        }
        Object cell = stored.parse(new String(text, StandardCharsets.UTF_8));
        if (cell == null) {
            throw new IllegalArgumentException("a nested value is not of type " + Type.of(type));
        }
        return value(cell, stored, type);
    }

    /** Whether {@link #compared} can search for its values. */
    static boolean isSearchable(LogicalType type) {
        return ValueType.of(type).kind() != ValueType.Kind.JSON;
    }

    /** Whether its cells have the order and the ties of its values. Base64 has neither, and a cell can be more precise than a time. */
    static boolean keepsOrder(LogicalType type) {
        return isSearchable(type) && !type.is(LogicalTypeFamily.BINARY_STRING) && !isFiner(ValueType.of(type));
    }

    /** Whether a thousand cells stand for one value. */
    private static boolean isFiner(ValueType stored) {
        return switch (stored.kind()) {
            case TIME -> true;
            case TIMESTAMP, TIMESTAMP_LTZ -> stored.hasBytes();
            default -> false;
        };
    }

    /** The cell of a value of the same type. */
    static Object cell(Object value, ValueType stored) {
        if (value instanceof String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        } else if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encode(bytes);
        } else if (value instanceof Boolean truth) {
            return truth ? 1L : 0L;
        } else if (stored.isFloatingPoint()) {
            return ValueType.doubleCell(((Number) value).doubleValue());
        } else if (stored.kind() == ValueType.Kind.DECIMAL || isFiner(stored)) {
            return ofUnscaled(unscaled(value, stored, RoundingMode.HALF_UP), stored);
        }
        return ((Number) value).longValue();
    }

    private static BigInteger unscaled(Object number, ValueType stored, RoundingMode rounding) {
        BigInteger digits =
                Values.decimal(number).setScale(stored.scale(), rounding).unscaledValue();
        return isFiner(stored) ? digits.multiply(THOUSAND) : digits;
    }

    private static Object ofUnscaled(BigInteger number, ValueType stored) {
        return stored.hasBytes() ? ValueType.wide(number) : (Object) number.longValue();
    }

    /**
     * At least the cells for which {@code cell symbol value} is true. The value may be more precise than they are, or beyond their range.
     *
     * @param symbol any comparison but {@code <>}
     */
    static Domain compared(String symbol, @Nullable Object value, ValueType stored) {
        if (value == null) {
            return Domain.none(stored);
        } else if ((value instanceof byte[] && !symbol.equals("="))
                || Values.isFloat(value) != stored.isFloatingPoint()) {
            return Domain.notNull(stored);
        } else if (value instanceof BigDecimal || isFiner(stored)) {
            return comparedNumber(symbol, value, stored);
        }
        Object cell = cell(value, stored);
        return symbol.equals("=")
                ? Domain.only(stored, cell)
                : symbol.startsWith(">")
                        ? Domain.above(stored, cell, symbol.endsWith("="))
                        : Domain.below(stored, cell, symbol.endsWith("="));
    }

    private static Domain comparedNumber(String symbol, Object value, ValueType stored) {
        BigInteger first = unscaled(value, stored, RoundingMode.CEILING);
        BigInteger last = unscaled(value, stored, RoundingMode.FLOOR)
                .add(isFiner(stored) ? THOUSAND.subtract(BigInteger.ONE) : BigInteger.ZERO);
        if (!stored.hasBytes() && Math.max(first.bitLength(), last.bitLength()) >= Long.SIZE) {
            return symbol.startsWith(first.signum() > 0 ? "<" : ">") ? Domain.notNull(stored) : Domain.none(stored);
        }
        Object low = ofUnscaled(first, stored);
        Object high = ofUnscaled(last, stored);
        return switch (symbol) {
            case ">" -> Domain.above(stored, high, false);
            case ">=" -> Domain.above(stored, low, true);
            case "<" -> Domain.below(stored, low, false);
            case "<=" -> Domain.below(stored, high, true);
            default -> Domain.above(stored, low, true).intersect(Domain.below(stored, high, true));
        };
    }

    /** The texts that begin with another. */
    static Domain startingWith(String prefix, ValueType stored) {
        byte[] first = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] end = Arrays.copyOf(first, first.length + 1);
        end[first.length] = (byte) 0xFF; // no byte of UTF-8
        return Domain.above(stored, first, true).intersect(Domain.below(stored, end, false));
    }
}
