package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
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
import io.millrace.planner.postgres.syntax.Span;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Type;
import io.millrace.planner.postgres.value.Value;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** What the binders of one statement share. */
final class Binding {
    private static final Set<String> TYPED_BY_CONSTANTS =
            Set.of("+", "-", "*", "/", "round", "trunc", "extract", "date_part", "date_trunc", "date_bin", "dateadd");

    private static final int DIGITS_OF_COUNT = 10;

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
    private final Map<Integer, Rows.Subquery> subqueries = new HashMap<>();

    private final Map<Span, Integer> recursions = new HashMap<>();
    private final Function<Span, Place> places;
    private boolean movesColumns;

    /** A call of a function that is written in Flink's dialect. */
    record InlineCall(InlineFunction function, List<Expression> arguments) {}

    /** The types of the calls so far, if the statement is only described; null if it is planned. */
    private @Nullable Map<Span, QueryDescription.Call> calls;

    /** For expressions and descriptions, which are not planned. */
    Binding(Catalog catalog, ZoneId zone) {
        this(catalog, zone, span -> cause -> cause);
    }

    Binding(Catalog catalog, ZoneId zone, Function<Span, Place> places) {
        this.places = places;
        this.catalog = catalog;
        this.context = catalog.context();
        this.casts = new Casts(zone, catalog.types());
        this.operators = new Operators(casts);
        this.generic = new GenericFunctions(casts, operators);
    }

    /** Binds a clause that becomes nodes of the plan. */
    <T> T at(Span place, Supplier<T> step) {
        return context.at(places.apply(place), () -> Invalid.at(place, step));
    }

    /** A placeholder for the value of a subquery; see {@link Rows}. */
    Value defer(Rows.Subquery subquery, LogicalType type) {
        Column placeholder = context.column("$subquery", type);
        subqueries.put(placeholder.id(), subquery);
        return Value.of(placeholder.reference());
    }

    /** Null unless the expression is a placeholder. */
    Rows.@Nullable Subquery subquery(Expression expression) {
        return expression instanceof InputReference column ? subqueries.get(column.index()) : null;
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
                .flatMap(function -> function.call(
                        map(arguments, each -> casts.resolved(each).expression())))
                .orElseThrow(() -> Functions.noSuchForm(name, arguments, List.of()));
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

    /** From now on only types are wanted. Returns the calls, as they are going to be found. */
    Collection<QueryDescription.Call> describeOnly() {
        calls = new LinkedHashMap<>();
        return calls.values();
    }

    /** The type of a sum of exact numbers. The SQL port needs digits to spare: at 38, DuckDB drops places when it combines two types. */
    Type sumOf(Type summand) {
        return Type.withDigits(calls == null ? Type.MAX_DIGITS : summand.whole() + DIGITS_OF_COUNT, summand.scale());
    }

    /**
     * Refuses a query that uses a lost order. The SQL port, for which statements are described, keeps it.
     *
     * @param place where the query needs an ORDER BY
     */
    void requireKept(LostOrder order, String place) {
        if (calls == null && order != LostOrder.NONE) {
            throw Invalid.unsupported(
                    "Relying on the order of a subquery",
                    "Write the ORDER BY " + place
                            + (order == LostOrder.ELEMENTS
                                    ? ". WITH ORDINALITY numbers the rows of a function."
                                    : "."));
        }
    }

    void noteMovedColumns() {
        movesColumns = true;
    }

    /** Whether a join with USING or NATURAL has changed the order of its left side's columns. */
    boolean movesColumns() {
        return movesColumns;
    }

    Value noteCall(Expr.Call call, Value value) {
        if (calls != null) {
            calls.put(
                    call.at(),
                    new QueryDescription.Call(
                            call.name(),
                            call.at().start(),
                            call.at().end(),
                            value.type().sql()));
        }
        return value;
    }

    /** A description does not compute a function of constants, such as {@code repeat}, unless a type may depend on them. */
    List<Value> operands(String function, List<Value> values) {
        return calls == null || TYPED_BY_CONSTANTS.contains(function)
                ? values
                : values.stream()
                        .map(value -> value.isNull() ? value : Value.of(value.expression(), value.type()))
                        .toList();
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
                .orElseThrow(
                        () -> at.error("Table '" + name + "' does not exist", hintFor(name, catalog.tableNames())));
    }

    boolean isUserFunction(String name) {
        return catalog.inlineFunction(name).isPresent()
                || catalog.javaFunction(name).isPresent();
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
