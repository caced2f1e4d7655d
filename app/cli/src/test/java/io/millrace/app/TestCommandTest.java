package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.flink.table.functions.ScalarFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

/** What {@code millrace test} reports and records. */
public class TestCommandTest {
    @TempDir
    Path folder;

    private TestProjectFolder project;

    /** Keeps a count outside the engine's state, so a restart loses it. */
    public static class Counter extends ScalarFunction {
        private transient int calls;

        public Integer eval(Integer ignored) {
            return ++calls;
        }
    }

    @BeforeEach
    void createProject() throws IOException {
        project = new TestProjectFolder(folder).with("flights.sql", """
                CREATE TABLE flights (origin STRING, delay INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (KAFKA);
                CREATE VIEW late AS SELECT * FROM flights WHERE delay > 0;
                CREATE TABLE totals AS SELECT origin, SUM(100 / delay) AS total FROM flights GROUP BY origin;
                CREATE TABLE hourly AS SELECT window_start, COUNT(*) AS n
                FROM TUMBLE(TABLE flights, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;
                """);
    }

    @Test
    void aFailureShowsItsPlaceAndTheMissingAndSurplusRows() throws IOException {
        CommandRun run = project.test("""
                INSERT INTO flights VALUES ('ORD', 50, '2001-01-01'), ('LAX', 50, '2001-01-01');
                TEST 'wrong';
                EXPECT totals VALUES ('ORD', 2), ('LAX', 3);
                TEST 'duplicates count';
                EXPECT totals (total) VALUES (2);
                TEST 'right';
                EXPECT totals (total, origin) VALUES (2, 'LAX'), (2, 'ORD');
                """);
        assertThat(run.out()).isEqualTo("""
                FAILED   tests/t.sql: wrong
                  tests/t.sql:3:1: the rows of totals (origin, total) are not as expected
                    missing  ('LAX', 3)
                    surplus  ('LAX', 2)
                FAILED   tests/t.sql: duplicates count
                  tests/t.sql:5:1: the rows of totals (total) are not as expected
                    surplus  (2)
                ok       tests/t.sql: right
                1 passed, 2 failed
                """);
        assertThat(run.exitCode()).isEqualTo(1);

        CommandRun filtered = project.run("test", "--filter", "RIGHT");
        assertThat(filtered.out()).isEqualTo("ok       tests/t.sql: right\n1 passed, 0 failed\n");
        assertThat(filtered.exitCode()).isZero();
        assertThat(project.run("test", "--filter", "none of them").exitCode()).isEqualTo(2);
    }

    @Test
    void infiniteDatesAreWrittenAsInPostgres() throws IOException {
        CommandRun run = project.with("ends.sql", """
                CREATE TABLE terms (until DATE, since TIMESTAMP_LTZ(6)) WITH (KAFKA);
                CREATE TABLE ends AS SELECT MAX(until) AS until, MIN(since) AS since FROM terms;
                """).test("""
                INSERT INTO terms VALUES ('infinity', '2001-01-01'), ('9999-12-31', '-infinity');
                TEST 'wrong';
                EXPECT ends VALUES ('9999-12-31', '-infinity');
                """);
        assertThat(run.out()).contains("missing  ('9999-12-31', '-infinity')", "surplus  ('infinity', '-infinity')");
    }

    @Test
    void aResultThatDependsOnTheCutIsReportedAsSuchAndNotRecorded() throws IOException {
        String tests = """
                TEST 'late or not';
                INSERT INTO flights (delay, ts) VALUES (1, '2001-01-01 09:30:00'), (1, '2001-01-01 08:30:00');
                EXPECT hourly (n) VALUES (1);
                """;
        CommandRun run = project.test(tests, "--record");
        assertThat(run.out())
                .containsSubsequence(
                        "tests/t.sql:3:1: the rows of hourly (n) differ between runs of this test",
                        "with one epoch for each statement",
                        "as expected",
                        "with one epoch for each row",
                        "missing  (1)",
                        "late rows that were dropped: 1");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(project.read("tests/t.sql")).isEqualTo(tests);
    }

    @Test
    void aResultThatARestartChangesIsReportedAsSuch() throws IOException {
        project.with(
                "flights.sql",
                "CREATE TABLE t (x INT) WITH (KAFKA); CREATE FUNCTION counter AS '" + Counter.class.getName()
                        + "'; CREATE TABLE counted AS SELECT counter(x) AS n FROM t;");
        assertThat(project.test("""
                                TEST 'counts';
                                INSERT INTO t VALUES (7);
                                INSERT INTO t VALUES (8);
                                EXPECT counted VALUES (1), (2);
                                """).out())
                .containsSubsequence(
                        "differ between runs",
                        "as expected",
                        "with epochs of random size, with a restart after each:",
                        "missing  (2)",
                        "surplus  (1)");
    }

    @Test
    void deadLettersMustBeExpected() throws IOException {
        CommandRun run = project.test("""
                INSERT INTO flights EVENTS '{"delay": "soon", "ts": "2001-01-01 08:00:00"}', '{"delay": 1}';
                INSERT INTO flights (delay, ts) VALUES (0, '2001-01-01');
                TEST 'unexpected';
                EXPECT totals EMPTY;
                TEST 'expected';
                EXPECT DEAD LETTERS '', 'soon', 'RowTime';
                EXPECT DEAD LETTERS EMPTY;
                TEST 'one too many';
                EXPECT DEAD LETTERS '', '', 'soon', 'soon';
                """);
        assertThat(run.out())
                .containsSubsequence(
                        "FAILED   tests/t.sql: unexpected",
                        "tests/t.sql:1:1: 3 unexpected dead letters",
                        "line 1: 'delay'",
                        "line 1: RowTime field should not be null",
                        "line 2: ",
                        "ok       tests/t.sql: expected",
                        "FAILED   tests/t.sql: one too many",
                        "missing  'soon'");
    }

    @Test
    void aRowThatItsEpochRetractsIsNoDeadLetter() throws IOException {
        CommandRun run = project.with("shares.sql", """
                CREATE TABLE shares AS
                SELECT origin, 100 * COUNT(*) / (SELECT COUNT(*) FROM flights) AS share FROM flights GROUP BY origin;
                """).test("""
                TEST 'shares';
                INSERT INTO flights VALUES ('A', 1, '2001-01-01'), ('B', 1, '2001-01-01');
                EXPECT shares VALUES ('A', 50), ('B', 50);
                """);
        assertThat(run.out()).contains("ok       tests/t.sql: shares");
    }

    @Test
    void recordingRewritesOnlyTheExpectationsThatFail() throws IOException {
        CommandRun run = project.test("""
                TEST 'a'; -- stays
                INSERT INTO flights VALUES ('O''Hare $${x}', 50, '2001-01-01');
                EXPECT totals; -- stays too
                EXPECT hourly (n) VALUES (1), (2);
                INSERT INTO flights VALUES ('O''Hare $${x}', 100, '2001-01-01');
                EXPECT CHANGES IN totals (total);
                INSERT INTO flights EVENTS '{"delay": 1}';
                EXPECT totals (total)   VALUES (3)""", "--record");
        assertThat(run.out()).endsWith("0 passed, 0 failed, 1 recorded\n");
        assertThat(run.exitCode()).isZero();
        assertThat(project.read("tests/t.sql")).isEqualTo("""
                TEST 'a'; -- stays
                INSERT INTO flights VALUES ('O''Hare $${x}', 50, '2001-01-01');
                EXPECT totals (origin, total) VALUES
                  ('O''Hare $${x}', 2); -- stays too
                EXPECT hourly (n) EMPTY;
                INSERT INTO flights VALUES ('O''Hare $${x}', 100, '2001-01-01');
                EXPECT CHANGES IN totals (total) VALUES
                  -(2),
                  +(3);
                INSERT INTO flights EVENTS '{"delay": 1}';
                EXPECT totals (total)   VALUES (3);
                EXPECT DEAD LETTERS
                  'RowTime field should not be null, please convert it to a non-null long value. (column=ts)'""");
        assertThat(project.run("test").out()).endsWith("1 passed, 0 failed\n");
    }

    @Test
    void everyWrongTestIsAnErrorAndTheOthersRun() throws IOException {
        CommandRun run = project.test("""
                TEST 'nothing expected'; INSERT INTO flights (delay) VALUES (1);
                TEST 'table'; EXPECT total EMPTY;
                TEST 'view'; EXPECT late EMPTY;
                TEST 'column'; INSERT INTO flights (dealy) VALUES (1); EXPECT totals EMPTY;
                TEST 'type'; INSERT INTO flights (delay) VALUES (1.5); EXPECT totals EMPTY;
                TEST 'width'; EXPECT totals VALUES ('ORD');
                TEST 'expression'; EXPECT totals (total) VALUES (ABS(1));
                TEST 'append-only'; DELETE FROM flights; EXPECT totals EMPTY;
                TEST 'clock'; ADVANCE CLOCK TO '2001-01-02'; ADVANCE CLOCK TO '2001-01-01'; EXPECT totals EMPTY;
                TEST 'semicolon'; EXPECT totals EMPTY EXPECT hourly EMPTY;
                TEST 'unrecorded'; EXPECT totals;
                TEST 'fine'; EXPECT totals EMPTY;
                TEST 'fine'; EXPECT hourly EMPTY;
                """);
        assertThat(run.out())
                .containsSubsequence(
                        "t.sql:11:20: the rows of totals (origin, total) have not been recorded",
                        "t.sql:1:1: error: Test 'nothing expected' expects nothing",
                        "t.sql:2:22: error: No pipeline writes a table 'total'. Did you mean 'totals'?",
                        "t.sql:3:21: error: No pipeline writes a table 'late'. It is a view.",
                        "t.sql:4:37: error: 'flights' has no column 'dealy'",
                        "t.sql:5:50: error: 1.5 is not a valid INT",
                        "t.sql:6:36: error: This row has 1 value for the columns (origin, total)",
                        "t.sql:7:50: error: 'ABS' is not expected here. Expected: a value",
                        "t.sql:8:33: error: 'flights' is append-only",
                        "t.sql:9:46: error: The clock cannot go back",
                        "t.sql:10:39: error: 'EXPECT' is not expected here. Expected: the end of the statement",
                        "t.sql:13:1: error: An earlier test of this file has the same name",
                        "1 passed, 1 failed, 11 errors");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    @Test
    void junitXmlHasPassesFailuresAndErrors() throws Exception {
        Path xml = folder.resolve("reports/junit.xml");
        project.test("""
                TEST 'a <"b"> & c'; EXPECT totals EMPTY;
                TEST 'control characters'; INSERT INTO flights EVENTS X'0001'; EXPECT totals EMPTY;
                TEST 'wrong'; EXPECT nothing EMPTY;
                """, "--junit", xml.toString());
        Document report =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(xml.toFile());
        Element all = report.getDocumentElement();
        assertThat(all.getAttribute("tests") + all.getAttribute("failures") + all.getAttribute("errors"))
                .isEqualTo("311");
        assertThat(((Element) all.getElementsByTagName("testcase").item(0)).getAttribute("name"))
                .isEqualTo("a <\"b\"> & c");
        assertThat(all.getElementsByTagName("failure").item(0).getTextContent())
                .contains("t.sql:2:28: unexpected dead letter");
    }

    @Test
    void aBrokenViewIsAnErrorButOtherTestsRun() throws IOException {
        CommandRun run = project.with("wrong.sql", "CREATE TABLE w AS SELECT nothing FROM flights;")
                .test("TEST 'a'; EXPECT totals EMPTY;");
        assertThat(run.out()).startsWith("wrong.sql:1:26: error: ").endsWith("1 passed, 0 failed, 1 error\n");
        assertThat(run.exitCode()).isEqualTo(2);
    }
}
