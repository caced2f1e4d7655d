package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.Millrace;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a second {@code millrace up} writes when the input of its pipelines has ended. */
@Tag("programs")
class RestartTest {
    private static final String FILE = """
            CREATE TABLE lakes (name STRING, depth INT)
            WITH ('connector' = 'filesystem', 'path' = '${DATA}/lakes.csv', 'format' = 'csv');
            """;
    private static final String PUBLISH = """
            CREATE TABLE events (name STRING, depth INT) WITH ('connector' = 'kafka', 'topic' = 'events',
              'properties.bootstrap.servers' = '${BROKER}', 'format' = 'json');
            INSERT INTO events SELECT * FROM lakes""";

    @TempDir
    private Path folder;

    @Test
    void aFileIsAppendedOnceButUpsertedAtEveryStart() throws Exception {
        try (PostgresServer server = PostgresServer.start()) {
            server.execute("CREATE TABLE appended (name text, depth int);"
                    + " CREATE TABLE upserted (name text PRIMARY KEY, depth int)");
            Files.writeString(folder.resolve("lakes.csv"), "Inari,92\nSaimaa,85\n");
            Files.writeString(folder.resolve("append.sql"), FILE + """
                    CREATE TABLE appended (name STRING, depth INT) WITH (%s);
                    INSERT INTO appended SELECT * FROM lakes;
                    """.formatted(jdbc(server, "appended")));
            Files.writeString(folder.resolve("upsert.sql"), FILE + """
                    CREATE TABLE upserted (name STRING PRIMARY KEY NOT ENFORCED, depth INT) WITH (%s);
                    INSERT INTO upserted SELECT * FROM lakes ON CONFLICT DO DEDUPLICATE;
                    """.formatted(jdbc(server, "upserted")));
            upUntilFinished(2);
            server.execute("DELETE FROM upserted");

            upUntilFinished(2);

            assertThat(server.execute("SELECT COUNT(*) FROM appended")).isEqualTo("2");
            assertThat(server.execute("SELECT COUNT(*) FROM upserted")).isEqualTo("2");
        }
    }

    @Test
    void aDatabaseTableIsBoundedAndItsPipelineStillResumes() throws Exception {
        try (PostgresServer server = PostgresServer.start()) {
            server.execute("CREATE TABLE lakes (name text PRIMARY KEY, depth int);"
                    + " INSERT INTO lakes VALUES ('Inari', 92), ('Saimaa', 85)");
            String table = "CREATE TABLE lakes (name STRING, depth INT) WITH (" + jdbc(server, "lakes") + ");";
            try (Millrace millrace = Millrace.start(FlinkDialect.VARIABLES)) {
                millrace.execute(table);
                assertThat(millrace.query("SELECT name FROM lakes ORDER BY depth"))
                        .isEqualTo(List.of(Map.of("name", "Saimaa"), Map.of("name", "Inari")));
            }

            String script = CommandRun.file(folder, "copy.sql", table + """
                    CREATE TABLE shown (name STRING) WITH ('connector' = 'print');
                    INSERT INTO shown SELECT name FROM lakes;
                    """);
            String[] run = {"run", script, "--state", folder.resolve("state").toString()};
            assertThat(CommandRun.of(run).out()).contains("Inari", "Saimaa");
            CommandRun second = CommandRun.of(run);
            assertThat(second.exitCode()).as(second.err()).isZero();
            assertThat(second.out()).doesNotContain("Inari", "Saimaa");
        }
    }

    /** A power failure could leave the file empty before it was written with fsync. */
    @Test
    void anEmptyManifestRepeatsNothing() throws Exception {
        Files.writeString(folder.resolve("lakes.csv"), "Inari,92\nSaimaa,85\n");
        Files.writeString(folder.resolve("publish.sql"), FILE + PUBLISH);
        upUntilFinished(1);
        Path versions = folder.resolve(".millrace/broker/pipelines/publish/manifest.json");
        assertThat(versions).isNotEmptyFile();
        Files.writeString(versions, "");

        try (RunningFolder up = new RunningFolder(folder, 1)) {
            awaitFinished(up);
            CommandRun read = CommandRun.of("read", "events", "--folder", folder.toString());
            assertThat(read.out().lines()).as(read.err()).hasSize(2);
        }
    }

    @Test
    void anEmptyManifestAmongTwoVersionsStopsThePipelineUntilItIsReset() throws Exception {
        Files.writeString(folder.resolve("lakes.csv"), "Inari,92\nSaimaa,85\n");
        for (String filter : List.of("", " WHERE depth > 90")) {
            Files.writeString(folder.resolve("publish.sql"), FILE + PUBLISH + filter);
            upUntilFinished(1);
        }
        Files.writeString(folder.resolve(".millrace/broker/pipelines/publish/manifest.json"), "");

        try (RunningFolder up = new RunningFolder(folder, 1)) {
            RunningFolder.until("it has failed", () -> up.text("/api/pipelines").contains("\"failed\""));
            assertThat(up.text("/api/pipelines")).contains("manifest.json is missing or damaged");
            CommandRun reset = CommandRun.of("reset", "publish", "--folder", folder.toString());
            assertThat(reset.exitCode()).as(reset.err()).isZero();
            RunningFolder.until("it has run", () -> up.text("/api/pipelines").contains("\"finished\""));
        }
    }

    private void upUntilFinished(int pipelines) throws Exception {
        try (RunningFolder up = new RunningFolder(folder, pipelines)) {
            awaitFinished(up);
        }
    }

    private static void awaitFinished(RunningFolder up) throws Exception {
        RunningFolder.until(
                "all pipelines have ended",
                () -> List.of("finished", "failed")
                        .containsAll(up.get("/api/pipelines").findValuesAsText("state")));
        assertThat(up.get("/api/pipelines").findValuesAsText("state"))
                .as(up.text("/api/pipelines"))
                .containsOnly("finished");
    }

    private static String jdbc(PostgresServer server, String table) {
        return "'connector' = 'jdbc', 'url' = '%s', 'table-name' = '%s', 'username' = '%s', 'password' = ''"
                .formatted(server.jdbcUrl(), table, PostgresServer.USER);
    }
}
