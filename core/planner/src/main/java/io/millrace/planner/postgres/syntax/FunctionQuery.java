package io.millrace.planner.postgres.syntax;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The body of a function in SQL as a query, with the clauses that an expression of Flink's dialect cannot have.
 *
 * @param defaults those of the last parameters
 * @param outputs the {@code OUT} parameters, or the columns of {@code RETURNS TABLE}
 * @param isQuoted whether the body is a string. PostgreSQL binds any other when it is defined, with the default collation for its parameters
 * @param isDefiner whether it reads tables without their policies
 * @param path null if it has that of its caller
 */
public record FunctionQuery(
        String sql,
        Query parsed,
        List<Expr> defaults,
        boolean isVariadic,
        List<Statement.Column> outputs,
        boolean returnsSet,
        boolean isQuoted,
        boolean isDefiner,
        @Nullable SearchPath path) {
    /** The result type of a function with several outputs, or whose caller names the columns. */
    public static final String RECORD = "record";

    /** The query with only its first row, which is the result of a function that returns no set. */
    public static Query firstRow(Query query) {
        Expr one = new Expr.Literal(query.at(), "1", false);
        if (query instanceof Query.With with) {
            return new Query.With(with.at(), with.isRecursive(), with.tables(), firstRow(with.query()));
        } else if (query instanceof Query.Sorted sorted) {
            boolean hasNone =
                    sorted.limit() instanceof Expr.Literal limit && limit.text().equals("0");
            return hasNone
                    ? sorted
                    : new Query.Sorted(sorted.at(), sorted.query(), sorted.order(), one, sorted.offset(), false);
        }
        return new Query.Sorted(query.at(), query, List.of(), one, null, false);
    }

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
        return defaults.isEmpty() && !isVariadic && outputs.isEmpty() && !returnsSet && !isDefiner && path == null;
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

    /** Whether it calls a function of this name, in any schema. */
    public boolean calls(String function) {
        List<Token> tokens = Lexer.statement(sql, 0);
        return IntStream.range(1, tokens.size())
                .anyMatch(at ->
                        tokens.get(at).is("(") && ("." + tokens.get(at - 1).value()).endsWith("." + function));
    }
}
