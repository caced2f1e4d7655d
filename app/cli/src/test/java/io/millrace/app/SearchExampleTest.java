package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.Await;
import io.millrace.testkit.OpenSearchServer;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.SearchEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The example {@code examples/search}: what changes in a real PostgreSQL arrives in a real OpenSearch. */
@Tag("programs")
@Tag("extended")
@Tag("cluster")
class SearchExampleTest {
    private static final Path EXAMPLE = Path.of("../..", "examples", "search");

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "deployed: {0}")
    @ValueSource(booleans = {false, true})
    void changesOfTheDatabaseArriveInTheIndex(boolean isDeployed) throws Exception {
        Path project = Files.createDirectory(folder.resolve("search"));
        FlinkDialect.exempt(folder);
        Files.copy(EXAMPLE.resolve("orders.sql"), project.resolve("orders.sql"));
        try (SearchEngine search = OpenSearchServer.start();
                PostgresServer postgres = PostgresServer.start("wal_level=logical");
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                FlinkProcesses flink = isDeployed ? FlinkProcesses.start(folder.resolve("state")) : null) {
            postgres.execute(Files.readString(EXAMPLE.resolve("database").resolve("orders.sql")));
            try (CommandProcess up = CommandProcess.start(
                    folder,
                    "up",
                    "search",
                    "--port",
                    "0",
                    "--broker",
                    broker.bootstrapServers(),
                    "-D",
                    "DB_HOST=127.0.0.1",
                    "-D",
                    "DB_PORT=" + postgres.port(),
                    "-D",
                    "SEARCH=" + search.url())) {
                await(search, 2, "{'customer':'Bjarne','product':'Chair','amount':120.00,'status':'paid','clicks':0}");
                if (flink != null) {
                    assertThat(CommandRun.succeed(
                                    "deploy",
                                    project.toString(),
                                    "--to=" + flink.place(),
                                    "-DDB_HOST=127.0.0.1",
                                    "-DDB_PORT=" + postgres.port(),
                                    "-DSEARCH=" + search.url()))
                            .contains("has kept its state");
                }

                String click =
                        "{\"customer\": \"Aino\", \"product\": \"Table\", \"clicked_at\": \"2024-05-02 07:58:00\"}";
                CommandRun sent = CommandRun.of("send", "clicks", click, "--broker", broker.bootstrapServers());
                assertThat(sent.exitCode()).as(sent.err()).isZero();
                postgres.execute("UPDATE orders SET status = 'sent' WHERE id = 1; DELETE FROM orders WHERE id = 2;"
                        + " INSERT INTO orders VALUES (4, 'Bjarne', 'Lamp', 49.90, 'open', '2024-05-03 12:00:00')");
                await(search, 4, "{'customer':'Bjarne','product':'Lamp','amount':49.90,'status':'open','clicks':0}");
                await(search, 1, "{'customer':'Aino','product':'Lamp','amount':49.90,'status':'sent','clicks':0}");
                await(search, 3, "{'customer':'Aino','product':'Table','amount':310.00,'status':'open','clicks':1}");
                await(search, 2, "{}");
                assertThat(document(search, 3).path("last_click").asText()).isEqualTo("2024-05-02T07:58:00");
                assertThat(up.err()).doesNotContain("failed");
                assertEveryPanelShowsSomething(search);
            }
        }
    }

    /** Asks the index for each aggregation of the saved dashboard. */
    private static void assertEveryPanelShowsSomething(SearchEngine search) throws Exception {
        ObjectMapper json = new ObjectMapper();
        Map<String, JsonNode> saved = new HashMap<>();
        for (String line : Files.readAllLines(EXAMPLE.resolve("dashboard.ndjson"))) {
            JsonNode object = json.readTree(line);
            saved.put(object.get("id").asText(), object);
        }
        search.ask("POST", "/_refresh", "");
        assertThat(saved.get("millrace-shop").get("references")).hasSize(4).allSatisfy(reference -> {
            JsonNode panel = saved.get(reference.get("id").asText());
            String index = saved.get(panel.at("/references/0/id").asText())
                    .at("/attributes/title")
                    .asText();
            for (JsonNode wanted :
                    json.readTree(panel.at("/attributes/visState").asText()).get("aggs")) {
                ObjectNode query = json.createObjectNode();
                ObjectNode aggregation =
                        query.withObject("/aggs/shown/" + wanted.get("type").asText());
                aggregation.set("field", wanted.at("/params/field"));
                if (wanted.get("params").has("interval")) {
                    aggregation.put(
                            "calendar_interval",
                            "1" + wanted.at("/params/interval").asText());
                }
                JsonNode shown = json.readTree(search.ask("POST", "/" + index + "/_search", query.toString()))
                        .at("/aggregations/shown");
                assertThat(shown.path("value").asDouble()
                                + shown.path("buckets").size())
                        .as("%s", wanted)
                        .isPositive();
            }
        });
    }

    private static void await(SearchEngine search, int order, String expected) throws Exception {
        JsonNode fields = new ObjectMapper().readTree(expected.replace('\'', '"'));
        Await.until("order " + order + " is " + expected, () -> {
            JsonNode found = document(search, order);
            boolean isThere = !found.isMissingNode();
            return isThere == !fields.isEmpty()
                    && fields.properties().stream()
                            .allMatch(field -> field.getValue().equals(found.get(field.getKey())));
        });
    }

    private static JsonNode document(SearchEngine search, int order) throws Exception {
        return new ObjectMapper()
                .readTree(search.ask("GET", "/orders/_doc/" + order, ""))
                .path("_source");
    }
}
