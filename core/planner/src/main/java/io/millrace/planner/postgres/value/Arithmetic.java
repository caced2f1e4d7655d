package io.millrace.planner.postgres.value;

import static io.millrace.planner.postgres.value.Value.kernel;

import java.util.List;
import java.util.Map;

/** {@code + - * / %} on numbers. The engine's own operators are used wherever they are exact. */
public final class Arithmetic {
    private static final Map<String, String> NAMES =
            Map.of("+", "Add", "-", "Subtract", "*", "Multiply", "/", "Divide", "%", "Modulo");

    private Arithmetic() {}

    public static Value binary(Casts casts, String symbol, Value left, Value right) {
        List<Value> operands = operands(casts, left, right);
        Value first = operands.get(0);
        Value second = operands.get(1);
        String name = NAMES.get(symbol);
        if (first.kind() == Kind.NUMERIC) {
            casts.differences().computed(symbol, first, second);
            return numeric(symbol, first, second);
        }
        Type type = Type.of(first.kind());
        if (type.kind().isFloat() && symbol.equals("%")) {
            throw new Invalid("There is no operator % for " + type, "Cast the operands to numeric.");
        } else if (type.kind().isFloat() && symbol.equals("/")) {
            return kernel("floatDivide", type, first, second);
        } else if (type.kind().isInteger()
                && ((first.isConstant() && second.isConstant()) || first.isNull() || second.isNull())) {
            return kernel("integer" + name, type, first, second);
        }
        return BuiltIns.strict(
                symbol.equals("%") ? "MOD" : symbol, type, casts.exactly(first, type), casts.exactly(second, type));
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
        if (number.isConstant() && number.kind().isExact()) {
            return casts.exactly(binary(casts, "-", Literals.integer(0), number), type);
        }
        return BuiltIns.strict("-", type, casts.exactly(number, type));
    }

    /** {@code round} or {@code trunc} of a numeric; the result has as many places as a constant asks for. */
    static Value rounded(String name, Value number, Value places) {
        Type type = number.type();
        Type result = places.value() instanceof Integer count
                ? Type.withDigits(
                        type.whole() + 1, Math.max(0, Math.min(count, Math.max(Type.FREE_SCALE, type.scale()))))
                : Type.withDigits(Type.MAX_DIGITS, Math.max(Type.FREE_SCALE, type.scale()));
        return kernel(name, result, number, places);
    }
}
