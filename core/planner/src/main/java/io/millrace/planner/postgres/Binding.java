package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.anyNullable;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.isComparison;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.readsAny;

import io.millrace.data.NearestName;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Place;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.planner.postgres.syntax.Span;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Overload;
import io.millrace.planner.postgres.value.Type;
import io.millrace.planner.postgres.value.Value;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** What the binders of one statement share. */
final class Binding {

    final Catalog catalog;
    final Casts casts;
    final Operators operators;
    final GenericFunctions generic;

    final PlanningContext context;
    /** The {@linkplain Scope.Table markers} that expressions read. */
    final Set<Value> readMarkers = new HashSet<>();
    /** By the expression that has replaced the call. */
    final Map<Expression, InlineCall> inlineCalls = new HashMap<>();

    /** By the id of the placeholder. */
    private final Map<Integer, Deferred> subqueries = new HashMap<>();

    private final Map<Span, Integer> recursions = new HashMap<>();
    private final Function<Span, Place> places;

    private record Deferred(Rows.Subquery subquery, Supplier<Rows.Subquery> binder) {}

    /** A call of a function that is written in Flink's dialect. */
    record InlineCall(InlineFunction function, List<Expression> arguments) {}

    /** Null unless the statement is a {@link BoundRead}. */
    private final @Nullable ReadInputs inputs;

    /** Without places for the errors of the optimizer. */
    Binding(Catalog catalog, ZoneId zone) {
        this(catalog, zone, span -> cause -> cause);
    }

    Binding(Catalog catalog, ZoneId zone, Function<Span, Place> places) {
        this(catalog, zone, places, null);
    }

    private Binding(Catalog catalog, ZoneId zone, Function<Span, Place> places, @Nullable ReadInputs inputs) {
        this.inputs = inputs;
        this.places = places;
        this.catalog = catalog;
        this.context = catalog.context();
        this.casts = new Casts(zone, catalog.types(), catalog::noteCorrection);
        this.operators = new Operators(casts, inputs != null);
        this.generic = new GenericFunctions(casts, operators);
    }

    /** Binds a clause that becomes nodes of the plan. */
    <T> T at(Span place, Supplier<T> step) {
        return context.at(places.apply(place), () -> Invalid.at(place, step));
    }

    /** A placeholder for the value of a subquery; see {@link Rows}. */
    Value defer(Supplier<Rows.Subquery> binder) {
        Rows.Subquery subquery = binder.get();
        Column placeholder = context.column("$subquery", subquery.type());
        subqueries.put(placeholder.id(), new Deferred(subquery, binder));
        return Value.of(placeholder.reference());
    }

    /** The subquery of a placeholder with new columns, so that it can be joined a second time. */
    Rows.Subquery bindAgain(InputReference placeholder) {
        return Objects.requireNonNull(subqueries.get(placeholder.index()))
                .binder
                .get();
    }

    /** Null unless the expression is a placeholder. */
    Rows.@Nullable Subquery subquery(Expression expression) {
        Deferred found = expression instanceof InputReference column ? subqueries.get(column.index()) : null;
        return found == null ? null : found.subquery;
    }

    boolean hasSubquery(Expression expression) {
        return readsAny(expression, subqueries.keySet());
    }

    /** Connects a recursion with its working table. It is the same for all copies of one table. */
    String recursionName(Query.CommonTable table, List<Type> types) {
        recursions.putIfAbsent(table.at(), recursions.size());
        String identity = table.name() + " " + recursions.get(table.at()) + map(types, Type::sql);
        return Long.toHexString(UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits());
    }

    Call javaCall(String name, List<Value> arguments) {
        return catalog.javaFunction(name)
                .flatMap(function -> function.call(function.parameters()
                        .map(types -> converted(name, types, arguments))
                        .orElseGet(() ->
                                map(arguments, each -> casts.resolved(each).expression()))))
                .orElseThrow(() -> Functions.noSuchForm(name, arguments, List.of()));
    }

    /** The arguments of a call, converted implicitly to the types of the parameters. */
    List<Expression> converted(String function, List<LogicalType> parameters, List<Value> arguments) {
        List<Type> types = parameters.stream().map(Type::of).toList();
        if (types.size() != arguments.size()
                || IntStream.range(0, types.size())
                        .anyMatch(i -> !arguments.get(i).type().convertsTo(types.get(i)))) {
            throw Functions.noSuchForm(
                    function, arguments, List.of(new Overload(function, types, (unused, values) -> values.get(0))));
        }
        return zip(arguments, types, (value, type) -> casts.exactly(value, type).expression());
    }

    /** @param arguments of the types of the parameters */
    Value inline(InlineFunction function, List<Expression> arguments) {
        Expression value = withArguments(catalog.body(function), arguments);
        if (function.bound() == null && !children(value).isEmpty() && !arguments.contains(value)) {
            inlineCalls.put(value, new InlineCall(function, arguments));
        }
        return Value.of(value, Type.of(function.result()));
    }

    /** Arithmetic on arguments that are never NULL is never NULL. */
    private static Expression withArguments(Expression body, List<Expression> arguments) {
        if (body instanceof InputReference parameter) {
            return arguments.get(parameter.index());
        }
        Expression value = mapChildren(body, operand -> withArguments(operand, arguments));
        boolean isStrict = isComparison(value)
                || Set.of("+", "-", "*", "/", "MOD", "||", "CAST", "AND", "OR", "NOT")
                        .contains(operator(value));
        return isStrict && value instanceof Call call
                ? new Call(call.function(), call.operands(), call.type().copy(anyNullable(call.operands())))
                : value;
    }

    static Binding forRead(Catalog catalog, ReadInputs inputs) {
        return new Binding(catalog, catalog.zone(), span -> cause -> cause, inputs);
    }

    /** For a view within a read. */
    Binding forView(ZoneId zone) {
        return new Binding(catalog, zone, places, Objects.requireNonNull(inputs).withoutArguments());
    }

    boolean isRead() {
        return inputs != null;
    }

    /** Null unless the name is that of a parameter, such as {@code $1}. */
    @Nullable
    Value parameter(Expr.Name name) {
        return inputs == null ? null : inputs.parameter(name, casts);
    }

    /** See {@link ReadInputs#call}. */
    @Nullable
    Value ofRead(Expr.Call call, ExpressionBinder operands) {
        return inputs == null ? null : inputs.call(call, this, operands);
    }

    /** See {@link ReadInputs#withConstants}. */
    Value withConstants(Supplier<Value> clause) {
        return inputs == null ? clause.get() : inputs.withConstants(clause);
    }

    /**
     * Refuses a query that uses a lost order. A read keeps it.
     *
     * @param place where the query needs an ORDER BY
     */
    void requireKept(LostOrder order, String place) {
        if (!isRead() && order != LostOrder.NONE) {
            throw Invalid.unsupported(
                    "Relying on the order of a subquery",
                    "Write the ORDER BY " + place
                            + (order == LostOrder.ELEMENTS
                                    ? ". WITH ORDINALITY numbers the rows of a function."
                                    : "."));
        }
    }

    /** A read leaves a series of integers to its executor, which has no limit for it. */
    List<Value> seriesOperands(String function, List<Value> values) {
        return isRead() && function.equals("generate_series")
                ? map(values, value -> value.kind().isInteger() ? Value.of(value.expression(), value.type()) : value)
                : values;
    }

    /** A table's name as Flink knows it: the schema {@code public} is its current database. */
    static List<String> flinkPath(List<String> path) {
        return path.size() > 1
                        && path.size() <= 3
                        && path.get(path.size() - 2).equals("public")
                        && (path.size() == 2 || path.get(0).equals("millrace"))
                ? path.subList(path.size() - 1, path.size())
                : path;
    }

    Catalog.Table table(List<String> path, Span at) {
        String name = String.join(".", flinkPath(path));
        return catalog.table(flinkPath(path))
                .orElseThrow(() -> at.error("Table '" + name + "' does not exist", hintFor(name, catalog.tableNames()))
                        .lacking(Refusal.Missing.TABLE));
    }

    boolean isSqlFunction(String name) {
        return catalog.policyFunction(name, false).isPresent()
                || catalog.inlineFunction(name).isPresent();
    }

    boolean isUserFunction(String name) {
        return isSqlFunction(name) || catalog.javaFunction(name).isPresent();
    }

    /** The hint for an unknown name. */
    static String hintFor(String name, Collection<String> known) {
        return known.stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .map(other -> "Write \"" + other + "\": a name without double quotes is read in lower case.")
                .orElseGet(() -> NearestName.hint(name, known, ""));
    }
}
