package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Write;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Write} has to compute. It is bound as a read is, and each of its values is then assigned to its column.
 *
 * @param targets the columns of the values; none if they keep their types
 */
public record WriteQuery(Span at, Write.With with, Body body, List<Target> targets) {
    /** The name in the catalog of the table whose rows the write itself gives. */
    public static final String GIVEN = "$given";

    public record Target(String name, Type type) {}

    public sealed interface Body {}

    /** @param fillsAll false if it may lack values for the last targets */
    public record Queried(Query query, boolean fillsAll) implements Body {}

    /** Values for each row of some tables. */
    public record Selected(
            List<Expr> values, List<Source> from, @Nullable Expr where) implements Body {}

    /** Values for each row of {@link #GIVEN}, which has all columns once for each of the table names. */
    public record OfGiven(
            List<Expr> values,
            List<String> tables,
            List<String> columns,
            @Nullable Expr where) implements Body {}

    /** See {@link BoundRead#of}. */
    public BoundRead bind(Catalog catalog, List<BoundRead.Argument> arguments, boolean isGeneric) {
        return BoundRead.of(binding -> binding.at(at, () -> block(binding)), catalog, arguments, isGeneric);
    }

    private Block block(Binding binding) {
        Scope outer = with.tables().isEmpty()
                ? Scope.EMPTY
                : CommonTable.define(
                        binding,
                        Scope.EMPTY,
                        new Query.With(at, with.isRecursive(), with.tables(), new Query.Values(at, List.of())));
        if (body instanceof Queried queried) {
            return queried(binding, new QueryBinder(binding, outer), queried);
        } else if (body instanceof Selected rows) {
            return selected(
                    binding, outer, new FromBinder(binding, outer, false).bind(rows.from), rows.values, rows.where);
        }
        OfGiven given = (OfGiven) body;
        return selected(binding, outer, given(binding, given), given.values, given.where);
    }

    private Block queried(Binding binding, QueryBinder queries, Queried source) {
        if (targets.isEmpty()) {
            return queries.resolved(source.query);
        }
        Block rows = queries.bind(source.query);
        int width = rows.columns().size();
        if (width > targets.size() || (width < targets.size() && source.fillsAll)) {
            throw at.error(
                            width > targets.size()
                                    ? "INSERT has more expressions than target columns"
                                    : "INSERT has more target columns than expressions",
                            null)
                    .lacking(Refusal.Missing.COUNTERPART);
        }
        return rows.withValues(
                zip(rows.values(), targets.subList(0, width), (value, target) -> assigned(binding, value, target)));
    }

    private From given(Binding binding, OfGiven given) {
        Block rows = new FromBinder(binding, Scope.EMPTY, false).relation(List.of(GIVEN), at);
        List<Value> values = rows.values();
        int width = given.columns.size();
        From all = From.NONE;
        for (int i = 0; i < given.tables.size(); i++) {
            List<Field> columns = zip(given.columns, values.subList(i * width, (i + 1) * width), Field::new);
            all = all.plus(From.of(given.tables.get(i), rows.withColumns(columns), List.of(), From.Plain.TABLE));
        }
        return all;
    }

    private Block selected(Binding binding, Scope outer, From from, List<Expr> values, @Nullable Expr where) {
        Scope scope = outer.inner(from.tables(), from.columns());
        Value condition = where == null
                ? Literals.bool(true)
                : new ExpressionBinder(binding, scope, "WHERE", null).condition(where);
        ExpressionBinder expressions = new ExpressionBinder(binding, scope, "a write", null);
        List<Field> columns = zip(
                values,
                targets,
                (value, target) -> new Field(
                        target.name, Invalid.at(value.at(), () -> assigned(binding, expressions.bind(value), target))));
        Rows rows = new Rows(binding, Rows.filtered(binding, from.rows().get(), condition.expression()));
        List<Field> resolved = Field.mapped(columns, rows::resolve);
        return new Block(rows.node(), resolved);
    }

    private static Value assigned(Binding binding, Value value, Target target) {
        if (!Casts.isAssignable(value.type(), target.type)) {
            throw new Invalid(
                            "column \"" + target.name + "\" is of type " + target.type + " but expression is of type "
                                    + value.type(),
                            "Cast the expression, as in (expression)::" + target.type + ".")
                    .lacking(Refusal.Missing.CAST);
        }
        return binding.casts.assigned(value, target.type);
    }
}
