package io.millrace.plan.postgres;

import io.millrace.plan.postgres.PosixNode.Greed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Translates PostgreSQL's regular expressions into Java's, and into a tree for {@link PosixMatch}. What has no exact counterpart is refused. */
final class PosixPattern {
    private static final int MAX_CACHED = 256;
    private static final int MAX_TRANSLATION = 1 << 20;
    private static final Map<Key, Compiled> CACHE = new ConcurrentHashMap<>();
    private static final String WORD = "[\\p{IsAlphabetic}\\p{IsDigit}_]";
    private static final String SPACE = "[\\p{javaWhitespace}&&[^\\x1c-\\x1f]]";
    private static final String WORD_START = "(?<!" + WORD + ")(?=" + WORD + ")";
    private static final String WORD_END = "(?<=" + WORD + ")(?!" + WORD + ")";
    private static final Pattern QUANTIFIER =
            Pattern.compile("(?:[*+?]|\\{(?<least>\\d{1,3})(?:,(?<most>\\d{0,3}))?})(?<lazy>\\?)?");
    private static final Pattern GROUP = Pattern.compile("\\((\\?(:|=|!|<=|<!))?");

    private record Key(String pattern, String flags) {}

    /**
     * @param root null if Java's match is PostgreSQL's, or if the expression is not {@code isExact}
     * @param isExact whether the extent and the groups of a match can be found, and not only whether there is one
     */
    record Compiled(Pattern java, @Nullable PosixNode root, boolean isExact) {}

    private final String source;
    private final StringBuilder java = new StringBuilder();
    private int at;
    private boolean ignoresCase;
    private boolean hasLines;
    private int groups;
    private int lookarounds;
    private boolean hasReference;

    // What can make Java's first match another one than PostgreSQL's.
    private boolean hasChoice;
    private int variableQuantifiers;

    private PosixPattern(String source) {
        this.source = source;
    }

    /** @param flags PostgreSQL's letters; {@code g} is left to the caller */
    static Compiled compile(String pattern, String flags) {
        if (CACHE.size() > MAX_CACHED) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(new Key(pattern, flags), key -> new PosixPattern(pattern).translate(flags));
    }

    private Compiled translate(String flags) {
        flags.chars().filter(flag -> flag != 'g').forEach(this::flag);
        if (source.matches("(?s)\\(\\?[a-z]+\\).*")) {
            at = source.indexOf(')') + 1;
            source.substring(2, at - 1).chars().forEach(this::flag);
        }
        PosixNode root = choice();
        if (at < source.length()) {
            throw invalid("parentheses () not balanced");
        }
        boolean needsTree = (hasChoice || variableQuantifiers > 1) && !hasReference;
        return new Compiled(compiledFrom(0), needsTree ? root : null, !(hasReference && hasChoice));
    }

    /** The translation from a place on. */
    private Pattern compiledFrom(int start) {
        try {
            return Pattern.compile(
                    java.substring(start), ignoresCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0);
        } catch (PatternSyntaxException e) {
            throw invalid(e.getDescription());
        }
    }

    private void flag(int flag) {
        switch (flag) {
            case 'i', 'c' -> ignoresCase = flag == 'i';
            case 'n', 'm', 's' -> hasLines = flag != 's';
            default -> throw invalid("the option '" + (char) flag + "' is not supported");
        }
    }

    private PosixNode choice() {
        List<PosixNode> branches = new ArrayList<>(List.of(sequence()));
        while (source.startsWith("|", at)) {
            java.appendCodePoint(take());
            hasChoice = true;
            branches.add(sequence());
        }
        return branches.size() == 1 ? branches.get(0) : new PosixNode.Choice(branches);
    }

    private PosixNode sequence() {
        List<PosixNode> parts = new ArrayList<>();
        while (at < source.length() && "|)".indexOf(source.charAt(at)) < 0) {
            int start = java.length();
            parts.add(quantified(atom(), start));
        }
        return new PosixNode.Sequence(parts);
    }

    private PosixNode atom() {
        if (isAtQuantifier()) {
            throw invalid("quantifier operand invalid");
        }
        int start = java.length();
        int character = take();
        int escaped = character == '\\' && at < source.length() ? source.charAt(at) : 0;
        switch (character) {
            case '.' -> java.append(hasLines ? "[^\\n]" : "(?s:.)");
            case '^' -> java.append(hasLines ? "(?<![^\\n])" : "\\A");
            case '$' -> java.append(hasLines ? "(?![^\\n])" : "\\z");
            case '(' -> {
                return group(start);
            }
            case '[' -> bracket();
            case '\\' -> java.append(escape(false));
            default -> java.append(literal(character));
        }
        hasReference |= escaped >= '1' && escaped <= '9';
        return character == '^' || character == '$' || "AZmMyY".indexOf(escaped) >= 0
                ? new PosixNode.Constraint(compiledFrom(start))
                : new PosixNode.Characters(compiledFrom(start));
    }

    /** Parentheses within a lookaround capture nothing. */
    private PosixNode group(int start) {
        Matcher open = GROUP.matcher(source).region(at - 1, source.length());
        String opening = open.lookingAt() ? open.group() : "(";
        at += opening.length() - 1;
        boolean isLookaround = !opening.equals("(") && !opening.equals("(?:");
        int number = opening.equals("(") && lookarounds == 0 ? ++groups : 0;
        java.append(opening.equals("(") && number == 0 ? "(?:" : opening);
        lookarounds += isLookaround ? 1 : 0;
        PosixNode body = choice();
        lookarounds -= isLookaround ? 1 : 0;
        java.appendCodePoint(take());
        return isLookaround
                ? new PosixNode.Constraint(compiledFrom(start))
                : number > 0 ? new PosixNode.Group(number, body) : body;
    }

    private boolean isAtQuantifier() {
        return at < source.length()
                && ("*+?".indexOf(source.charAt(at)) >= 0
                        || (source.charAt(at) == '{'
                                && at + 1 < source.length()
                                && Character.isDigit(source.charAt(at + 1))));
    }

    /** @param start where the atom's translation begins */
    private PosixNode quantified(PosixNode atom, int start) {
        if (!isAtQuantifier()) {
            return atom;
        }
        Matcher quantifier = QUANTIFIER.matcher(source).region(at, source.length());
        if (!quantifier.lookingAt()) {
            throw invalid("invalid repetition count");
        }
        char symbol = source.charAt(at);
        at = quantifier.end();

        boolean isFixed = symbol == '{' && quantifier.group("most") == null;
        int least = symbol == '{' ? Integer.parseInt(quantifier.group("least")) : symbol == '+' ? 1 : 0;
        String limit = symbol == '{' ? quantifier.group(isFixed ? "least" : "most") : symbol == '?' ? "1" : "";
        boolean isLazy = quantifier.group("lazy") != null;
        int most = limit.isEmpty() ? PosixNode.Repeat.UNLIMITED : Integer.parseInt(limit);
        if (least > 1 && least <= most && !hasReference && hasConstraint(atom)) {
            unroll(start, least - 1);
            java.append("{1," + (limit.isEmpty() ? "" : most - least + 1) + (isLazy ? "}?" : "}"));
        } else {
            java.append(quantifier.group());
        }
        variableQuantifiers += isFixed ? 0 : 1;
        hasChoice |= isLazy || !(atom instanceof PosixNode.Characters || isFixed);
        return new PosixNode.Repeat(
                atom,
                least,
                most,
                limit.equals("0") ? Greed.NONE : isFixed ? atom.greed() : isLazy ? Greed.SHORTEST : Greed.LONGEST);
    }

    private static boolean hasConstraint(PosixNode node) {
        return node instanceof PosixNode.Constraint || node.parts().stream().anyMatch(PosixPattern::hasConstraint);
    }

    /** Java leaves a loop after an empty repetition, although a required one may have to take text where a constraint fails. So those are written out. */
    private void unroll(int start, int copies) {
        String copy = java.substring(start).replaceAll("\\((?!\\?)", "(?:");
        if (java.length() + (long) copy.length() * copies > MAX_TRANSLATION) {
            throw invalid("it is too complex");
        }
        java.insert(start, copy.repeat(copies));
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
            case 'u' -> {
                StringBuilder digits = new StringBuilder("\\u");
                IntStream.range(0, 4).forEach(i -> digits.appendCodePoint(take()));
                yield digits.toString();
            }
            case 'n', 'r', 't', 'f', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> "\\" + (char) character;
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
