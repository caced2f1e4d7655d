package io.millrace.planner.postgres.lexer;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A word, literal or symbol of SQL text in either dialect. Comments are not tokens, but the parts of a hint are.
 *
 * @param text as written, with its quotes; a word of PostgreSQL's dialect is in lower case
 * @param start the offset of its first character
 */
public record Token(Kind kind, String text, int start) {
    private static final Pattern UNICODE_ESCAPE = Pattern.compile("\\\\(\\\\|\\p{XDigit}{4}|\\+\\p{XDigit}{6}|)");
    private static final Pattern ESCAPE = Pattern.compile(
            "''|\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|u(\\p{XDigit}{4})|U(\\p{XDigit}{8})|(.))", Pattern.DOTALL);

    public enum Kind {
        /** A keyword, a plain identifier, a number, or a parameter such as {@code $1}. */
        WORD,
        QUOTED_IDENTIFIER,
        /** A string literal, or the key or value of an option, which needs no quotes. */
        STRING,
        SYMBOL
    }

    /** A name as a quoted identifier of PostgreSQL's dialect. */
    public static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** A text as a string literal. */
    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    public int end() {
        return start + text.length();
    }

    public Span at() {
        return new Span(start, end());
    }

    /** Whether it is this keyword or symbol. Only the case of ASCII letters is ignored. */
    public boolean is(String word) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL)
                && (text.equals(word)
                        || (text.equalsIgnoreCase(word) && text.chars().allMatch(c -> c <= Byte.MAX_VALUE)));
    }

    public boolean isAny(String... words) {
        for (String word : words) {
            if (is(word)) {
                return true;
            }
        }
        return false;
    }

    public boolean isString() {
        return kind == Kind.STRING;
    }

    public boolean isNumber() {
        return kind == Kind.WORD && (Character.isDigit(text.charAt(0)) || text.charAt(0) == '.');
    }

    /** Whether it is an identifier or a keyword. */
    public boolean isLabel() {
        return kind == Kind.QUOTED_IDENTIFIER || (kind == Kind.WORD && !isNumber());
    }

    public String value() {
        return kind == Kind.WORD || kind == Kind.SYMBOL ? text : unquoted(text);
    }

    /** What a literal or an identifier stands for, in any kind of quotes or in none. */
    public static String unquoted(String text) {
        String quote = text.substring(0, 1);
        if ("'\"`".contains(quote)) {
            return text.substring(1, text.length() - 1).replace(quote + quote, quote);
        } else if (quote.equals("$")) {
            int tag = text.indexOf('$', 1) + 1;
            return text.substring(tag, text.length() - tag);
        } else if (text.regionMatches(true, 0, "u&'", 0, 3)) {
            return UNICODE_ESCAPE
                    .matcher(unquoted(text.substring(2)))
                    .replaceAll(escape -> Matcher.quoteReplacement(unicode(escape.group(1))));
        }
        return text.regionMatches(true, 0, "e'", 0, 2)
                ? ESCAPE.matcher(text.substring(2, text.length() - 1))
                        .replaceAll(escape -> Matcher.quoteReplacement(unescaped(escape)))
                : text;
    }

    private static String unicode(String code) {
        if (code.isEmpty()) {
            throw new IllegalArgumentException("Invalid Unicode escape");
        }
        return code.equals("\\") ? code : Character.toString(Integer.parseInt(code, 16));
    }

    private static String unescaped(java.util.regex.MatchResult escape) {
        String other = escape.group(5);
        if (other != null) {
            int known = "bfnrt".indexOf(other);
            return known < 0 ? other : "\b\f\n\r\t".substring(known, known + 1);
        }
        for (int group = 1; group < 5; group++) {
            if (escape.group(group) != null) {
                int code = Integer.parseUnsignedInt(escape.group(group), group == 1 ? 8 : 16);
                if (code == 0 || !Character.isValidCodePoint(code) || (group < 3 && code > Byte.MAX_VALUE)) {
                    throw new IllegalArgumentException("The escape " + escape.group() + " is not supported");
                }
                return Character.toString(code);
            }
        }
        return "'";
    }
}
