package io.millrace.planner.text;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file in a statement: a string where a table is expected, which has no other meaning in SQL.
 *
 * @param literal the string
 * @param options those of the hint behind it: {@code /*+ OPTIONS('csv.charset' = 'GBK') *}{@code /}
 */
public record FileName(SqlToken literal, Map<String, String> options) {
    private static final Set<String> END_OF_FROM = Set.of(
            "WHERE", "GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT", "OFFSET", "FETCH", "UNION", "INTERSECT", "EXCEPT");

    private static final Pattern HINT =
            Pattern.compile("(?i)\\s*/\\*\\+\\s*OPTIONS\\s*\\((?:'[^'*]*+'|[\\s,=])*+\\)\\s*\\*/");

    /** What is open between two brackets. */
    private static final class Level {
        /** Whether it is a query, and so has tables behind FROM; EXTRACT and TRIM have values there. */
        boolean isQuery;

        boolean isInFrom;
    }

    public String path() {
        return literal.value();
    }

    public static List<FileName> in(List<SqlToken> tokens) {
        List<FileName> names = new ArrayList<>();
        Deque<Level> levels = new ArrayDeque<>();
        levels.push(new Level());
        for (int i = 0; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            Level level = levels.element();
            if (token.isSymbol("(")) {
                Level inner = new Level();
                inner.isInFrom = level.isInFrom && isBeforeTable(tokens, i);
                inner.isQuery = inner.isInFrom;
                levels.push(inner);
            } else if (token.isSymbol(")") && levels.size() > 1) {
                levels.pop();
            } else if (token.isWord("SELECT")) {
                level.isQuery = true;
                level.isInFrom = false;
            } else if (token.isWord("VALUES")) {
                level.isInFrom = false;
            } else if (token.isWord("FROM")) {
                level.isInFrom = level.isQuery && !(i > 0 && tokens.get(i - 1).isWord("DISTINCT"));
            } else if (level.isInFrom && END_OF_FROM.stream().anyMatch(token::isWord)) {
                level.isInFrom = false;
            } else if (token.kind() == SqlToken.Kind.STRING
                    && (level.isInFrom ? isBeforeTable(tokens, i) : isAskedFor(tokens, i))) {
                names.add(new FileName(token, options(tokens, i + 1)));
            }
        }
        return names;
    }

    /** Adds the tokens of the hints behind file names, which PostgreSQL's lexer has skipped as comments. */
    static List<SqlToken> withHints(List<SqlToken> tokens, String text) {
        List<SqlToken> all = new ArrayList<>(tokens);
        for (FileName name : in(tokens)) {
            Matcher hint = HINT.matcher(text).region(name.literal().end(), text.length());
            if (hint.lookingAt()) {
                all.addAll(all.indexOf(name.literal()) + 1, SqlLexer.tokens(hint.group(), hint.start()));
            }
        }
        return all;
    }

    /** The reverse, for PostgreSQL's parsers. */
    static List<SqlToken> withoutHints(List<SqlToken> tokens) {
        List<SqlToken> others = new ArrayList<>();
        boolean isInHint = false;
        for (SqlToken token : tokens) {
            isInHint |= token.isSymbol("/*+");
            if (!isInHint) {
                others.add(token);
            }
            isInHint &= !token.isSymbol("*/");
        }
        return others;
    }

    /** Whether what stands at {@code index} in a FROM clause is a table. */
    private static boolean isBeforeTable(List<SqlToken> tokens, int index) {
        SqlToken before = tokens.get(index - 1);
        return before.isWord("FROM") || before.isWord("JOIN") || before.isSymbol(",") || before.isSymbol("(");
    }

    /** {@code DESCRIBE 'file'}, {@code SHOW CREATE TABLE 'file'} and the argument of a window function, {@code TABLE 'file'}. */
    private static boolean isAskedFor(List<SqlToken> tokens, int index) {
        if (index == 1) {
            return tokens.get(0).isWord("DESCRIBE") || tokens.get(0).isWord("DESC");
        }
        return index > 1
                && tokens.get(index - 1).isWord("TABLE")
                && (tokens.get(0).isWord("SHOW") || tokens.get(index - 2).isSymbol("("));
    }

    private static Map<String, String> options(List<SqlToken> tokens, int from) {
        Map<String, String> options = new LinkedHashMap<>();
        if (from + 1 < tokens.size()
                && tokens.get(from).isSymbol("/*+")
                && tokens.get(from + 1).isWord("OPTIONS")) {
            for (int i = from + 2; i + 2 < tokens.size() && !tokens.get(i).isSymbol("*/"); i++) {
                if (tokens.get(i + 1).isSymbol("=")) {
                    options.put(tokens.get(i).value(), tokens.get(i + 2).value());
                }
            }
        }
        return options;
    }
}
