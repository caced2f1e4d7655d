package io.millrace.planner.postgres.lexer;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Cuts text into tokens by PostgreSQL's rules, one statement at a time. */
public final class Lexer {
    private static final String OPERATOR_CHARACTERS = "+-*/<>=~!@#%^&|?";
    private static final Pattern NUMBER = Pattern.compile("(?:\\d+(?:\\.\\d*)?|\\.\\d+)(?:[eE][+-]?\\d+)?|\\$\\d+");
    private static final Pattern DOLLAR_TAG = Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\d_]*)?\\$");
    private static final Pattern BARE_OPTION = Pattern.compile("(?:[\\w.]|-(?!-))++(?!')");

    /** The commands for psql at both ends of a dump. */
    private static final Pattern DUMP_GUARD = Pattern.compile("\\\\(un)?restrict ");

    /** The SQL port also takes parameters with names. */
    private static final Pattern CLIENT_NUMBER = Pattern.compile(NUMBER.pattern() + "|\\$[A-Za-z_]\\w*+(?![\\p{L}$])");

    private final String text;
    private final boolean isOfClient;
    private final List<Token> tokens = new ArrayList<>();
    private int at;
    private boolean isInOptions;

    private Lexer(String text, int from, boolean isOfClient) {
        this.isOfClient = isOfClient;
        this.text = text;
        this.at = from;
    }

    /**
     * The tokens from an offset up to and including the next semicolon.
     *
     * @throws Refusal where a literal or a comment has no end
     */
    public static List<Token> statement(String text, int from) {
        Lexer lexer = new Lexer(text, from, false);
        while (lexer.at < text.length() && !lexer.endsWith(";", 1)) {
            lexer.next();
        }
        return lexer.tokens;
    }

    /**
     * All tokens of a message to the SQL port. It can have names in backticks, and its options are ordinary tokens.
     *
     * @throws Refusal where a literal or a comment has no end
     */
    public static List<Token> message(String text) {
        Lexer lexer = new Lexer(text, 0, true);
        while (lexer.at < text.length()) {
            lexer.next();
        }
        return lexer.tokens;
    }

    private boolean endsWith(String word, int back) {
        return tokens.size() >= back && tokens.get(tokens.size() - back).is(word);
    }

    private void next() {
        char c = text.charAt(at);
        if (Character.isWhitespace(c)) {
            at++;
        } else if (text.startsWith("--", at) || (c == '\\' && tokens.isEmpty() && end(DUMP_GUARD) > at)) {
            while (at < text.length() && text.charAt(at) != '\n' && text.charAt(at) != '\r') {
                at++;
            }
        } else if (text.startsWith("/*", at)) {
            skipComment();
        } else if (c == '\'' || c == '"') {
            add(c == '"' && !isInOptions ? Token.Kind.QUOTED_IDENTIFIER : Token.Kind.STRING, endOfQuoted(at, false));
        } else if (c == '`' && isOfClient) {
            add(Token.Kind.QUOTED_IDENTIFIER, endOfQuoted(at, false));
        } else if (text.regionMatches(true, at, "e'", 0, 2)) {
            escapedString(endOfQuoted(at + 1, true));
        } else if (text.regionMatches(true, at, "u&'", 0, 3)) {
            escapedString(endOfQuoted(at + 2, false));
        } else if (isInOptions && end(BARE_OPTION) > at) {
            add(Token.Kind.STRING, end(BARE_OPTION));
        } else if ((Character.isDigit(c) || c == '.' || c == '$') && end(isOfClient ? CLIENT_NUMBER : NUMBER) > at) {
            number();
        } else if (c == '$' && end(DOLLAR_TAG) > at) {
            dollarString();
        } else if (isWordPart(c) && c != '$') {
            word();
        } else {
            add(Token.Kind.SYMBOL, text.startsWith("::", at) ? at + 2 : endOfOperator());
            // No query has a parenthesis after WITH.
            isInOptions = (isInOptions && c != ')') || (c == '(' && !isOfClient && endsWith("with", 2));
        }
    }

    private void skipComment() {
        int start = at;
        int depth = 0;
        do {
            if (at >= text.length()) {
                throw new Span(start, start + 1)
                        .error("This comment is not closed", "Close it with */. Comments nest in this dialect.");
            }
            int step = text.startsWith("/*", at) ? 1 : text.startsWith("*/", at) ? -1 : 0;
            depth += step;
            at += step == 0 ? 1 : 2;
        } while (depth > 0);
    }

    private int endOfQuoted(int open, boolean hasEscapes) {
        char quote = text.charAt(open);
        int end = open + 1;
        while (end < text.length()) {
            char c = text.charAt(end++);
            if ((hasEscapes && c == '\\') || (c == quote && end < text.length() && text.charAt(end) == quote)) {
                end++;
            } else if (c == quote) {
                if (quote != '\'' && end == open + 2) {
                    throw new Span(open, end).error("A quoted name cannot be empty", "The empty string is written ''.");
                }
                return end;
            }
        }
        throw new Span(open, open + 1)
                .error(
                        "This " + (quote == '"' ? "identifier" : "string") + " is not closed",
                        "Close it with the same quote; a quote inside is written twice.");
    }

    private void escapedString(int end) {
        Token token = add(Token.Kind.STRING, end);
        try {
            var unused = token.value();
        } catch (IllegalArgumentException e) {
            throw token.at().error(String.valueOf(e.getMessage()), "Write the character itself.");
        }
    }

    private void dollarString() {
        String tag = text.substring(at, end(DOLLAR_TAG));
        int close = text.indexOf(tag, at + tag.length());
        if (close < 0) {
            throw new Span(at, at + tag.length()).error("This string is not closed", "Close it with " + tag + ".");
        }
        add(Token.Kind.STRING, close + tag.length());
    }

    private void number() {
        Token number = add(Token.Kind.WORD, end(isOfClient ? CLIENT_NUMBER : NUMBER));
        if (!isOfClient && at < text.length() && isWordPart(text.charAt(at))) {
            throw new Span(number.start(), at + 1)
                    .error("A number cannot be followed by a letter", "Put a space between them.");
        }
    }

    /** Only ASCII letters are folded, as in a database with the encoding UTF8. */
    private void word() {
        int start = at;
        StringBuilder word = new StringBuilder();
        for (; at < text.length() && isWordPart(text.charAt(at)); at++) {
            char c = text.charAt(at);
            word.append(c >= 'A' && c <= 'Z' ? Character.toLowerCase(c) : c);
        }
        tokens.add(new Token(Token.Kind.WORD, word.toString(), start));
    }

    /** An operator ends with + or - only if it has a character that standard SQL does not use, so {@code a<-1} has two. */
    private int endOfOperator() {
        int end = at;
        while (end < text.length()
                && OPERATOR_CHARACTERS.indexOf(text.charAt(end)) >= 0
                && !text.startsWith("--", end)
                && !text.startsWith("/*", end)) {
            end++;
        }
        boolean isStandard = end > at + 1 && text.substring(at, end).matches("[-+*/<>=]*");
        while (isStandard && end > at + 1 && "+-".indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return Math.max(at + 1, end);
    }

    public static boolean isOperator(Token token) {
        return token.kind() == Token.Kind.SYMBOL
                && OPERATOR_CHARACTERS.indexOf(token.text().charAt(0)) >= 0;
    }

    private int end(Pattern pattern) {
        Matcher matcher = pattern.matcher(text).region(at, text.length());
        return matcher.lookingAt() ? matcher.end() : at;
    }

    private Token add(Token.Kind kind, int end) {
        Token token = new Token(kind, text.substring(at, end), at);
        tokens.add(token);
        at = end;
        return token;
    }

    private static boolean isWordPart(char c) {
        return Character.isLetterOrDigit(c)
                || c == '_'
                || c == '$'
                || (c > Byte.MAX_VALUE && !Character.isWhitespace(c));
    }
}
