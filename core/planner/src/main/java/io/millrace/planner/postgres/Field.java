package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Column;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A value under the name that a query knows it by. */
record Field(String name, Value value) {

    /** The columns of a node under their own names. */
    static List<Field> of(List<Column> columns) {
        return map(columns, column -> new Field(column.name(), Value.of(column.reference())));
    }

    /** The value of a column; a qualifier is ignored. */
    static Value named(List<Field> columns, Expr.Name name) {
        return Scope.EMPTY.inner(List.of(), columns).resolve(new Expr.Name(name.at(), List.of(nameOf(name))));
    }

    /** The position of a value among columns, to which it is added if it is missing. */
    static int position(List<Field> columns, Value value) {
        int found = map(columns, column -> column.value.expression()).indexOf(value.expression());
        if (found < 0) {
            columns.add(new Field("key", value));
        }
        return found < 0 ? columns.size() - 1 : found;
    }

    /** The first columns get other names. */
    static List<Field> renamed(List<Field> columns, List<String> names, Span at) {
        if (names.size() > columns.size()) {
            throw at.error(names.size() + " columns are named, but there are only " + columns.size(), null);
        }
        return IntStream.range(0, columns.size())
                .mapToObj(i -> i < names.size() ? new Field(names.get(i), columns.get(i).value) : columns.get(i))
                .toList();
    }

    static List<Field> mapped(List<Field> columns, UnaryOperator<Value> change) {
        return columns.stream()
                .map(column -> new Field(column.name, change.apply(column.value)))
                .toList();
    }

    /** The name that PostgreSQL gives to a selected expression without an alias. */
    static String nameOf(Expr expr) {
        String own = ownName(expr);
        if (own != null) {
            return own;
        } else if (expr instanceof Expr.Cast cast) {
            String type =
                    (cast.type().name().equals("array") ? cast.type().parts().get(0) : cast.type()).name();
            return type.substring(type.lastIndexOf('.') + 1);
        }
        return expr instanceof Expr.Case ? "case" : "?column?";
    }

    /** A name that stays through casts and the ELSE of a CASE. */
    private static @Nullable String ownName(Expr expr) {
        if (expr instanceof Expr.Name name) {
            return name.parts().get(name.parts().size() - 1);
        } else if (expr instanceof Expr.Cast cast && cast.value() instanceof Expr.Star star) {
            return star.qualifier().get(star.qualifier().size() - 1);
        } else if (expr instanceof Expr.Field field) {
            return field.name();
        } else if (expr instanceof Expr.Call call) {
            return call.name().substring(call.name().indexOf('.') + 1);
        } else if (expr instanceof Expr.Cast || expr instanceof Expr.Case) {
            return ownName(expr.children().get(expr.children().size() - 1));
        } else if (expr instanceof Expr.Operator operator) {
            return operator.symbol().startsWith("[") || operator.symbol().equals("collate")
                    ? ownName(operator.children().get(0))
                    : Set.of("array", "row").contains(operator.symbol()) ? operator.symbol() : null;
        } else if (expr instanceof Expr.Subquery subquery) {
            return subquery.use() == Expr.Subquery.Use.VALUE
                    ? firstName(subquery.query())
                    : subquery.use().name().toLowerCase(Locale.ROOT);
        }
        return null;
    }

    private static String firstName(Query query) {
        if (query instanceof Query.Select select && !select.items().isEmpty()) {
            return nameOf(select.items().get(0));
        } else if (query instanceof Query.Sorted sorted) {
            return firstName(sorted.query());
        } else if (query instanceof Query.With with) {
            return firstName(with.query());
        }
        return query instanceof Query.SetOperation operation ? firstName(operation.left()) : "column1";
    }

    static String nameOf(Query.Item item) {
        return item.alias() != null ? item.alias() : nameOf(item.value());
    }
}
