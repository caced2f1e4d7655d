package io.millrace.expression.regexp;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.expression.runtime.Slice;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random patterns on random texts, beside {@code java.util.regex}. Another seed, and more patterns, by {@code
 * -Dregexp.seed=N -Dregexp.patterns=M}.
 */
@Tag("slow")
@Tag("smoke")
class RandomPatternsTest {
    private static final int TEXTS = 24;
    private static final int LONGEST_TEXT = 12;

    /** Few letters, so that texts match; line ends and characters outside of ASCII for what depends on them. */
    private static final String[] CHARACTERS = {
        "a", "a", "a", "b", "b", "b", "c", "c", "/", "=", "1", "2", "_", " ", "A", "B", "\n", "\r", "ö", "\u2028",
        "\u0085", "😀"
    };

    private static final String[] CLASSES = {
        ".",
        "\\w",
        "\\d",
        "\\s",
        "\\W",
        "\\D",
        "\\S",
        "[ab]",
        "[^a]",
        "[a-c1]",
        "[^/=]",
        "[\\w/]",
        "[^\\d\\s]",
        "[b-]",
        "\\.",
        "(?s:.)"
    };

    private static final String[] QUANTIFIERS = {"*", "+", "?", "{2}", "{1,2}", "{0,3}", "{1,}", "{0}", "{0,1}"};

    private static final String[] PLACES = {"^", "$", "\\b"};

    @Test
    void givesWhatJavaGives() {
        long seed = Long.getLong("regexp.seed", 1);
        int patterns = Integer.getInteger("regexp.patterns", 20_000);
        int covered = 0;
        for (int i = 0; i < patterns; i++) {
            Random random = new Random(seed + i);
            String pattern = (random.nextInt(8) == 0 ? "(?i)" : "") + alternatives(random, 3);
            Matcher matcher = Pattern.compile(pattern).matcher("");
            ConstantPattern ours = new ConstantPattern(pattern);
            covered += ours.isCovered() ? 1 : 0;
            for (int j = 0; j < TEXTS; j++) {
                compare(ours, matcher, text(random), "regexp.seed=" + (seed + i) + ", pattern " + pattern);
            }
        }
        assertThat(covered).as("patterns matched over bytes").isGreaterThan(patterns / 2);
    }

    private static void compare(ConstantPattern ours, Matcher matcher, String text, String description) {
        Slice padded = Slice.of("x" + text + "x"); // nothing may look beyond the text
        Slice slice = new Slice().set(padded, 1, padded.end() - 1);
        boolean isFound = matcher.reset(text).find();
        for (int group = 0; group <= matcher.groupCount(); group++) {
            Slice found = ours.extract(slice, group, new Slice());
            assertThat(found == null ? null : found.toString())
                    .as("%s, text %s, group %d", description, text, group)
                    .isEqualTo(isFound ? matcher.group(group) : null);
        }
        assertThat(ours.isIn(slice)).as("%s is in %s", description, text).isEqualTo(isFound);
        assertThat(ours.isAll(slice)).as("%s is all of %s", description, text).isEqualTo(matcher.matches());
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        int choices = random.nextInt(4) == 0 ? CHARACTERS.length : CHARACTERS.length - 4;
        for (int i = random.nextInt(LONGEST_TEXT); i > 0; i--) {
            text.append(CHARACTERS[random.nextInt(choices)]);
        }
        return text.toString();
    }

    private static String alternatives(Random random, int depth) {
        StringBuilder pattern = new StringBuilder(sequence(random, depth));
        while (random.nextInt(4) == 0) {
            pattern.append('|').append(sequence(random, depth));
        }
        return pattern.toString();
    }

    private static String sequence(Random random, int depth) {
        StringBuilder pattern = new StringBuilder();
        for (int i = random.nextInt(5); i > 0; i--) {
            int kind = random.nextInt(12);
            if (kind == 0) {
                pattern.append(PLACES[random.nextInt(PLACES.length)]);
                continue;
            } else if (kind < 4 && depth > 0) {
                String start = random.nextInt(3) == 0 ? "(?:" : "(";
                pattern.append(start).append(alternatives(random, depth - 1)).append(')');
            } else if (kind < 7) {
                pattern.append(CLASSES[random.nextInt(CLASSES.length)]);
            } else {
                pattern.append("abc/=1".charAt(random.nextInt(6)));
            }
            if (random.nextInt(3) == 0) {
                pattern.append(QUANTIFIERS[random.nextInt(QUANTIFIERS.length)]);
                pattern.append(random.nextInt(4) == 0 ? "?" : "");
            }
        }
        return pattern.toString();
    }
}
