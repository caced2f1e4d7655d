package io.millrace.planner.postgres;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.FunctionQuery;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the condition of a row policy has beyond a query: the functions of the schema {@code auth}, and claims that take the type of their column. */
public final class PolicyForms {
    /** A function of the session: all claims as JSON. */
    public static final String CLAIMS = "auth.jwt";

    /** A function of the session: the text of one claim. */
    public static final String CLAIM = "claim";

    /** A function of the session: its argument if that is the one spelling of a number, so that the subject {@code 007} is not customer 7. */
    public static final String NUMBER = "exact number";

    /** A function of the session: as an array, the keys, strings and numbers of a JSON value that fit a {@link Kind}. */
    public static final String ELEMENTS = "claim elements";

    /** The operator {@code ?} where NULL counts as false. It becomes a comparison with {@link #ELEMENTS}, which indexes serve. */
    public static final String LISTS = "lists";

    private static final Map<String, String> NAMED_CLAIMS =
            Map.of("auth.uid", "sub", "auth.role", "role", "auth.email", "email");

    private final Binding binding;
    private final Casts casts;
    private final ExpressionBinder binder;

    PolicyForms(Binding binding, ExpressionBinder binder) {
        this.binding = binding;
        this.casts = binding.casts;
        this.binder = binder;
    }

    /** Null for any other expression. */
    @Nullable
    Value bind(Expr expr) {
        if (expr instanceof Expr.Call call && call.arguments().isEmpty() && !binding.isUserFunction(call.name())) {
            String claim = NAMED_CLAIMS.get(call.name());
            return claim != null
                    ? Value.of(session(CLAIM, Literals.text(claim)).expression(), Type.UNKNOWN)
                    : call.name().equals(CLAIMS) ? casts.to(session(CLAIMS), Kind.JSONB) : null;
        } else if (expr instanceof Expr.Subquery subquery) {
            return onlyValue(subquery);
        }
        return expr instanceof Expr.Operator operator
                        && operator.children().stream().noneMatch(binder::isRow)
                ? operator(operator.symbol(), operator.children())
                : null;
    }

    /** Whether a policy has a function of this name without a definition. */
    public static boolean isBuiltIn(String function) {
        return function.equals(CLAIMS) || NAMED_CLAIMS.containsKey(function);
    }

    private static Value session(String function, Value... texts) {
        return ReadInputs.sessionCall(BoundRead.SESSION_VALUE, function, List.of(texts));
    }

    /** Policies often have {@code (SELECT auth.uid())}, so that PostgreSQL calls it once. */
    private @Nullable Value onlyValue(Expr.Subquery subquery) {
        Expr value = FunctionQuery.onlyValue(subquery.query());
        return subquery.use() == Expr.Subquery.Use.VALUE && value != null && binder.isPerRow(value)
                ? binder.bind(value)
                : null;
    }

    private @Nullable Value operator(String symbol, List<Expr> sides) {
        if (symbol.equals(LISTS)) {
            Value list = binder.bind(sides.get(0));
            Value wanted = casts.resolved(binder.bind(sides.get(1)));
            Value elements = session(
                    ELEMENTS,
                    casts.to(casts.to(list, Kind.JSONB), Kind.TEXT),
                    Literals.text(wanted.kind().name()));
            return wanted.kind() == Kind.ENUM
                    ? binding.operators.quantified(
                            "=", false, casts.to(wanted, Kind.TEXT), casts.to(elements, Type.TEXT.array()))
                    : binding.operators.quantified(
                            "=",
                            false,
                            wanted,
                            casts.to(elements, widest(wanted.type()).array()));
        } else if (!Operators.COMPARISONS.contains(symbol) && !symbol.equals("in")) {
            return null;
        }
        List<Value> values = new ArrayList<>(binder.bind(sides));
        for (int i = 1; i < values.size(); i++) {
            if ((sides.get(0) instanceof Expr.Name || sides.get(i) instanceof Expr.Literal)
                    && sides.get(i).names().findAny().isEmpty()) {
                values.set(i, inTypeOf(values.get(0).type(), values.get(i)));
            } else if (sides.size() == 2
                    && sides.get(1) instanceof Expr.Name
                    && sides.get(0).names().findAny().isEmpty()) {
                values.set(0, inTypeOf(values.get(1).type(), values.get(0)));
            }
        }
        return binding.operators.apply(symbol, values);
    }

    /** A value that PostgreSQL could not compare with the column is converted by way of its text. */
    private Value inTypeOf(Type column, Value given) {
        Value value = given.isConstant() || column.kind().convertsTo(Kind.TEXT) ? given : casts.resolved(given);
        if (value.type().convertsTo(column) || column.convertsTo(value.type())) {
            return given;
        }
        Value text = casts.to(value, Kind.TEXT);
        return column.kind().isDateOrTimestamp()
                ? casts.to(casts.to(text, Kind.TIMESTAMPTZ), Kind.TIMESTAMP)
                : casts.to(
                        column.kind().isNumber() && !text.isConstant() ? session(NUMBER, text) : text, widest(column));
    }

    /** So that no conversion rounds or cuts a claim. */
    private static Type widest(Type type) {
        return type.kind().isInteger() ? Type.NUMERIC : type.unmodified();
    }
}
