package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.planner.postgres.value.Value.kernel;
import static java.util.Objects.requireNonNull;

import io.millrace.plan.postgres.Interval;
import io.millrace.plan.postgres.TimeUnits;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Arithmetic on dates, timestamps and intervals, and their fields. */
public final class TimeOperators {
    private static final Set<String> TIME_FIELDS = Set.of("microsecond", "millisecond", "second", "minute", "hour");

    private TimeOperators() {}

    /** Null if there is no such operator. */
    static @Nullable Value binary(Casts casts, String symbol, Value left, Value right) {
        Kind a = left.kind();
        Kind b = right.kind();
        boolean isSum = symbol.equals("+");
        if ((isSum && b.isDateOrTimestamp() && !a.isDateOrTimestamp())
                || (isSum && b == Kind.TIME && a.convertsTo(Kind.INTERVAL))
                || (symbol.equals("*") && b == Kind.INTERVAL && a != b)) {
            return binary(casts, symbol, /* left= */ right, /* right= */ left);
        } else if (symbol.equals("*") || symbol.equals("/")) {
            return a == Kind.INTERVAL && b.convertsTo(Kind.FLOAT8)
                    ? kernel(
                            symbol.equals("*") ? "intervalMultiply" : "intervalDivide",
                            Type.INTERVAL,
                            left,
                            casts.to(right, Kind.FLOAT8))
                    : null;
        } else if (symbol.equals("%")) {
            return null;
        } else if (a == Kind.DATE && b.isInteger() && b != Kind.INT8) {
            Value days = casts.to(right, Kind.INT8);
            return kernel("dateAdd", Type.DATE, left, isSum ? days : Arithmetic.negated(casts, days));
        } else if (a == Kind.DATE && b == Kind.TIME && isSum) {
            return kernel("dateAndTime", Type.timestamp(Kind.TIMESTAMP, 3), left, right);
        } else if (!isSum && a.convertsTo(Kind.TIME) && b.convertsTo(Kind.TIME)) {
            return kernel(
                    "elapsed",
                    Type.INTERVAL,
                    kernel(
                            "microsBetween",
                            Type.INT8,
                            onSomeDay(casts.to(left, Kind.TIME)),
                            onSomeDay(casts.to(right, Kind.TIME))));
        } else if (a == Kind.TIME && b.convertsTo(Kind.INTERVAL)) {
            return casts.to(
                    requireNonNull(binary(casts, symbol, onSomeDay(left), casts.to(right, Kind.INTERVAL))), Kind.TIME);
        } else if (!isSum && a.convertsTo(Kind.TIMESTAMPTZ) && b.convertsTo(Kind.TIMESTAMPTZ)) {
            return difference(casts.ofOneKind(List.of(left, right)));
        } else if (!(a.isDateOrTimestamp() || a.convertsTo(Kind.INTERVAL))
                || !b.convertsTo(Kind.INTERVAL)
                || (a == Kind.DATE && b == Kind.UNKNOWN)) {
            return null;
        }
        Value interval = isSum
                ? casts.to(right, Kind.INTERVAL)
                : kernel("intervalNegate", Type.INTERVAL, casts.to(right, Kind.INTERVAL));
        if (a.isDateOrTimestamp()) {
            return sum(casts, a == Kind.DATE ? casts.to(left, Kind.TIMESTAMP) : left, interval);
        }
        return kernel("intervalAdd", Type.INTERVAL, casts.to(left, Kind.INTERVAL), interval);
    }

    private static Value difference(List<Value> operands) {
        if (operands.get(0).kind() == Kind.DATE) {
            return kernel("dateDifference", Type.INT4, operands.get(0), operands.get(1));
        }
        Value micros = kernel("microsBetween", Type.INT8, operands.get(0), operands.get(1));
        return kernel("elapsed", Type.INTERVAL, micros).from(Value.Origin.DIFFERENCE, operands);
    }

    /** The engine's own sum where it is the same, since only that makes a watermark or an interval join. */
    public static Value sum(Casts casts, Value timestamp, Value value) {
        Type type = timestamp.type();
        Interval interval = constant(value);
        if (interval == null) {
            return kernel("timestampAddInterval", Type.of(type.kind()), timestamp, value, casts.zoneFor(type));
        }
        Type result = Type.timestamp(type.kind(), Math.max(type.precision(), interval.micros() % 1000 == 0 ? 3 : 6));
        boolean isFixed = interval.months() == 0 && (interval.days() == 0 || casts.hasEqualDays(type));
        Value literal = isFixed ? Literals.dayTime(Math.abs(interval.length())) : null;
        if (literal != null && !timestamp.isConstant()) {
            return BuiltIns.strict(
                    interval.length() < 0 ? "-" : "+", result, casts.exactly(timestamp, result), literal);
        }
        return kernel(
                "timestampAdd",
                result,
                timestamp,
                Literals.integer(interval.months()),
                Literals.integer(interval.days()),
                Literals.integer(interval.micros()),
                casts.zoneFor(type));
    }

    /** {@code dateadd(unit, count, timestamp)}, which dbt models for warehouses use. */
    static Value added(Casts casts, List<Value> arguments) {
        if (!(arguments.get(0).value() instanceof String unit)) {
            throw Invalid.unsupported("A unit that is not a constant", "Choose between constants with CASE.");
        }
        String canonical = TimeUnits.canonical(unit);
        Value one = casts.to(Literals.text(canonical.equals("quarter") ? "3 months" : "1 " + canonical), Kind.INTERVAL);
        return sum(
                casts,
                arguments.get(2),
                kernel("intervalMultiply", Type.INTERVAL, one, casts.to(arguments.get(1), Kind.FLOAT8)));
    }

    /** A cast to an interval with fields or a precision, or to an array of them. Only in a literal do the fields also give the units. */
    static Value restricted(Casts casts, Value value, TypeName name) {
        Type type = casts.resultType(name);
        boolean isArray = type.kind() == Kind.ARRAY;
        TypeName element = name.scalar();
        List<String> fields = element.fieldNames();
        Value interval = !isArray && value.kind() == Kind.UNKNOWN && value.value() instanceof String text
                ? Literals.of(Interval.parse(text, fields).toString(), type)
                : casts.to(value, type);
        return kernel(
                isArray ? "restrictedIntervals" : "restrictedInterval",
                type,
                interval,
                Literals.text(fields.isEmpty() ? "second" : fields.get(fields.size() - 1)),
                Literals.integer(
                        element.modifiers().isEmpty()
                                ? 6
                                : Math.min(6, element.modifiers().get(0))));
    }

    public static @Nullable Interval constant(Value interval) {
        return interval.value() instanceof String text ? Interval.parse(text) : null;
    }

    /** The microseconds of a constant interval that has no months. */
    public static long fixedLength(Casts casts, Value value, String use) {
        Interval interval = constant(casts.implicit(value, Kind.INTERVAL));
        if (interval == null || interval.months() != 0) {
            throw new Invalid(
                    use + " must be a constant interval without months or years", "For example: INTERVAL '5 minutes'.");
        }
        return interval.length();
    }

    /** The instants decide the sign, and the local times the fields. The two disagree in the hour that the clock repeats. */
    static Value age(Casts casts, Value later, Value earlier) {
        Value to = casts.to(later, Kind.TIMESTAMP);
        Value from = casts.to(earlier, Kind.TIMESTAMP);
        if (casts.hasEqualDays(later.type())) {
            return kernel("age", Type.INTERVAL, to, from);
        }
        return kernel(
                "signedAge",
                Type.INTERVAL,
                to,
                from,
                BuiltIns.strict("<", Type.BOOL, casts.inCommonType(List.of(later, earlier))));
    }

    /** In microseconds. */
    static Value length(Value interval) {
        return interval.origin() == Value.Origin.DIFFERENCE
                ? kernel(
                        "microsBetween",
                        Type.INT8,
                        interval.parts().get(0),
                        interval.parts().get(1))
                : kernel("intervalLength", Type.INT8, interval);
    }

    /** {@code a - b < interval} becomes {@code a < b + interval}, which the optimizer takes for the bound of an interval join. */
    static Value compare(Casts casts, String symbol, Value left, Value right) {
        Interval bound = constant(right);
        if (left.origin() == Value.Origin.DIFFERENCE
                && bound != null
                && Literals.dayTime(Math.abs(bound.length())) != null) {
            Value hours = Literals.of(new Interval(0, 0, bound.length()).toString(), Type.INTERVAL);
            return BuiltIns.strict(
                    symbol,
                    Type.BOOL,
                    left.parts().get(0),
                    sum(casts, left.parts().get(1), hours));
        }
        return BuiltIns.strict(symbol, Type.BOOL, length(left), length(right));
    }

    static Value extract(Casts casts, Value name, Value source) {
        if (!(name.value() instanceof String spelling)) {
            return extractVariable(casts, name, source);
        }
        String field = TimeUnits.canonical(spelling);
        Kind kind = source.kind();
        if ((kind == Kind.DATE && TIME_FIELDS.contains(field))
                || (kind == Kind.TIME && !TIME_FIELDS.contains(field) && !field.equals("epoch"))) {
            throw new Invalid("A " + source.type() + " has no field '" + field + "'", null);
        }
        Value value =
                kind == Kind.TIME ? onSomeDay(source) : kind == Kind.DATE ? casts.to(source, Kind.TIMESTAMP) : source;
        if (field.equals("epoch")) {
            Value micros = kind != Kind.INTERVAL
                    ? kernel("timestampValue", Type.INT8, value)
                    : value.origin() == Value.Origin.DIFFERENCE ? length(value) : field(casts, field, value);
            return kernel(
                    "scaled",
                    kind == Kind.DATE ? Type.numeric(12, 0) : Type.numeric(18, 6),
                    micros,
                    Literals.integer(6));
        }
        int scale = field.equals("second") ? 6 : field.equals("millisecond") ? 3 : 0;
        Value count = field(casts, scale > 0 ? "microsecond" : field, value);
        return kernel("scaled", Type.numeric(kind == Kind.INTERVAL ? 12 : 8, scale), count, Literals.integer(scale));
    }

    private static Value extractVariable(Casts casts, Value name, Value source) {
        if (source.kind() == Kind.DATE || source.kind() == Kind.TIME) {
            throw Invalid.unsupported(
                    "A field of a " + source.type() + " that is not a constant", "Choose between constants with CASE.");
        }
        Value unit = kernel("timeUnit", Type.TEXT, name);
        List<String> special = source.kind() == Kind.TIMESTAMPTZ
                ? List.of("epoch", "second", "millisecond", "timezone")
                : List.of("epoch", "second", "millisecond");
        List<Value> results = new ArrayList<>(map(special, field -> extract(casts, Literals.text(field), source)));
        results.add(casts.to(
                source.kind() == Kind.INTERVAL
                        ? kernel("intervalField", Type.INT8, unit, source)
                        : kernel("timestampField", Type.INT8, unit, casts.to(source, Kind.TIMESTAMP)),
                Kind.NUMERIC));
        List<Value> unified = casts.unified(results);
        Value result = unified.get(special.size());
        for (int i = 0; i < special.size(); i++) {
            result = BuiltIns.choice(
                    BuiltIns.strict("=", Type.BOOL, unit, Literals.text(special.get(i))), unified.get(i), result);
        }
        return result;
    }

    /** A timestamp at a time of day, with all its digits. */
    static Value onSomeDay(Value time) {
        return time.origin() == Value.Origin.TIME_OF_DAY
                ? kernel("timeOnFirstDay", Type.of(Kind.TIMESTAMP), time.parts().get(0))
                : kernel("dateAndTime", Type.of(Kind.TIMESTAMP), Literals.integer(0), time);
    }

    private static Value field(Casts casts, String field, Value value) {
        if (field.equals("timezone") && value.kind() == Kind.TIMESTAMPTZ) {
            return kernel("zoneOffset", Type.INT8, value, casts.zone());
        }
        return value.kind() == Kind.INTERVAL
                ? Value.checkedKernel("intervalField", Type.INT8, 1, Literals.text(field), value)
                : Value.checkedKernel(
                        "timestampField", Type.INT8, 1, Literals.text(field), casts.to(value, Kind.TIMESTAMP));
    }

    /** @param zone that in which a timestamptz is truncated */
    static Value truncated(Value spelling, Value value, Value zone) {
        Value unit = kernel("timeUnit", Type.TEXT, spelling);
        if (value.kind() == Kind.INTERVAL) {
            return Value.checkedKernel("intervalTrunc", Type.INTERVAL, 1, unit, value);
        }
        Type type = Type.timestamp(value.kind(), unit.isConstant() && !"microsecond".equals(unit.value()) ? 3 : 6);
        return value.kind() == Kind.TIMESTAMP || "UTC".equals(zone.value())
                ? Value.checkedKernel("dateTrunc", type, 1, unit, value)
                : Value.checkedKernel("dateTruncZoned", type, 1, unit, value, zone);
    }
}
