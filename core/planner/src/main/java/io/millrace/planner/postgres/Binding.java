package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.append;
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
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.FlinkExpressions.InlineCall;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.NumericScales;
import io.millrace.planner.postgres.value.Obstacles;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Overload;
import io.millrace.planner.postgres.value.Value;
import io.millrace.planner.postgres.value.ViewSettings;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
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
    final Set<Value> readMarkers;
    /** By the expression that has replaced the call. */
    final Map<Expression, InlineCall> inlineCalls;

    /** By the id of the placeholder. */
    private final Map<Integer, Deferred> subqueries;

    private final Map<Span, Integer> recursions = new HashMap<>();
    private final Function<Span, Place> places;

    private final ViewSettings settings;

    /** The functions whose bodies it binds, outermost first. */
    final List<SqlFunction> callers;

    /** Tells the recursions of several calls of one function apart. */
    private final String callPath;

    private int calls;

    /** Null unless the binder goes on after an error. */
    @Nullable
    Obstacles obstacles;

    private record Deferred(Rows.Subquery subquery, Supplier<Rows.Subquery> binder) {}

    /** Null unless the statement is a {@link BoundRead}. */
    private final @Nullable ReadInputs inputs;

    /** Without places for the errors of the optimizer. */
    Binding(Catalog catalog, ZoneId zone) {
        this(catalog, zone, span -> cause -> cause);
    }

    Binding(Catalog catalog, ZoneId zone, Function<Span, Place> places) {
        this(catalog, settingsOf(catalog, zone), places, null, null, null, new NumericScales());
    }

    private static ViewSettings settingsOf(Catalog catalog, ZoneId zone) {
        return new ViewSettings(zone, Map.of(), catalog.context().settings().toMap());
    }

    /** @param caller for the body of a function, the binding of its call */
    private Binding(
            Catalog catalog,
            ViewSettings settings,
            Function<Span, Place> places,
            @Nullable ReadInputs inputs,
            @Nullable Binding caller,
            @Nullable SqlFunction function,
            NumericScales scales) {
        this.settings = settings;
        this.readMarkers = caller == null ? new HashSet<>() : caller.readMarkers;
        this.inlineCalls = caller == null ? new HashMap<>() : caller.inlineCalls;
        this.subqueries = caller == null ? new HashMap<>() : caller.subqueries;
        this.callers = caller == null || function == null ? List.of() : append(caller.callers, function);
        this.callPath = caller == null ? "" : caller.callPath + "/" + caller.calls++;
        this.inputs = inputs;
        this.places = places;
        this.catalog = catalog;
        this.context = catalog.context();
        this.casts = new Casts(
                settings.zone(),
                function == null ? catalog.types() : catalog.types().withSearchPath(function.schemas()),
                scales,
                inputs != null);
        this.operators = new Operators(casts, inputs != null);
        this.generic = new GenericFunctions(casts, operators);
        if (inputs != null && inputs.isDescribed()) {
            casts.markDescribed();
        }
        casts.useClock(() -> inputs == null ? Functions.call(casts, "now", List.of()) : inputs.now(this));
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
        if (subquery instanceof Rows.Scalar scalar) {
            casts.scales().passed(Value.of(scalar.value().reference()), placeholder);
        }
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
        String identity = table.name() + " " + recursions.get(table.at()) + map(types, Type::sql) + callPath;
        return Long.toHexString(UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits());
    }

    Call javaCall(String name, List<Value> arguments) {
        return javaFunction(name)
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
        return new Binding(
                catalog,
                settingsOf(catalog, catalog.zone()),
                span -> cause -> cause,
                inputs,
                null,
                null,
                new NumericScales());
    }

    /** For the query of a plain view. Within a read, it has the time zone that it has in a pipeline. */
    Binding forView(Statement.CreateAs view) {
        ViewSettings around = isRead() ? settingsOf(catalog, ZoneId.systemDefault()) : settings;
        Binding own = new Binding(
                catalog,
                Invalid.at(view.at(), () -> around.with(view.options())),
                places,
                inputs == null ? null : inputs.ofView(),
                null,
                null,
                casts.scales());
        own.obstacles = obstacles;
        return own;
    }

    /** For the body of a function. Its text is another statement's, so the errors of the optimizer are shown at the call. */
    Binding forBody(SqlFunction function, Span call) {
        return new Binding(
                catalog,
                settings,
                span -> places.apply(call),
                inputs == null ? null : inputs.withoutArguments(),
                this,
                function,
                casts.scales());
    }

    /** The catalog's name for one in the body of a function; the written one if it does not exist. */
    private List<String> inBody(List<String> written, Predicate<String> exists) {
        return caller().meanings(written).stream()
                .filter(exists)
                .findFirst()
                .map(List::of)
                .orElse(written);
    }

    /** The function whose body it binds. */
    SqlFunction caller() {
        return callers.get(callers.size() - 1);
    }

    List<String> tablePath(List<String> written) {
        return callers.isEmpty() ? catalog.relationName(written) : inBody(written, catalog::hasRelation);
    }

    /** The name by which the present function, if there is one, reads the table of a {@link #tablePath}. */
    List<String> withRights(List<String> path) {
        return callers.stream().anyMatch(SqlFunction::readsAsOwner) ? catalog.asOwner(flinkPath(path)) : path;
    }

    private String functionName(String written) {
        return callers.isEmpty()
                ? catalog.functionName(written)
                : inBody(
                                List.of(written),
                                name -> !catalog.sqlFunctions(name, false).isEmpty()
                                        || catalog.inlineFunction(name).isPresent()
                                        || catalog.javaFunction(name).isPresent())
                        .get(0);
    }

    List<SqlFunction> sqlFunctions(String name) {
        return catalog.sqlFunctions(functionName(name), callers.stream().anyMatch(SqlFunction::readsAsOwner));
    }

    /** Empty for a function whose body is bound instead. */
    Optional<InlineFunction> inlineFunction(String name) {
        return sqlFunctions(name).isEmpty() ? catalog.inlineFunction(functionName(name)) : Optional.empty();
    }

    Optional<Catalog.JavaFunction> javaFunction(String name) {
        return catalog.javaFunction(functionName(name));
    }

    boolean isRead() {
        return inputs != null;
    }

    /** Null unless the name is that of a parameter, such as {@code $1}. */
    @Nullable
    Value parameter(Expr.Name name) {
        return inputs == null ? null : inputs.parameter(name, casts);
    }

    /** A call that depends on the session or on chance; null for any other. See {@link ReadInputs#call}. */
    @Nullable
    Value ofSession(Expr.Call call, ExpressionBinder operands) {
        return inputs == null || (inputs.isOfView() && call.name().equals("current_setting"))
                ? settings.call(
                        casts,
                        call.name(),
                        () -> operands.bind(call.arguments()),
                        !call.arguments().isEmpty())
                : inputs.call(call, this, operands);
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
        return !sqlFunctions(name).isEmpty() || inlineFunction(name).isPresent();
    }

    boolean isUserFunction(String name) {
        return isSqlFunction(name) || javaFunction(name).isPresent();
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
