package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Near misses in what {@code RandomFingerprintsTest} does not vary: the definitions of real tables, settings, and rarer operators. In each
 * script, {@code [[a::b]]} marks the one place where two versions with different results differ.
 */
class FingerprintsTest {
    private static final Pattern EDIT = Pattern.compile("\\[\\[(.*?)::(.*?)]]");

    private static final String KAFKA =
            "'connector' = 'kafka', 'topic' = 't', 'format' = 'json', 'properties.bootstrap.servers' = '127.0.0.1:1',"
                    + " 'properties.group.id' = 'g'";
    private static final String EVENTS =
            "CREATE TABLE e (k INT, n INT, ts TIMESTAMP(3), p AS PROCTIME(), WATERMARK FOR ts AS ts) WITH (" + KAFKA
                    + ");";

    private static PipelineRuntime runtime;

    @BeforeAll
    static void start() {
        System.setProperty("millrace.cache", CommandRun.cache().toString());
        runtime = PipelineRuntime.createOffline("localhost:9092", new Terminal());
    }

    @AfterAll
    static void close() {
        runtime.close();
    }

    private static String table(String columns, String options, String query) {
        return "CREATE TABLE t " + columns + " WITH (" + options + "); CREATE TABLE o AS " + query;
    }

    /** The tables {@code a} and {@code b} have the same definition. */
    private static String twins(String options, String query) {
        String rest = " (k INT, n INT, PRIMARY KEY (k) NOT ENFORCED) WITH (" + options + ");";
        return EVENTS + "CREATE TABLE a" + rest + "CREATE TABLE b" + rest + "CREATE TABLE o AS " + query;
    }

    private static String overEvents(String query) {
        return EVENTS + "CREATE TABLE o AS " + query;
    }

    static Stream<String> scripts() {
        String sum = "SELECT SUM(n) AS s FROM t";
        String served = "'connector' = 'served'";
        String files =
                "'connector' = 'filesystem', 'path' = '/in', 'format' = 'json', 'source.monitor-interval' = '1 s'";
        String iceberg =
                "'connector' = 'iceberg', 'catalog-name' = 'c', 'catalog-type' = 'hadoop', 'warehouse' = '/w', 'streaming' = 'true'";
        return Stream.of(
                twins(served, "SELECT SUM(n) AS s FROM [[a::b]]"),
                twins(iceberg, "SELECT SUM(n) AS s FROM [[a::b]]"),
                twins(served, "SELECT SUM(d.n) AS s FROM e JOIN [[a::b]] FOR SYSTEM_TIME AS OF e.p AS d ON e.k = d.k"),
                table("(a ROW<b_c INT>, a_b ROW<c INT>)", files, "SELECT SUM([[a.b_c::a_b.c]]) AS s FROM t"),
                table("(a ROW<b INT, c INT>)", KAFKA, "SELECT SUM(a.[[b::c]]) AS s FROM t"),
                table("(n BIGINT METADATA FROM '[[offset::partition]]' VIRTUAL, k INT)", KAFKA, sum),
                table("(n INT [[::METADATA FROM 'partition' VIRTUAL]], k INT)", KAFKA, sum),
                table("([[n INT, k INT::k INT, n INT]])", KAFKA.replace("json", "csv"), sum),
                table("(n DECIMAL(10, [[1::2]]))", KAFKA, "SELECT COUNT(DISTINCT n) AS s FROM t"),
                table("(n INT)", KAFKA + ", 'scan.startup.mode' = '[[earliest::latest]]-offset'", sum),
                table("(n INT)", KAFKA + ", 'properties.isolation.level' = 'read_[[::un]]committed'", sum),
                table(
                        "(`user` INT)",
                        "'connector' = 'datagen', 'fields.user.min' = '0', 'fields.user.max' = '[[1::2]]'",
                        "SELECT SUM(`user`) AS s FROM t"),
                table(
                        "(n INT, ts TIMESTAMP(3) METADATA FROM 'timestamp', w TIMESTAMP(3), v TIMESTAMP(3), WATERMARK FOR ts AS [[w::v]])",
                        KAFKA,
                        "SELECT window_end, SUM(n) AS s FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end"),
                "SET 'table.local-time-zone' = '[[UTC::Asia/Tokyo]]';" + EVENTS
                        + "CREATE TABLE i WITH ('connector' = 'blackhole') AS SELECT k FROM e;"
                        + "CREATE TABLE o AS SELECT MAX(FROM_UNIXTIME(n)) AS s FROM (VALUES (1), (2)) AS v (n)",
                "SET 'table.exec.state.ttl' = '[[1::2]] h';" + overEvents("SELECT k, SUM(n) AS s FROM e GROUP BY k"),
                overEvents("SELECT /*+ STATE_TTL('e' = '[[1::2]]h') */ k, SUM(n) AS s FROM e GROUP BY k"),
                overEvents("SELECT SUM(n) AS s FROM e /*+ OPTIONS('topic' = '[[t::u]]') */"),
                overEvents("SELECT MAX(JSON_STRING(CAST(ROW(k) AS ROW<[[a::b]] INT>))) AS s FROM e"),
                overEvents(
                        "SELECT window_end, SUM(n) AS s FROM TUMBLE(TABLE e, DESCRIPTOR(ts), INTERVAL '1' HOUR, INTERVAL '[[1::2]]' MINUTE)"
                                + " GROUP BY window_start, window_end"),
                overEvents(
                        "SELECT window_end, SUM(n) AS s FROM [[HOP::CUMULATE]](TABLE e, DESCRIPTOR(ts), INTERVAL '1' HOUR, INTERVAL '2' HOUR)"
                                + " GROUP BY window_start, window_end"),
                overEvents(
                        "SELECT SUM(n) OVER (ORDER BY ts ROWS BETWEEN [[1::2]] PRECEDING AND CURRENT ROW) AS s FROM e"),
                overEvents(
                        "SELECT * FROM (SELECT k, n, ts FROM e) MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES [[A::B]].n AS s"
                                + " PATTERN (A B) DEFINE B AS B.n > A.n)"));
    }

    /** The two dialects print a generated column and a watermark differently, and a plan stores that text. */
    @Test
    void theSpellingOfADefinitionDoesNotCount() {
        String script =
                "CREATE TABLE t (n INT, m AS n + 1, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH ("
                        + KAFKA + "); CREATE TABLE o AS SELECT MAX(m) AS s FROM t";
        PlannedScript one = runtime.plan(Script.of("a.sql", script));
        String json = one.compiled().json();
        String respelled = json.replace("`n` + 1", "(`n` + 1)")
                .replace("`ts` - INTERVAL '1' SECOND", "(`ts` - INTERVAL '1' SECOND)");

        assertThat(respelled).contains("(`n` + 1)", "(`ts` - INTERVAL");
        assertThat(runtime.computeTheSame(one, one.withPlan(new PlanDocument(respelled))))
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void versionsWithDifferentResultsHaveDifferentFingerprints(String script) {
        PlannedScript one = runtime.plan(Script.of("a.sql", EDIT.matcher(script).replaceAll("$1")));
        PlannedScript other =
                runtime.plan(Script.of("a.sql", EDIT.matcher(script).replaceAll("$2")));

        assertThat(Objects.requireNonNull(runtime.map(one, other)).isUnchanged("o"))
                .as(script)
                .isFalse();
    }
}
