package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The position of a parser in the tokens of a statement. */
final class Tokens {
    /** The words that PostgreSQL does not take for a column or table. */
    private static final Set<String> RESERVED = Set.of("""
            all analyse analyze and any array as asc asymmetric authorization binary both case cast check collate collation column \
            concurrently constraint create cross current_catalog current_date current_role current_schema current_time current_timestamp \
            current_user default deferrable desc distinct do else end except false fetch for foreign freeze from full grant group having \
            ilike in initially inner intersect into is isnull join lateral leading left like limit localtime localtimestamp natural not \
            notnull null offset on only or order outer overlaps placing primary references returning right select session_user similar \
            some symmetric table tablesample then to trailing true union unique using variadic verbose when where window with""".split(" "));

    /** Keeps the recursion of the parser and the translation within the stack. */
    private static final int MAX_DEPTH = 150;

    private final List<Token> tokens;
    private final Token end;
    private int at;
    private int depth;

    Tokens(List<Token> tokens) {
        this.tokens = tokens;
        this.end = new Token(
                Token.Kind.SYMBOL, ";", tokens.get(tokens.size() - 1).at().end() - 1);
    }

    Token peek() {
        return peek(0);
    }

    Token peek(int ahead) {
        return at + ahead < tokens.size() ? tokens.get(at + ahead) : end;
    }

    Token take() {
        if (isAtEnd()) {
            throw unexpected("more");
        }
        return tokens.get(at++);
    }

    boolean isAtEnd() {
        return at >= tokens.size();
    }

    int position() {
        return at;
    }

    void rewind(int position) {
        at = position;
    }

    /** Whether the next tokens are these. */
    boolean is(String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!peek(i).is(words[i])) {
                return false;
            }
        }
        return true;
    }

    boolean isAny(String... words) {
        return Stream.of(words).anyMatch(peek()::is);
    }

    boolean accept(String... words) {
        boolean matches = is(words);
        at += matches ? words.length : 0;
        return matches;
    }

    void expect(String... words) {
        for (String word : words) {
            if (!accept(word)) {
                throw unexpected(Character.isLetter(word.charAt(0)) ? word.toUpperCase(Locale.ROOT) : "'" + word + "'");
            }
        }
    }

    /** From a place to the last token that was taken. */
    Span since(Span start) {
        return start.to(tokens.get(at - 1).at());
    }

    static boolean isIdentifier(Token token) {
        return token.isLabel() && !(token.kind() == Token.Kind.WORD && RESERVED.contains(token.text()));
    }

    String identifier() {
        if (peek().isLabel() && !isIdentifier(peek())) {
            throw peek().at()
                    .error(
                            "'" + peek().text() + "' is not expected here",
                            "It is a reserved word: as a name it is written \"" + peek().text() + "\".");
        }
        return label();
    }

    /** A name in a place where any keyword is one. */
    String label() {
        if (!peek().isLabel()) {
            throw unexpected("a name");
        }
        return take().value();
    }

    List<String> path() {
        List<String> names = new ArrayList<>(List.of(identifier()));
        while (accept(".")) {
            names.add(label());
        }
        return names;
    }

    Expr.Name name() {
        Span start = peek().at();
        List<String> parts = path();
        return new Expr.Name(since(start), parts);
    }

    /** Names in parentheses; none if there is no parenthesis. */
    List<String> optionalNames() {
        return is("(") ? inParentheses(() -> list(this::identifier)) : List.of();
    }

    String string() {
        if (peek().kind() != Token.Kind.STRING) {
            throw unexpected("a string");
        }
        return take().value();
    }

    int integer() {
        if (!peek().isNumber() || !peek().text().matches("\\d{1,9}")) {
            throw unexpected("a whole number");
        }
        return Integer.parseInt(take().text());
    }

    <T> List<T> list(Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        do {
            elements.add(element.get());
        } while (accept(","));
        return elements;
    }

    <T> T inParentheses(Supplier<T> content) {
        expect("(");
        T result = nested(content);
        expect(")");
        return result;
    }

    <T> T nested(Supplier<T> content) {
        try {
            if (++depth > MAX_DEPTH) {
                throw peek().at().error("This is nested too deeply", "Move a part into a view of its own.");
            }
            return content.get();
        } finally {
            depth--;
        }
    }

    /** Refuses a keyword if it is next. */
    void refuse(String word, String what, @Nullable String hint) {
        if (is(word)) {
            throw peek().at().unsupported(what, hint);
        }
    }

    Refusal unexpected(String expected) {
        if (isAtEnd()) {
            Token last = tokens.get(tokens.size() - 1);
            return last.at()
                    .error("The statement ends too early, after '" + last.text() + "'", "Expected: " + expected + ".");
        }
        return peek().at()
                .error(
                        "'" + peek().text() + "' is not expected here",
                        is("`")
                                ? "In PostgreSQL's dialect, a name is quoted with double quotes."
                                : "Expected: " + expected + ".");
    }

    /** A subquery that has just been read. */
    Expr.Subquery subquery(Span start, Expr.Subquery.Use use, Query query) {
        int first = position();
        while (first > 0 && tokens.get(first - 1).start() >= start.start()) {
            first--;
        }
        return new Expr.Subquery(since(start), use, query, tokens.subList(first, position()));
    }
}
