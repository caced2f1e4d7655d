package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
public record FileName(Token literal, Map<String, String> options) {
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

    public static List<FileName> in(List<Token> tokens) {
        List<FileName> names = new ArrayList<>();
        Deque<Level> levels = new ArrayDeque<>();
        levels.push(new Level());
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            Level level = levels.element();
            if (token.is("(")) {
                Level inner = new Level();
                inner.isInFrom = level.isInFrom && isBeforeTable(tokens, i);
                inner.isQuery = inner.isInFrom;
                levels.push(inner);
            } else if (token.is(")") && levels.size() > 1) {
                levels.pop();
            } else if (token.is("SELECT")) {
                level.isQuery = true;
                level.isInFrom = false;
            } else if (token.is("VALUES")) {
                level.isInFrom = false;
            } else if (token.is("FROM")) {
                level.isInFrom = level.isQuery && !(i > 0 && tokens.get(i - 1).is("DISTINCT"));
            } else if (level.isInFrom && END_OF_FROM.stream().anyMatch(token::is)) {
                level.isInFrom = false;
            } else if (token.isString() && (level.isInFrom ? isBeforeTable(tokens, i) : isAskedFor(tokens, i))) {
                names.add(new FileName(token, options(tokens, i + 1)));
            }
        }
        return names;
    }

    /** Adds the tokens of the hints behind file names, which PostgreSQL's lexer has skipped as comments. */
    static List<Token> withHints(List<Token> tokens, String text) {
        List<Token> all = new ArrayList<>(tokens);
        for (FileName name : in(tokens)) {
            Matcher hint = HINT.matcher(text).region(name.literal().end(), text.length());
            if (hint.lookingAt()) {
                all.addAll(
                        all.indexOf(name.literal()) + 1,
                        SqlLexer.statement(text.substring(0, hint.end()), hint.start()));
            }
        }
        return all;
    }

    /** The reverse, for PostgreSQL's parsers. */
    public static List<Token> withoutHints(List<Token> tokens) {
        List<Token> others = new ArrayList<>();
        boolean isInHint = false;
        for (Token token : tokens) {
            isInHint |= token.is("/*+");
            if (!isInHint) {
                others.add(token);
            }
            isInHint &= !token.is("*/");
        }
        return others;
    }

    /** Whether what stands at {@code index} in a FROM clause is a table. */
    private static boolean isBeforeTable(List<Token> tokens, int index) {
        Token before = tokens.get(index - 1);
        return before.is("FROM") || before.is("JOIN") || before.is(",") || before.is("(");
    }

    /** {@code DESCRIBE 'file'}, {@code SHOW CREATE TABLE 'file'} and the argument of a window function, {@code TABLE 'file'}. */
    private static boolean isAskedFor(List<Token> tokens, int index) {
        if (index == 1) {
            return tokens.get(0).is("DESCRIBE") || tokens.get(0).is("DESC");
        }
        return index > 1
                && tokens.get(index - 1).is("TABLE")
                && (tokens.get(0).is("SHOW") || tokens.get(index - 2).is("("));
    }

    private static Map<String, String> options(List<Token> tokens, int from) {
        Tokens in = new Tokens(tokens.subList(from, tokens.size()));
        return Option.toMap(in.accept("/*+", "OPTIONS") ? Option.in(in.until(Set.of("*/"))) : List.of());
    }
}
