package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.testkit.Await;
import io.millrace.testkit.RequiredProgram;
import io.millrace.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code monitoring/} has for Prometheus and Grafana fits what Millrace measures. */
@Tag("programs")
class MonitoringTest {
    private static final Path MONITORING =
            Path.of("../..", "monitoring").toAbsolutePath().normalize();

    /** Events that go on coming, with windows over them that have state. */
    private static final String SQL = """
            SET 'execution.checkpointing.interval' = '1 s';
            CREATE TABLE clicks (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '50', 'fields.n.max' = '9');
            CREATE TABLE orders (n INT, sold_at TIMESTAMP(3), WATERMARK FOR sold_at AS sold_at) WITH (
              'connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            """;

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void everyPanelShowsSomething() throws Exception {
        Path prometheus = RequiredProgram.find("prometheus", "prometheus");
        Path project = Files.createDirectory(folder.resolve("shop"));
        Files.writeString(
                project.resolve("sender.sql"), SQL + "INSERT INTO orders SELECT n, LOCALTIMESTAMP FROM clicks;");
        Files.writeString(
                project.resolve("counts.sql"),
                SQL + "CREATE TABLE counts AS SELECT n, COUNT(*) AS orders FROM orders GROUP BY n;");
        try (CommandProcess up = CommandProcess.start(folder, "up", "shop", "--port", "0", "--broker-port", "0")) {
            Await.until("it listens", () -> page(up) != null);
            String page = page(up);
            Await.until("tables can be read", () -> ask(page + "/ready").statusCode() == 200);
            try (ServerProcess server =
                    ServerProcess.startAsSelf((port, data) -> command(prometheus, page, port, data))) {
                Map<String, String> silent = queries();
                assertThat(silent).hasSizeGreaterThan(20);
                String base = "http://127.0.0.1:" + server.port();
                Await.until("Prometheus is ready", () -> ask(base + "/-/ready").statusCode() == 200);
                String url = base + "/api/v1/query?query=";
                Await.until("no panel is empty, not even " + silent.keySet(), () -> {
                    silent.values().removeIf(query -> hasAnswer(url, query));
                    Thread.sleep(200);
                    return silent.isEmpty();
                });
            } catch (AssertionError e) {
                throw new AssertionError(
                        e.getMessage() + "\n" + ask(page + "/metrics").body(), e);
            }
        }
    }

    /** @return null as long as the page is not there */
    private static String page(CommandProcess up) throws IOException {
        Matcher url = Pattern.compile("http://[\\w.]+:\\d+").matcher(up.err());
        return url.find() ? url.group() : null;
    }

    private HttpResponse<String> ask(String url) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** The configuration that comes with Millrace, but for the address and the time between two scrapes. */
    private static List<String> command(Path prometheus, String page, int port, Path data) throws Exception {
        String config = Files.readString(MONITORING.resolve("prometheus/prometheus.yml"))
                .replace("localhost:8080", page.replace("http://", ""))
                .replace("scrape_interval: 10s", "scrape_interval: 500ms")
                .replace("scrape_configs:", "scrape_configs: # for a test");
        assertThat(config).contains("500ms").doesNotContain(":8080");
        Files.copy(MONITORING.resolve("prometheus/rules.yml"), data.resolve("rules.yml"));
        return List.of(
                prometheus.toString(),
                "--config.file=" + Files.writeString(data.resolve("prometheus.yml"), config),
                "--storage.tsdb.path=" + data.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port);
    }

    /** All queries of the dashboard, by their panels, with its variables as they are at first. */
    private static Map<String, String> queries() throws IOException {
        Map<String, String> queries = new LinkedHashMap<>();
        JsonNode dashboard = new ObjectMapper()
                .readTree(MONITORING.resolve("grafana/millrace.json").toFile());
        for (JsonNode panel : dashboard.path("panels")) {
            for (JsonNode target : panel.path("targets")) {
                String query = target.path("expr")
                        .asText()
                        .replace("$pipeline", ".*")
                        .replace("$objective", "0.2")
                        .replace("$__rate_interval", "1m");
                assertThat(query).isNotEmpty().doesNotContain("$");
                queries.put(
                        panel.path("title").asText() + " "
                                + target.path("refId").asText(),
                        query);
            }
        }
        return queries;
    }

    private boolean hasAnswer(String url, String query) {
        try {
            JsonNode answer = new ObjectMapper()
                    .readTree(ask(url + URLEncoder.encode(query, StandardCharsets.UTF_8))
                            .body());
            assertThat(answer.path("status").asText()).as(query + ": " + answer).isEqualTo("success");
            return !answer.at("/data/result").isEmpty();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void alarmsAreRaisedWhenTheyShould() throws Exception {
        Path promtool = RequiredProgram.find("prometheus", "promtool");
        List<String> checks = new ArrayList<>(List.of(promtool.toString(), "test", "rules"));
        checks.add(Path.of("src", "test", "resources", "monitoring", "rules-test.yml")
                .toAbsolutePath()
                .toString());
        Process run = new ProcessBuilder(checks).redirectErrorStream(true).start();
        String said = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(run.waitFor()).as(said).isZero();
    }
}
