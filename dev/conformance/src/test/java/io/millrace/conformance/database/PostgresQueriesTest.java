package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.planner.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Queries in PostgreSQL's dialect, as materialized views over tables that change, have the column names, types and rows that a real
 * PostgreSQL returns: those of {@code postgres/queries.sql}, and random ones. {@code -Dpostgres.only=REGEX} selects among the former, and
 * {@code -Doracle.from} and {@code -Doracle.seeds} choose the latter.
 */
@Tag("programs")
@Tag("slow")
class PostgresQueriesTest {
    /** So many random queries share their data. */
    private static final int BATCH = 10;

    private static final List<NativeQuery.Cut> CUTS = List.of(NativeQuery.Cut.values());

    private static PostgresReference postgres;

    private final SqlSession session = PostgresView.session(PostgresTables.TABLES, "UTC");
    private final List<String> differences = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        postgres = new PostgresReference();
    }

    @AfterAll
    static void stop() throws IOException {
        if (postgres != null) {
            postgres.close();
        }
    }

    @Tag("extended")
    @Test
    void everydayQueriesAgree() throws Exception {
        Pattern only = Pattern.compile(System.getProperty("postgres.only", ""));
        compare(
                PostgresTables.lines("queries.sql").stream()
                        .filter(only.asPredicate())
                        .toList(),
                1);
        assertThat(String.join("\n", differences)).isEmpty();
    }

    @Test
    void randomQueriesAgree() throws Exception {
        long from = Long.getLong("oracle.from", 0);
        long end = from + Integer.getInteger("oracle.seeds", BATCH);
        for (long first = from; first < end; first += BATCH) {
            compare(
                    java.util.stream.LongStream.range(first, Math.min(end, first + BATCH))
                            .mapToObj(seed -> new PostgresQueryMaker(seed).query() + " /* seed " + seed + " */")
                            .toList(),
                    first);
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private void compare(List<String> queries, long seed) throws Exception {
        List<TableData> data = PostgresTables.data(seed);
        for (TableData table : data) {
            postgres.load(table);
        }
        JsonNode answers = postgres.answers(queries, "UTC");
        for (int i = 0; i < queries.size(); i++) {
            String query = queries.get(i);
            NativeQuery.Cut cut = CUTS.get(i % CUTS.size());
            try {
                JsonNode answer = answers.get(i);
                Optional<String> difference = answer.has("error")
                        ? Optional.of("PostgreSQL fails: " + answer.get("error"))
                        : new PostgresView(session, query, PostgresTables.TABLES).difference(answer, data, cut, seed);
                difference.ifPresent(text -> differences.add(query + "\n    " + text));
            } catch (RuntimeException | AssertionError e) {
                differences.add(query + "\n    fails: "
                        + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            }
        }
    }
}
