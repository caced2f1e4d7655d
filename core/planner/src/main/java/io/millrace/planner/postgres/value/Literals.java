package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Scalars.nullOf;
import static java.util.Objects.requireNonNull;

import io.millrace.data.InfiniteTime;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.CharType;
import org.apache.flink.table.types.logical.DayTimeIntervalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** Constants. */
public final class Literals {
    private static final long MILLIS_PER_DAY = 86_400_000;

    private Literals() {}

    public static Value of(Expr.Literal literal) {
        String text = literal.text();
        if (literal.isString() || text.equals("null")) {
            return new Value(
                    of(literal.isString() ? text : null, Type.TEXT).expression(),
                    Type.UNKNOWN,
                    literal.isString() ? text : Value.NULL,
                    Value.Origin.OTHER,
                    List.of());
        } else if (text.equals("true") || text.equals("false")) {
            return bool(text.equals("true"));
        }
        BigDecimal number = new BigDecimal(text);
        return text.matches("-?\\d+") && number.toBigInteger().bitLength() < Long.SIZE
                ? integer(number.longValue())
                : numeric(number);
    }

    public static Value bool(boolean value) {
        return of(value, Type.BOOL);
    }

    public static Value text(String value) {
        return of(value, Type.TEXT);
    }

    public static Value integer(long value) {
        return (int) value == value ? of((int) value, Type.INT4) : of(value, Type.INT8);
    }

    /** With the digits that it has. */
    public static Value numeric(BigDecimal value) {
        long whole = value.signum() == 0 ? 0 : Math.max(0, (long) value.precision() - value.scale());
        int scale = Math.max(0, value.scale());
        if (whole + scale > Type.MAX_DIGITS) {
            throw Invalid.unsupported(
                    "A number of more than 38 digits", "Write it as a double precision: '" + value + "'::float8.");
        }
        return of(value.setScale(scale, RoundingMode.UNNECESSARY), Type.withDigits((int) whole, scale));
    }

    /** Any value of a type. */
    static Value sample(Type type) {
        return of(
                switch (type.kind()) {
                    case NUMERIC -> BigDecimal.ZERO;
                    case TIMESTAMP, TIMESTAMPTZ -> 0L;
                    case BYTEA -> new byte[0];
                    case INTERVAL -> "1 day";
                    case XML -> "<a/>";
                    default -> "";
                },
                type);
    }

    /** @param value in the form that kernels take */
    public static Value of(@Nullable Object value, Type type) {
        return new Value(
                value == null ? nullOf(type.flink()) : expression(value, type),
                type,
                value == null ? Value.NULL : value,
                Value.Origin.OTHER,
                List.of());
    }

    /** A plan has no literals for arrays, NaN, infinite values and negative zero. */
    private static Expression expression(Object value, Type type) {
        if (value instanceof List<?> elements) {
            return elements.isEmpty()
                    ? Value.call(
                            Kernel.of("arraySlice", type.flink()),
                            BuiltIns.of("ARRAY", type, false, List.of(of(null, type.element()))),
                            integer(1),
                            integer(0))
                    : BuiltIns.of(
                                    "ARRAY",
                                    type,
                                    false,
                                    elements.stream()
                                            .map(element -> of(element, type.element()))
                                            .toList())
                            .expression();
        } else if (type.kind().isFloat()
                && value instanceof Number number
                && (!Double.isFinite(number.doubleValue()) || Double.compare(number.doubleValue(), -0.0) == 0)) {
            return Value.call(Kernel.of("textToFloat", type.flink()), text(String.valueOf(value)), bool(false));
        } else if (type.kind().isDateOrTimestamp() && infinite(value) != null) {
            return Value.call(
                    Kernel.of("parseValue", type.flink()),
                    text(requireNonNull(infinite(value)).text()),
                    text(type.code()),
                    text(""));
        } else if (type.flink().isAnyOf(LogicalTypeRoot.TINYINT, LogicalTypeRoot.CHAR, LogicalTypeRoot.BINARY)
                || (type.kind() == Kind.TIME && type.precision() < 3)) {
            return of(value, Type.of(type.kind())).castTo(type).expression();
        }
        return new Literal(
                KernelValues.toInternal(value, type.flink()), type.flink().copy(false));
    }

    private static @Nullable InfiniteTime infinite(Object dateOrTimestamp) {
        return dateOrTimestamp instanceof Integer days
                ? InfiniteTime.ofDays(days)
                : InfiniteTime.ofMicros((Long) dateOrTimestamp);
    }

    /** Text that an operator reads while it is set up, such as a pattern. It is not empty. */
    public static Value word(String text) {
        return Value.of(new Literal(StringData.fromString(text), new CharType(false, text.length())));
    }

    /** The engine's literal for a length of time; null if it has none. */
    public static @Nullable Value dayTime(long micros) {
        long millis = micros / 1000;
        long days = millis / MILLIS_PER_DAY;
        if (micros < 0 || micros % 1000 != 0 || days > 999) {
            return null;
        }
        return Value.of(new Literal(
                millis, new DayTimeIntervalType(false, DayTimeIntervalType.DayTimeResolution.DAY_TO_SECOND, 3, 3)));
    }
}
