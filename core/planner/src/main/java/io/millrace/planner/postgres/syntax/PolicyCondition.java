package io.millrace.planner.postgres.syntax;

import io.millrace.base.PolicyCast;
import io.millrace.base.RowPolicy;
import io.millrace.base.RowPolicy.Comparison;
import io.millrace.base.RowPolicy.Kind;
import io.millrace.base.RowPolicy.Operand;
import io.millrace.base.RowPolicy.Operator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Brings the condition of a policy into disjunctive normal form. Negations move into the comparisons, which keeps SQL's rules for NULL. */
final class PolicyCondition {
    private static final int MAX_ALTERNATIVES = 256;
    private static final Set<String> TEXT_TYPES = Set.of("text", "varchar");
    private static final Set<String> INTEGER_TYPES = Set.of("int2", "int4", "int8");
    private static final PolicyCast WHOLE_NUMBER = new PolicyCast("numeric", List.of(19, 0));
    private static final Map<String, Operator> OPERATORS = Map.of(
            "=",
            Operator.EQ,
            "<>",
            Operator.NE,
            "<",
            Operator.LT,
            "<=",
            Operator.LTE,
            ">",
            Operator.GT,
            ">=",
            Operator.GTE);
    private static final Map<String, String> NEGATED =
            Map.of("=", "<>", "<>", "=", "<", ">=", "<=", ">", ">", "<=", ">=", "<");
    private static final Map<String, String> MIRRORED = Map.of("<", ">", "<=", ">=", ">", "<", ">=", "<=");

    private PolicyCondition() {}

    static List<List<Comparison>> of(Expr condition, boolean isNegated) {
        if (condition instanceof Expr.Literal literal && Set.of("true", "false").contains(literal.text())) {
            return literal.text().equals("true") != isNegated ? List.of(List.of()) : List.of();
        } else if (condition instanceof Expr.Name) {
            return only(operand(condition), Operator.EQ, Operand.constant(!isNegated));
        }
        if (!(condition instanceof Expr.Operator call)) {
            throw unsupported(condition);
        }
        List<Expr> parts = call.children();
        String symbol = call.symbol();
        return switch (symbol) {
            case "not" -> of(parts.get(0), !isNegated);
            case "and", "or" ->
                combine(call, symbol.equals("and") != isNegated, parts.stream().map(part -> of(part, isNegated)));
            case "in" ->
                combine(
                        call,
                        isNegated,
                        parts.stream().skip(1).map(value -> compare(parts.get(0), isNegated ? "<>" : "=", value)));
            case "is null", "is not null" ->
                only(operand(parts.get(0)), Operator.NULL, Operand.constant(symbol.equals("is null") != isNegated));
            default -> {
                if (symbol.equals("?") && !isNegated && parts.size() == 2) {
                    yield only(operand(parts.get(1)), Operator.IN, new Operand(Kind.CLAIM, claimPath(parts.get(0))));
                } else if (!OPERATORS.containsKey(symbol)) {
                    throw unsupported(call);
                }
                yield compare(parts.get(0), isNegated ? NEGATED.getOrDefault(symbol, symbol) : symbol, parts.get(1));
            }
        };
    }

    private static List<List<Comparison>> combine(Expr whole, boolean isAnd, Stream<List<List<Comparison>>> parts) {
        return parts.reduce((left, right) -> {
                    if ((isAnd ? left.size() * right.size() : left.size() + right.size()) > MAX_ALTERNATIVES) {
                        throw whole.at()
                                .error(
                                        "This condition has more than " + MAX_ALTERNATIVES + " alternatives",
                                        "Compute a part of it as a column of the view.");
                    }
                    return isAnd
                            ? RowPolicy.and(left, right)
                            : Stream.concat(left.stream(), right.stream()).toList();
                })
                .orElseThrow();
    }

    private static List<List<Comparison>> only(Operand left, Operator operator, Operand right) {
        return List.of(List.of(new Comparison(left, operator, right)));
    }

    private static List<List<Comparison>> compare(Expr left, String symbol, Expr right) {
        boolean hasColumn = operand(left).kind() == Kind.COLUMN;
        if (operand(right).kind() == Kind.COLUMN) {
            if (hasColumn) {
                throw unsupported(right);
            }
            return compare(/* left= */ right, MIRRORED.getOrDefault(symbol, symbol), /* right= */ left);
        } else if (!hasColumn && (MIRRORED.containsKey(symbol) || !isText(left) || !isText(right))) {
            throw left.at()
                    .to(right.at())
                    .unsupported("This comparison", "Without a column, compare texts with = or <>.");
        }
        return only(operand(left), Objects.requireNonNull(OPERATORS.get(symbol)), operand(right));
    }

    private static boolean isText(Expr value) {
        return !(unwrapped(value) instanceof Expr.Cast cast)
                || TEXT_TYPES.contains(cast.type().name());
    }

    private static Operand operand(Expr written) {
        Expr value = unwrapped(written);
        if (value instanceof Expr.Cast cast) {
            Operand inner = operand(cast.value());
            if (inner.kind() == Kind.COLUMN) {
                throw cast.at()
                        .unsupported(
                                "A cast of a column in a policy",
                                "Leave it out: the other side takes the column's type.");
            }
            TypeName type = cast.type();
            // PostgreSQL rounds a number to an integer, and refuses a text with a fraction.
            boolean isNumber = unwrapped(cast.value()) instanceof Expr.Cast before
                    ? !isText(before)
                    : unwrapped(cast.value()) instanceof Expr.Literal literal && !literal.isString();
            return (isNumber && INTEGER_TYPES.contains(type.name()) ? inner.castTo(WHOLE_NUMBER) : inner)
                    .castTo(new PolicyCast(type.name(), type.modifiers()));
        } else if (value instanceof Expr.Name name && name.parts().size() == 1) {
            return new Operand(Kind.COLUMN, name.parts());
        } else if (value instanceof Expr.Literal literal
                && (literal.isString() || !literal.text().equals("null"))) {
            return Operand.constant(literal.text());
        } else if (isCall(value, "current_user") || isCall(value, "session_user")) {
            return new Operand(Kind.USER, List.of());
        }
        return new Operand(Kind.CLAIM, isCall(value, "auth.uid") ? List.of("sub") : field(value, "->>"));
    }

    /** The path of a JSON value within the claims. */
    private static List<String> claimPath(Expr written) {
        Expr value = unwrapped(written);
        if (value instanceof Expr.Cast cast && cast.type().name().startsWith("json")) {
            return claimPath(cast.value());
        }
        boolean isSetting = value instanceof Expr.Call call
                && call.name().equals("current_setting")
                && !call.arguments().isEmpty()
                && operand(call.arguments().get(0)).kind() == Kind.CONSTANT
                && operand(call.arguments().get(0)).parts().equals(List.of("request.jwt.claims"));
        return isSetting || isCall(value, "auth.jwt") ? List.of() : field(value, "->");
    }

    private static List<String> field(Expr value, String symbol) {
        if (value instanceof Expr.Operator step
                && step.symbol().equals(symbol)
                && step.children().size() == 2) {
            Expr key = step.children().get(1);
            if ((key instanceof Expr.Cast cast ? cast.value() : key) instanceof Expr.Literal name && name.isString()) {
                return Stream.concat(claimPath(step.children().get(0)).stream(), Stream.of(name.text()))
                        .toList();
            }
        }
        throw unsupported(value);
    }

    private static boolean isCall(Expr value, String name) {
        return value instanceof Expr.Call call
                && call.name().equals(name)
                && call.arguments().isEmpty();
    }

    /** Policies for PostgreSQL often have {@code (SELECT auth.uid())}, so that it is called once. */
    private static Expr unwrapped(Expr value) {
        if (value instanceof Expr.Subquery subquery) {
            Tokens in = new Tokens(subquery.tokens());
            if (in.accept("(", "select")) {
                Expr selected = new QueryParser(in).expressions().expression();
                return in.accept(")") && in.isAtEnd() ? selected : value;
            }
        }
        return value;
    }

    private static Refusal unsupported(Expr part) {
        return part.at()
                .unsupported(
                        "This expression in a policy",
                        "Compare a column with a constant, current_user or auth.jwt() ->> 'claim'. Compute anything else as a column of the view.");
    }
}
