package io.millrace.planner.postgres.syntax;

import io.millrace.base.SearchPath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of a function in SQL as a query, with the clauses that only a row policy can make use of.
 *
 * @param defaults those of the last parameters
 * @param isDefiner whether it reads tables without their policies
 * @param path null if it has that of its caller
 */
public record FunctionQuery(
        String sql,
        List<Expr> defaults,
        boolean returnsSet,
        boolean isDefiner,
        @Nullable SearchPath path) {

    /** The expression of {@code SELECT expression}; null for any other query. */
    public static @Nullable Expr onlyValue(Query query) {
        return query instanceof Query.Select select
                        && select.from().isEmpty()
                        && select.where() == null
                        && select.having() == null
                        && select.groupingSets().isEmpty()
                        && select.items().size() == 1
                ? select.items().get(0).value()
                : null;
    }

    /** Whether it has none of those clauses. */
    public boolean isPlain() {
        return defaults.isEmpty() && !returnsSet && !isDefiner && path == null;
    }

    /** Whether it has a subquery, or asks who the reader is. */
    public boolean needsReader() {
        return Lexer.statement(sql, 0).stream()
                .skip(1)
                .anyMatch(token -> token.is("select")
                        || token.is("current_setting")
                        || token.is("current_user")
                        || token.is("auth")
                        || token.value().startsWith("auth."));
    }
}
