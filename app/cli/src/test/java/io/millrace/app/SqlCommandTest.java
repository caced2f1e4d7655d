package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace sql} with a statement, and with statements on standard input. */
@Tag("slow")
class SqlCommandTest {
    private static final String NUMBERS =
            "CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000',"
                    + " 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '4');\n";

    @TempDir
    private Path folder;

    @Test
    void printsATableWhenTheInputEnds() {
        CommandRun run = CommandRun.of(
                "sql",
                NUMBERS + "SELECT n, REPEAT('x', CAST(n AS INT)) AS name, NULLIF(n, 2) AS maybe, 1.50 AS price"
                        + " FROM numbers WHERE n <> 3");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("""
                        n  name  maybe  price
                        -  ----  -----  -----
                        1  x         1   1.50
                        2  xx     NULL   1.50
                        4  xxxx      4   1.50
                        (3 rows)
                        """);
    }

    @Test
    void printsEveryType() {
        String query = """
                SELECT TRUE AS bo, CAST(1.5 AS DOUBLE) AS dou, DATE '2024-02-29' AS dat, TIME '01:02:03' AS tim,
                  TIMESTAMP '2024-02-29 01:02:03.456' AS tst, x'0AFF' AS byt, ARRAY[1, 2] AS arr, MAP['k', 1] AS mp,
                  ROW(1, 'a') AS ro, INTERVAL '1' DAY AS itv, CAST(NULL AS STRING) AS nul, 'say "hi", all' AS txt
                """;

        CommandRun csv = CommandRun.of("sql", query, "--format", "csv");
        CommandRun json = CommandRun.of("sql", query, "--format", "json");

        assertThat(csv.exitCode()).as(csv.err()).isZero();
        assertThat(csv.out().lines())
                .containsExactly(
                        "bo,dou,dat,tim,tst,byt,arr,mp,ro,itv,nul,txt",
                        "TRUE,1.5,2024-02-29,01:02:03,2024-02-29 01:02:03.456,x'0AFF',\"[1, 2]\",{k=1},\"(1, a)\","
                                + "+1 00:00:00.000,,\"say \"\"hi\"\", all\"");
        assertThat(json.exitCode()).as(json.err()).isZero();
        assertThat(json.out().lines())
                .singleElement()
                .asString()
                .startsWith("{\"bo\":true,\"dou\":1.5,\"dat\":\"2024-02-29\",")
                .contains("\"byt\":\"Cv8=\"", "\"arr\":[1,2]", "\"mp\":{\"k\":1}", "\"nul\":null")
                .contains("\"txt\":\"say \\\"hi\\\", all\"");
    }

    @Test
    void printsTheTableThatIsLeftWhenTheInputEnds() {
        String query = NUMBERS + "SELECT MOD(n, 2) AS odd, COUNT(*) AS c, SUM(n) AS s FROM numbers GROUP BY MOD(n, 2)";

        CommandRun table = CommandRun.of("sql", query + " ORDER BY s DESC");
        CommandRun json = CommandRun.of("sql", query, "--format", "json");

        assertThat(table.exitCode()).as(table.err()).isZero();
        assertThat(table.out()).isEqualTo("""
                odd  c  s
                ---  -  -
                  0  2  6
                  1  2  4
                (2 rows)
                """);
        assertThat(json.out().lines())
                .containsExactlyInAnyOrder("{\"odd\":1,\"c\":2,\"s\":4}", "{\"odd\":0,\"c\":2,\"s\":6}");
    }

    @Test
    void sortsByWhatIsNotShownAndPutsNullsWhereTheyAreAskedFor() {
        String names = "FROM (VALUES (1, 'pear'), (2, CAST(NULL AS STRING)), (3, 'fig'), (4, 'Ärger')) AS t (id, name)";

        CommandRun hidden =
                CommandRun.of("sql", "SELECT name " + names + " ORDER BY id DESC LIMIT 3", "--format", "csv");
        CommandRun nulls =
                CommandRun.of("sql", "SELECT id " + names + " ORDER BY name NULLS LAST, id", "--format", "csv");

        assertThat(hidden.out().lines()).as(hidden.err()).containsExactly("name", "Ärger", "fig", "");
        assertThat(nulls.out().lines()).as(nulls.err()).containsExactly("id", "3", "1", "4", "2");
    }

    @Test
    void endsWithTheLastRowThatIsAskedForThoughTheInputGoesOn() {
        CommandRun run = CommandRun.of(
                "sql",
                "CREATE TABLE endless (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '100');"
                        + " SELECT 7 AS seven FROM endless LIMIT 5");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).endsWith("(5 rows)\n").containsPattern("(\\s+7\n){5}");
    }

    @Test
    void runsFilesByNameOrOptionBeforeWhatIsTyped() throws Exception {
        String define =
                CommandRun.file(folder, "define.sql", "CREATE VIEW island AS SELECT '${NAME:-Hailuoto}' AS name;");
        String ask = CommandRun.file(folder, "ask.sql", "SELECT name FROM island;");

        CommandRun named = CommandRun.of("sql", "-f", define, ask, "--format", "csv", "-D", "NAME=Vallisaari");
        CommandRun typed = CommandRun.of("sql", "-f", define, "SELECT name FROM island", "--format", "csv");
        CommandRun missing = CommandRun.of("sql", "nowhere.sql");

        assertThat(named.out()).as(named.err()).isEqualTo("name\nVallisaari\n");
        assertThat(typed.out()).as(typed.err()).isEqualTo("name\nHailuoto\n");
        assertThat(missing.exitCode()).isEqualTo(2);
        assertThat(missing.err()).startsWith("error: There is no file nowhere.sql");
    }

    @Test
    void knowsTheTablesOfTheFolder() throws Exception {
        Files.writeString(folder.resolve("piers.csv"), "north,4\nsouth,6\n");
        CommandRun.file(folder, "harbour.sql", """
                CREATE TABLE piers (name STRING, berths INT) WITH (
                  'connector' = 'filesystem', 'path' = '${DATA}/piers.csv', 'format' = 'csv');
                CREATE TABLE nowhere WITH ('connector' = 'print') AS SELECT name FROM piers;
                """);
        CommandRun.file(folder, "other.sql", "SELECT '${UNKNOWN}';");

        try (CommandProcess process =
                CommandProcess.start(folder, "sql", "SELECT SUM(berths) AS berths FROM piers; SELECT 1 FROM x")) {
            assertThat(process.await(Await.LIMIT)).isEqualTo(2);
            assertThat(process.out()).isEqualTo("berths\n------\n    10\n(1 row)\n");
            assertThat(process.err()).contains("other.sql was skipped: ", "Table 'x' does not exist");
        }
    }

    @Test
    void failsAndTellsWhichLinesCouldNotBeRead() throws Exception {
        Path file = Files.writeString(folder.resolve("boats.csv"), "Aino,3.5\nVellamo,long\nAhti,12\nTuuli,wide\n");
        String table = "CREATE TABLE boats (name STRING, metres DOUBLE) WITH ('connector' = 'filesystem', 'path' = '"
                + file + "', 'format' = 'csv');\n";

        CommandRun some = CommandRun.of("sql", table + "SELECT name, metres FROM boats", "--format", "csv");
        Files.writeString(file, "Aino 3.5\nVellamo 8\n");
        CommandRun none = CommandRun.of("sql", table + "SELECT name, metres FROM boats", "--format", "csv");

        assertThat(some.exitCode()).as(some.err()).isEqualTo(1);
        assertThat(some.out().lines()).containsExactly("name,metres", "Aino,3.5", "Ahti,12.0");
        assertThat(some.err())
                .startsWith(
                        "error: 2 of 4 lines could not be read; boats.csv line 2: 'metres' is not a valid DOUBLE: 'long'\n");
        assertThat(none.exitCode()).as("nothing was read").isEqualTo(1);
        assertThat(none.err())
                .startsWith("error: None of the 2 lines could be read; boats.csv line 1: not 2 fields: 1");
    }

    @Test
    void showsThePlaceOfAnError() {
        CommandRun run = CommandRun.of("sql", "SELECT 1 AS uno;\nSELECT nam FROM (VALUES (1)) AS t (name)");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.out()).as(run.err()).contains("(1 row)");
        assertThat(run.err())
                .contains("error: statement:2:8: Column 'nam' does not exist")
                .contains(" 2 | SELECT nam FROM")
                .contains("   |        ^^^");
        RunCommandTest.assertNoStackTrace(run);
    }

    @Test
    void runsAnInsertToItsEnd() {
        CommandRun run = CommandRun.of(
                "sql",
                NUMBERS
                        + "CREATE TABLE printed (n BIGINT) WITH ('connector' = 'print');"
                        + "INSERT INTO printed SELECT n FROM numbers WHERE n > 2");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out().lines()).containsExactlyInAnyOrder("+I[3]", "+I[4]");
        assertThat(run.err()).contains("4 rows read, 2 written.");
    }

    @Test
    void showsWhatIsDefined() {
        CommandRun run = CommandRun.of("sql", NUMBERS + "SHOW TABLES; DESCRIBE numbers; EXPLAIN SELECT n FROM numbers");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out())
                .contains("table name\n----------\nnumbers\n(1 row)\n")
                .contains("BIGINT")
                .contains("== operators ==");
    }

    @Test
    void readsStatementsFromStandardInput() {
        CommandRun run = withInput(NUMBERS + "-- a comment\nSELECT COUNT(*) AS c\nFROM (VALUES (1), (2)) AS t (v)"
                + ";\n\nSELECT\n  'a;b' AS text;\nSELECT oops;\nSELECT 'never' AS never;\n");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.out()).contains("a;b").doesNotContain("never");
        assertThat(run.err()).contains("error: stdin:8:8: Column 'oops' does not exist");
    }

    private static CommandRun withInput(String text) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
        try {
            return CommandRun.of("sql");
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void saysWhenNobodyReadsTheResult() throws Exception {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full), "no /dev/full here");

        try (CommandProcess process = CommandProcess.start(
                folder,
                ProcessBuilder.Redirect.PIPE,
                ProcessBuilder.Redirect.to(full.toFile()),
                "sql",
                "SELECT 1 AS uno")) {
            assertThat(process.await(Await.LIMIT)).isEqualTo(1);
            assertThat(process.err()).contains("error: Standard output cannot be written");
        }
    }
}
