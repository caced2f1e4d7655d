package io.millrace.planner.postgres.value;

import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code + - * / %} on numbers. The engine's own operators are used wherever they are exact. */
public final class Arithmetic {
    private static final Map<String, String> NAMES =
            Map.of("+", "Add", "-", "Subtract", "*", "Multiply", "/", "Divide", "%", "Modulo");

    private Arithmetic() {}

    public static Value binary(Casts casts, String symbol, Value left, Value right) {
        Value ofMoney = Money.binary(casts, symbol, left, right);
        if (ofMoney != null) {
            return ofMoney;
        }
        List<Value> operands = operands(casts, left, right);
        Value first = operands.get(0);
        Value second = operands.get(1);
        String name = NAMES.get(symbol);
        if (first.kind() == Kind.NUMERIC) {
            return casts.scales().computed(numeric(symbol, first, second), symbol, first, second);
        }
        Type type = Type.of(first.kind());
        if (type.kind().isFloat() && symbol.equals("%")) {
            throw new Invalid("There is no operator % for " + type, "Cast the operands to numeric.");
        } else if (type.kind().isFloat() && (symbol.equals("/") || canOverflow(casts, first, second))) {
            Value wide = kernel("float" + name, Type.FLOAT8, first, second);
            return type.kind() == Kind.FLOAT4 ? kernel("floatToReal", type, wide) : wide;
        } else if (type.kind().isInteger()
                && ((first.isConstant() && second.isConstant()) || first.isNull() || second.isNull())) {
            return kernel("integer" + name, type, first, second);
        }
        return BuiltIns.strict(
                symbol.equals("%") ? "MOD" : symbol, type, casts.exactly(first, type), casts.exactly(second, type));
    }

    /** The engine's operators give an infinity or zero then. The optimizer has to know them where they follow the clock. */
    private static boolean canOverflow(Casts casts, Value left, Value right) {
        return !casts.isRead()
                && !ClockConditions.readsClock(left.expression())
                && !ClockConditions.readsClock(right.expression());
    }

    /** Two numbers of one kind. With a real, any other number gives a double precision. */
    static List<Value> operands(Casts casts, Value left, Value right) {
        boolean isMixedReal = left.kind() != right.kind()
                && (left.kind() == Kind.FLOAT4 || right.kind() == Kind.FLOAT4)
                && left.kind().isNumber()
                && right.kind().isNumber();
        return isMixedReal
                ? List.of(casts.to(left, Kind.FLOAT8), casts.to(right, Kind.FLOAT8))
                : casts.ofOneKind(List.of(left, right));
    }

    private static Value numeric(String symbol, Value left, Value right) {
        Type a = left.type();
        Type b = right.type();
        int widest = Math.max(a.scale(), b.scale());
        if (symbol.equals("/")) {
            return kernel(
                    "numericDivide", Type.withDigits(Type.MAX_DIGITS, Math.max(Type.FREE_SCALE, widest)), left, right);
        } else if (symbol.equals("%")) {
            return kernel("numericModulo", Type.withDigits(Math.min(a.whole(), b.whole()), widest), left, right);
        }
        int scale = symbol.equals("*") ? a.scale() + b.scale() : widest;
        int whole = 1 + (symbol.equals("*") ? a.whole() + b.whole() : Math.max(a.whole(), b.whole()));
        // Beyond 38 digits, Flink gives up digits after the point.
        boolean fits = whole + scale <= Type.MAX_DIGITS;
        Type type = Type.withDigits(whole, fits ? scale : Math.min(scale, Math.max(Type.FREE_SCALE, widest)));
        return fits && !(left.isConstant() && right.isConstant())
                ? BuiltIns.strict(symbol, type, left, right)
                : kernel("numeric" + NAMES.get(symbol), type, left, right);
    }

    static Value negated(Casts casts, Value number) {
        Type type = number.kind() == Kind.NUMERIC ? number.type() : Type.of(number.kind());
        Value result = number.isConstant() && number.kind().isExact()
                ? casts.exactly(binary(casts, "-", Literals.integer(0), number), type)
                : BuiltIns.strict("-", type, casts.exactly(number, type));
        return number.kind() == Kind.NUMERIC
                ? casts.scales().computed(result, "-", Literals.integer(0), number)
                : result;
    }

    /** {@code round} or {@code trunc} of a numeric; the result has as many places as a constant asks for. */
    static Value rounded(Casts casts, String name, Value number, Value places) {
        Type type = number.type();
        Type result = places.value() instanceof Integer count
                ? Type.withDigits(
                        type.whole() + 1, Math.max(0, Math.min(count, Math.max(Type.FREE_SCALE, type.scale()))))
                : Type.withDigits(Type.MAX_DIGITS, Math.max(Type.FREE_SCALE, type.scale()));
        if (!(places.value() instanceof Integer count) || count > result.scale()) {
            return kernel(name, result, number, places);
        }
        Value text = number.origin() == Value.Origin.NUMERIC_TEXT
                ? number.parts().get(0)
                : name.equals("numericTrunc") ? allDigits(casts, number) : null;
        return casts.scales()
                .scaled(text == null ? kernel(name, result, number, places) : fromText(name, result, text, places));
    }

    /** {@code floor} or {@code ceil} of a numeric. */
    static Value whole(Casts casts, String name, Value number) {
        Type result = Type.withDigits(number.type().whole() + 1, 0);
        Value text = allDigits(casts, number);
        return text == null ? kernel(name, result, number) : fromText(name, result, text, Literals.integer(0));
    }

    /** The text of a number that is about to be cut off, if digits beyond those of its type can decide; otherwise null. */
    private static @Nullable Value allDigits(Casts casts, Value number) {
        boolean canDecide = number.isConstant()
                ? casts.scales().varies(number)
                : NumericScales.multipliesQuotient(number.expression())
                        && !ClockConditions.readsClock(number.expression());
        return canDecide ? casts.numericText(number) : null;
    }

    private static Value fromText(String name, Type result, Value text, Value places) {
        return kernel("exactRounding", result, text, Literals.text(name), places);
    }
}
