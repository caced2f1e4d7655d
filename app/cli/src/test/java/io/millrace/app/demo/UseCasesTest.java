package io.millrace.app.demo;

import static io.millrace.app.demo.ExpectedResults.number;
import static io.millrace.app.demo.ExpectedResults.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.SqlService;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.log.ExactJson;
import io.millrace.testkit.Await;
import io.millrace.testkit.RequiredProgram;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each use case of the gallery as {@code millrace demo NAME --once} runs it; the large ones on a part of their data. */
@Tag("slow")
class UseCasesTest {
    private static final Path EXAMPLES =
            Path.of("../..", "examples").toAbsolutePath().normalize();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static SharedStage shared;
    private static SqlService sql;

    private UseCaseRun run;

    @BeforeAll
    static void start() {
        shared = new SharedStage();
        sql = SqlService.start(HttpAddress.onThisMachine(0), shared.stage.serving(), shared.stage.terminal());
    }

    @AfterAll
    static void stop() {
        sql.close();
        shared.close();
    }

    @AfterEach
    void endRun() {
        Optional.ofNullable(run).ifPresent(UseCaseRun::close);
    }

    @Test
    void fraud() throws Exception {
        List<String> report = toEnd("fraud", event -> number(event, "card") % 16 == 0);
        assertThat(rows("model_quality", "payments", "frauds", "baseline_flagged"))
                .containsExactly(ExpectedResults.heldBack(run.events()));
        JsonNode quality = run.rows("model_quality").get(0);
        double precision =
                quality.get("caught").asDouble() / run.rows("fraud_alerts").size();
        double recall = quality.get("caught").asDouble() / quality.get("frauds").asInt();
        assertThat(precision).isGreaterThan(0.9);
        assertThat(recall)
                .as("all would be found if labels leaked into features")
                .isBetween(0.85, 0.98);
        assertThat(quality.get("disagreements").asInt())
                .isEqualTo(quality.get("flagged").asInt()
                        - quality.get("baseline_flagged").asInt());
        assertThat(report.get(1))
                .endsWith(String.format(Locale.ROOT, "precision %.3f, recall %.3f", precision, recall));
    }

    /** Other tests run the shop's pipeline; its tables are empty here. */
    @Test
    void retailDashboard() throws Exception {
        Path file = ShopSample.FOLDER.resolve("retail.sql");
        Script script = Script.read(List.of(SqlFile.read(file)), ShopSample.VARIABLES);
        shared.stage.serving().showProject(file, script);
        shared.stage.serving().serve("retail", shared.stage.runtime().plan(script));
        assertDashboardAnswers("retail");
    }

    @Test
    void recommendations() throws Exception {
        toEnd("recommendations", event -> event.time().getHour() < 10);
        assertThat(rows("recommendations", "visitor", "place", "page"))
                .hasSizeGreaterThan(1000)
                .containsExactlyInAnyOrderElementsOf(ExpectedResults.recommendations(run.events()));
    }

    @Test
    void deliveries() throws Exception {
        toEnd("deliveries", event -> event.time().getHour() == 15);
        assertThat(rows("arrivals", "trip", "expected_at"))
                .hasSizeGreaterThan(50)
                .containsExactlyInAnyOrderElementsOf(ExpectedResults.arrivals(
                        run.events(), RetailReplay.read(EXAMPLES.resolve("deliveries/timetable.csv.gz"))));
    }

    /** The score is what the benchmark's own scorer gives this detector on its traffic series. */
    @Test
    void sensors() throws Exception {
        assertThat(toEnd("sensors", event -> text(event, "sensor").matches("(TravelTime|occupancy|speed)_.*"))
                        .get(0))
                .startsWith("NAB score 65.52 (standard profile, 7 series)");
    }

    @Test
    void trending() throws Exception {
        toEnd("trending", event -> event.time().getDayOfYear() < 61);
        assertThat(rows("trending_topics", "hour_start", "place", "topic"))
                .hasSizeGreaterThan(100)
                .containsExactlyInAnyOrderElementsOf(ExpectedResults.trending(run.events()));
    }

    @Test
    void security() throws Exception {
        toEnd("security", event -> true);
        assertThat(rows("break_ins", "address", "account", "failures"))
                .containsExactlyInAnyOrder("24.151.103.17 elastic_user_0 147");
        assertThat(rows("account_scans", "address", "accounts"))
                .hasSize(8)
                .contains("222.186.56.220 ubnt, admin, root");
        assertThat(run.rows("addresses").stream()
                        .mapToInt(row -> row.get("logins").asInt())
                        .sum())
                .isEqualTo(226);
    }

    @Test
    @Tag("programs")
    void orders() throws Exception {
        RequiredProgram.find("nodejs npm", "npm");
        toEnd("orders", event -> number(event, "order_id") <= 300);
        assertThat(run.events()).as("some are sent twice").hasSizeGreaterThan(300);
        List<String> expected = run.events().stream()
                .distinct()
                .map(order -> text(order, "order_id")
                        + (text(order, "card_expired").equals("true") || number(order, "cents") > 40_000
                                ? " declined"
                                : " paid"))
                .toList();
        assertThat(rows("order_status", "order_id", "status")).containsExactlyInAnyOrderElementsOf(expected);
        TopicContents notifications = TopicContents.allEvents(shared.stage.broker(), "notifications");
        assertThat(notifications.count("recipient")).isEqualTo(300);
        assertThat(expected).filteredOn(row -> row.endsWith("paid")).hasSize(notifications.count("Thank you"));
    }

    private List<String> toEnd(String name, Predicate<Event> part) throws Exception {
        UseCase useCase = UseCase.named(name).orElseThrow();
        Path folder = EXAMPLES.resolve(name);
        run = new UseCaseRun(
                useCase,
                folder,
                useCase.events().read(folder).stream().filter(part).toList(),
                Double.POSITIVE_INFINITY,
                shared.stage);
        RunningPipeline pipeline = run.start(true);
        assertThat(pipeline.await(Await.LIMIT.toMillis())).isTrue();
        assertThat(pipeline.summary().deadLetters()).isZero();
        assertThat(pipeline.summary().lateRows()).isZero();
        List<String> report = run.report();
        assertDashboardAnswers(name);
        return report;
    }

    /** Each query of the demo's dashboards runs, and has the shape that its panel needs. */
    private static void assertDashboardAnswers(String demo) throws Exception {
        JsonNode dashboards = ask(request("/api/dashboards")).path("dashboards");
        JsonNode dashboard = dashboards.path(0);
        assertThat(dashboard.path("name").asText()).isEqualTo(demo);
        assertThat(dashboard.path("home").asBoolean()).as(dashboard.toString()).isTrue();
        assertThat(ask(request("/api/project")).path("edges")).isNotEmpty();
        for (JsonNode each : dashboards) {
            assertPanelsAnswer(each);
        }
    }

    private static void assertPanelsAnswer(JsonNode dashboard) throws Exception {
        assertThat(dashboard.path("panels")).as(dashboard.toString()).isNotEmpty();
        Map<String, Object> parameters = new HashMap<>();
        parameters.put("from", Map.of("type", "timestamp", "value", "2000-01-01"));
        parameters.put("to", Map.of("type", "timestamp", "value", "2100-01-01"));
        for (JsonNode variable : dashboard.path("variables")) {
            String type = variable.path("type").asText().equals("number") ? "numeric" : "text";
            JsonNode value = variable.hasNonNull("default") ? variable.get("default") : NullNode.getInstance();
            parameters.put(variable.path("name").asText(), Map.of("type", type, "value", value));
        }
        for (JsonNode panel : dashboard.path("panels")) {
            byte[] query = ExactJson.bytes(Map.of("sql", panel.path("sql"), "parameters", parameters));
            JsonNode answer = ask(request("/api/sql").POST(HttpRequest.BodyPublishers.ofByteArray(query)));
            assertThat(answer.path("columns").size() == 1)
                    .as("%s has one column", panel.path("title"))
                    .isEqualTo(panel.path("type").asText().equals("number"));
        }
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(shared.stage.serving().url() + path));
    }

    private static JsonNode ask(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> answer = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return ExactJson.MAPPER.readTree(answer.body());
    }

    private List<String> rows(String table, String... columns) {
        return run.rows(table).stream()
                .map(row -> Stream.of(columns)
                        .map(column -> row.get(column).asText())
                        .collect(Collectors.joining(" ")))
                .toList();
    }
}
