package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.millrace.app.pipeline.ProjectFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user gets who names no dialect, with new data and with that of an earlier release. */
@Tag("slow")
class DefaultDialectTest {
    /** It is 3 in PostgreSQL's dialect, and 2 in Flink's. */
    private static final String ROUNDED = "CAST(2.7 AS INT)";

    private static final String PROJECT = "CREATE TABLE prices (id INT PRIMARY KEY, price DECIMAL(4, 2));\n"
            + "CREATE MATERIALIZED VIEW rounded AS SELECT id, CAST(price AS INT) AS price FROM prices;";

    @TempDir
    private Path folder;

    private Path settings;

    @BeforeEach
    void chooseNothing() {
        settings = FlinkDialect.exempt(folder).resolve("millrace.yaml");
    }

    private String rounded(String option) {
        return CommandRun.succeed("sql", "--folder=" + folder, "--format=csv", option, "SELECT " + ROUNDED + " AS n")
                .lines()
                .toList()
                .get(1);
    }

    private void haveEarlierData() throws IOException {
        Files.createDirectories(folder.resolve(".millrace/broker/pipelines"));
    }

    @Test
    void itIsPostgresUnlessTheSettingsOrTheOptionChoose() throws IOException {
        assertThat(rounded("--local")).isEqualTo("3");
        assertThat(rounded("--dialect=flink")).isEqualTo("2");

        Files.writeString(settings, "dialect: flink");
        assertThat(rounded("--local")).isEqualTo("2");
        assertThat(rounded("--dialect=postgres")).isEqualTo("3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CREATE TABLE t (name STRING) WITH ('connector' = 'datagen')                 | STRING
            CREATE TABLE t (id INT PRIMARY KEY, name STRING)                            | STRING
            CREATE TABLE t (at TIMESTAMP_LTZ(3)) WITH ('connector' = 'datagen')         | TIMESTAMP_LTZ
            CREATE TABLE t (`user` INT) WITH ('connector' = 'datagen')                  | A name in backticks
            CREATE TABLE `t` (n INT) WITH ('connector' = 'datagen')                     | A name in backticks
            CREATE TABLE t (r ROW<a INT>) WITH ('connector' = 'datagen')                | ROW<…>
            CREATE TABLE t (r ARRAY<INT>) WITH ('connector' = 'datagen')                | ARRAY<…>
            CREATE MATERIALIZED VIEW v AS SELECT CAST(1 AS STRING) AS s                 | STRING
            CREATE MATERIALIZED VIEW v AS SELECT IFNULL(1, 2) AS n                      | IFNULL
            """)
    void flinksSqlGetsAHint(String sql, String spelling) throws IOException {
        CommandRun check = new TestProjectFolder(folder)
                .with("a.sql", sql)
                .with("b.sql", sql.contains("TABLE") ? "CREATE MATERIALIZED VIEW v AS SELECT * FROM t" : "")
                .run("check");

        assertThat(check.out() + check.err()).contains(spelling + " is Flink's dialect", "'dialect: flink'");
    }

    @Test
    void anotherMistakeGetsNone() throws IOException {
        CommandRun check = new TestProjectFolder(folder)
                .with("a.sql", "CREATE MATERIALIZED VIEW v AS SELECT 1 AS string, nothing, '`'")
                .run("check");

        assertThat(check.out() + check.err()).contains("nothing").doesNotContain("Flink");
    }

    @Test
    void aNewProjectKeepsItThroughARestart() throws Exception {
        Files.writeString(folder.resolve("prices.sql"), PROJECT);
        CommandRun.of("plan", "--folder=" + folder);
        for (int start = 0; start < 2; start++) {
            try (RunningFolder up = new RunningFolder(folder, 1);
                    PortScript port = up.port()) {
                port.run("INSERT INTO prices VALUES (" + start + ", 2.7)");
                up.awaitRows("rounded", start == 0 ? new String[] {"0 3"} : new String[] {"0 3", "1 3"});
            }
        }
        assertThat(settings).doesNotExist();
    }

    @Test
    void earlierDataKeepsFlinksAndTheStartWritesThat() throws Exception {
        haveEarlierData();
        Files.writeString(folder.resolve("prices.sql"), PROJECT);
        Files.writeString(settings, "# Ours.\nallow-ddl: true");
        Files.setPosixFilePermissions(settings, PosixFilePermissions.fromString("rw-r-----"));

        assertThat(rounded("--local")).isEqualTo("2");
        assertThat(settings).hasContent("# Ours.\nallow-ddl: true");

        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript port = up.port()) {
            port.run("INSERT INTO prices VALUES (1, 2.7)");
            up.awaitRows("rounded", "1 2");
        }
        assertThat(settings).hasContent("# Ours.\nallow-ddl: true\ndialect: flink\n");
        assertThat(Files.getPosixFilePermissions(settings)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(new ProjectFormat(folder.resolve(".millrace/broker/format")).read())
                .isEqualTo(ProjectFormat.CURRENT);
    }

    @Test
    void aStartThatCannotAppendTheLineNamesIt() throws IOException {
        haveEarlierData();
        Files.writeString(settings, "{workers: 1}");

        assertRefused("up", folder.toString());
    }

    @Test
    void aStartThatCannotWriteNamesTheEdit() throws IOException {
        haveEarlierData();
        Files.setPosixFilePermissions(Files.writeString(settings, ""), PosixFilePermissions.fromString("r--r--r--"));
        assumeFalse(Files.isWritable(settings), "root can write any file");

        assertRefused("up", folder.toString());
    }

    @Test
    void theStateStoreOfAnEarlierReleaseCountsOnANewMachine(@TempDir Path store) throws IOException {
        Files.createDirectories(store.resolve("pipelines/rounded"));
        Files.writeString(settings, "{workers: 1}");

        assertRefused("up", folder.toString(), "--state-store=" + store);
    }

    private void assertRefused(String... command) {
        CommandRun up = CommandRun.of(command);

        assertThat(up.err()).contains("In " + settings + ", add the line \"dialect: flink\".");
        assertThat(up.exitCode()).isEqualTo(2);
        assertThat(folder.resolve(".millrace/broker/format")).doesNotExist();
    }

    @Test
    void theEarlierStateOfAScriptKeepsFlinks(@TempDir Path state) throws Exception {
        String script = CommandRun.file(folder, "numbers.sql", """
                CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '10');
                CREATE TABLE printed (s STRING) WITH ('connector' = 'print');
                INSERT INTO printed SELECT CAST(n AS STRING) FROM numbers;
                """);
        try (CommandProcess first =
                CommandProcess.start(folder, "run", script, "--dialect=flink", "--state=" + state)) {
            RunningFolder.until("it prints", () -> first.out().contains("+I"));
            first.interrupt();
            first.await(RunningFolder.LIMIT);
        }
        Files.delete(ProjectFormat.within(state).file());

        try (CommandProcess second = CommandProcess.start(folder, "run", script, "--state=" + state)) {
            RunningFolder.until(
                    "it prints or ends",
                    () -> second.out().contains("+I") || !second.process().isAlive());
            assertThat(second.err()).contains("added the line \"dialect: flink\"", "numbers resumes");
        }
        assertThat(settings).hasContent("dialect: flink\n");
    }
}
