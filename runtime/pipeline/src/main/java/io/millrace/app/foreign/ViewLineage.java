package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the inputs of a view whose filters can move above its query: filtering the view by a column gives the rows that filtering the input
 * by that column would. That holds through projections, inner joins, the preserved side of outer joins, and the keys of groups.
 */
final class ViewLineage {
    /**
     * One place where the query names a relation.
     *
     * @param columns by the relation's column, the view's column that has its value
     */
    record Input(String relation, Map<String, String> columns) {}

    /** An input as the query around it names it; without a mapping, its columns have their own names. */
    private record Named(String alias, Input input, boolean isMapped) {}

    private ViewLineage() {}

    /** @param query as PostgreSQL prints it, without stars */
    static List<Input> inputs(String query) {
        return parse(query).map(ViewLineage::inputs).orElse(List.of());
    }

    /** Empty if Millrace does not have its syntax. */
    static Optional<Query> parse(String query) {
        try {
            return StatementParser.parse(Lexer.statement(query, 0).stream()
                                    .filter(token -> !token.is(";"))
                                    .toList())
                            instanceof Statement.Select select
                    ? Optional.of(select.query())
                    : Optional.empty();
        } catch (Refusal e) {
            return Optional.empty();
        }
    }

    private static List<Input> inputs(Query query) {
        if (query instanceof Query.Sorted sorted) {
            return sorted.limit() == null && sorted.offset() == null ? inputs(sorted.query()) : List.of();
        }
        if (!(query instanceof Query.Select select)
                || !select.distinctOn().isEmpty()
                || select.groupingSets().size() > 1
                || select.items().stream().anyMatch(item -> hasWindow(item.value()))) {
            return List.of();
        }
        List<Named> sources = new ArrayList<>();
        select.from().forEach(source -> collect(source, sources));
        boolean isOnly = select.from().size() == 1 && !(select.from().get(0) instanceof Source.Join);
        return sources.stream().map(source -> selected(source, select, isOnly)).toList();
    }

    private static boolean hasWindow(Expr value) {
        return (value instanceof Expr.Call call && call.modifiers().over() != null)
                || value.children().stream().anyMatch(ViewLineage::hasWindow);
    }

    private static void collect(Source source, List<Named> into) {
        if (source instanceof Source.Table table && table.alias().columns().isEmpty()) {
            List<String> path = table.path();
            String name = path.get(path.size() - 1);
            String relation =
                    SearchPath.qualified(path.size() > 1 ? path.get(path.size() - 2) : SearchPath.PUBLIC, name);
            into.add(new Named(
                    Objects.requireNonNullElse(table.alias().name(), name), new Input(relation, Map.of()), false));
        } else if (source instanceof Source.Derived derived
                && derived.alias().columns().isEmpty()) {
            inputs(derived.query())
                    .forEach(input ->
                            into.add(new Named(Objects.toString(derived.alias().name(), ""), input, true)));
        } else if (source instanceof Source.Join join && join.alias().name() == null) {
            if (List.of("CROSS", "INNER", "LEFT").contains(join.type())) {
                collect(join.left(), into);
            }
            if (List.of("CROSS", "INNER", "RIGHT").contains(join.type())) {
                collect(join.right(), into);
            }
        }
    }

    private static Input selected(Named source, Query.Select select, boolean isOnly) {
        Map<String, String> shown = new HashMap<>();
        for (Query.Item item : select.items()) {
            if (item.value() instanceof Expr.Name name) {
                List<String> parts = name.parts();
                String column = parts.get(parts.size() - 1);
                if (parts.size() == 1
                        ? isOnly
                        : parts.size() == 2 && parts.get(0).equals(source.alias)) {
                    shown.putIfAbsent(column, Objects.requireNonNullElse(item.alias(), column));
                }
            }
        }
        if (!source.isMapped) {
            return new Input(source.input.relation, shown);
        }
        Map<String, String> composed = new HashMap<>();
        source.input.columns.forEach((original, inner) -> {
            String outer = shown.get(inner);
            if (outer != null) {
                composed.put(original, outer);
            }
        });
        return new Input(source.input.relation, composed);
    }
}
