package io.millrace.expression.regexp;

import io.millrace.expression.regexp.Syntax.Assertion;
import io.millrace.expression.regexp.Syntax.Characters;
import io.millrace.expression.regexp.Syntax.Choice;
import io.millrace.expression.regexp.Syntax.Group;
import io.millrace.expression.regexp.Syntax.Place;
import io.millrace.expression.regexp.Syntax.Repeat;
import io.millrace.expression.regexp.Syntax.Sequence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the patterns that are matched over bytes; the others are for {@code java.util.regex}. Given are only patterns that
 * it accepts, so mistakes need no notice here; whatever it may understand in its own way is refused.
 */
final class Parser {
    private static final char NONE = 0;

    private final String pattern;
    private int position;
    private int groups;
    private boolean ignoresCase;
    private boolean dotIsAll;
    private boolean isPlain = true;

    private Parser(String pattern) {
        this.pattern = pattern;
    }

    /**
     * What was read.
     *
     * @param groups how many groups capture
     * @param isPlain whether repetitions mean in Java what they mean everywhere
     */
    record Parsed(Syntax syntax, int groups, boolean isPlain) {}

    /** Null for patterns outside of the class. */
    static @Nullable Parsed parse(String pattern) {
        Parser parser = new Parser(pattern);
        try {
            Syntax syntax = parser.choice();
            return parser.position == pattern.length() ? new Parsed(syntax, parser.groups, parser.isPlain) : null;
        } catch (NotCovered e) {
            return null;
        }
    }

    /** Ends parsing, from any depth. */
    private static final class NotCovered extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotCovered() {
            super(null, null, false, false);
        }
    }

    private char peek() {
        return position < pattern.length() ? pattern.charAt(position) : NONE;
    }

    private boolean skip(String expected) {
        if (pattern.startsWith(expected, position)) {
            position += expected.length();
            return true;
        }
        return false;
    }

    // ---- structure

    private Syntax choice() {
        List<Syntax> alternatives = new ArrayList<>();
        do {
            alternatives.add(sequence());
        } while (skip("|"));
        return alternatives.size() == 1 ? alternatives.get(0) : new Choice(alternatives);
    }

    private Syntax sequence() {
        List<Syntax> parts = new ArrayList<>();
        while (position < pattern.length() && peek() != '|' && peek() != ')') {
            Syntax part = part();
            if (part != null) {
                parts.add(repeated(part));
            }
        }
        boolean isCharacter = parts.size() == 1 && parts.get(0) instanceof Characters;
        return isCharacter ? parts.get(0) : new Sequence(parts);
    }

    /** Null for flags, which match nothing. */
    private @Nullable Syntax part() {
        char c = pattern.charAt(position++);
        return switch (c) {
            case '(' -> group();
            case '[' -> new Characters(characterClass());
            case '\\' -> skip("b") ? wordBoundary() : new Characters(escape());
            case '.' -> new Characters(dotIsAll ? CharacterSet.ALL : CharacterSet.LINE_ENDS.not());
            case '^' -> new Assertion(Place.START);
            case '$' -> new Assertion(Place.END);
            case '*', '+', '?', '{' -> throw new NotCovered();
            default -> new Characters(single(c));
        };
    }

    private Syntax wordBoundary() {
        if (peek() == '{') {
            throw new NotCovered();
        }
        return new Assertion(Place.WORD_BOUNDARY);
    }

    private @Nullable Syntax group() {
        boolean outerIgnoresCase = ignoresCase;
        boolean outerDotIsAll = dotIsAll;
        boolean isCapturing = !skip("?");
        int number = isCapturing ? ++groups : 0;
        if (!isCapturing) {
            while (!skip(":")) {
                if (skip(")")) {
                    return null; // the flags hold until the group around them ends
                }
                flag();
            }
        }
        Syntax content = choice();
        if (!skip(")")) {
            throw new NotCovered();
        }
        ignoresCase = outerIgnoresCase;
        dotIsAll = outerDotIsAll;
        return isCapturing ? new Group(number, content) : content;
    }

    private void flag() {
        if (skip("i")) {
            ignoresCase = true;
        } else if (skip("s")) {
            dotIsAll = true;
        } else {
            throw new NotCovered();
        }
    }

    // ---- quantifiers

    private Syntax repeated(Syntax part) {
        int least;
        int most = Syntax.UNBOUNDED;
        boolean isOptional = peek() == '?';
        if (skip("*")) {
            least = 0;
        } else if (skip("+")) {
            least = 1;
        } else if (skip("?")) {
            least = 0;
            most = 1;
        } else if (skip("{")) {
            least = number();
            if (skip(",")) {
                most = peek() == '}' ? most : number();
            } else {
                most = least;
            }
            if (!skip("}")) {
                throw new NotCovered();
            }
        } else {
            return part;
        }
        boolean isLazy = skip("?");
        boolean isPossessive = !isLazy && skip("+");
        if ("*+?{".indexOf(peek()) >= 0) {
            throw new NotCovered();
        }
        isPlain &= !isPossessive && (isOptional || isPlainlyRepeatable(part));
        return new Repeat(part, least, most, isLazy);
    }

    /**
     * Whether all agree on what repeating means. Java has its own ways with repetitions of nothing, and with groups in what is
     * repeated: they may keep what a repetition captured that was taken back.
     */
    private static boolean isPlainlyRepeatable(Syntax part) {
        Syntax repeated = part instanceof Group group ? group.content() : part;
        return part.leastLength() > 0 && !captures(repeated);
    }

    private static boolean captures(Syntax syntax) {
        if (syntax instanceof Sequence sequence) {
            return sequence.parts().stream().anyMatch(Parser::captures);
        } else if (syntax instanceof Choice choice) {
            return choice.alternatives().stream().anyMatch(Parser::captures);
        } else if (syntax instanceof Repeat repeat) {
            return captures(repeat.content());
        }
        return syntax instanceof Group;
    }

    private int number() {
        int number = 0;
        int start = position;
        while (peek() >= '0' && peek() <= '9') {
            number = number * 10 + pattern.charAt(position++) - '0';
            if (number > ProgramWriter.MOST_INSTRUCTIONS) {
                throw new NotCovered();
            }
        }
        if (position == start) {
            throw new NotCovered();
        }
        return number;
    }

    // ---- characters

    private CharacterSet single(char c) {
        if (c == NONE || c >= 128) {
            throw new NotCovered();
        }
        return cased(CharacterSet.of(c));
    }

    private CharacterSet cased(CharacterSet set) {
        return ignoresCase ? set.ignoringCase() : set;
    }

    /** What stands behind a backslash: a class, a code of a control character, or punctuation that means itself. */
    private CharacterSet escape() {
        char c = peek();
        position++;
        return switch (c) {
            case 'd' -> CharacterSet.DIGITS;
            case 'D' -> CharacterSet.DIGITS.not();
            case 'w' -> CharacterSet.WORD;
            case 'W' -> CharacterSet.WORD.not();
            case 's' -> CharacterSet.SPACE;
            case 'S' -> CharacterSet.SPACE.not();
            case 't' -> CharacterSet.of('\t');
            case 'n' -> CharacterSet.of('\n');
            case 'r' -> CharacterSet.of('\r');
            case 'f' -> CharacterSet.of('\f');
            default -> {
                if (CharacterSet.WORD.has(c & 127) && c != '_') {
                    throw new NotCovered();
                }
                yield single(c);
            }
        };
    }

    /** What stands between brackets, without classes in classes and intersections. */
    private CharacterSet characterClass() {
        boolean isNegated = skip("^");
        CharacterSet set = CharacterSet.NONE;
        if (peek() == ']') {
            throw new NotCovered();
        }
        while (!skip("]")) {
            CharacterSet first = classCharacter();
            boolean isRange = peek() == '-' && !pattern.startsWith("-]", position);
            if (isRange && first.isSingle()) {
                position++;
                CharacterSet last = classCharacter();
                if (!last.isSingle()) {
                    throw new NotCovered();
                }
                first = CharacterSet.range((char) first.first(), (char) last.first());
            }
            set = set.or(cased(first));
        }
        return isNegated ? set.not() : set;
    }

    private CharacterSet classCharacter() {
        char c = peek();
        position++;
        if (c == '[' || c == NONE || c >= 128 || (c == '&' && peek() == '&')) {
            throw new NotCovered();
        }
        if (c != '\\') {
            return CharacterSet.of(c);
        }
        boolean outerIgnoresCase = ignoresCase;
        ignoresCase = false; // case is for whole ranges
        CharacterSet escaped = escape();
        ignoresCase = outerIgnoresCase;
        return escaped;
    }
}
