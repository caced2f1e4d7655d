package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.type.NamedType;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.catalog.PlainTable;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.Token;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.FlinkText;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Kind;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Type;
import io.millrace.planner.postgres.value.Value;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Translates definitions into Flink SQL, because both dialects share Flink's catalog. Queries go to the {@link Binder} instead. */
public final class Translator {
    private static final int EVENT_TIME_PRECISION = 3;

    private final Binding binding;
    private final Casts casts;

    public Translator(Catalog catalog) {
        this.binding = new Binding(catalog, catalog.zone());
        this.casts = binding.casts;
    }

    /**
     * The statement in Flink SQL, up to where its query begins. See {@link #function} for a {@link Statement.CreateFunction}.
     *
     * @throws Refusal if it is wrong
     */
    public String translate(Statement statement) {
        if (statement instanceof Statement.CreateTable table) {

            return table(table);
        } else if (statement instanceof Statement.CreateAs view) {
            return view.verb() + " " + FlinkText.path(Binding.flinkPath(view.path()))
                    + options(view.isStored() ? view.options() : Map.of()) + " AS SELECT";
        } else if (statement instanceof Statement.CreateModel model) {
            return model.verb() + " " + FlinkText.path(Binding.flinkPath(model.path())) + " INPUT ("
                    + declared(model.input()) + ") OUTPUT (" + declared(model.output()) + ")"
                    + options(model.options());
        } else if (statement instanceof Statement.Insert insert) {
            return "INSERT INTO " + FlinkText.path(Binding.flinkPath(insert.path())) + " SELECT";
        } else if (statement instanceof Statement.Select select) {
            return select.prefix() + "SELECT";
        }
        return words(((Statement.Words) statement).tokens());
    }

    /** The names are in lower case already. */
    private static String words(List<Token> tokens) {
        StringJoiner text = new StringJoiner(" ");
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            boolean isSchema = token.value().equals("public")
                    && i + 1 < tokens.size()
                    && tokens.get(i + 1).is(".");
            boolean isName = token.kind() == Token.Kind.QUOTED_IDENTIFIER;
            if (isSchema) {
                i++;
            } else {
                text.add(
                        isName
                                ? FlinkText.quoted(token.value())
                                : token.kind() == Token.Kind.STRING ? FlinkText.literal(token.value()) : token.text());
            }
        }
        return text.toString();
    }

    private static String options(Map<String, String> options) {
        return options.isEmpty()
                ? ""
                : " WITH ("
                        + FlinkText.list(options.entrySet().stream()
                                .map(option -> FlinkText.literal(option.getKey()) + " = "
                                        + FlinkText.literal(option.getValue())))
                        + ")";
    }

    /** Empty for a table with generated or metadata columns, with partitions, or without columns: Flink resolves that from its translation. */
    public Optional<PlainTable> plainTable(Statement.CreateTable table) {
        if (table.columns().isEmpty()
                || !table.partitionColumns().isEmpty()
                || table.columns().stream()
                        .anyMatch(column ->
                                column.computed() != null || !column.metadata().isEmpty())) {
            return Optional.empty();
        }
        List<Field> columns = storedColumns(table);
        List<String> names = map(columns, Field::name);
        PlainTable.Watermark watermark = table.watermark() == null ? null : watermark(table.watermark(), columns);
        boolean isValid = distinct(names).equals(names)
                && distinct(table.key()).equals(table.key())
                && names.containsAll(table.key());
        return isValid && (watermark == null || !Effects.callsUserCode(watermark.value()))
                ? Optional.of(new PlainTable(
                        new RowType(map(
                                columns,
                                column -> new RowType.RowField(
                                        column.name(),
                                        NamedType.erased(
                                                column.value().expression().type())))),
                        table.key(),
                        watermark,
                        table.options()))
                : Optional.empty();
    }

    /** Each refers to its position in the list. */
    private List<Field> storedColumns(Statement.CreateTable table) {
        List<Statement.Column> stored = matching(table.columns(), column -> column.computed() == null);
        return zip(
                range(stored.size()),
                stored,
                (i, column) -> field(
                        column.name(),
                        i,
                        declaredType(column, isEventTime(table, column))
                                .flink()
                                .copy(!column.isNotNull() && !table.key().contains(column.name()))));
    }

    private static Field field(String name, int position, LogicalType type) {
        return new Field(name, Value.of(new InputReference(position, type)));
    }

    private static boolean isEventTime(Statement.CreateTable table, Statement.Column column) {
        return table.watermark() != null && table.watermark().column().equals(column.name());
    }

    private static String print(Binding binding, Value value, List<Field> columns) {
        return new FlinkExpressions(
                        binding,
                        position -> FlinkText.quoted(columns.get(position).name()))
                .print(value.expression());
    }

    private static Value scalar(Binding binding, Scope scope, Expr expr, String place) {
        if (ExpressionBinder.contains(expr, part -> part instanceof Expr.Subquery)) {
            throw expr.at().unsupported("A subquery in " + place, "Write a view, and join it.");
        }
        Value value = new ExpressionBinder(binding, scope, place, null).bind(expr);
        if (binding.hasSubquery(value.expression())) {
            throw expr.at().unsupported("A function that reads a table in " + place, "Write a view, and join it.");
        }
        return value;
    }

    private String table(Statement.CreateTable table) {
        List<Field> columns = new ArrayList<>(storedColumns(table));
        Scope stored = Scope.EMPTY.inner(List.of(), List.copyOf(columns));
        List<String> elements = new ArrayList<>();
        for (Statement.Column column : table.columns()) {
            String name = FlinkText.quoted(column.name());
            boolean isEventTime = isEventTime(table, column);
            Expr computed = column.computed();
            if (computed == null) {
                elements.add(name + " " + declaredType(column, isEventTime).sql()
                        + (column.isNotNull() ? " NOT NULL" : "") + column.metadata());
            } else {
                Value value = Invalid.at(
                        computed.at(),
                        () -> generated(column, scalar(binding, stored, computed, "a generated column"), isEventTime));
                elements.add(name + " AS " + print(binding, value, columns));
                columns.add(
                        field(column.name(), columns.size(), value.expression().type()));
            }
        }
        if (table.watermark() != null) {
            PlainTable.Watermark watermark = watermark(table.watermark(), columns);
            elements.add("WATERMARK FOR " + FlinkText.quoted(watermark.column()) + " AS " + watermark.sql());
        }
        if (!table.key().isEmpty()) {
            elements.add("PRIMARY KEY (" + FlinkText.names(table.key()) + ") NOT ENFORCED");
        }
        return table.verb() + " " + FlinkText.path(Binding.flinkPath(table.path()))
                + (elements.isEmpty() ? "" : " (" + String.join(", ", elements) + ")")
                + (table.partitionColumns().isEmpty()
                        ? ""
                        : " PARTITIONED BY (" + FlinkText.names(table.partitionColumns()) + ")")
                + options(table.options());
    }

    private String declared(List<Statement.Column> columns) {
        return FlinkText.list(columns.stream()
                .map(column -> FlinkText.quoted(column.name()) + " "
                        + declaredType(column, false).sql() + (column.isNotNull() ? " NOT NULL" : "")));
    }

    private Type declaredType(Statement.Column column, boolean isEventTime) {
        TypeName name = Objects.requireNonNull(column.type());
        Type type = casts.type(name);

        return isEventTime && type.kind().isTimestamp() && name.modifiers().isEmpty()
                ? Type.timestamp(type.kind(), EVENT_TIME_PRECISION)
                : type;
    }

    private Value generated(Statement.Column column, Value value, boolean isEventTime) {
        if (value.isTime()) {
            return value;
        } else if (column.type() != null) {
            return casts.assigned(value, declaredType(column, isEventTime));
        }
        return isEventTime && value.kind().isTimestamp()
                ? casts.exactly(value, Type.timestamp(value.kind(), EVENT_TIME_PRECISION))
                : casts.resolved(value);
    }

    /** A day of delay is 24 hours in any zone. Without columns, which are then inferred, the column is taken for a timestamp. */
    private PlainTable.Watermark watermark(Statement.Watermark watermark, List<Field> columns) {
        List<Field> visible = columns.isEmpty()
                ? List.of(field(
                        watermark.column(),
                        0,
                        Type.timestamp(Kind.TIMESTAMP, EVENT_TIME_PRECISION).flink()))
                : columns;
        Value column = Field.named(visible, new Expr.Name(watermark.at(), List.of(watermark.column())));
        if (!column.kind().isTimestamp() || column.type().precision() > EVENT_TIME_PRECISION) {
            throw watermark
                    .at()
                    .error(
                            "An event time must be a timestamp with at most three fractional digits",
                            "Declare it as timestamp or timestamptz.");
        }
        Binding utc = new Binding(binding.catalog, ZoneOffset.UTC);
        Value value = scalar(utc, Scope.EMPTY.inner(List.of(), visible), watermark.value(), "WATERMARK");
        if (!columns.isEmpty() && (value.kind() != column.kind() || value.type().precision() > EVENT_TIME_PRECISION)) {
            throw watermark
                    .value()
                    .at()
                    .error(
                            "The watermark must be a " + column.type() + " with at most three fractional digits",
                            "Subtract a constant interval from the column.");
        }
        return new PlainTable.Watermark(
                watermark.column(), NamedType.erased(value.expression()), print(utc, value, visible));
    }

    /** As in PostgreSQL, the types of the parameters and the result have no precision. */
    public InlineFunction function(Statement.CreateFunction function) {
        List<Field> parameters = new ArrayList<>();
        List<Value> values = new ArrayList<>();
        for (int i = 0; i < function.types().size(); i++) {
            Value value = Value.of(new InputReference(
                    i, withoutPrecision(casts.type(function.types().get(i))).flink()));
            values.add(value);
            parameters.add(new Field(function.names().get(i), value));
            parameters.add(new Field("$" + (i + 1), value));
        }
        Expr body = function.body();
        if (body == null || !function.query().isPlain()) {
            throw function.at()
                    .error(
                            "Only a query in PostgreSQL's dialect can call function '" + function.name()
                                    + "', because it is more than an expression of its parameters",
                            "Call it in a view, and read that.");
        }
        Scope scope = Scope.EMPTY.inner(List.of(new Scope.Table(function.name(), parameters)), parameters);
        Value result = Invalid.at(body.at(), () -> {
            Value value = scalar(binding, scope, body, "a function");
            Type type = withoutPrecision(casts.type(function.result()));
            return value.kind() == type.kind() && type.kind().isScalar() ? value : casts.assigned(value, type);
        });
        Value anyNull = binding.operators.connected("or", map(values, value -> BuiltIns.test("IS NULL", value)));
        Expression bound = (function.isStrict() && !values.isEmpty()
                        ? BuiltIns.choice(anyNull, Literals.of(null, result.type()), result)
                        : result)
                .expression();
        String sql = new FlinkExpressions(binding, InlineFunction::placeholder).print(bound);
        return new InlineFunction(
                function.name(),
                values.stream().map(value -> value.type().flink()).toList(),
                result.type().flink(),
                sql,
                binding.inlineCalls.isEmpty() && !Effects.callsUserCode(bound) ? bound : null);
    }

    private static Type withoutPrecision(Type type) {
        return type.unmodified();
    }
}
