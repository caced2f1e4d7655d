package io.millrace.sql.text;

import java.util.Locale;
import java.util.Set;

/**
 * A piece of a statement.
 *
 * @param text what it means: without quotes and escapes, and in lower case if it is a word that follows no dot
 * @param offset how many characters of the client's text are before it
 */
public record Token(Kind kind, String text, int offset) {

    /** What a token is. */
    public enum Kind {
        WORD,
        QUOTED_NAME,
        STRING,
        NUMBER,
        PARAMETER,
        SYMBOL,
        /** SQL of our own, put in place of something. */
        SQL,
        END
    }

    /** Whether it is this keyword or symbol. */
    public boolean is(String word) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equalsIgnoreCase(word);
    }

    public boolean isOneOf(Set<String> words) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && words.contains(text.toLowerCase(Locale.ROOT));
    }

    public boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    /** 0 for {@code $1}. */
    public int parameter() {
        return Integer.parseInt(text) - 1;
    }

    /** Other SQL in its place. */
    public Token as(String sql) {
        return new Token(Kind.SQL, sql, offset);
    }

    /** In the plainest spelling, which DuckDB cannot read differently. */
    public String sql() {
        return switch (kind) {
            case STRING -> string(text);
            case QUOTED_NAME -> name(text);
            case PARAMETER -> "$" + text;
            default -> text;
        };
    }

    /** A text as a literal. */
    public static String string(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /** A name in quotes. */
    public static String name(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
