package io.millrace.planner.postgres.value;

import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import org.jspecify.annotations.Nullable;

/** The operators of {@code money}, whose results are whole cents. */
final class Money {
    private Money() {}

    /** Null if PostgreSQL has no such operator for money. */
    static @Nullable Value binary(Casts casts, String symbol, Value left, Value right) {
        boolean isRightMoney = right.type().equals(Type.MONEY);
        if (!left.type().equals(Type.MONEY)) {
            return !isRightMoney
                    ? null
                    : symbol.equals("*")
                            ? binary(casts, symbol, /* left= */ right, /* right= */ left)
                            : left.kind() == Kind.UNKNOWN
                                    ? binary(casts, symbol, casts.exactly(left, Type.MONEY), right)
                                    : null;
        }
        boolean isAmount = isRightMoney || right.kind() == Kind.UNKNOWN;
        if ((symbol.equals("+") || symbol.equals("-")) && isAmount) {
            return kernel(
                    symbol.equals("+") ? "numericAdd" : "numericSubtract",
                    Type.MONEY,
                    left,
                    casts.exactly(right, Type.MONEY));
        } else if (!symbol.equals("/") && (!symbol.equals("*") || isRightMoney)) {
            return null;
        }
        if (symbol.equals("/") && isAmount) {
            return kernel("moneyRatio", Type.FLOAT8, left, casts.exactly(right, Type.MONEY));
        } else if (right.kind().isInteger()) {
            return kernel(
                    symbol.equals("*") ? "numericMultiply" : "moneyShare",
                    Type.MONEY,
                    left,
                    casts.to(right, Kind.NUMERIC));
        }
        return kernel("moneyScaled", Type.MONEY, left, casts.to(right, Kind.FLOAT8), Literals.bool(symbol.equals("/")));
    }

    static Invalid asText() {
        return Invalid.unsupported(
                "Converting money to text or JSON, which depends on the database's locale,",
                "Cast it to numeric first, and format that with to_char.");
    }
}
