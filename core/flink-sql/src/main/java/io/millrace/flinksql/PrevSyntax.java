package io.millrace.flinksql;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import java.util.List;

/** In {@code DEFINE}, Flink's validator reads {@code PREV(x, n)} as {@code LAST(x, n)} unless {@code x} names the variable being defined. This writes it in full, as {@code PREV(LAST(x), n)}. */
final class PrevSyntax {
    private final List<Token> tokens;
    private final StatementEdits edits;

    private PrevSyntax(SqlStatement statement) {
        this.tokens = statement.tokens();
        this.edits = new StatementEdits(statement);
    }

    public static SqlStatement rewrite(SqlStatement statement) {
        PrevSyntax syntax = new PrevSyntax(statement);
        for (int at = 0; at < syntax.tokens.size(); at++) {
            if (syntax.isCall(at, "MATCH_RECOGNIZE")) {
                syntax.rewriteClause(at + 2);
            }
        }
        return syntax.edits.result();
    }

    private void rewriteClause(int from) {
        int end = Brackets.find(tokens, from);

        boolean isInDefine = false;
        for (int at = from; at < end && end < tokens.size(); at++) {

            isInDefine |= tokens.get(at).is("DEFINE");
            if (isCall(at, "PREV")) {
                int argumentEnd = Brackets.find(tokens, at + 2, ",");
                if (isInDefine && !hasNavigation(at + 2, argumentEnd)) {
                    edits.insertBefore(at + 2, "LAST(");
                    edits.insertBefore(argumentEnd, ")");
                }
            }
        }
    }

    private boolean hasNavigation(int from, int to) {
        for (int at = from; at < to; at++) {
            if (isCall(at, "FIRST") || isCall(at, "LAST") || isCall(at, "PREV") || isCall(at, "NEXT")) {
                return true;
            }
        }
        return false;
    }

    private boolean isCall(int at, String name) {
        return at + 1 < tokens.size()
                && tokens.get(at).is(name)
                && tokens.get(at + 1).is("(");
    }
}
