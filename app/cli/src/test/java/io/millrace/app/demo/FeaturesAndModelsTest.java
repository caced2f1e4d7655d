package io.millrace.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.Millrace;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines that run, seen as a service sees them: events in and features out over HTTP. */
@Tag("slow")
class FeaturesAndModelsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int CUSTOMERS = 12;
    private static SharedStage shared;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        shared = new SharedStage();
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    /** With the SQL of docs/guides/features.md. Online, each event is an epoch; in training, the whole history is one. */
    @Test
    void onlineAndTrainingValuesAgreeForEveryKeyAndTime() throws Exception {
        List<String> sql = Pattern.compile("(?s)```sql\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/guides/features.md")))
                .results()
                .map(block -> "SET 'table.sql-dialect' = 'postgres';\n" + block.group(1))
                .toList();
        List<String> labels = new ArrayList<>();
        List<String> online = new ArrayList<>();
        Random random = new Random(1);
        LocalDateTime time = LocalDateTime.of(2024, 5, 1, 0, 0, 1);
        try (RunningPipeline pipeline = serve("purchases", sql.get(0) + sql.get(1))) {
            for (int step = 0; step < 40; step++) {
                purchase(random.nextInt(CUSTOMERS), random.nextInt(10_000), time);
                LocalDateTime next = time.plusMinutes(1 + random.nextInt(240));
                JsonNode results = features("customer_features");
                for (int customer = 0; customer < CUSTOMERS; customer++) {
                    JsonNode values = results.get(customer).at("/customer_features/values");
                    for (LocalDateTime at : List.of(time, next.minus(Duration.ofMillis(1)))) {
                        labels.add(customer + "," + Event.text(at) + ",false");
                        online.add(customer + " " + at + " " + values.get("purchases") + " " + values.get("spent"));
                    }
                }
                time = next;
            }
            assertThat(pipeline.summary().lateRows()).isZero();
        }
        Collections.shuffle(labels, random);
        Files.write(folder.resolve("labels.csv"), labels);
        try (Millrace history = Millrace.start(
                Map.of("BROKER", shared.stage.broker(), "DATA", folder.toString(), "END", "latest-offset"))) {
            history.execute(sql.get(0) + sql.get(2));
            Stream<String> training = history.query("SELECT * FROM training_rows").stream()
                    .map(row -> row.get("customer") + " " + row.get("labelled_at") + " " + row.get("purchases") + " "
                            + row.get("spent"));
            assertThat(training.sorted().toList())
                    .isEqualTo(online.stream().sorted().toList());
        }
        assertThat(online).anyMatch(row -> row.endsWith("null null")).anyMatch(row -> row.contains(" 3 "));
    }

    @Test
    void aReplacedModelTakesOverWhileThePipelineRuns() throws Exception {
        train(true);
        try (RunningPipeline pipeline = serve("visits", """
                CREATE TABLE visits (customer INT NOT NULL, x INT) WITH ('connector' = 'kafka', 'topic' = 'visits', 'format' = 'json',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
                CREATE MODEL m INPUT (x DOUBLE) OUTPUT (odds ARRAY<FLOAT>, model_version STRING)
                  WITH ('provider' = 'onnx', 'path' = '${DATA}/m.onnx', 'reload-interval' = '10 ms');
                CREATE TABLE risks AS SELECT customer, LAST_VALUE(odds[1] > 0.5) AS risky, COUNT(DISTINCT model_version) AS versions
                  FROM ML_PREDICT(TABLE visits, MODEL m, DESCRIPTOR(x)) GROUP BY customer;
                """)) {
            visitUntil("{\"customer\":0,\"risky\":true,\"versions\":1}");
            train(false);
            visitUntil("{\"customer\":0,\"risky\":false,\"versions\":2}");
            assertThat(pipeline.summary().deadLetters()).isZero();
        }
    }

    private void train(boolean isOneRisky) throws IOException {
        FraudTraining.train(
                List.of(Map.of("x", 1, "fraud", isOneRisky), Map.of("x", -1, "fraud", !isOneRisky)),
                List.of("x"),
                folder.resolve("new"));
        Files.move(folder.resolve("new"), folder.resolve("m.onnx"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void visitUntil(String row) throws Exception {
        Await.until(row, () -> {
            post("topics/visits", Map.of("customer", 0, "x", 1));
            return features("risks").at("/0/risks/values").toString().equals(row);
        });
    }

    /** Returns when the table has it. Somebody else's purchase moves the watermark. */
    private static void purchase(int customer, int cents, LocalDateTime time) throws Exception {
        post(
                "topics/purchases",
                List.of(
                        Map.of("customer", customer, "cents", cents, "bought_at", Event.text(time)),
                        Map.of("customer", -1, "cents", 1, "bought_at", Event.text(time.plusSeconds(1)))));
        Await.until(
                "the purchase of " + time,
                () -> features("customer_features")
                        .get(customer)
                        .at("/customer_features/values/bought_at")
                        .asText()
                        .equals(time.toString()));
    }

    private RunningPipeline serve(String topic, String sql) {
        UseCaseRun.Stage stage = shared.stage;
        try (Topics topics = new Topics(stage.broker(), Await.LIMIT)) {
            topics.create(TopicSpec.of(topic).withPartitions(1));
        }
        PlannedScript planned = stage.runtime()
                .plan(Script.read(
                        List.of(new SqlFile(topic, sql)), Map.of("BROKER", stage.broker(), "DATA", folder.toString())));
        stage.serving().serve(planned);
        assertThat(stage.serving().awaitCurrent(Await.LIMIT)).isTrue();
        return stage.runtime().start(topic, planned, stage.workers());
    }

    private static JsonNode features(String table) throws Exception {
        return post(
                        "features",
                        Map.of(
                                "tables",
                                List.of(table),
                                "keys",
                                IntStream.range(0, CUSTOMERS)
                                        .mapToObj(customer -> Map.of("customer", customer))
                                        .toList()))
                .get("results");
    }

    private static JsonNode post(String path, Object body) throws Exception {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create(shared.stage.serving().url()).resolve("/api/" + path))
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }
}
