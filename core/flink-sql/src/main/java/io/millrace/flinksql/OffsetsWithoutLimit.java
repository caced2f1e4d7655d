package io.millrace.flinksql;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import io.millrace.planner.text.StatementKind;
import java.util.List;
import java.util.stream.Stream;

/** Calcite takes {@code ORDER BY … OFFSET n} in a derived table or view for a mere order, and drops it. It keeps one that also has a limit. */
final class OffsetsWithoutLimit {
    /** The largest that Flink takes, and more rows than one top-N can hold. */
    private static final String LIMIT = " FETCH FIRST " + Integer.MAX_VALUE + " ROWS ONLY";

    private OffsetsWithoutLimit() {}

    static SqlStatement limited(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        StatementEdits edits = new StatementEdits(statement);
        for (int at = tokens.size() - 2; at >= 2; at--) {
            if (tokens.get(at).is("OFFSET")
                    && tokens.get(at + 1).text().matches("0*[1-9]\\d*")
                    && !tokens.get(at - 2).is("LIMIT")) {
                int end = at + 2 < tokens.size() && Stream.of("ROW", "ROWS").anyMatch(tokens.get(at + 2)::is)
                        ? at + 3
                        : at + 2;
                if (end == tokens.size() ? statement.kind() == StatementKind.CREATE_VIEW : endsTable(tokens, end)) {
                    edits.insertAfter(end - 1, LIMIT);
                }
            }
        }
        return edits.result();
    }

    /** Whether a token closes the first derived table of a FROM clause, or the query of a WITH clause or a view. */
    private static boolean endsTable(List<Token> tokens, int closing) {
        if (!tokens.get(closing).is(")")) {
            return false;
        }
        int at = closing - 1;
        for (int depth = 1; at > 0 && (depth > 0 || tokens.get(at).is("(")); at--) {
            depth += tokens.get(at).is(")") ? 1 : tokens.get(at).is("(") ? -1 : 0;
        }
        return tokens.get(at).is("FROM")
                || tokens.get(at).is("AS")
                || (at > 0 && tokens.get(at - 1).is("FROM"));
    }
}
