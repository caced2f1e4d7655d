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
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Type;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Binds the body of a function in the place of its call in a row policy, where it can read tables and ask for the reader. */
final class PolicyCall {
    /** The names of tables without columns, which tell the calls in a body where they are. */
    private static final String AS_OWNER = "$owner";

    private static final String WITHIN = "$within ";

    private final Binding binding;
    private final Scope caller;
    private final PolicyFunction function;
    private final Statement.CreateFunction definition;

    private PolicyCall(Binding binding, Scope caller, PolicyFunction function) {
        this.binding = binding;
        this.caller = caller;
        this.function = function;
        this.definition = function.definition();
    }

    /** Empty unless the project defines the function in SQL, and the caller is a policy. */
    static Optional<PolicyCall> of(Binding binding, Scope caller, String name) {
        return binding.catalog.isPolicy()
                ? binding.catalog
                        .policyFunction(name, caller.knows(AS_OWNER))
                        .map(function -> new PolicyCall(binding, caller, function))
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
