package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.check;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.FunctionMatch;
import io.millrace.planner.postgres.catalog.FunctionMatch.Argument;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.FunctionQuery;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Collations;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.SpecialArguments;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The call of a function in SQL. Its body takes the place of the call, as an expression, a subquery, or a lateral item of FROM. */
final class SqlCall {
    private final Binding binding;
    private final Expr.Call call;
    private final FunctionMatch match;
    private final Statement.CreateFunction definition;
    private final List<Argument> given;

    /** Each use of an argument with a subquery needs a copy of its own. */
    private final Supplier<List<Argument>> givenAgain;

    private SqlCall(
            Binding binding,
            Expr.Call call,
            FunctionMatch match,
            List<Argument> given,
            Supplier<List<Argument>> givenAgain) {
        this.binding = binding;
        this.call = call;
        this.match = match;
        this.definition = match.function().definition();
        this.given = given;
        this.givenAgain = givenAgain;
    }

    /** Empty unless it calls a function of the project that is written in this dialect. */
    static Optional<SqlCall> of(Binding binding, Scope scope, ExpressionBinder operands, Expr.Call call) {
        List<SqlFunction> functions = binding.sqlFunctions(call.name());
        if (functions.isEmpty() || !call.modifiers().equals(Expr.Modifiers.NONE)) {
            return Optional.empty();
        }
        Supplier<List<Argument>> arguments = () -> map(call.arguments(), expr -> {
            String name = SpecialArguments.parameterOf(expr);
            Expr value = name.isEmpty() ? expr : expr.children().get(1);
            Argument row = new RowValues(binding, scope, operands).asArgument(name, value);
            return row != null ? row : new Argument(name, operands.bind(value), List.of(), List.of());
        });
        List<Argument> given = arguments.get();
        boolean hasBuiltIn = Functions.has(call.name())
                || SetFunctions.has(call.name())
                || binding.generic.names().contains(call.name());
        return FunctionMatch.best(
                        call.name(),
                        functions,
                        given,
                        function -> new DeclaredTypes(binding.forBody(function, call.at())),
                        binding.callers,
                        hasBuiltIn)
                .map(match -> new SqlCall(binding, call, match, given, arguments));
    }

    boolean returnsSet() {
        return definition.query().returnsSet();
    }

    /** With the {@link #operands}, it is the same for equal calls. */
    List<String> identity() {
        return concat(
                List.of(definition.name(), match.parameters().toString()),
                match.function().signature());
    }

    List<Value> operands() {
        return given.stream()
                .flatMap(each -> append(each.fields(), each.value()).stream())
                .toList();
    }

    /** For a function that returns a set, the array of its values. */
    Value value() {
        return inBody(keepsConstants -> {
            SubqueryBinder subqueries = new SubqueryBinder(binding, Scope.EMPTY);
            if (returnsSet()) {
                Value array = binding.defer(() -> subqueries.array(asOneColumn(rows(keepsConstants, List.of()))));
                return binding.generic.call("coalesce", List.of(array, Literals.of(List.of(), array.type())));
            }
            Binding body = binding.forBody(match.function(), call.at());
            List<Argument> arguments = parameters(body, given, keepsConstants);
            Value result = asExpression(body, arguments)
                    .orElseGet(() ->
                            binding.defer(() -> subqueries.scalar(asOneColumn(rows(keepsConstants, List.of())))));
            return collated(
                    definition.isStrict() && !arguments.isEmpty()
                            ? BuiltIns.choice(
                                    binding.operators.connected(
                                            "or", map(arguments, each -> BuiltIns.test("IS NULL", each.value()))),
                                    Literals.of(null, result.type()),
                                    result)
                            : result);
        });
    }

    /** A result has the collation of the arguments, whatever the body selects. */
    private Value collated(Value result) {
        return Collations.derived(result, map(given, Argument::value));
    }

    /**
     * As an item of FROM; empty for a function of one value.
     *
     * @param name that of a single column which the function does not name
     */
    Optional<Block> asTable(Source.Function source, String name) {
        return inBody(keepsConstants -> {
            List<Statement.Column> named = zip(
                    source.alias().types(),
                    source.alias().columns().subList(0, source.alias().types().size()),
                    (type, column) -> new Statement.Column(source.at(), column, type, false));
            if (!returnsSet()
                    && new DeclaredTypes(binding.forBody(match.function(), call.at()))
                            .results(definition, named)
                            .isEmpty()) {
                return Optional.empty();
            }
            Block rows = rows(keepsConstants, named);
            rows = rows.withColumns(
                    map(rows.columns(), column -> column.name().isEmpty() ? new Field(name, column.value()) : column));
            if (!returnsSet()) {
                Block one = rows.nested(binding);
                rows = new Block(
                        new DependentJoinNode(JoinType.LEFT, ValuesNode.ONE_ROW, one.rows(), TRUE),
                        Field.mapped(one.columns(), Value::padded));
            }
            return Optional.of(source.hasOrdinality() ? numbered(rows) : rows);
        });
    }

    private Block numbered(Block rows) {
        if (rows.order().isEmpty()) {
            binding.requireKept(rows.lostOrder(), "at the end of the function");
        }
        List<Block.Order> order = rows.order().isEmpty()
                ? List.of(Block.Order.ascending(
                        binding.casts.sortable(rows.values().get(0))))
                : rows.order();
        WindowCalls windows = new WindowCalls(binding);
        Value number = windows.add(
                new WindowCalls.Window(List.of(), order, WindowCalls.PEERS_SO_FAR),
                Aggregates.unplaced("ROW_NUMBER", Type.INT8));
        return rows.withRows(windows.over(rows.rows()))
                .withColumns(append(rows.columns(), new Field("ordinality", number)));
    }

    /**
     * Constant arguments stay constants, which {@code LIMIT} or a unit of time need. But a constant that fails in a branch which the function does not take
     * must not fail the query.
     */
    private <T> T inBody(Function<Boolean, T> bind) {
        try {
            return Invalid.at(call.at(), () -> bind.apply(true));
        } catch (Refusal first) {
            try {
                if (operands().stream().anyMatch(Value::isConstant)
                        || !definition.query().defaults().isEmpty()) {
                    return Invalid.at(call.at(), () -> bind.apply(false));
                }
            } catch (Refusal second) {
                first.addSuppressed(second);
            }
            // Its place is in another statement.
            throw new Invalid(first.getMessage() + ", in function '" + definition.name() + "'", first.hint());
        }
    }

    /** One for each parameter, under its name and with its type. */
    private List<Argument> parameters(Binding body, List<Argument> arguments, boolean keepsConstants) {
        List<Expr> defaults = definition.query().defaults();
        int count = definition.types().size();
        return map(range(count), position -> {
            List<Argument> own = map(
                    matching(
                            range(arguments.size()),
                            i -> match.parameters().get(i).equals(position)),
                    arguments::get);
            String name = definition.names().get(position);
            if (!own.isEmpty() && !own.get(0).fields().isEmpty()) {
                return new Argument(
                        name,
                        own.get(0).value(),
                        own.get(0).fieldNames(),
                        own.get(0).fields());
            }
            Value value = own.isEmpty()
                    ? new ExpressionBinder(body, Scope.EMPTY, "a default", null)
                            .bind(defaults.get(position - count + defaults.size()))
                    : definition.query().isVariadic() && position == count - 1
                            ? elements(body, map(own, Argument::value))
                            : own.get(0).value();
            TypeName type = definition.types().get(position);
            Value typed = Collations.inherited(
                    FunctionMatch.isPolymorphic(type)
                            ? body.casts.resolved(value)
                            : body.casts.exactly(value, body.casts.type(type).unmodified()),
                    definition.query().isQuoted() ? map(arguments, Argument::value) : List.of());
            return new Argument(
                    name,
                    keepsConstants && typed.isConstant() ? typed : Value.of(typed.expression(), typed.type()),
                    List.of(),
                    List.of());
        });
    }

    private Value elements(Binding body, List<Value> values) {
        TypeName type = definition.types().get(definition.types().size() - 1);
        return body.casts.array(
                FunctionMatch.isPolymorphic(type)
                        ? values
                        : map(
                                values,
                                value -> body.casts.to(
                                        value, body.casts.type(type).element())));
    }

    /** The body sees its parameters, and none of the caller's columns. */
    private Scope scope(List<Argument> arguments) {
        List<Field> values = new ArrayList<>();
        List<Scope.Table> tables = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            Argument argument = arguments.get(i);
            for (String name : List.of(argument.name(), "$" + (i + 1))) {
                if (argument.fields().isEmpty()) {
                    values.add(new Field(name, argument.value()));
                } else {
                    tables.add(new Scope.Table(name, zip(argument.fieldNames(), argument.fields(), Field::new)));
                }
            }
        }
        return Scope.OF_FUNCTION.inner(append(tables, new Scope.Table(definition.name(), values)), values);
    }

    /** Empty unless the body is one expression, into which the arguments can be copied. */
    private Optional<Value> asExpression(Binding body, List<Argument> arguments) {
        Expr only = FunctionQuery.onlyValue(match.function().body());
        ExpressionBinder binder = new ExpressionBinder(body, scope(arguments), "a function", null);
        if (only == null
                || only instanceof Expr.Star
                || !binder.isPerRow(only)
                || !new DeclaredTypes(body).results(definition, List.of()).isEmpty()) {
            return Optional.empty();
        }
        Value value = result(body, binder.bind(only), definition.result());
        boolean mayHaveSubquery = ExpressionBinder.contains(
                only,
                part -> part instanceof Expr.Subquery
                        || (part instanceof Expr.Call inner && body.isSqlFunction(inner.name())));
        boolean isRepeatable = arguments.stream()
                .map(each -> each.value().expression())
                .noneMatch(each -> (mayHaveSubquery && binding.hasSubquery(each))
                        || binding.context.effects().isVolatileApartFromPython(each));
        return isRepeatable ? Optional.of(value) : Optional.empty();
    }

    /** As in PostgreSQL, the types of parameters and results have no precision. */
    private static Value result(Binding body, Value value, TypeName declared) {
        return FunctionMatch.isPolymorphic(declared)
                ? body.casts.resolved(value)
                : result(body, value, body.casts.type(declared).unmodified());
    }

    private static Value result(Binding body, Value value, Type type) {
        Value typed = value.kind() == type.kind() && type.kind().isScalar() ? value : body.casts.assigned(value, type);
        return typed.isConstant() ? typed : Value.of(typed.expression(), typed.type());
    }

    /** @param named the columns that the caller has given to a function which returns {@code record} */
    private Block rows(boolean keepsConstants, List<Statement.Column> named) {
        Binding body = binding.forBody(match.function(), call.at());
        Rows once = new Rows(binding, ValuesNode.ONE_ROW);
        List<Argument> arguments = map(
                parameters(body, givenAgain.get(), keepsConstants),
                each -> new Argument(each.name(), evaluatedOnce(each.value(), once), each.fieldNames(), each.fields()));
        QueryBinder queries = new QueryBinder(body, scope(arguments));
        Block block = queries.bind(match.function().body());
        if (!returnsSet() && !Keys.of(block.rows()).isAtMostOneRow()) {
            block = queries.bind(FunctionQuery.firstRow(match.function().body()));
        }
        LogicalNode rows = block.rows();
        if (definition.isStrict()) {
            rows = rows.filter(and(map(
                    matching(arguments, each -> each.value().isNullable()),
                    each -> check("IS NOT NULL", each.value().expression()))));
        }
        LogicalNode computed = once.node();
        return block.withRows(
                        computed.columns().isEmpty()
                                ? rows
                                : new DependentJoinNode(JoinType.INNER, computed, rows, TRUE))
                .withColumns(columns(body, block.values(), named));
    }

    private Value evaluatedOnce(Value value, Rows once) {
        return binding.hasSubquery(value.expression())
                        || binding.context.effects().isVolatile(value.expression())
                ? value.in(once.column(value.expression()))
                : value;
    }

    /** A single column without a name of its own has an empty one. */
    private List<Field> columns(Binding body, List<Value> selected, List<Statement.Column> named) {
        List<Field> results = new DeclaredTypes(body).results(definition, named);
        Value first = selected.isEmpty() ? null : selected.get(0);
        List<Value> values = first != null && selected.size() == 1 && results.size() > 1 && first.kind() == Kind.STRUCT
                ? map(range(first.type().flink().getChildren().size()), i -> BuiltIns.field(first, i))
                : selected;
        if (values.size() != Math.max(1, results.size())) {
            throw new Invalid(
                    "The query has " + values.size() + " columns, but the result has " + Math.max(1, results.size()),
                    null);
        } else if (results.isEmpty()) {
            List<Statement.Column> outputs = definition.query().outputs();
            return List.of(new Field(
                    outputs.isEmpty() ? "" : outputs.get(0).name(),
                    Collations.inherited(
                            result(body, values.get(0), definition.result()), map(given, Argument::value))));
        }
        return zip(
                results,
                values,
                (result, value) -> new Field(
                        result.name(),
                        Collations.inherited(
                                result(body, value, result.value().type().unmodified()), List.of(result.value()))));
    }

    /** Several columns become a row. */
    private static Block asOneColumn(Block rows) {
        List<Value> values = map(rows.values(), value -> value.castTo(value.type()));
        return rows.withColumns(List.of(new Field(
                "result",
                values.size() == 1
                        ? rows.values().get(0)
                        : BuiltIns.of("ROW", Type.record(rows.names(), map(values, Value::type)), false, values))));
    }

    /** The types in a definition, where the name of a table also is one. */
    private record DeclaredTypes(Binding body) implements FunctionMatch.Types {
        @Override
        public Type of(TypeName name) {
            return body.casts.type(name);
        }

        @Override
        public List<String> fieldNames(TypeName name) {
            return map(fields(name), Field::name);
        }

        /** The columns of a function that returns rows of a declared shape, each as a NULL of its type; none for a function of one value. */
        List<Field> results(Statement.CreateFunction function, List<Statement.Column> named) {
            if (!function.result().name().equals(FunctionQuery.RECORD)) {
                return fields(function.result());
            }
            List<Statement.Column> columns = function.query().outputs().isEmpty()
                    ? named
                    : function.query().outputs();
            if (columns.isEmpty()) {
                throw new Invalid(
                        "A function that returns record needs a list of columns",
                        "Call it as FROM f(…) AS t (name type, …).");
            }
            return typed(columns);
        }

        private List<Field> typed(List<Statement.Column> columns) {
            return map(
                    columns, column -> new Field(column.name(), Literals.of(null, of(requireNonNull(column.type())))));
        }

        private List<Field> fields(TypeName name) {
            if (FunctionMatch.isPolymorphic(name)) {
                return List.of();
            }
            try {
                Type type = of(name);
                return type.kind() == Kind.OPAQUE
                                && body.catalog
                                                .types()
                                                .definition(type.stored())
                                                .orElse(null)
                                        instanceof TypeDefinition.Opaque composite
                        ? typed(composite.fields())
                        : List.of();
            } catch (Refusal e) {
                List<String> path = body.tablePath(List.of(name.name()));
                if (body.catalog.expandedView(path).isEmpty()
                        && body.catalog.table(path).isEmpty()) {
                    throw e;
                }
                Block table = new FromBinder(body, Scope.EMPTY, false).relation(path, name.at());
                return Field.mapped(table.columns(), value -> Literals.of(null, value.type()));
            }
        }
    }
}
