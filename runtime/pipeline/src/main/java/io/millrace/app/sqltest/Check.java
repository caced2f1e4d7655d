package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Step;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.table.PolicyReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An expectation. What it expects and what a run sees are both lists of lines, in the syntax of the test file. */
sealed interface Check {
    Step.Expectation step();

    /** Null if it is yet to be recorded. */
    @Nullable
    List<String> expected();

    /** What it is about, for messages. */
    String subject();

    /** Compares what a run saw with what is expected, in any order. */
    Difference compare(List<String> seen);

    /** @param missing expected but not seen */
    record Difference(List<String> missing, List<String> surplus) {
        boolean isEmpty() {
            return missing.isEmpty() && surplus.isEmpty();
        }

        /** The difference of two multisets. */
        static Difference of(List<String> expected, List<String> seen) {
            return new Difference(without(expected, seen), without(seen, expected));
        }

        private static List<String> without(List<String> lines, List<String> others) {
            Map<String, Integer> counts = new HashMap<>();
            others.forEach(line -> counts.merge(line, 1, Integer::sum));
            return lines.stream()
                    .filter(line -> counts.merge(line, -1, Integer::sum) < 0)
                    .toList();
        }
    }

    /** @param tables the one that a user or token reads, and then those that its policies read */
    record Reading(PolicyReader reader, List<TableSchema> tables) {}

    /**
     * Of the rows of a table, or of its changes.
     *
     * @param reading null for an operator
     */
    record Rows(
            Step.ExpectRows step,
            TableSchema table,
            List<Integer> columns,
            @Nullable Reading reading,
            @Nullable List<String> expected)
            implements Check {
        /** The lines of a table that its reader may not read. */
        static final List<String> DENIED = List.of("DENIED");

        /** A row as a line. */
        static String line(String sign, List<String> values) {
            return sign + "(" + String.join(", ", values) + ")";
        }

        @Override
        public String subject() {
            return (step.ofChanges() ? "the changes in " : "the rows of ") + table.name() + " "
                    + line("", table.names(columns))
                    + (reading == null ? "" : " for " + Objects.requireNonNullElse(reading.reader.user(), "the token"));
        }

        @Override
        public Difference compare(List<String> seen) {
            return Difference.of(expected == null ? List.of() : expected, seen);
        }
    }

    /** Of the reasons of dead letters. Each expected text is a part of the reason of a dead letter of its own. */
    record DeadLetters(Step.ExpectDeadLetters step) implements Check {
        @Override
        public @Nullable List<String> expected() {
            List<String> reasons = step.reasons();
            return reasons == null ? null : reasons.stream().map(Token::literal).toList();
        }

        @Override
        public String subject() {
            return "the dead letters";
        }

        @Override
        public Difference compare(List<String> seen) {
            List<String> given = expected();
            List<String> parts = given == null ? List.of() : given;
            int[] partOf = new int[seen.size()];
            Arrays.fill(partOf, -1);
            List<String> missing = new ArrayList<>();
            for (int part = 0; part < parts.size(); part++) {
                if (!assign(part, parts, seen, partOf, new boolean[seen.size()])) {
                    missing.add(parts.get(part));
                }
            }
            List<String> surplus = new ArrayList<>();
            for (int letter = 0; letter < seen.size(); letter++) {
                if (partOf[letter] < 0) {
                    surplus.add(seen.get(letter));
                }
            }
            return new Difference(missing, surplus);
        }

        /** Finds an augmenting path of a bipartite matching, since a part can occur in several reasons. */
        private static boolean assign(int part, List<String> parts, List<String> seen, int[] partOf, boolean[] tried) {
            String text = unquoted(parts.get(part));
            for (int letter = 0; letter < seen.size(); letter++) {
                if (!tried[letter] && unquoted(seen.get(letter)).contains(text)) {
                    tried[letter] = true;
                    if (partOf[letter] < 0 || assign(partOf[letter], parts, seen, partOf, tried)) {
                        partOf[letter] = part;
                        return true;
                    }
                }
            }
            return false;
        }

        private static String unquoted(String literal) {
            return literal.substring(1, literal.length() - 1);
        }
    }
}
