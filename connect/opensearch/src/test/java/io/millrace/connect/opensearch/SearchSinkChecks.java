package io.millrace.connect.opensearch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.connect.testkit.KeyedSinkContract;
import io.millrace.connect.testkit.KillContract;
import io.millrace.connect.testkit.SqlRun;
import io.millrace.connect.testkit.StallingProxy;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.engine.NativePipeline;
import io.millrace.testkit.Await;
import io.millrace.testkit.ManualExample;
import io.millrace.testkit.SearchEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tables are written to a real search engine; what holds for all of them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("programs")
abstract class SearchSinkChecks extends KeyedSinkContract implements KillContract {
    static final ObjectMapper JSON = new ObjectMapper();
    private static final int ROWS = 4_000;

    private final String product;
    private final String connector;
    private SearchEngine server; // from the start of the first test on

    @TempDir
    private Path folder;

    SearchSinkChecks(String product, String connector) {
        this.product = product;
        this.connector = connector;
    }

    abstract SearchEngine startServer() throws Exception;

    @BeforeAll
    void start() throws Exception {
        server = startServer();
    }

    @AfterAll
    void stop() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    /** Numbers in order. */
    static String numbers(int rows, int perSecond) {
        return "CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence',"
                + " 'fields.n.start' = '1', 'fields.n.end' = '" + rows + "', 'rows-per-second' = '" + perSecond
                + "');\n";
    }

    final String with(String index, String... options) {
        String more = options.length == 0 ? "" : ", " + String.join(", ", options);
        return " WITH ('connector' = '" + connector + "', 'hosts' = '" + server.url() + "', 'index' = '" + index + "'"
                + more + ");\n";
    }

    final void put(String document, String fields) throws Exception {
        server.ask("PUT", document, fields);
    }

    private JsonNode get(String path) throws Exception {
        return JSON.readTree(server.ask("GET", path, ""));
    }

    final JsonNode document(String index, String id) throws Exception {
        return get("/" + index + "/_doc/" + id).path("_source");
    }

    private long count(String index) throws Exception {
        server.ask("POST", "/" + index + "/_refresh", "");
        return get("/" + index + "/_count").path("count").asLong();
    }

    @Test
    void theExampleOfTheManualRuns() throws Exception {
        ManualExample example = ManualExample.read("docs/reference/connectors/opensearch.md")
                .inPostgres()
                .replace("https://search.example.com:9200", server.url());

        SqlRun.toEnd(ManualExample.PAID_ORDERS + example.text());

        assertThat(count("orders")).isEqualTo(2);
        assertThat(document("orders", "1"))
                .isEqualTo(JSON.readTree("{\"id\": 1, \"country\": \"NO\", \"amount\": 19.90}"));
    }

    @Test
    void documentsFollowTheirRows() throws Exception {
        server.ask("PUT", "/counts/_doc/0", "{\"k\": 0, \"n\": 7, \"note\": \"by hand\"}");
        SqlRun run = SqlRun.toEnd(
                numbers(3999, 1_000_000)
                        + "CREATE TABLE counts (k INT, n BIGINT, PRIMARY KEY (k) NOT ENFORCED)" + with("counts")
                        // Each group has a row until its second number comes. One has no second number.
                        + "INSERT INTO counts SELECT MOD(n, 2000), COUNT(*) FROM numbers GROUP BY MOD(n, 2000) HAVING COUNT(*) < 2;");
        assertThat(run.letters()).isEmpty();
        assertThat(count("counts")).isEqualTo(1);
        assertThat(document("counts", "0")).hasToString("{\"k\":0,\"n\":1,\"note\":\"by hand\"}");
    }

    @Test
    void valuesAreWhatAnIndexTakesThemFor() throws Exception {
        server.ask("PUT", "/kinds/_doc/1$a", "{\"address\": {\"city\": \"Bergen\"}}");
        SqlRun run = SqlRun.toEnd(numbers(1, 1000)
                + "CREATE TABLE kinds (id INT, part STRING, `day` DATE, `at` TIMESTAMP(3), moment TIMESTAMP_LTZ(3),"
                + " price DECIMAL(10, 2), address ROW<city STRING, zip INT>, tags ARRAY<STRING>,"
                + " ok BOOLEAN, PRIMARY KEY (id, part) NOT ENFORCED)"
                + with("kinds", "'document-id.key-delimiter' = '$'")
                + "INSERT INTO kinds SELECT n, 'a', DATE '2024-02-29', TIMESTAMP '2024-02-29 09:30:00.5',"
                + " TO_TIMESTAMP_LTZ(0, 3), 12.00, ROW('Oslo', 7), ARRAY['x', 'y'], TRUE FROM numbers GROUP BY n;");
        assertThat(run.letters()).isEmpty();
        assertThat(document("kinds", "1$a")).isEqualTo(JSON.readTree("""
                {"id": 1, "part": "a", "day": "2024-02-29", "at": "2024-02-29T09:30:00.5",
                 "moment": "1970-01-01T00:00:00Z", "price": 12.00, "address": {"city": "Oslo", "zip": 7},
                 "tags": ["x", "y"], "ok": true}"""));
        JsonNode types = get("/kinds/_mapping").path("kinds").path("mappings").path("properties");
        assertThat(types.path("day").path("type").asText()).isEqualTo("date");
        assertThat(types.path("at").path("type").asText()).isEqualTo("date");
        assertThat(types.path("price").path("type").asText()).isEqualTo("float");
        assertThat(types.path("moment").path("type").asText()).isEqualTo("date");
    }

    @Test
    void whatTheServerRefusesIsPutAsideAndTheOthersGoIn() throws Exception {
        server.ask("PUT", "/strict", "{\"mappings\": {\"properties\": {\"t\": {\"type\": \"integer\"}}}}");
        SqlRun run = SqlRun.toEnd(numbers(3000, 1_000_000)
                + "CREATE TABLE strict (n INT, t STRING, PRIMARY KEY (n) NOT ENFORCED)" + with("strict")
                + "INSERT INTO strict SELECT n, CASE WHEN n = 1500 THEN 'many' ELSE '7' END FROM numbers GROUP BY n;");
        assertThat(count("strict")).isEqualTo(2999);
        assertThat(run.letters()).hasSize(1);
        DeadLetter letter = run.letters().get(0);
        assertThat(letter.origin()).isEqualTo("strict");
        assertThat(new String(letter.bytes(), StandardCharsets.UTF_8)).isEqualTo("{\"n\":1500,\"t\":\"many\"}");
        assertThat(letter.reason())
                .startsWith(product + " refuses the row: ")
                .contains("failed to parse field [t] of type [integer]")
                .endsWith("For input string: \"many\"");
    }

    @Test
    void namesThatAreNoneArePutAside() throws Exception {
        SqlRun run = SqlRun.toEnd(numbers(3, 1000)
                + "CREATE TABLE named (country STRING, id STRING, PRIMARY KEY (id) NOT ENFORCED)" + with("in-{country}")
                + "INSERT INTO named SELECT CASE n WHEN 1 THEN 'NO' ELSE 'no' END,"
                + " CASE n WHEN 2 THEN REPEAT('x', 513) ELSE CAST(n AS STRING) END FROM numbers;");
        assertThat(run.letters())
                .extracting(DeadLetter::reason)
                .satisfiesExactlyInAnyOrder(
                        reason -> assertThat(reason).contains("Invalid index name [in-NO], must be lowercase"),
                        reason -> assertThat(reason).contains("its key has 513 bytes"));
        assertThat(count("in-no")).isEqualTo(1);
    }

    @Test
    void aRowThatMovesToAnotherIndexLeavesTheOldOne() throws Exception {
        SqlRun.toEnd(numbers(2000, 10_000)
                + "CREATE TABLE moving (k INT, at_day DATE, PRIMARY KEY (k) NOT ENFORCED)"
                + with("moving-{at_day|yyyy-MM}")
                + "INSERT INTO moving SELECT k, MAX(at_day) FROM (SELECT MOD(n, 10) AS k,"
                + " CASE WHEN n < 1000 THEN DATE '2024-01-31' ELSE DATE '2024-02-01' END AS at_day FROM numbers)"
                + " GROUP BY k;");
        assertThat(count("moving-2024-02")).isEqualTo(10);
        assertThat(count("moving-2024-01")).isZero();
    }

    /** Without a key: what came twice would be there twice. The index takes nothing for a while, as when the disk is full. */
    @Test
    void everyRowIsThereOnceThoughTheIndexIsBlockedAndThePipelineStartsAnew() throws Exception {
        SqlRun run = new SqlRun(numbers(ROWS, ROWS) + "CREATE TABLE once (n INT)"
                + with("once", "'sink.bulk-flush.max-actions' = '100'") + "INSERT INTO once SELECT n FROM numbers;");
        server.ask("PUT", "/once", "{\"settings\": {\"index.blocks.write\": true}}");
        try (NativePipeline pipeline = run.start(folder)) {
            Await.until("the index has refused rows", () -> run.isSinkWaiting() || pipeline.await(1));
            assertThat(count("once")).isZero();
            assertThat(pipeline.state()).isNotEqualTo(NativePipeline.State.FAILED);
            server.ask("PUT", "/once/_settings", "{\"index.blocks.write\": false}");
            Await.until("some rows are there", () -> count("once") > 0);
        }
        try (NativePipeline pipeline = run.start(folder)) {
            pipeline.await();
        }
        assertThat(run.letters()).isEmpty();
        assertThat(count("once")).isEqualTo(ROWS);
        JsonNode distinct = JSON.readTree(server.ask(
                "GET",
                "/once/_search?size=0",
                "{\"aggs\": {\"n\": {\"cardinality\": {\"field\": \"n\", \"precision_threshold\": 40000}}}}"));
        assertThat(distinct.path("aggregations").path("n").path("value").asInt())
                .isBetween(ROWS - ROWS / 100, ROWS + ROWS / 100);
    }

    @Test
    void mistakesAreTold() {
        String insert = "INSERT INTO told SELECT n FROM numbers;";
        assertThatThrownBy(() -> SqlRun.toEnd(numbers(1, 1) + "CREATE TABLE told (n INT)"
                        + with("told")
                                .replace(server.url(), "http://127.0.0.1:1;http://127.0.0.1:2")
                                .replace(");\n", ", 'connection.max-retry-timeout' = '1 s');\n")
                        + insert))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining(product + " at 127.0.0.1:1 has not answered for 1 s: no connection");
        assertThatThrownBy(() -> SqlRun.toEnd(numbers(1, 1) + "CREATE TABLE told (n INT)" + with("told-{m}") + insert))
                .hasMessageContaining("'index' names a column that the table does not have: m");
    }

    @Override
    protected String connector() {
        return connector;
    }

    @Override
    protected List<String> storedRows(Map<String, String> options) throws Exception {
        return documents(options.get("index").replace("{v}", "*")).stream()
                .filter(document -> document.has("a"))
                .map(document -> text(document))
                .toList();
    }

    private List<JsonNode> documents(String index) throws Exception {
        server.ask("POST", "/" + index + "/_refresh", "");
        return get("/" + index + "/_search?size=10000").findValues("_source");
    }

    @Override
    protected Map<String, String> through(StallingProxy proxy) {
        return Map.of("hosts", proxy.before(server.url()), "socket.timeout", "5 s");
    }

    @Override
    public Log createLog(Path temporary) {
        return new Log(
                optionsOf("log"),
                true,
                () -> documents("log").stream().map(JsonNode::toString).toList());
    }

    @Override
    protected Map<String, String> create(String name) throws Exception {
        put("/" + name, "{\"mappings\": {\"properties\": {\"v\": {\"type\": \"long\"}}}}");
        return optionsOf(name);
    }

    private Map<String, String> optionsOf(String index) {
        return Map.of("connector", connector, "hosts", server.url(), "index", index);
    }

    @Override
    protected Map<String, String> escaping() {
        return Map.of("document-id.key-escape", "true");
    }

    @Override
    protected String refusedValue() {
        return "\"cancelled\"";
    }

    /** An index that a write creates cannot be searched at once. */
    @Override
    protected void loseRows(String name) throws Exception {
        server.ask("DELETE", "/" + name, "");
        create(name);
    }

    @Test
    void aKeyHasOneDocumentAfterARollover() throws Exception {
        put("/offers-000001", "{\"aliases\": {\"offers\": {\"is_write_index\": true}}}");
        try (NativePipeline pipeline = start(copyTo(optionsOf("offers")))) {
            send("k", "1", "1");
            send("k", "2", "1");
            awaitRows(pipeline, optionsOf("offers"), "k 1 1", "k 2 1");
            server.ask("POST", "/offers/_rollover", "");
            send("k", "1", "2");
            awaitRows(pipeline, optionsOf("offers"), "k 1 2", "k 2 1");
        }
    }

    @Test
    void anInsertMovesItsKeyToAnotherIndexAlsoAfterARestart() throws Exception {
        put("/jobs-1", "{}");
        put("/jobs-2", "{}");
        SqlRun run = copyTo(optionsOf("jobs-{v}"));
        for (String value : List.of("1", "2")) {
            try (NativePipeline pipeline = start(run)) {
                send("k", "1", value);
                awaitRows(pipeline, optionsOf("jobs-*"), "k 1 " + value);
            }
        }
    }

    @Test
    void dynamicIndexesAreReadBackWithoutTheDocumentsOfOthers() throws Exception {
        put("/tier-first", "{\"aliases\": {\"tier-1\": {}}}");
        put("/tier-archive/_doc/1", "{\"v\": \"1\"}");
        checkReadBack(optionsOf("tier-{v}"));
    }

    @Test
    void aMappingThatRefusesEveryRowStopsThePipelineAndCostsNoRow() throws Exception {
        Map<String, String> options = create("numeric");
        SqlRun run = copyTo(options);
        for (int key = 0; key <= 100; key++) {
            send("k", "" + key, "\"text\"");
        }
        try (NativePipeline pipeline = start(run)) {
            Await.until("the pipeline stops", () -> pipeline.failure() != null);
            assertThat(pipeline.failure())
                    .hasMessageContaining("all 101 rows")
                    .hasMessageContaining("failed to parse field [v]");
        }
        server.ask("DELETE", "/numeric", "");
        try (NativePipeline pipeline = start(run)) {
            awaitRows(
                    pipeline,
                    options,
                    IntStream.rangeClosed(0, 100)
                            .mapToObj(key -> "k " + key + " text")
                            .toArray(String[]::new));
        }
    }
}
