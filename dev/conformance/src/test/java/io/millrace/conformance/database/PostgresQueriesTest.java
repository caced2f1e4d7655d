package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.planner.SqlSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Queries in PostgreSQL's dialect have the column names, types and rows that a real PostgreSQL returns, both as materialized views over tables that
 * change and on the SQL port: those of {@code postgres/queries.sql}, and random ones. {@code -Dpostgres.only=REGEX} selects among the former.
 * {@code -Doracle.from} and {@code -Doracle.seeds}, or a list in {@code -Dpostgres.seeds}, choose the latter. {@code -Dpostgres.ways=view} or
 * {@code port} leaves out the other.
 */
@Tag("programs")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresQueriesTest {
    /** So many random queries share their data. */
    private static final int BATCH = 10;

    /** The SQL port leaves such a query to the engine, which this one lacks. */
    private static final Pattern ENGINE_FRAME =
            Pattern.compile("'inf' (PRECEDING|FOLLOWING)|RANGE [^)]*[\\d'] (PRECEDING|FOLLOWING)[^)]*EXCLUDE [CGT]");

    private static final String WAYS = System.getProperty("postgres.ways", "view,port");

    private final List<String> differences = new ArrayList<>();
    private PostgresReference postgres;
    private PostgresPort port;
    private SqlSession session;

    /** The default collation of ICU on both sides; empty for none. */
    String locale() {
        return "";
    }

    @BeforeAll
    void start() throws Exception {
        postgres = new PostgresReference(locale());
        port = new PostgresPort(locale());
    }

    @BeforeEach
    void beginSession() {
        session = PostgresView.session(PostgresTables.WITH_TYPED, "UTC", locale());
        differences.clear();
        PostgresTables.FUNCTIONS.forEach(function -> session.execute(PostgresView.statement(function)));
    }

    @AfterAll
    void stop() throws Exception {
        if (postgres != null) {
            postgres.close();
        }
        if (port != null) {
            port.close();
        }
    }

    @Tag("extended")
    @Test
    void everydayQueriesAgree() throws Exception {
        compareListed("queries.sql", 1);
    }

    @Test
    void typesAgree() throws Exception {
        compareListed("types.sql", Long.getLong("oracle.from", 1));
    }

    @Test
    void callsOfSqlFunctionsAgree() throws Exception {
        compareListed("calls.sql", Long.getLong("oracle.from", 1));
    }

    @Test
    void guardedExpressionsAgree() throws Exception {
        session.execute(PostgresView.statement("SET 'millrace.on-error' = 'fail'"));
        compareListed("guards.sql", Long.getLong("oracle.from", 1));
    }

    void compareListed(String file, long seed) throws Exception {
        Pattern only = Pattern.compile(System.getProperty("postgres.only", ""));
        Map<Long, String> queries = new TreeMap<>();
        PostgresTables.lines(file).forEach(query -> queries.put((long) queries.size(), query));
        queries.values().removeIf(only.asPredicate().negate());
        compare(queries, seed);
        assertThat(String.join("\n", differences)).isEmpty();
    }

    @Test
    void randomQueriesAgree() throws Exception {
        compare(PostgresQueriesTest::randomQuery);
    }

    @Test
    void randomCallsAgree() throws Exception {
        compare(seed -> PostgresQueryMaker.withFunctions(seed).query() + " /* seed " + seed + " */");
    }

    @Test
    void randomFramesAgree() throws Exception {
        compare(seed -> new FrameMaker(seed).query() + " /* seed " + seed + " */");
    }

    private void compare(LongFunction<String> maker) throws Exception {
        long from = Long.getLong("oracle.from", 0);
        String listed = System.getProperty("postgres.seeds");
        LongStream seeds = listed != null
                ? Stream.of(listed.split(",")).mapToLong(Long::parseLong)
                : LongStream.range(from, from + Integer.getInteger("oracle.seeds", BATCH));
        Map<Long, Map<Long, String>> batches = new TreeMap<>();
        seeds.forEach(seed -> batches.computeIfAbsent(seed - seed % BATCH, first -> new TreeMap<>())
                .put(seed, maker.apply(seed)));
        for (Map.Entry<Long, Map<Long, String>> batch : batches.entrySet()) {
            compare(batch.getValue(), batch.getKey());
            System.out.println(
                    "Compared up to seed " + Collections.max(batch.getValue().keySet()));
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static String randomQuery(long seed) {
        return new PostgresQueryMaker(seed).query() + " /* seed " + seed + " */";
    }

    /** @param queries by a number that chooses how their input is cut into epochs */
    private void compare(Map<Long, String> queries, long seed) throws Exception {
        List<TableData> data = PostgresTables.dataWithTyped(seed);
        postgres.load(data);
        postgres.defineFunctions();
        data.forEach(port::load);
        Iterator<JsonNode> answers =
                postgres.answers(List.copyOf(queries.values()), "UTC").iterator();
        queries.forEach((turn, query) -> {
            JsonNode answer = answers.next();
            NativeQuery.Cut cut = NativeQuery.Cut.inTurn(turn);
            if (answer.has("error")) {
                report(query, "PostgreSQL fails: " + answer.get("error"));
                return;
            }
            if (WAYS.contains("view")) {
                check(
                        query,
                        "view, " + cut,
                        answer,
                        () -> new PostgresView(session, query, PostgresTables.WITH_TYPED).result(data, cut, seed));
            }
            if (WAYS.contains("port") && !ENGINE_FRAME.matcher(query).find()) {
                check(query, "port", answer, () -> port.result(query, true));
                check(query, "port", answer, () -> port.result(query, false));
            }
        });
    }

    private void check(String query, String way, JsonNode expected, Callable<PostgresResult> result) {
        try {
            result.call().difference(expected).ifPresent(text -> report(query, way + ": " + text));
        } catch (Exception | AssertionError e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            report(
                    query,
                    way + " fails: " + firstLine(e) + "\n    because: " + firstLine(cause) + " at "
                            + Stream.of(cause.getStackTrace())
                                    .filter(frame -> !frame.getClassName().endsWith("RuleCall"))
                                    .limit(4)
                                    .toList());
        }
    }

    private static String firstLine(Throwable error) {
        return String.valueOf(error.getMessage()).lines().findFirst().orElse("");
    }

    /** At once, so that a long run can be watched. */
    private void report(String query, String difference) {
        differences.add(query + "\n    " + difference);
        System.out.println(differences.get(differences.size() - 1));
    }
}
