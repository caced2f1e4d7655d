package io.millrace.optimizer.clock;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.isComparison;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.plan.changelog.ClockConditions.kernelName;
import static io.millrace.plan.changelog.ClockConditions.readsClock;
import static io.millrace.plan.changelog.ClockConditions.textOf;

import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.Symbol;
import io.millrace.plan.postgres.Interval;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.TimeTemplate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.DayTimeIntervalType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.YearMonthIntervalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Knows how finely the functions of both dialects resolve the clock. */
final class ClockUnits {
    private static final double MINUTE_SECONDS = 60;
    private static final long MINUTE_MICROS = 60_000_000;
    private static final long HOUR_MICROS = 60 * MINUTE_MICROS;
    private static final long DAY_MICROS = 24 * HOUR_MICROS;
    private static final double MONTH_SECONDS = 28 * 86_400;

    private static final Set<String> ROUNDING = Set.of(
            "FLOOR", "CEIL", "numericFloor", "numericCeil", "floatFloor", "floatCeil", "floatRound", "floatTrunc");
    private static final Set<String> MONTH_FIELDS =
            Set.of("month", "quarter", "year", "decade", "century", "millennium");

    /** A pattern of {@code DATE_FORMAT} without the time of day. */
    private static final Pattern DATE_PATTERN = Pattern.compile("[yYuMLdDEwWQ\\W]+");

    /** By how much a value can be ahead of the clock. */
    private record Shift(long leastMicros, long mostMicros) {
        Shift plus(long count, long least, long most) {
            return new Shift(
                    leastMicros + Math.min(count * least, count * most),
                    mostMicros + Math.max(count * least, count * most));
        }

        boolean isExact() {
            return leastMicros == mostMicros;
        }
    }

    private ClockUnits() {}

    static Expression kernel(String name, LogicalType type, Expression... arguments) {
        Kernel kernel = Kernel.of(name, type.copy(true));
        return new Call(
                new FunctionIdentifier.SystemFunction(kernel.plannedName()), List.of(arguments), kernel.resultType());
    }

    private static String nameOf(Expression value) {
        return operator(value) + kernelName(value);
    }

    /** Whether a monotonic value changes at most once a minute. False if it merely follows a date among its operands. */
    static boolean isCoarse(Call call) {
        LogicalType type = call.type();
        if (type instanceof BooleanType) {
            return true;
        } else if (type instanceof DateType) {
            return call.operands().stream().noneMatch(operand -> operand.type() instanceof DateType);
        } else if (type.is(LogicalTypeFamily.NUMERIC)) {
            boolean isWhole = type.is(LogicalTypeFamily.INTEGER_NUMERIC)
                    || ROUNDING.contains(nameOf(call))
                    || (type instanceof DecimalType decimal
                            && decimal.getScale() == 0
                            && nameOf(call).startsWith("numeric"));
            return isWhole && secondsPerUnit(call) >= MINUTE_SECONDS;
        }
        return switch (nameOf(call)) {
            case "dateTrunc", "dateTruncZoned" -> isCoarse(textOf(operand(call, 0)));
            case "dateBin" -> number(operand(call, 0)) >= MINUTE_MICROS;
            case "FLOOR", "CEIL" -> call.operands().size() == 2 && isCoarse(unitOf(operand(call, 1)));
            default -> false;
        };
    }

    private static boolean isCoarse(String unit) {
        return !unit.isEmpty() && !unit.endsWith("second") && !unit.equals("epoch");
    }

    private static String unitOf(Expression symbol) {
        return symbol instanceof Symbol unit ? unit.value().toLowerCase(Locale.ROOT) : "";
    }

    static boolean isLongInterval(Expression interval) {
        return !textOf(interval).isEmpty()
                && Math.abs(Interval.parse(textOf(interval)).length()) >= MINUTE_MICROS;
    }

    /** How long a monotonic number takes to change by one; NaN if that is not known. */
    private static double secondsPerUnit(Expression value) {
        List<Expression> moving = matching(children(value), ClockConditions::readsClock);
        return switch (nameOf(value)) {
            case "UNIX_TIMESTAMP" -> 1;
            case "microsBetween", "timestampValue", "intervalLength" -> 1e-6;
            case "intervalField" -> secondsOf(textOf(operand(value, 0)));
            case "TIMESTAMPDIFF" -> secondsOf(unitOf(operand(value, 0)));
            case "REINTERPRET" -> operand(value, 0).type() instanceof YearMonthIntervalType ? MONTH_SECONDS : 1e-3;
            case "scaled" -> secondsPerUnit(operand(value, 0)) * Math.pow(10, number(operand(value, 1)));
            case "/", "/INT", "numericDivide", "floatDivide" ->
                secondsPerUnit(operand(value, 0)) * Math.abs(number(operand(value, 1)));
            case "*", "numericMultiply" ->
                secondsPerUnit(moving.get(0)) / Math.abs(number(operand(value, readsClock(operand(value, 0)) ? 1 : 0)));
            default ->
                moving.size() == 1 && moving.get(0).type().is(LogicalTypeFamily.NUMERIC)
                        ? secondsPerUnit(moving.get(0))
                        : Double.NaN;
        };
    }

    private static double secondsOf(String unit) {
        return switch (unit) {
            case "second" -> 1;
            case "minute" -> MINUTE_SECONDS;
            case "hour" -> 3_600;
            case "day", "week" -> 86_400;
            default -> MONTH_FIELDS.contains(unit) ? MONTH_SECONDS : 1e-6;
        };
    }

    /** NaN unless it is a literal. */
    private static double number(Expression value) {
        Object constant = value instanceof Literal literal ? literal.value() : null;
        return constant instanceof DecimalData decimal
                ? decimal.toBigDecimal().doubleValue()
                : constant instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    /** For a field or the text of a time: a coarser value that determines it. */
    static Optional<Expression> truncationOf(Call call) {
        return switch (nameOf(call)) {
            case "timestampField" -> {
                String field = textOf(operand(call, 0));
                String unit =
                        MONTH_FIELDS.contains(field) || field.equals("hour") || field.equals("minute") ? field : "day";
                yield isCoarse(field) ? Optional.of(truncated(unit, operand(call, 1))) : Optional.empty();
            }
            case "timestampToChar" -> {
                String template = textOf(operand(call, 1));
                Expression zone = operand(call, 2);
                Expression time = operand(call, 0);
                String unit =
                        template.isEmpty() ? "" : TimeTemplate.of(template).finestUnit();
                yield isCoarse(unit)
                        ? Optional.of(truncated(
                                unit,
                                textOf(zone).isEmpty() ? time : kernel("toLocal", new TimestampType(6), time, zone)))
                        : Optional.empty();
            }
            case "intervalField" -> wholeUnits(textOf(operand(call, 0)), operand(call, 1));
            case "EXTRACT" -> extracted(operand(call, 0), operand(call, 1));
            case "DATE_FORMAT" ->
                DATE_PATTERN.matcher(textOf(operand(call, 1))).matches() ? dateOf(operand(call, 0)) : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static Expression truncated(String unit, Expression local) {
        return kernel(
                "dateTrunc",
                new TimestampType(3),
                new Literal(StringData.fromString(unit), VarCharType.STRING_TYPE.copy(false)),
                local);
    }

    /** The fields of the time between two timestamps change only when a whole day, hour or minute has passed. */
    private static Optional<Expression> wholeUnits(String field, Expression interval) {
        String kernel = kernelName(interval);
        if (!isCoarse(field) || !(ClockConditions.isAge(interval) || kernel.equals("elapsed"))) {
            return Optional.empty();
        }
        Expression micros = kernel.equals("elapsed")
                ? operand(interval, 0)
                : kernel("microsBetween", new BigIntType(), operand(interval, 0), operand(interval, 1));
        long unit = field.equals("minute") ? MINUTE_MICROS : field.equals("hour") ? HOUR_MICROS : DAY_MICROS;
        if (!kernel.equals("signedAge")) {
            return Optional.of(quotient(micros, 0, unit));
        }
        // The difference can have the other sign than the result, by less than a day. It is then rounded away from
        // zero.
        return Optional.of(builtIn(
                "CASE",
                new BigIntType(),
                operand(interval, 2),
                quotient(micros, -DAY_MICROS, unit),
                quotient(micros, DAY_MICROS, unit)));
    }

    private static Expression quotient(Expression micros, long addedMicros, long unitMicros) {
        Expression sum = addedMicros == 0 ? micros : builtIn("+", new BigIntType(), micros, bigint(addedMicros));
        return builtIn("/", new BigIntType(), sum, bigint(unitMicros));
    }

    private static Optional<Expression> extracted(Expression symbol, Expression time) {
        String unit = unitOf(symbol);
        if (!isCoarse(unit) || !time.type().is(LogicalTypeFamily.TIMESTAMP)) {
            return Optional.empty();
        }
        return unit.equals("hour") || unit.equals("minute")
                ? Optional.of(builtIn("FLOOR", time.type(), time, symbol))
                : dateOf(time);
    }

    private static Optional<Expression> dateOf(Expression time) {
        return time.type().is(LogicalTypeFamily.TIMESTAMP) ? Optional.of(cast(time, new DateType())) : Optional.empty();
    }

    /** Whether it compares or subtracts two values that move with the clock, so that its result stays the same. */
    static boolean cancelsClock(Call call) {
        boolean isDifference = kernelName(call).equals("microsBetween") || ClockConditions.isAge(call);
        if (!isDifference && !isComparison(call)) {
            return false;
        } else if (operand(call, 0).equals(operand(call, 1))) {
            return ClockConditions.isMonotonic(operand(call, 0));
        }
        Shift left = shiftOf(operand(call, 0));
        Shift right = shiftOf(operand(call, 1));
        if (left == null || right == null) {
            return false;
        }
        return isDifference
                ? left.isExact() && right.isExact() && (left.equals(right) || !ClockConditions.isAge(call))
                : (left.isExact() && right.isExact())
                        || left.mostMicros < right.leastMicros
                        || right.mostMicros < left.leastMicros;
    }

    /** Null unless the value is the clock plus constants. */
    private static @Nullable Shift shiftOf(Expression value) {
        if (!(value instanceof Call call) || !call.type().is(LogicalTypeFamily.TIMESTAMP)) {
            return null;
        } else if (call.operands().isEmpty()) {
            return ClockConditions.isClock(call) ? new Shift(0, 0) : null;
        }
        Expression first = operand(call, 0);
        Shift base = first.type().getTypeRoot() == call.type().getTypeRoot() ? shiftOf(first) : null;
        List<Double> amounts = map(call.operands().subList(1, call.operands().size()), ClockUnits::number);
        if (base == null || amounts.stream().limit(3).anyMatch(amount -> amount.isNaN())) {
            return null;
        }
        return switch (nameOf(call)) {
            case "CAST" -> LogicalTypeChecks.getPrecision(call.type()) >= 3 ? base : null;
            case "+", "-" ->
                operand(call, 1).type() instanceof DayTimeIntervalType
                        ? base.plus(amounts.get(0).longValue() * (call.calls("-") ? -1 : 1), 1000, 1000)
                        : null;
            case "timestampAdd" ->
                base.plus(amounts.get(0).longValue(), 28 * DAY_MICROS - HOUR_MICROS, 31 * DAY_MICROS + HOUR_MICROS)
                        .plus(amounts.get(1).longValue(), DAY_MICROS - HOUR_MICROS, DAY_MICROS + HOUR_MICROS)
                        .plus(amounts.get(2).longValue(), 1, 1);
            default -> null;
        };
    }
}
