package io.millrace.app.rules;

import static java.util.Objects.requireNonNull;

import io.millrace.plan.postgres.TextKernels;
import io.millrace.plan.postgres.TextType;
import io.millrace.planner.postgres.RowBinder;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.ColumnDefinition;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TableConstraint;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.JsonValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Makes the {@link TableRules} of one editable table. */
public final class TableCompiler {
    private static final LogicalType BOOLEAN = new BooleanType();
    private static final Set<TextType.Family> LOOSE =
            Set.of(TextType.Family.CITEXT, TextType.Family.INTERVAL, TextType.Family.JSONB);

    private final ProjectSchema project;
    private final TableDescriptor table;
    private final List<RowBinder.Input> row;
    private final Map<String, Expr> generated = new HashMap<>();
    private final List<TableRules.Column> columns = new ArrayList<>();
    private final List<TableRules.Check> checks = new ArrayList<>();
    private final List<TableRules.Unique> uniques = new ArrayList<>();
    private final List<TableRules.ForeignKey> foreignKeys = new ArrayList<>();
    private String keyName;

    public TableCompiler(ProjectSchema project, TableDescriptor table) {
        this.project = project;
        this.table = table;
        this.row = GeneratedKey.withColumns(table).stream()
                .map(column -> new RowBinder.Input(table.name(), column.name(), column.logical()))
                .toList();
        this.keyName = table.name() + "_pkey";
    }

    /** @throws SqlError at a default or constraint that is wrong */
    public static TableRules rules(ProjectSchema project, SqlStatement create, TableDescriptor table) {
        TableCompiler compiler = new TableCompiler(project, table);
        if (create.dialect() == SqlDialect.POSTGRES) {
            try {
                compiler.add(((Statement.CreateTable) create.syntax()).definition());
            } catch (Refusal e) {
                throw SqlError.of(create.source(), create.dialect(), e);
            }
        } else {
            compiler.columns.addAll(Collections.nCopies(table.columns().size(), TableRules.Column.PLAIN));
        }
        return new TableRules(
                table,
                compiler.columns,
                new TableRules.Constraints(compiler.keyName, compiler.checks, compiler.uniques, compiler.foreignKeys));
    }

    /**
     * An expression over a row of the table, as a value for a column.
     *
     * @throws Refusal if it is wrong
     */
    public RowExpression conversion(Clause expression, TableColumn target) {
        return compile(expression.expression(), row, target.logical());
    }

    private CompiledFormula compile(Expr expr, List<RowBinder.Input> inputs, @Nullable LogicalType result) {
        UnaryOperator<String> sequences = name -> project.sequenceOf(table.name(), name);
        CompiledFormula formula = new CompiledFormula(
                project.binder(),
                new RowBinder.Formula(expr, inputs, inputs.equals(row) ? generated : Map.of(), result),
                sequences);
        for (RowBinder.SessionCall call : formula.calls()) {
            if (!call.sequence().isEmpty() && !project.sequences().containsKey(sequences.apply(call.sequence()))) {
                throw call.at()
                        .error("Sequence '" + call.sequence() + "' does not exist", "Define it with CREATE SEQUENCE.");
            }
        }
        return formula;
    }

    private void add(TableDefinition definition) {
        definition.columns().stream()
                .filter(column -> !column.computed().isEmpty())
                .forEach(
                        column -> generated.put(column.name(), column.computed().expression()));
        for (int i = 0; i < table.columns().size(); i++) {
            add(definition.findColumn(row.get(i).name()).orElseThrow(), i);
        }
        // As in PostgreSQL, checks run in the order of their names.
        definition.constraints().stream()
                .sorted(Comparator.comparing(each -> each.kind() == TableConstraint.Kind.CHECK ? each.name() : ""))
                .forEach(this::add);
    }

    private void add(ColumnDefinition column, int position) {
        LogicalType type = requireNonNull(row.get(position).type());
        TypeName written = column.type().type();
        List<TypeDefinition.Domain> domains = project.binder().types().domains(written);
        domains.forEach(domain -> add(domain, type, values -> Collections.singletonList(values[position])));
        if (written.name().equals("array")) {
            project.binder()
                    .types()
                    .domains(written.parts().get(0))
                    .forEach(domain -> add(
                            domain,
                            type.getChildren().get(0),
                            values -> values[position] instanceof List<?> elements ? elements : List.of()));
        }
        Optional<Expr> value = column.defaultValue().isEmpty()
                ? domains.stream()
                        .flatMap(domain -> Stream.ofNullable(domain.defaultValue()))
                        .findFirst()
                : Optional.of(column.defaultValue().expression());
        Optional<String> sequence =
                column.sequence().map(options -> project.sequenceOf(table.name(), requireNonNull(options.name())));
        RowExpression defaultValue = sequence.isPresent()
                ? (none, environment) -> environment.nextValue(sequence.get())
                : value.isPresent() ? compile(value.get(), List.of(), type) : TableRules.Column.PLAIN.defaultValue();
        TextType text = TextType.of(type instanceof ArrayType array ? array.getElementType() : type)
                .orElse(null);
        columns.add(new TableRules.Column(
                defaultValue,
                sequence.isEmpty()
                        ? TableRules.Identity.NONE
                        : column.isAlwaysGenerated() ? TableRules.Identity.ALWAYS : TableRules.Identity.BY_DEFAULT,
                text == null
                        ? UnaryOperator.identity()
                        : canonical(text, project.binder().types().maxLength(written)),
                text == null
                        ? TableRules.Equality.PLAIN
                        : LOOSE.contains(text.family())
                                        || (text.family() == TextType.Family.COLLATED && text.hasSpellings())
                                ? TableRules.Equality.LOOSE
                                : TableRules.Equality.CANONICAL));
    }

    /** @param maxLength that of a {@code varchar(n)}, which a type with a collation does not keep */
    private UnaryOperator<Object> canonical(TextType type, int maxLength) {
        TypeDefinition defined = project.binder().types().definition(type).orElse(null);
        UnaryOperator<Object> single = value -> {
            if (defined instanceof TypeDefinition.Enumeration known
                    && !known.labels().contains(value.toString())) {
                throw new SqlFailure(
                        SqlState.BAD_TEXT,
                        "invalid input value for enum " + known.name() + ": \"" + value + "\"",
                        "Its labels are: " + String.join(", ", known.labels()) + ".");
            }
            try {
                return defined != null
                        ? value
                        : type.family() == TextType.Family.COLLATED
                                ? TextKernels.fitted(value.toString(), maxLength)
                                : type.canonical(value.toString());
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw type.length() > 0 || type.family() == TextType.Family.COLLATED
                        ? new SqlFailure(SqlState.TOO_LONG, String.valueOf(e.getMessage()))
                        : CompiledFormula.failure(e);
            }
        };
        return value -> value instanceof List<?> elements
                ? elements.stream()
                        .map(each -> each == null ? null : single.apply(each))
                        .toList()
                : single.apply(value);
    }

    /** @param values gives those of a row that have the domain */
    private void add(TypeDefinition.Domain domain, LogicalType type, Function<@Nullable Object[], List<?>> values) {
        if (domain.isNotNull()) {
            checks.add(new TableRules.Check(
                    (inputs, environment) -> values.apply(inputs).stream().allMatch(Objects::nonNull),
                    () -> new SqlFailure(
                            SqlState.NOT_NULL_VIOLATION, "domain " + domain.name() + " does not allow null values"),
                    true));
        }
        for (Expr check : domain.checks()) {
            RowExpression condition = compile(check, List.of(new RowBinder.Input("", "value", type)), BOOLEAN);
            checks.add(new TableRules.Check(
                    (inputs, environment) -> values.apply(inputs).stream()
                            .noneMatch(value ->
                                    Boolean.FALSE.equals(condition.evaluate(new Object[] {value}, environment))),
                    () -> new SqlFailure(
                            SqlState.CHECK_VIOLATION,
                            "value for domain " + domain.name() + " violates its check constraint"),
                    true));
        }
    }

    private void add(TableConstraint constraint) {
        switch (constraint.kind()) {
            case CHECK ->
                checks.add(new TableRules.Check(
                        compile(constraint.condition().expression(), row, BOOLEAN),
                        () -> new SqlFailure(
                                        SqlState.CHECK_VIOLATION,
                                        "new row for relation \"" + table.name() + "\" violates check constraint \""
                                                + constraint.name() + "\"",
                                        "It requires " + constraint.condition().sql() + ".")
                                .ofConstraint(constraint.name()),
                        constraint.isValid()));
            case PRIMARY_KEY -> {
                keyName = constraint.name();
                if (IntStream.range(0, columns.size())
                        .anyMatch(i -> table.primaryKey().contains(row.get(i).name())
                                && columns.get(i).equality() == TableRules.Equality.LOOSE)) {
                    addUnique(constraint);
                }
            }
            case UNIQUE, UNIQUE_NULLS_NOT_DISTINCT -> addUnique(constraint);
            case FOREIGN_KEY -> {
                if (constraint.reference().isEnforced()) {
                    addForeignKey(constraint);
                }
            }
        }
    }

    private void addForeignKey(TableConstraint key) {
        project.references().requireFit(table.name(), key);
        List<Integer> positions = key.columns().stream()
                .map(row.stream().map(RowBinder.Input::name).toList()::indexOf)
                .toList();
        if (positions.contains(-1)) {
            throw key.at().error("A foreign key on a computed column cannot be enforced", "Add NOT ENFORCED.");
        }
        foreignKeys.add(new TableRules.ForeignKey(
                key.name(),
                positions,
                project.references().parentOf(table.name(), key),
                key.reference(),
                key.isValid()));
    }

    @SuppressWarnings("NullAway") // it cannot see in a class file that the result of the function is nullable
    private void addUnique(TableConstraint constraint) {
        List<CompiledFormula> keys =
                constraint.keys().stream().map(key -> immutable(key, null)).toList();

        CompiledFormula condition =
                constraint.condition().isEmpty() ? null : immutable(constraint.condition(), BOOLEAN);
        uniques.add(new TableRules.Unique(
                constraint.name(),
                constraint.keys().stream()
                        .map(key -> key.withoutCollation().sql())
                        .toList(),
                condition != null,
                values -> {
                    if (condition != null && !Boolean.TRUE.equals(condition.evaluate(values))) {
                        return null;
                    }
                    List<String> parts = new ArrayList<>();
                    for (CompiledFormula key : keys) {
                        Object value = key.evaluate(values);
                        if (value == null && constraint.kind() == TableConstraint.Kind.UNIQUE) {
                            return null;
                        }
                        parts.add(JsonValues.write(value).toString());
                    }
                    return List.copyOf(parts);
                }));
    }

    private CompiledFormula immutable(Clause expression, @Nullable LogicalType result) {
        CompiledFormula formula = compile(expression.expression(), row, result);
        if (!formula.calls().isEmpty()) {
            throw formula.calls().get(0).at().error("A unique index cannot call a function whose value changes", null);
        }
        return formula;
    }
}
