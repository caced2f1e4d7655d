package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.postgres.PatternKernels;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random regular expressions have PostgreSQL's matches and groups. {@code -Doracle.from} and {@code -Doracle.seeds} choose them. */
@Tag("programs")
@Tag("slow")
class PostgresPatternsTest {
    private static final List<String> CHARACTERS = List.of("a", "a", "b", "c", ".", "[ab]", "[^a]", "\\w");
    private static final List<String> CONSTRAINTS = List.of("^", "$", "\\y", "(?=a)", "(?!b|c)", "(?<=a)");
    private static final List<String> QUANTIFIERS =
            List.of("*", "+", "?", "*?", "+?", "??", "{2}", "{1,2}", "{0,2}?", "{2,}");
    private static final List<String> LETTERS = List.of("a", "a", "b", "b", "c", " ", "😀");
    private static final String MARKED = "<\\&|\\1|\\2|\\3>";

    @Test
    void matchesAndGroupsAgree() throws Exception {
        List<String> differences = new ArrayList<>();
        long from = Long.getLong("oracle.from", 0);
        try (PostgresReference postgres = new PostgresReference();
                Connection connection = postgres.connect();
                PreparedStatement query = connection.prepareStatement("SELECT regexp_replace(?, ?, ?, 'g')")) {
            for (long seed = from; seed < from + Integer.getInteger("oracle.seeds", 5_000); seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                String pattern = choice(random, 2);
                String text = IntStream.range(0, random.nextInt(9))
                        .mapToObj(i -> any(random, LETTERS))
                        .collect(Collectors.joining());
                query.setString(1, text);
                query.setString(2, pattern);
                query.setString(3, MARKED);
                try (ResultSet result = query.executeQuery()) {
                    String expected = result.next() ? result.getString(1) : "";
                    String actual = PatternKernels.regexpReplace(text, pattern, MARKED, "g");
                    if (!actual.equals(expected)) {
                        differences.add("seed " + seed + ": " + pattern + " in '" + text + "' gives " + actual
                                + ", not " + expected);
                    }
                }
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    @Test
    void aRequiredRepetitionCanFollowAnEmptyOne() {
        assertThat(PatternKernels.regexpReplace("xy!", "((?=x)|xy){2}!", "<\\&|\\1>", ""))
                .isEqualTo("<xy!|xy>");
    }

    private static String choice(SplittableRandom random, int depth) {
        return sequence(random, depth) + (random.nextInt(3) == 0 ? "|" + choice(random, depth) : "");
    }

    private static String sequence(SplittableRandom random, int depth) {
        return IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(i -> part(random, depth))
                .collect(Collectors.joining());
    }

    private static String part(SplittableRandom random, int depth) {
        if (random.nextInt(12) == 0) {
            return any(random, CONSTRAINTS);
        }
        String atom = depth > 0 && random.nextInt(3) == 0
                ? (random.nextInt(4) == 0 ? "(?:" : "(") + choice(random, depth - 1) + ")"
                : any(random, CHARACTERS);
        return atom + (random.nextBoolean() ? any(random, QUANTIFIERS) : "");
    }

    private static String any(SplittableRandom random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
