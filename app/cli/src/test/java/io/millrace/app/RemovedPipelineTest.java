package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.AtomicFile;
import io.millrace.kafka.KafkaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that return after their state has expired. */
@Tag("slow")
class RemovedPipelineTest {
    private static final String TABLES = """
            CREATE TABLE sales (cents INT) WITH ('connector' = 'kafka', 'topic' = 'sales', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE tips WITH ('topic' = 'tips') LIKE sales;
            CREATE TABLE copies (cents INT) WITH ('connector' = 'served');
            CREATE TABLE notable (cents INT) WITH ('connector' = 'served');
            """;
    private static final Map<String, String> FILES = Map.of(
            "shop", """
                    CREATE TABLE revenue AS SELECT SUM(cents) AS cents FROM sales;
                    INSERT INTO copies SELECT cents FROM sales""",
            "filter", "INSERT INTO notable SELECT cents FROM sales WHERE cents > 1",
            "tipped", "CREATE MATERIALIZED VIEW tipped AS SELECT SUM(cents) AS cents FROM tips");

    @TempDir
    private Path folder;

    @Test
    void expiredStateIsComputedAgainOnlyIfThatLosesAndRepeatsNothing() throws Exception {
        write("tables", TABLES);
        for (String name : FILES.keySet()) {
            write(name, FILES.get(name));
        }
        try (RunningFolder up = new RunningFolder(folder, FILES.size(), "--keep-removed-state=0")) {
            send(up, 1);
            send(up, 2);
            awaitRows(up, "copies", 1, 2);
            awaitRows(up, "notable", 2);
            awaitRows(up, "tipped", 3);

            removeAllFiles(up);
            try (Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
                admin.deleteRecords(Map.of(new TopicPartition("tips", 0), RecordsToDelete.beforeOffset(2)))
                        .all()
                        .get();
            }
            send(up, 4);
            write("shop", FILES.get("shop"));
            write("tipped", FILES.get("tipped"));
            write("filter", FILES.get("filter").replace("> 1", "> 0"));

            awaitRows(up, "revenue", 7);
            awaitRows(up, "copies", 1, 2, 4);
            assertThat(up.get("/api/pipelines/shop/history").path("removed").isObject())
                    .isFalse();
            assertThat(awaitProblem(up, "tipped"))
                    .contains("waits for a decision", "whose state has expired", "'tips' no longer has");
            assertThat(awaitProblem(up, "filter")).contains("notable might get earlier rows a second time");

            command("apply", "tipped", "--rebuild");
            command("apply", "filter", "--rebuild");
            awaitRows(up, "tipped", 4);
            awaitRows(up, "notable", 2, 4);
        }
    }

    private void removeAllFiles(RunningFolder up) throws Exception {
        write("broken", "INSERT INTO nowhere SELECT 1");
        awaitProblem(up, "broken");
        for (String name : FILES.keySet()) {
            Files.delete(folder.resolve(name + ".sql"));
        }
        RunningFolder.until(
                "all are listed", () -> up.get("/api/history").path("removed").size() == FILES.size());
        assertThat(command("history")).contains("tipped was removed at", "Its state is kept until", "copies (cents)");

        Files.delete(folder.resolve("broken.sql"));
        RunningFolder.until("all have expired", () -> !command("history").contains("kept until"));
        assertThat(command("history", "shop")).contains("Its state has expired.", "No points are kept.");
        assertThat(LiveFiles.under(folder.resolve(".millrace/broker/pipelines")))
                .map(file -> file.getFileName().toString())
                .noneMatch(name -> name.startsWith("snapshot-") || name.startsWith("epochs-"));
    }

    private void write(String name, String sql) throws Exception {
        AtomicFile.write(folder.resolve(name + ".sql"), sql);
    }

    private String command(String... words) {
        CommandRun run = CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--folder=" + folder)).toArray(String[]::new));
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    private static void send(RunningFolder up, int cents) throws Exception {
        up.post("/api/topics/sales", List.of(Map.of("cents", cents)));
        up.post("/api/topics/tips", List.of(Map.of("cents", cents)));
    }

    private static String awaitProblem(RunningFolder up, String pipeline) throws Exception {
        String path = "/api/pipelines/" + pipeline;
        RunningFolder.until(pipeline + " has a problem", () -> up.get(path).hasNonNull("problem"));
        return up.get(path).at("/problem/message").asText();
    }

    private static void awaitRows(RunningFolder up, String table, Integer... cents) throws Exception {
        RunningFolder.until(
                table + " has " + List.of(cents),
                () -> up.get("/api/tables/" + table).path("rows").findValues("cents").stream()
                        .map(JsonNode::asInt)
                        .sorted()
                        .toList()
                        .equals(List.of(cents)));
    }
}
