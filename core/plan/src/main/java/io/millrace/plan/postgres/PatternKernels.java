package io.millrace.plan.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code LIKE}, {@code SIMILAR TO} and regular expressions. */
public final class PatternKernels {
    private static final Pattern REFERENCE = Pattern.compile("\\\\([1-9&\\\\])");

    private PatternKernels() {}

    public static boolean like(String text, String pattern, String escape) {
        int escapeCharacter = escapeCharacter(escape);
        int at = 0;
        int next = 0;
        // Where to resume if the rest does not match: after the last %, and one character further in the text.
        int afterWildcard = -1;
        int retry = 0;
        while (at < text.length()) {
            int wanted = next < pattern.length() ? pattern.codePointAt(next) : -2;
            boolean isEscaped = wanted == escapeCharacter;
            if (isEscaped) {
                next += escape.length();
                if (next == pattern.length()) {
                    throw new IllegalArgumentException("LIKE pattern must not end with escape character");
                }
                wanted = pattern.codePointAt(next);
            }
            int found = text.codePointAt(at);
            if (wanted == '%' && !isEscaped) {
                afterWildcard = ++next;
                retry = at;
            } else if (wanted == found || (wanted == '_' && !isEscaped)) {
                next += Character.charCount(wanted);
                at += Character.charCount(found);
            } else if (afterWildcard < 0) {
                return false;
            } else {
                retry = text.offsetByCodePoints(retry, 1);
                at = retry;
                next = afterWildcard;
            }
        }
        while (next < pattern.length() && pattern.charAt(next) == '%' && escapeCharacter != '%') {
            next++;
        }
        return next == pattern.length();
    }

    private static int escapeCharacter(String escape) {
        if (escape.codePointCount(0, escape.length()) > 1) {
            throw new IllegalArgumentException("the escape string must be empty or one character");
        }
        return escape.isEmpty() ? -1 : escape.codePointAt(0);
    }

    /** The regular expression that a pattern of {@code SIMILAR TO} stands for. */
    public static String similarPattern(String pattern, String escape) {
        int escapeCharacter = escapeCharacter(escape);
        StringBuilder regex = new StringBuilder("^(?:");
        boolean isEscaped = false;
        boolean isInBracket = false;
        for (int character : pattern.codePoints().toArray()) {
            if (isEscaped) {
                regex.append('\\').appendCodePoint(character);
            } else if (character != escapeCharacter) {
                String text = Character.toString(character);
                regex.append(
                        switch (isInBracket && character != '\\' ? 0 : character) {
                            case '%' -> ".*";
                            case '_' -> ".";
                            case '(' -> "(?:";
                            case '\\', '.', '^', '$' -> "\\" + text;
                            default -> text;
                        });
                isInBracket = character == '[' || (isInBracket && character != ']');
            }
            isEscaped = !isEscaped && character == escapeCharacter;
        }
        return regex.append(")$").toString();
    }

    public static boolean regexpLike(String text, String pattern, String flags) {
        return PosixMatch.exists(PosixPattern.compile(pattern, single(flags)), text);
    }

    public static @Nullable List<@Nullable String> regexpMatch(String text, String pattern, String flags) {
        PosixMatch match = matches(text, pattern, single(flags));
        return match.find() ? groups(match) : null;
    }

    public static List<List<@Nullable String>> regexpMatches(String text, String pattern, String flags) {
        PosixMatch match = matches(text, pattern, flags);
        List<List<@Nullable String>> matches = new ArrayList<>();
        while ((matches.isEmpty() || flags.contains("g")) && match.find()) {
            matches.add(groups(match));
        }
        return matches;
    }

    private static List<@Nullable String> groups(PosixMatch match) {
        List<@Nullable String> groups = new ArrayList<>();
        for (int group = Math.min(1, match.groupCount()); group <= match.groupCount(); group++) {
            groups.add(match.group(group));
        }
        return groups;
    }

    /** The first group, or the whole match if there is none. */
    public static @Nullable String regexpSubstring(String text, String pattern) {
        List<@Nullable String> groups = regexpMatch(text, pattern, "");
        return groups == null ? null : groups.get(0);
    }

    public static @Nullable String regexpSubstr(String text, String pattern) {
        PosixMatch match = matches(text, pattern, "");
        return match.find() ? match.group(0) : null;
    }

    public static int regexpCount(String text, String pattern) {
        return regexpMatches(text, pattern, "g").size();
    }

    public static String regexpReplace(String text, String pattern, String replacement, String flags) {
        PosixMatch match = matches(text, pattern, flags);
        StringBuilder result = new StringBuilder();
        int end = 0;
        for (boolean isWanted = true; isWanted && match.find(); isWanted = flags.contains("g")) {
            result.append(text, end, match.start());
            result.append(
                    replacement.indexOf('\\') < 0
                            ? replacement
                            : REFERENCE
                                    .matcher(replacement)
                                    .replaceAll(found -> Matcher.quoteReplacement(referred(match, found.group(1)))));
            end = match.end();
        }
        return result.append(text, end, text.length()).toString();
    }

    private static String referred(PosixMatch match, String reference) {
        if (reference.equals("\\")) {
            return reference;
        }
        int group = reference.equals("&") ? 0 : Integer.parseInt(reference);
        return group > match.groupCount() ? "" : Objects.requireNonNullElse(match.group(group), "");
    }

    /** An empty match does not count at either end, or right after another match. */
    public static List<String> regexpSplit(String text, String pattern, String flags) {
        PosixMatch match = matches(text, pattern, single(flags));
        List<String> parts = new ArrayList<>();
        int start = 0;
        while (match.find()) {
            if (match.start() < text.length() && match.end() > start) {
                parts.add(text.substring(start, match.start()));
                start = match.end();
            }
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static PosixMatch matches(String text, String pattern, String flags) {
        PosixPattern.Compiled compiled = PosixPattern.compile(pattern, flags);
        if (!compiled.isExact()) {
            throw new IllegalArgumentException(
                    "the regular expression '" + pattern
                            + "' has a back reference beside alternatives, a repeated group or a non-greedy quantifier, which is not supported");
        }
        return new PosixMatch(compiled, text);
    }

    private static String single(String flags) {
        if (flags.contains("g")) {
            throw new IllegalArgumentException("this function does not support the option 'g'");
        }
        return flags;
    }
}
