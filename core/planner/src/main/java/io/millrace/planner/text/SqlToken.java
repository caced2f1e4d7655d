package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;

/**
 * A word, literal or symbol of SQL text. Comments are no tokens; a hint ({@code /*+ ... *}{@code /}) is.
 *
 * @param kind what it is
 * @param text as written, quotes included
 * @param start offset of its first character
 */
public record SqlToken(Kind kind, String text, int start) {

    public enum Kind {
        /** A keyword, a plain identifier or a number. */
        WORD,
        /** An identifier in backquotes, or in the double quotes of PostgreSQL. */
        QUOTED_IDENTIFIER,
        /** A string literal. */
        STRING,
        /** Anything else: one character, the brackets of a hint, or an operator of PostgreSQL. */
        SYMBOL
    }

    /** A name as an identifier in backquotes. */
    public static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    /** A text as a string literal. */
    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    public int end() {
        return start + text.length();
    }

    public boolean isWord(String word) {
        return kind == Kind.WORD && text.equalsIgnoreCase(word);
    }

    public boolean isSymbol(String symbol) {
        return kind == Kind.SYMBOL && text.equals(symbol);
    }

    public boolean isIdentifier() {
        return kind == Kind.QUOTED_IDENTIFIER || (kind == Kind.WORD && !Character.isDigit(text.charAt(0)));
    }

    /** The value: quotes taken off, doubled quotes made single. */
    public String value() {
        return kind == Kind.STRING || kind == Kind.QUOTED_IDENTIFIER ? Token.unquoted(text) : text;
    }
}
