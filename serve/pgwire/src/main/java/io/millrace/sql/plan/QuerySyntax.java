package io.millrace.sql.plan;

import static java.util.Objects.requireNonNull;

import io.millrace.planner.postgres.syntax.Lexer;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.planner.postgres.syntax.Span;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A client's query as the views' parser reads it, with the way back to the client's text. */
public final class QuerySyntax {
    private final StringBuilder text = new StringBuilder();
    private final NavigableMap<Integer, Integer> offsets = new TreeMap<>(Map.of(0, -1));
    private @Nullable Query query;

    public QuerySyntax(List<Token> tokens) {
        for (Token token : tokens) {
            offsets.put(text.length(), token.offset());
            text.append(token.sql()).append(' ');
        }
    }

    QuerySyntax(String generated) {
        text.append(generated);
    }

    /** Of a query that no client has written. */
    public QuerySyntax(Query parsed) {
        this.query = parsed;
    }

    public String text() {
        return text.toString();
    }

    /** @throws Refusal at a syntax error */
    public Query query() {
        if (query == null) {
            if (text.isEmpty()
                    || !(StatementParser.parse(Lexer.statement(text.toString(), 0)) instanceof Statement.Select select)
                    || !select.prefix().isEmpty()) {
                throw new Span(0, 0).error("This is not a query", null);
            }
            query = select.query();
        }
        return query;
    }

    /** The error as a client gets it. */
    public SqlFailure failure(Refusal refusal) {
        int offset = requireNonNull(offsets.floorEntry(refusal.at().start())).getValue();
        Throwable ofValue = refusal.getCause();
        return ofValue != null
                ? KernelCalls.failureOf(ofValue, offset)
                : new SqlFailure(
                        stateOf(refusal.missing()), String.valueOf(refusal.getMessage()), refusal.hint(), offset);
    }

    private SqlState stateOf(Refusal.@Nullable Missing missing) {
        if (missing == null) {
            return query == null ? SqlState.SYNTAX : SqlState.MALFORMED_QUERY;
        }
        return switch (missing) {
            case TABLE -> SqlState.UNKNOWN_TABLE;
            case COLUMN -> SqlState.UNKNOWN_COLUMN;
            case FUNCTION -> SqlState.UNKNOWN_FUNCTION;
        };
    }
}
