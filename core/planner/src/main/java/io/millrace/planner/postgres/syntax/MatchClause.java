package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code MATCH_RECOGNIZE (…)}.
 *
 * @param allRows the place of {@code ALL ROWS PER MATCH}; null for one row
 * @param skip null without {@code AFTER MATCH}
 */
public record MatchClause(
        List<Expr.Name> partition,
        List<Expr.SortKey> order,
        List<Query.Item> measures,
        @Nullable Span allRows,
        @Nullable Skip skip,
        RowPattern pattern,
        @Nullable Expr within,
        List<Subset> subsets,
        List<Definition> definitions) {
    /** @param variable that of {@code TO FIRST} or {@code TO LAST} */
    public record Skip(Target target, RowPattern.@Nullable Variable variable) {
        public enum Target {
            PAST_LAST_ROW,
            TO_NEXT_ROW,
            TO_FIRST,
            TO_LAST
        }
    }

    public record Subset(RowPattern.Variable union, List<RowPattern.Variable> members) {}

    public record Definition(RowPattern.Variable variable, Expr condition) {}
}
