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
public final class Tokens {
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

    public Tokens(List<Token> tokens) {
        this.tokens = tokens;
        this.end = new Token(
                Token.Kind.SYMBOL,
                ";",
                tokens.isEmpty() ? 0 : tokens.get(tokens.size() - 1).end() - 1);
    }

    public Token peek() {
        return peek(0);
    }

    /** A negative number looks back. Beyond either end, there is a semicolon. */
    public Token peek(int ahead) {
        return at + ahead >= 0 && at + ahead < tokens.size() ? tokens.get(at + ahead) : end;
    }

    public Token take() {
        if (isAtEnd()) {
            throw unexpected("more");
        }
        return tokens.get(at++);
    }

    public boolean isAtEnd() {
        return at >= tokens.size();
    }

    public int position() {
        return at;
    }

    /** The tokens from an earlier {@link #position} to the present one. */
    public List<Token> takenSince(int position) {
        return tokens.subList(position, at);
    }

    public void rewind(int position) {
        at = position;
    }

    /** Whether the next tokens are these. */
    public boolean is(String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!peek(i).is(words[i])) {
                return false;
            }
        }
        return true;
    }

    public boolean isAny(String... words) {
        return peek().isAny(words);
    }

    public boolean accept(String... words) {
        boolean matches = at + words.length <= tokens.size() && is(words);
        at += matches ? words.length : 0;
        return matches;
    }

    /** Takes the next token if it is one of these. */
    public boolean acceptAny(String... words) {
        return Stream.of(words).anyMatch(this::accept);
    }

    /** Takes all remaining tokens. */
    public List<Token> rest() {
        List<Token> rest = tokens.subList(at, tokens.size());
        at = tokens.size();
        return rest;
    }

    /** Takes the tokens before the first of these words or symbols that is outside brackets, or else all. */
    public List<Token> until(Set<String> words) {
        int first = at;
        for (int open = 0; !isAtEnd() && (open > 0 || words.stream().noneMatch(peek()::is)); at++) {
            open += isAny("(", "[") ? 1 : isAny(")", "]") && open > 0 ? -1 : 0;
        }
        return tokens.subList(first, at);
    }

    /** Takes a pair of parentheses or square brackets, and returns the tokens between them. */
    public List<Token> inBrackets() {
        String close = is("[") ? "]" : ")";
        expect(is("[") ? "[" : "(");
        List<Token> content = until(Set.of(close));
        expect(close);
        return content;
    }

    public void expectEnd() {
        if (!isAtEnd()) {
            throw unexpected("the end of the statement");
        }
    }

    public void expect(String... words) {
        for (String word : words) {
            if (!accept(word)) {
                throw unexpected(Character.isLetter(word.charAt(0)) ? word.toUpperCase(Locale.ROOT) : "'" + word + "'");
            }
        }
    }

    /** From a place to the last token that was taken. */
    public Span since(Span start) {
        return start.to(tokens.get(at - 1).at());
    }

    public static boolean isIdentifier(Token token) {
        return token.isLabel() && !(token.kind() == Token.Kind.WORD && RESERVED.contains(token.text()));
    }

    public String identifier() {
        if (peek().isLabel() && !isIdentifier(peek())) {
            throw peek().at()
                    .error(
                            "'" + peek().text() + "' is not expected here",
                            "It is a reserved word: as a name it is written \"" + peek().text() + "\".");
        }
        return label();
    }

    /** A name in a place where any keyword is one. */
    public String label() {
        if (!peek().isLabel()) {
            throw unexpected("a name");
        }
        return take().value();
    }

    public List<String> path() {
        List<String> names = new ArrayList<>(List.of(identifier()));
        while (accept(".")) {
            names.add(label());
        }
        return names;
    }

    public Expr.Name name() {
        Span start = peek().at();
        List<String> parts = path();
        return new Expr.Name(since(start), parts);
    }

    /** Names in parentheses; none if there is no parenthesis. */
    public List<String> optionalNames() {
        return is("(") ? inParentheses(() -> list(this::identifier)) : List.of();
    }

    public String string() {
        return string("a string");
    }

    /** @param what for the hint of the error */
    public String string(String what) {
        if (!peek().isString()) {
            throw unexpected(what);
        }
        return take().value();
    }

    public int integer() {
        if (!peek().isNumber() || !peek().text().matches("\\d{1,9}")) {
            throw unexpected("a whole number");
        }
        return Integer.parseInt(take().text());
    }

    public <T> List<T> list(Supplier<T> element) {
        return list(",", element);
    }

    public <T> List<T> list(String separator, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        do {
            elements.add(element.get());
        } while (accept(separator));
        return elements;
    }

    public <T> T inParentheses(Supplier<T> content) {
        expect("(");
        T result = nested(content);
        expect(")");
        return result;
    }

    public <T> T nested(Supplier<T> content) {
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
    public void refuse(String word, String what, @Nullable String hint) {
        if (is(word)) {
            throw peek().at().unsupported(what, hint);
        }
    }

    public Refusal unexpected(String expected) {
        return unexpected(expected, "");
    }

    /** @param advice sentences for the hint */
    public Refusal unexpected(String expected, String advice) {
        String hint = ("Expected: " + expected + ". " + advice).strip();
        if (tokens.isEmpty()) {
            return end.at().error("The statement is empty", hint);
        }
        Token found = current();
        // A string may be a password.
        String shown = found.isString() ? "a string" : "'" + found.text() + "'";
        return isAtEnd()
                ? found.at().error("The statement ends too early, after " + shown, hint)
                : found.at()
                        .error(
                                (found.isString() ? "A string" : shown) + " is not expected here",
                                is("`") ? "In PostgreSQL's dialect, a name is quoted with double quotes." : hint);
    }

    /** Where an error is shown: at the next token, or else at the last one. */
    public Token current() {
        return isAtEnd() ? peek(-1) : peek();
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
