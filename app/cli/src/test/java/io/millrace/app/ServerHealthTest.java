package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the probes, the states of tables and {@code millrace status} say about a project. */
@Tag("slow")
class ServerHealthTest {
    private static final String EVENTS = """
            CREATE TABLE events (n BIGINT) WITH ('connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}',
              'format' = 'json', 'topic' = 'events', 'scan.startup.mode' = 'earliest-offset');
            """;

    @TempDir
    private static Path folder;

    private static RunningFolder up;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(folder.resolve("events.sql"), EVENTS);
        Files.writeString(
                folder.resolve("total.sql"), "CREATE MATERIALIZED VIEW total AS SELECT SUM(n) AS n FROM events;");
        up = new RunningFolder(folder, 1);
    }

    @AfterAll
    static void stop() {
        up.close();
    }

    @Test
    void aTableWhosePipelineHasNeverRunIsNotCurrent() throws Exception {
        Path sql = Files.writeString(folder.resolve("listed.sql"), """
                CREATE TABLE list (n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${DATA}/list.csv', 'format' = 'csv');
                CREATE MATERIALIZED VIEW listed AS SELECT SUM(n) AS n FROM list;
                """);
        RunningFolder.until("its start has failed", () -> up.text("/health").contains("list.csv"));
        RunningFolder.until(
                "its empty topic is read",
                () -> table("listed").path("state").asText().matches("(?!loading).+"));

        assertThat(table("listed").path("state").asText()).isEqualTo("pending");
        assertThat(table("listed").path("message").asText()).contains("listed has not delivered a result");
        assertThat(up.text("/api/tables/listed")).contains("read_unavailable", "Table listed has not been populated");
        assertThat(up.get("/ready").path("status").asText()).isEqualTo("ok");
        RunningFolder.until("a table without input is current", () -> isCurrent("total"));

        Files.move(Files.writeString(folder.resolve(".list"), "1\n"), folder.resolve("list.csv"));
        RunningFolder.until("it has run", () -> isCurrent("listed"));
        Files.delete(sql);
        RunningFolder.until("it is gone", () -> table("listed").isMissingNode());
    }

    @Test
    void savesTakeEffectBesideADamagedDeploymentAndStatusReportsIt() throws Exception {
        Path damaged =
                Files.createDirectories(folder.resolve(".millrace/deployed")).resolve("other.json");
        Files.writeString(damaged, "{");
        Files.writeString(
                folder.resolve("most.sql"), "CREATE MATERIALIZED VIEW most AS SELECT MAX(n) AS n FROM events;");
        RunningFolder.until("the new view runs", () -> isCurrent("most"));

        assertThat(up.get("/health").path("problem").asText()).contains("other.json");
        CommandRun status = CommandRun.of("status", "--url", up.place().url());
        assertThat(status.out()).contains("other.json");
        assertThat(status.exitCode()).isEqualTo(1);
        assertThat(up.get("/health/live").path("status").asText()).isEqualTo("ok");

        Files.delete(damaged);
        RunningFolder.until(
                "all is well",
                () -> CommandRun.of("status", "--url", up.place().url()).exitCode() == 0);
    }

    private static boolean isCurrent(String name) throws Exception {
        return table(name).path("state").asText().equals("current");
    }

    private static JsonNode table(String name) throws Exception {
        JsonNode tables = up.get("/api/tables").path("tables");
        for (JsonNode table : tables) {
            if (table.path("name").asText().equals(name)) {
                return table;
            }
        }
        return tables.path(-1);
    }
}
