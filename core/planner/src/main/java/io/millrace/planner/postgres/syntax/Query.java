package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A query, or a part that a set operation combines. */
public sealed interface Query {
    Span at();

    /**
     * @param groupingSets one set for a plain {@code GROUP BY}; none without the clause
     * @param windows those of the {@code WINDOW} clause, by name
     */
    record Select(
            Span at,
            boolean isDistinct,
            List<Expr> distinctOn,
            List<Item> items,
            List<Source> from,
            @Nullable Expr where,
            List<List<Expr>> groupingSets,
            boolean hasDistinctSets,
            @Nullable Expr having,
            Map<String, Expr.Window> windows)
            implements Query {}

    record Item(Expr value, @Nullable String alias) {}

    record Values(Span at, List<List<Expr>> rows) implements Query {}

    /** @param operator {@code UNION}, {@code INTERSECT} or {@code EXCEPT} */
    record SetOperation(Span at, String operator, boolean isAll, Query left, Query right) implements Query {}

    record Sorted(
            Span at,
            Query query,
            List<Expr.SortKey> order,
            @Nullable Expr limit,
            @Nullable Expr offset,
            boolean keepsTies)
            implements Query {}

    record With(Span at, boolean isRecursive, List<CommonTable> tables, Query query) implements Query {}

    record CommonTable(Span at, String name, List<String> columns, Query query) {}
}
