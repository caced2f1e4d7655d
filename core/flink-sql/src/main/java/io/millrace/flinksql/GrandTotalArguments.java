package io.millrace.flinksql;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Makes the arguments of aggregates nullable in a query with grouping sets. Flink's planner takes an aggregate of a {@code NOT NULL} column
 * for {@code NOT NULL} if there are grouping columns. The grand total of no rows would then have a sum of 0 and an average of 0 / 0.
 * The same is done for the variance of a sample with any {@code GROUP BY}, since it is NULL for a group of one row.
 */
final class GrandTotalArguments {
    private static final Set<String> NULL_WITHOUT_ROWS = Set.of(
            "SUM", "AVG", "MIN", "MAX", "STDDEV", "STDDEV_POP", "STDDEV_SAMP", "VARIANCE", "VAR_POP", "VAR_SAMP");

    private static final Set<String> NULL_FOR_ONE_ROW = Set.of("STDDEV", "STDDEV_SAMP", "VARIANCE", "VAR_SAMP");

    private GrandTotalArguments() {}

    /** The same statement if it has no such query. Its tokens keep their places in the file. */
    static SqlStatement nullable(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        TreeSet<Integer> calls = new TreeSet<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).is("SELECT")) {
                List<Integer> own = tokensOfQuery(tokens, i);
                if (own.stream().anyMatch(at -> beginsGroupingSets(tokens, at))) {
                    own.stream().filter(at -> isCall(tokens, at)).forEach(calls::add);
                } else if (own.stream().anyMatch(at -> tokens.get(at).is("GROUP"))) {
                    own.stream()
                            .filter(at -> isCall(tokens, at))
                            .filter(at -> NULL_FOR_ONE_ROW.stream().anyMatch(tokens.get(at)::is))
                            .forEach(calls::add);
                }
            }
        }
        StatementEdits edits = new StatementEdits(statement);
        for (int call : calls) {
            int first = tokens.get(call + 2).isAny("DISTINCT", "ALL") ? call + 3 : call + 2;
            int close = Brackets.closing(tokens, call + 1);
            if (first < close && close < tokens.size() && !tokens.get(first).is("*")) {
                edits.insertBefore(first, " CASE WHEN TRUE THEN ").insertAfter(close - 1, " END");
            }
        }
        return edits.result();
    }

    /** The indexes of the tokens of one SELECT, without its subqueries. */
    private static List<Integer> tokensOfQuery(List<Token> tokens, int select) {
        List<Integer> own = new ArrayList<>();
        int end = Math.min(Brackets.find(tokens, select + 1, "SELECT"), tokens.size() - 1);
        for (int at = select + 1; at < end; at++) {
            if (tokens.get(at).is("(") && tokens.get(at + 1).isAny("SELECT", "WITH")) {
                at = Brackets.closing(tokens, at);
            } else {
                own.add(at);
            }
        }
        return own;
    }

    private static boolean beginsGroupingSets(List<Token> tokens, int at) {
        Token token = tokens.get(at);
        return token.is("ROLLUP")
                || token.is("CUBE")
                || (token.is("GROUPING") && tokens.get(at + 1).is("SETS"));
    }

    private static boolean isCall(List<Token> tokens, int at) {
        return at + 3 < tokens.size()
                && NULL_WITHOUT_ROWS.contains(tokens.get(at).text().toUpperCase(Locale.ROOT))
                && tokens.get(at + 1).is("(");
    }
}
