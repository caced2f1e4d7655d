package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file and the record of a job that 58da9967 has deployed as Flink SQL. Its cluster is a mock. */
@Tag("slow")
class FlinkSqlJobTest {
    private static final Path SAMPLE = Path.of("src/test/resources/flink-sql-job");

    @TempDir
    private Path folder;

    private final AtomicBoolean isCanceled = new AtomicBoolean();

    @Test
    void itsFileRunsHereOnlyAfterTheUserHasHadItCanceled() throws Exception {
        HttpServer cluster = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        cluster.createContext("/jobs/62c2dfa1aa684b4d8e7ca131f668e5ce", exchange -> {
            isCanceled.compareAndSet(false, exchange.getRequestMethod().equals("PATCH"));
            byte[] answer = "{\"state\": \"STATE\", \"status\": \"STATE\"}"
                    .replace("STATE", isCanceled.get() ? "CANCELED" : "RUNNING")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        cluster.start();
        String file = Files.copy(SAMPLE.resolve("till.txt"), folder.resolve("till.sql"))
                .toString();
        Files.writeString(
                Files.createDirectories(folder.resolve(".millrace/deployed")).resolve("till.json"),
                Files.readString(SAMPLE.resolve("till.json"))
                        .replace(":30190", ":" + cluster.getAddress().getPort()));
        CommandRun.file(folder, "count.sql", "CREATE MATERIALIZED VIEW receipts AS SELECT COUNT(*) AS n FROM sales");
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            RunningFolder.until(
                    "the other file runs", () -> up.get("/api/tables/receipts").has("rows"));
            up.post("/api/topics/sales", List.of(Map.of("cents", 3), Map.of("cents", 4)));
            RunningFolder.until(
                    "it has the sales",
                    () -> up.get("/api/tables/receipts").at("/rows/0/n").asInt() == 2);
            RunningFolder.until(
                    "the job is named", () -> up.text("/api/pipelines").contains("as Flink SQL"));
            assertThat(up.text("/api/tables")).doesNotContain("takings");

            assertThat(CommandRun.of("deploy", file, "--to", "here").err()).contains("would be canceled", "--yes");
            assertThat(isCanceled).isFalse();

            CommandRun back = CommandRun.of("deploy", file, "--to", "here", "--yes");
            assertThat(back.exitCode()).as(back.err()).isZero();
            assertThat(isCanceled).isTrue();
            RunningFolder.until(
                    "the file runs here",
                    () -> up.get("/api/tables/takings").at("/rows/0/cents").asInt() == 7);
        } finally {
            cluster.stop(0);
        }
    }
}
