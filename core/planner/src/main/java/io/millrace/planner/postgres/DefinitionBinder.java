package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.catalog.FlinkExpressions;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.FlinkText;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampKind;
import org.jspecify.annotations.Nullable;

/** Resolves the types and expressions of tables, models and functions. Each method throws a {@link Refusal} at what is wrong. */
public final class DefinitionBinder {
    private static final int EVENT_TIME_PRECISION = 3;

    private final Binding binding;
    private final Casts casts;

    public DefinitionBinder(Catalog catalog) {
        this.binding = new Binding(catalog, catalog.zone());
        this.casts = binding.casts;
    }

    /** @param inferred the columns of a table that declares none; otherwise null */
    public DeclaredTable table(Statement.CreateTable table, @Nullable RowType inferred) {
        requireDistinct(table.columns(), Statement.Column::name, "Column '%s' is declared twice");
        requireDistinct(
                matching(table.columns(), column -> column.metadata() != null),
                column -> requireNonNull(column.metadata()).key(),
                "The metadata '%s' is declared twice");
        List<TableColumn> columns = inferred == null
                ? columns(table)
                : map(
                        inferred.getFields(),
                        field -> new TableColumn.Physical(
                                field.getName(),
                                field.getType()
                                        .copy(field.getType().isNullable()
                                                && !table.key().contains(field.getName()))));
        requirePhysical(table, "PRIMARY KEY", table.key(), columns);
        requirePhysical(table, "PARTITIONED BY", table.partitionColumns(), columns);
        return new DeclaredTable(
                columns,
                table.key(),
                table.watermark() == null ? null : watermark(table.watermark(), columns),
                table.partitionColumns(),
                table.options(),
                binding.context.effects());
    }

    /** The input or the output of a model. */
    public RowType row(List<Statement.Column> columns) {
        requireDistinct(columns, Statement.Column::name, "Column '%s' is declared twice");
        return new RowType(map(
                columns,
                column -> new RowType.RowField(
                        column.name(), declaredType(column, false).flink().copy(!column.isNotNull()))));
    }

    private static void requireDistinct(
            List<Statement.Column> columns, Function<Statement.Column, String> name, String problem) {
        Set<String> seen = new HashSet<>();
        for (Statement.Column column : columns) {
            if (!seen.add(name.apply(column))) {
                throw column.at().error(problem.formatted(name.apply(column)), "Keep one of them.");
            }
        }
    }

    private static void requirePhysical(
            Statement.CreateTable table, String clause, List<String> names, List<TableColumn> columns) {
        List<String> physical = map(matching(columns, TableColumn.Physical.class::isInstance), TableColumn::name);
        for (String name : names) {
            if (names.indexOf(name) != names.lastIndexOf(name)) {
                throw table.at().error(clause + " names column '" + name + "' twice", "Name it once.");
            } else if (!physical.contains(name)) {
                throw table.at()
                        .error(
                                clause + " names '" + name + "', which is not a stored column of the table",
                                Binding.hintFor(name, physical));
            }
        }
    }

    private List<TableColumn> columns(Statement.CreateTable table) {
        Map<String, TableColumn> stored = new LinkedHashMap<>();
        matching(table.columns(), column -> column.computed() == null)
                .forEach(column -> stored.put(column.name(), stored(table, column)));
        List<Field> fields = fields(List.copyOf(stored.values()));
        Scope scope = Scope.EMPTY.inner(List.of(), fields);
        return map(table.columns(), column -> {
            Expr computed = column.computed();
            if (computed == null) {
                return requireNonNull(stored.get(column.name()));
            }
            Value value = Invalid.at(
                    computed.at(),
                    () -> generated(
                            column,
                            scalar(binding, scope, computed, "a generated column"),
                            isEventTime(table, column)));
            return new TableColumn.Computed(
                    column.name(),
                    value.declaredType(),
                    TimeAttributes.marked(
                            TimeAttributes.kind(value.declaredType()), Scalars.erased(value.expression())),
                    print(binding, value, fields));
        });
    }

    private TableColumn stored(Statement.CreateTable table, Statement.Column column) {
        boolean isNullableKey =
                column.saysNull() && "served".equals(table.options().get("connector"));
        LogicalType type = declaredType(column, isEventTime(table, column))
                .flink()
                .copy(!column.isNotNull() && (isNullableKey || !table.key().contains(column.name())));
        Statement.Metadata metadata = column.metadata();
        return metadata == null
                ? new TableColumn.Physical(column.name(), type)
                : new TableColumn.Metadata(column.name(), type, metadata.key(), metadata.isVirtual());
    }

    /** Each refers to its position in the list. */
    private static List<Field> fields(List<TableColumn> columns) {
        return zip(
                range(columns.size()),
                columns,
                (i, column) -> field(column.name(), i, TimeAttributes.regular(column.type())));
    }

    private static Field field(String name, int position, LogicalType type) {
        return new Field(name, Value.of(new InputReference(position, type)));
    }

    private static boolean isEventTime(Statement.CreateTable table, Statement.Column column) {
        return table.watermark() != null && table.watermark().column().equals(column.name());
    }

    private static String print(Binding binding, Value value, List<Field> columns) {
        return new FlinkExpressions(
                        binding.inlineCalls,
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

    /** A day of delay is 24 hours in any zone. */
    private WatermarkDeclaration watermark(Statement.Watermark watermark, List<TableColumn> columns) {
        List<Field> visible = fields(columns);
        Value column = Field.named(visible, new Expr.Name(watermark.at(), List.of(watermark.column())));
        if (!column.kind().isTimestamp() || column.type().precision() > EVENT_TIME_PRECISION) {
            throw watermark
                    .at()
                    .error(
                            "An event time must be a timestamp with at most three fractional digits",
                            "Declare it as timestamp or timestamptz.");
        }
        if (columns.stream()
                .anyMatch(each -> each.name().equals(watermark.column())
                        && TimeAttributes.kind(each.type()) == TimestampKind.PROCTIME)) {
            throw watermark
                    .at()
                    .error("A processing time cannot have a watermark", "Name a column with the time of the event.");
        }
        Binding utc = new Binding(binding.catalog, ZoneOffset.UTC);
        Value value = scalar(utc, Scope.EMPTY.inner(List.of(), visible), watermark.value(), "WATERMARK");
        if (value.kind() != column.kind() || value.type().precision() > EVENT_TIME_PRECISION) {
            throw watermark
                    .value()
                    .at()
                    .error(
                            "The watermark must be a " + column.type() + " with at most three fractional digits",
                            "Subtract a constant interval from the column.");
        }
        return new WatermarkDeclaration(
                watermark.column(), Scalars.erased(value.expression()), print(utc, value, visible));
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
        String sql = new FlinkExpressions(binding.inlineCalls, InlineFunction::placeholder).print(bound);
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
