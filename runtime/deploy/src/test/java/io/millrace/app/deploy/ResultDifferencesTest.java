package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.plan.engines.FlinkDifference;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResultDifferencesTest {
    private static final String TABLES = """
            CREATE TABLE trips (id INT, route INT, took INT, km DOUBLE, note STRING, began TIMESTAMP_LTZ(3), pt AS PROCTIME()) WITH (%1$s);
            CREATE TABLE taps (route INT, ts TIMESTAMP_LTZ(3), WATERMARK FOR ts AS ts) WITH (%1$s);
            CREATE TABLE items (id INT, shop INT, kg DOUBLE, ts TIMESTAMP_LTZ(3), PRIMARY KEY (id) NOT ENFORCED) WITH (%2$s);
            CREATE TABLE fares (route INT, ts TIMESTAMP_LTZ(3), WATERMARK FOR ts AS ts, PRIMARY KEY (route) NOT ENFORCED) WITH (%2$s);
            """.formatted(
                    "'connector' = 'kafka', 'topic' = 't', 'properties.bootstrap.servers' = 'kafka:9092', 'format' = 'json'",
                    "'connector' = 'upsert-kafka', 'topic' = 't', 'properties.bootstrap.servers' = 'kafka:9092', 'key.format' = 'json', 'value.format' = 'json'");

    private static final List<Integer> REFUSED_ON_FLINK = List.of(6, 25, 28, 33, 36, 58);

    /** These are corrected while the plan is made, and both engines run that plan. */
    private static final List<Integer> IN_THE_PLAN = List.of(
            14, 15, 17, 18, 19, 24, 26, 27, 34, 37, 38, 39, 40, 41, 42, 43, 44, 47, 49, 50, 51, 52, 53, 55, 56, 60);

    private static PipelineRuntime runtime;

    @BeforeAll
    static void open() {
        System.setProperty(
                "millrace.cache",
                Path.of("target", "test-plans").toAbsolutePath().toString());
        runtime = PipelineRuntime.create("kafka:9092", new Terminal(false));
    }

    @AfterAll
    static void close() {
        runtime.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ""                      | SELECT route, COUNT(*) AS n, MAX(took) AS most, SUM(km) AS km FROM trips WHERE note <> 'x' GROUP BY route
            ""                      | SELECT CAST(took AS BIGINT) AS took, km * 2 AS km, id / 10 AS tens FROM trips
            NO_ROWS                 | SELECT COUNT(*) AS n FROM trips
            UNMATCHED_ROW           | SELECT i.id, j.shop FROM items i LEFT JOIN items j ON j.id = i.id
            TIES                    | SELECT id, RANK() OVER (PARTITION BY route ORDER BY took) AS place FROM trips
            TIES LAG                | SELECT id, LAG(took, 2) OVER (PARTITION BY route ORDER BY pt) AS earlier FROM trips
            FLOAT_SUM               | SELECT shop, SUM(kg) AS kg FROM items GROUP BY shop
            OVERFLOW                | SELECT route, SUM(took) AS took FROM trips GROUP BY route
            OVERFLOW                | SELECT took * route AS product FROM trips
            OVERFLOW                | SELECT CAST(km AS INT) AS km FROM trips
            FAILING_EXPRESSION      | SELECT id FROM trips WHERE 100 / took > 1
            UTC_OFFSET              | SELECT TRY_CAST(note AS TIMESTAMP_LTZ(3)) AS noted FROM trips
            DAYLIGHT_SAVING         | SELECT FLOOR(began TO DAY) AS began FROM trips
            OVERLAY FAR_YEAR        | SELECT OVERLAY(note PLACING CAST(began AS STRING) FROM 1 FOR took) AS note FROM trips
            NO_ROWS SCALAR_SUBQUERY | SELECT id FROM trips WHERE route = (SELECT shop FROM items)
            LATE_VERSION EVENT_TIME | SELECT t.route FROM taps t JOIN fares FOR SYSTEM_TIME AS OF t.ts f ON f.route = t.route
            WINDOW_PROCTIME         | SELECT COUNT(*) AS n FROM trips GROUP BY TUMBLE(pt, INTERVAL '1' HOUR)
            """)
    void namesWhatAQueryCanMeet(String expected, String query) {
        assertDifferences(expected, "", query);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NO_ROWS                 | SELECT route, COUNT(*) AS n FROM trips GROUP BY ROLLUP (route)
            UNMATCHED_ROW           | SELECT i.id, j.shop FROM items i LEFT JOIN items j ON j.id = i.id AND j.kg > i.kg
            MISSING_RETRACTION      | SELECT took, COUNT(*) AS n FROM (SELECT took, ROW_NUMBER() OVER (PARTITION BY route ORDER BY took) AS r FROM trips) WHERE r = 1 GROUP BY took
            FALLING_ROW             | SELECT route, MIN(took) AS least FROM trips GROUP BY route ORDER BY least LIMIT 2
            """)
    void someArePlannedOnlyByFlinksOptimizer(String expected, String query) {
        assertDifferences("", "", query);
        assertDifferences(expected, "SET 'millrace.optimizer' = 'flink';", query);
    }

    private static void assertDifferences(String expected, String settings, String query) {
        List<String> found = ResultDifferences.onFlink(
                runtime.plan(Script.of("shop.sql", settings + TABLES + "CREATE TABLE outcome AS " + query)),
                runtime.traits());

        assertThat(found).allMatch(clause -> clause.startsWith("outcome can differ"));
        assertThat(Stream.of(FlinkDifference.values())
                        .filter(difference -> found.stream().anyMatch(clause -> clause.contains(difference.effect())))
                        .map(FlinkDifference::name))
                .containsExactlyInAnyOrder(expected.isEmpty() ? new String[0] : expected.split(" "));
    }

    @Test
    void everyDocumentedDifferenceIsNamedOrCannotOccur() throws IOException {
        List<Integer> known = new ArrayList<>(REFUSED_ON_FLINK);
        known.addAll(IN_THE_PLAN);
        Stream.of(FlinkDifference.values()).forEach(difference -> known.addAll(difference.numbers()));

        assertThat(Pattern.compile("(?m)^\\| (\\d+) \\|")
                        .matcher(Files.readString(Path.of("../../docs/reference/divergences.md")))
                        .results()
                        .map(row -> Integer.valueOf(row.group(1))))
                .containsExactlyInAnyOrderElementsOf(known);
    }
}
