package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.ArrayList;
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

    private static final Pattern HINT =
            Pattern.compile("(?i)\\s*/\\*\\+\\s*OPTIONS\\s*\\((?:'[^'*]*+'|[\\s,=])*+\\)\\s*\\*/");

    public String path() {
        return literal.value();
    }

    public static List<FileName> in(List<Token> tokens) {
        return StatementNames.fileNames(tokens).stream()
                .map(at -> new FileName(tokens.get(at), options(tokens, at + 1)))
                .toList();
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

    private static Map<String, String> options(List<Token> tokens, int from) {
        Tokens in = new Tokens(tokens.subList(from, tokens.size()));
        return Option.toMap(in.accept("/*+", "OPTIONS") ? Option.in(in.until(Set.of("*/"))) : List.of());
    }
}
