package io.millrace.plan.postgres;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Translates PostgreSQL's regular expressions into Java's. What has no exact counterpart is refused. */
final class PosixPattern {
    private static final int MAX_CACHED = 256;
    private static final Map<Key, Pattern> CACHE = new ConcurrentHashMap<>();
    private static final String WORD = "[\\p{IsAlphabetic}\\p{IsDigit}_]";
    private static final String SPACE = "[\\p{javaWhitespace}&&[^\\x1c-\\x1f]]";
    private static final String WORD_START = "(?<!" + WORD + ")(?=" + WORD + ")";
    private static final String WORD_END = "(?<=" + WORD + ")(?!" + WORD + ")";
    private static final Pattern BOUND = Pattern.compile("\\{\\d{1,3}(,\\d{0,3})?}");
    private static final Pattern GROUP = Pattern.compile("\\((\\?(:|=|!|<=|<!))?");

    private record Key(String pattern, String flags) {}

    private final String source;
    private final StringBuilder java = new StringBuilder();
    private int at;
    private boolean ignoresCase;
    private boolean hasLines;
    private boolean hasGreedy;
    private boolean hasLazy;

    private PosixPattern(String source) {
        this.source = source;
    }

    /** @param flags PostgreSQL's letters; {@code g} is left to the caller */
    static Pattern compile(String pattern, String flags) {
        if (CACHE.size() > MAX_CACHED) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(new Key(pattern, flags), key -> new PosixPattern(pattern).translate(flags));
    }

    private Pattern translate(String flags) {
        flags.chars().filter(flag -> flag != 'g').forEach(this::flag);
        if (source.matches("(?s)\\(\\?[a-z]+\\).*")) {
            at = source.indexOf(')') + 1;
            source.substring(2, at - 1).chars().forEach(this::flag);
        }
        while (at < source.length()) {
            next();
        }
        try {
            return Pattern.compile(java.toString(), ignoresCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0);
        } catch (PatternSyntaxException e) {
            throw invalid(e.getDescription());
        }
    }

    /**
     * Whether the first quantifier is non-greedy and a later one is not, or the reverse. PostgreSQL then lets the first decide the length of
     * the whole match.
     */
    static boolean mixesGreed(String pattern) {
        PosixPattern translation = new PosixPattern(pattern);
        var unused = translation.translate("");
        return translation.hasGreedy && translation.hasLazy;
    }

    private void flag(int flag) {
        switch (flag) {
            case 'i', 'c' -> ignoresCase = flag == 'i';
            case 'n', 'm', 's' -> hasLines = flag != 's';
            default -> throw invalid("the option '" + (char) flag + "' is not supported");
        }
    }

    private void next() {
        int character = take();
        switch (character) {
            case '.' -> java.append(hasLines ? "[^\\n]" : "(?s:.)");
            case '^' -> java.append(hasLines ? "(?<![^\\n])" : "\\A");
            case '$' -> java.append(hasLines ? "(?![^\\n])" : "\\z");
            case '|', ')' -> java.appendCodePoint(character);
            case '(' -> group();
            case '*', '+', '?' -> quantifier(Character.toString(character));
            case '{' -> bound();
            case '[' -> bracket();
            case '\\' -> java.append(escape(false));
            default -> java.append(literal(character));
        }
    }

    private void group() {
        Matcher open = GROUP.matcher(source).region(at - 1, source.length());
        if (open.lookingAt()) {
            java.append(open.group());
            at = open.end();
        }
        if (source.startsWith("?", at)) {
            throw invalid("quantifier operand invalid");
        }
    }

    private void bound() {
        Matcher bound = BOUND.matcher(source).region(at - 1, source.length());
        if (bound.lookingAt()) {
            at = bound.end();
            quantifier(bound.group());
        } else if (at < source.length() && Character.isDigit(source.charAt(at))) {
            throw invalid("invalid repetition count");
        } else {
            java.append("\\{");
        }
    }

    private void quantifier(String text) {
        boolean isLazy = source.startsWith("?", at);
        at += isLazy ? 1 : 0;
        if (at < source.length() && "*+?".indexOf(source.charAt(at)) >= 0) {
            throw invalid("quantifier operand invalid");
        }
        hasLazy |= isLazy;
        hasGreedy |= !isLazy && !text.matches("\\{\\d+}");
        java.append(text).append(isLazy ? "?" : "");
    }

    private void bracket() {
        boolean isNegated = source.startsWith("^", at);
        at += isNegated ? 1 : 0;
        java.append(isNegated ? "[^" : "[");
        int first = at;
        while (at == first || !source.startsWith("]", at)) {
            boolean isInside = at > first && !source.startsWith("]", at + 1);
            int character = take();
            if (character == '[' && at < source.length() && ":.=".indexOf(source.charAt(at)) >= 0) {
                int end = source.indexOf(":]", at + 1);
                java.append(characterClass(end < 0 ? "" : source.substring(at + 1, end)));
                at = end + 2;
            } else if (character == '\\') {
                java.append(escape(true));
            } else {
                java.append(character == '-' && isInside ? "-" : literal(character));
            }
        }
        at++;
        java.append(isNegated && hasLines ? "\\n]" : "]");
    }

    private String characterClass(String name) {
        return switch (name) {
            case "alpha" -> "\\p{IsAlphabetic}";
            case "digit" -> "[0-9]";
            case "alnum" -> "[\\p{IsAlphabetic}\\p{IsDigit}]";
            case "upper" -> "\\p{IsUppercase}";
            case "lower" -> "\\p{IsLowercase}";
            case "space" -> SPACE;
            case "blank" -> "[ \\t]";
            case "word" -> WORD;
            case "xdigit" -> "\\p{XDigit}";
            case "ascii" -> "\\p{ASCII}";
            case "punct" -> "[\\p{P}\\p{S}]";
            case "cntrl" -> "\\p{Cc}";
            default -> throw invalid("the character class '" + name + "' is not supported");
        };
    }

    private String escape(boolean isInBracket) {
        int character = take();
        if (isInBracket && "AZmMyY123456789".indexOf(character) >= 0) {
            throw invalid("invalid escape in brackets");
        }
        return switch (character) {
            case 'd' -> "[0-9]";
            case 'D' -> "[^0-9]";
            case 's' -> SPACE;
            case 'S' -> "[\\P{javaWhitespace}\\x1c-\\x1f]";
            case 'w' -> WORD;
            case 'W' -> "[^" + WORD.substring(1);
            case 'A' -> "\\A";
            case 'Z' -> "\\z";
            case 'm' -> WORD_START;
            case 'M' -> WORD_END;
            case 'y' -> "(?:" + WORD_START + "|" + WORD_END + ")";
            case 'Y' -> "(?!" + WORD_START + "|" + WORD_END + ")";
            case 'b' -> literal('\b');
            case 'B' -> literal('\\');
            case 'n', 'r', 't', 'f', 'u', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> "\\" + (char) character;
            default -> {
                if (Character.isLetterOrDigit(character)) {
                    throw invalid("the escape \\" + Character.toString(character) + " is not supported");
                }
                yield literal(character);
            }
        };
    }

    private int take() {
        if (at >= source.length()) {
            throw invalid("it ends too early");
        }
        int character = source.codePointAt(at);
        at += Character.charCount(character);
        return character;
    }

    private static String literal(int character) {
        return "\\x{" + Integer.toHexString(character) + "}";
    }

    private IllegalArgumentException invalid(String why) {
        return new IllegalArgumentException("invalid regular expression '" + source + "': " + why);
    }
}
