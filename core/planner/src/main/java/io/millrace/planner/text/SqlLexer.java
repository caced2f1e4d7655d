package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Cuts SQL text into tokens, by the lexical rules of Flink SQL (Calcite's {@code JAVA} lexical policy): strings in
 * single quotes, identifiers in backquotes, both with a doubled quote inside, comments {@code --} and
 * {@code /* *}{@code /}. It knows no grammar.
 */
public final class SqlLexer {

    static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$([A-Za-z_]\\w*)?\\$");

    private final String text;
    private final List<Token> tokens = new ArrayList<>();
    private int at;

    private SqlLexer(String text) {
        this.text = text;
    }

    /** @throws Refusal where a literal or a comment has no end */
    public static List<Token> tokens(String text) {
        SqlLexer lexer = new SqlLexer(text);
        lexer.run(false);
        return lexer.tokens;
    }

    /** The tokens from an offset up to and including the next semicolon. */
    static List<Token> statement(String text, int from) {
        SqlLexer lexer = new SqlLexer(text);
        lexer.at = from;
        lexer.run(true);
        return lexer.tokens;
    }

    private Refusal unclosed(String what) {
        return new Span(at, at + 1)
                .error(
                        "This " + what + " is not closed",
                        what.equals("comment")
                                ? "Close it with */."
                                : "Close it with the same quote; a quote inside is written twice.");
    }

    private void run(boolean endsAtSemicolon) {
        while (at < text.length()) {
            char c = text.charAt(at);
            if (Character.isWhitespace(c)) {
                at++;
            } else if (text.startsWith("--", at)) {
                int newline = text.indexOf('\n', at);
                at = newline < 0 ? text.length() : newline + 1;
            } else if (text.startsWith("/*+", at)) {
                add(Token.Kind.SYMBOL, at + 3);
            } else if (text.startsWith("*/", at)) {
                add(Token.Kind.SYMBOL, at + 2);
            } else if (text.startsWith("/*", at)) {
                int close = text.indexOf("*/", at + 2);
                if (close < 0) {
                    throw unclosed("comment");
                }
                at = close + 2;
            } else if (c == '\'') {
                add(Token.Kind.STRING, endOfQuoted(c, "string"));
            } else if (c == '`') {
                add(Token.Kind.QUOTED_IDENTIFIER, endOfQuoted(c, "identifier"));
            } else if (c == '$' && isAtFunctionBody()) {
                String tag = text.substring(at, text.indexOf('$', at + 1) + 1);
                int close = text.indexOf(tag, at + tag.length());
                if (close < 0) {
                    throw unclosed("string");
                }
                add(Token.Kind.STRING, close + tag.length());
            } else if (isWordPart(c)) {
                add(Token.Kind.WORD, endOfWord());
            } else {
                add(Token.Kind.SYMBOL, at + 1);
                if (c == ';' && endsAtSemicolon) {
                    return;
                }
            }
        }
    }

    /** Only there does this dialect have dollar quotes: elsewhere, {@code $} is a letter. */
    private boolean isAtFunctionBody() {
        return !tokens.isEmpty()
                && tokens.get(tokens.size() - 1).is("AS")
                && DOLLAR_QUOTE.matcher(text).region(at, text.length()).lookingAt()
                && tokens.get(0).is("CREATE")
                && StatementHead.of(tokens).noun().equals("FUNCTION");
    }

    private void add(Token.Kind kind, int end) {
        tokens.add(new Token(kind, text.substring(at, end), at));
        at = end;
    }

    private int endOfQuoted(char quote, String what) {
        int close = at + 1;
        while (true) {
            close = text.indexOf(quote, close);
            if (close < 0) {
                throw unclosed(what);
            }
            if (close + 1 < text.length() && text.charAt(close + 1) == quote) {
                close += 2;
            } else {
                return close + 1;
            }
        }
    }

    private int endOfWord() {
        int end = at;
        while (end < text.length() && isWordPart(text.charAt(end))) {
            end++;
        }
        return end;
    }

    private static boolean isWordPart(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '$';
    }
}
