package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.plan.expression.Expression;
import io.millrace.planner.postgres.catalog.PolicyFunction;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.FunctionQuery;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Span;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Kind;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Type;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the condition of a row policy has beyond a query: the functions of the schema {@code auth}, claims that take the type of their column, and functions that read tables. */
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

    /** Binds the body of a function in the place of its call in a row policy, where it can read tables and ask for the reader. */
    static final class FunctionCall {
        /** The names of tables without columns, which tell the calls in a body where they are. */
        private static final String AS_OWNER = "$owner";

        private static final String WITHIN = "$within ";

        private final Binding binding;
        private final Scope caller;
        private final PolicyFunction function;
        private final Statement.CreateFunction definition;

        private FunctionCall(Binding binding, Scope caller, PolicyFunction function) {
            this.binding = binding;
            this.caller = caller;
            this.function = function;
            this.definition = function.definition();
        }

        /** Empty unless the project defines the function in SQL, and the caller is a policy. */
        static Optional<FunctionCall> of(Binding binding, Scope caller, String name) {
            return binding.catalog.isPolicy()
                    ? binding.catalog
                            .policyFunction(name, caller.knows(AS_OWNER))
                            .map(function -> new FunctionCall(binding, caller, function))
                    : Optional.empty();
        }

        boolean returnsSet() {
            return definition.query().returnsSet();
        }

        /** For a function that returns a set, the array of its values. */
        Value bind(List<Value> given) {
            if (caller.knows(WITHIN + definition.name())) {
                throw new Invalid("Function '" + definition.name() + "' calls itself", null);
            }
            List<Value> arguments = arguments(given);
            ExpressionBinder binder = new ExpressionBinder(binding, scope(arguments), "a function", null);
            Type declared = binding.casts.type(definition.result()).unmodified();
            Type type = returnsSet() ? declared.array() : declared;
            Value value = binder.bind(body(binder));
            Value result =
                    value.kind() == type.kind() && type.kind().isScalar() ? value : binding.casts.assigned(value, type);
            return definition.isStrict() && !arguments.isEmpty()
                    ? BuiltIns.choice(
                            binding.operators.connected("or", map(arguments, each -> BuiltIns.test("IS NULL", each))),
                            Literals.of(null, result.type()),
                            result)
                    : result;
        }

        private List<Value> arguments(List<Value> given) {
            List<Type> types =
                    map(definition.types(), type -> binding.casts.type(type).unmodified());
            List<Expr> defaults = definition.query().defaults();
            List<Value> all = new ArrayList<>(given);
            int missing = types.size() - given.size();
            if (missing > 0 && missing <= defaults.size()) {
                all.addAll(new ExpressionBinder(binding, Scope.EMPTY, "a default", null)
                        .bind(defaults.subList(defaults.size() - missing, defaults.size())));
            }
            List<Expression> converted = binding.converted(definition.name(), map(types, Type::flink), all);
            return map(converted, Value::of);
        }

        /** The body sees its parameters, and none of the caller's columns. */
        private Scope scope(List<Value> arguments) {
            List<Field> parameters = new ArrayList<>();
            for (int i = 0; i < arguments.size(); i++) {
                parameters.add(new Field(definition.names().get(i), arguments.get(i)));
                parameters.add(new Field("$" + (i + 1), arguments.get(i)));
            }
            List<Scope.Table> tables = new ArrayList<>();
            for (Scope outer = caller; outer != null; outer = outer.outer()) {
                outer.tables().stream()
                        .filter(table -> table.name().startsWith(WITHIN))
                        .forEach(tables::add);
            }
            tables.add(new Scope.Table(WITHIN + definition.name(), List.of()));
            if (function.readsAsOwner()) {
                tables.add(new Scope.Table(AS_OWNER, List.of()));
            }
            return Scope.EMPTY
                    .inner(tables, List.of())
                    .inner(List.of(new Scope.Table(definition.name(), parameters)), parameters);
        }

        /** As in PostgreSQL, the result of a query is its first row. */
        private Expr body(ExpressionBinder binder) {
            Query query = function.body();
            Span at = query.at();
            Expr value = FunctionQuery.onlyValue(query);
            if (returnsSet()) {
                return new Expr.Subquery(at, Expr.Subquery.Use.ARRAY, query, List.of());
            } else if (value != null && binder.isPerRow(value)) {
                return value;
            }
            return new Expr.Subquery(at, Expr.Subquery.Use.VALUE, firstRow(query), List.of());
        }

        private static Query firstRow(Query query) {
            Expr one = new Expr.Literal(query.at(), "1", false);
            if (query instanceof Query.With with) {
                return new Query.With(with.at(), with.isRecursive(), with.tables(), firstRow(with.query()));
            } else if (query instanceof Query.Sorted sorted) {
                return sorted.limit() != null
                        ? sorted
                        : new Query.Sorted(sorted.at(), sorted.query(), sorted.order(), one, sorted.offset(), false);
            }
            return new Query.Sorted(query.at(), query, List.of(), one, null, false);
        }
    }
}
