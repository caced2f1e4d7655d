package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sink is unavailable: everyone who watches the pipeline, or reads a table below it, learns of it. */
@Tag("slow")
class StalledPipelineTest {
    private static final String GRACE = "millrace.outage-grace-millis";
    private static final String STALE = " is stale: pipeline scans has been stalled since";

    private final AtomicInteger answer = new AtomicInteger(503);
    private HttpServer hook;

    @TempDir
    private Path folder;

    @BeforeEach
    void startHook() throws Exception {
        System.setProperty(GRACE, "1000");
        hook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(answer.get(), -1);
            exchange.close();
        });
        hook.start();
    }

    @AfterEach
    void stopHook() {
        System.clearProperty(GRACE);
        hook.stop(0);
    }

    @Test
    void healthLagAndReadersShowTheStall() throws Exception {
        Files.writeString(
                folder.resolve("scans.sql"), """
                CREATE TABLE scans (id INT) WITH ('connector' = 'kafka', 'topic' = 'scans', 'format' = 'json',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
                CREATE TABLE hook (id INT) WITH ('connector' = 'webhook', 'url' = 'http://127.0.0.1:%d/');
                INSERT INTO hook SELECT * FROM scans;
                CREATE TABLE seen AS SELECT id FROM scans;
                """.formatted(hook.getAddress().getPort()));
        Files.writeString(
                folder.resolve("below.sql"), "CREATE TABLE below AS SELECT id, COUNT(*) AS n FROM seen GROUP BY id");
        try (RunningFolder up = new RunningFolder(folder, 2);
                Stream<String> changes = lines(up, "/api/tables/below/changes")) {
            for (int id = 0; id < 20; id++) {
                up.post("/api/topics/scans", List.of(Map.of("id", id)));
            }
            Iterator<String> events = changes.iterator();
            assertThat(nextWarnings(events)).contains("below" + STALE);

            RunningFolder.until("health says so", () -> up.text("/health").contains("webhook 'hook'"));
            assertThat(up.get("/api/pipelines/scans").path("healthy").asBoolean())
                    .isFalse();
            RunningFolder.until(
                    "all events count as lag",
                    () -> up.get("/api/pipelines/scans").findValues("lag").stream()
                                    .mapToLong(JsonNode::asLong)
                                    .sum()
                            == 20);
            assertThat(up.text("/metrics")).contains("millrace_pipeline_stalled{pipeline=\"scans\"} 1");
            assertReadersAreWarned(up);

            answer.set(200);
            String warnings = nextWarnings(events);
            while (warnings.contains("is behind")) { // until the backlog is committed
                warnings = nextWarnings(events);
            }
            assertThat(warnings).contains("[]");
            assertThat(up.get("/api/tables/below?wait=true").path("rows")).hasSize(20);
            RunningFolder.until(
                    "it is healthy",
                    () -> up.get("/health").path("status").asText().equals("ok"));
        }
    }

    private void assertReadersAreWarned(RunningFolder up) throws Exception {
        assertThat(up.text("/api/tables/below")).contains("below" + STALE);
        Map<String, Object> lookup =
                Map.of("tables", List.of(Map.of("name", "below")), "keys", List.of(Map.of("id", 1)));
        assertThat(up.post("/api/features", lookup).path("warnings").toString()).contains("below" + STALE);
        try (Stream<String> page = lines(up, "/api/live?table=below")) {
            assertThat(page.filter(line -> line.contains("\"matched\""))
                            .findFirst()
                            .orElseThrow())
                    .contains("below" + STALE);
        }
        try (Connection connection = DriverManager.getConnection(
                        "jdbc:" + up.place().sql() + "?sslmode=disable&preferQueryMode=simple");
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN; DECLARE changes CURSOR FOR SUBSCRIBE below; FETCH 0 FROM changes");
            assertThat((Throwable) statement.getWarnings()).hasMessageContaining("below" + STALE);
        }
        assertThat(CommandRun.of("sql", "--project=" + folder, "SELECT COUNT(*) FROM seen")
                        .err())
                .contains("seen" + STALE);
    }

    private static String nextWarnings(Iterator<String> events) {
        String line;
        do {
            line = events.next();
        } while (!line.contains("\"warnings\""));
        return line;
    }

    private static Stream<String> lines(RunningFolder up, String path) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(up.place().url()).resolve(path))
                                .build(),
                        HttpResponse.BodyHandlers.ofLines())
                .body();
    }
}
