package io.millrace.expression.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LiteralSearchTest {
    @Test
    void findsTheFirstPlaceWithinTheBounds() {
        Random random = new Random(1);
        for (int i = 0; i < 100_000; i++) {
            String text = letters(random, random.nextInt(40));
            String literal = letters(random, 1 + random.nextInt(4));
            int start = random.nextInt(text.length() + 1);
            int end = start + random.nextInt(text.length() - start + 1);
            int expected = text.substring(start, end).indexOf(literal);
            LiteralSearch search = new LiteralSearch(literal.getBytes(StandardCharsets.ISO_8859_1));
            assertThat(search.find(text.getBytes(StandardCharsets.ISO_8859_1), start, end))
                    .as("%s in %s from %d to %d", literal, text, start, end)
                    .isEqualTo(expected < 0 ? -1 : start + expected);
        }
    }

    /** Also characters that differ in one bit, which bytes of a word must not take for each other. */
    private static String letters(Random random, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append("ab`\u0080\u00e1".charAt(random.nextInt(5)));
        }
        return text.toString();
    }
}
