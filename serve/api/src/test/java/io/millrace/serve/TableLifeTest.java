package io.millrace.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a reader sees of a table while it is read, refilled, dropped by its topic, or larger than its memory. */
@Tag("slow")
class TableLifeTest {

    private static final TableDescriptor VOTES = TableDescriptor.keyed(
            "votes",
            List.of(new TableColumn("song", "STRING NOT NULL"), new TableColumn("votes", "BIGINT")),
            List.of("song"),
            "served.votes");
    private static final String TABLE = "/api/tables/votes";
    private static final ServeOptions OPTIONS =
            new ServeOptions(HttpAddress.onThisMachine(0), "unused", Map.of(), 4096, 1024, 8, 64, 100, 1 << 20, null);

    private final FakeLog log = new FakeLog();
    private volatile PipelineStatus pipeline = SamplePipeline.at(1000);
    private ServeServer server;
    private ApiClient api;

    @BeforeEach
    void start() {
        server = ServeServer.start(OPTIONS, log, () -> List.of(pipeline));
        api = new ApiClient(server.url());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aStreamTakesColumnsAndAFilter() throws Exception {
        vote("a", 5);
        vote("b", 1);
        server.tables().register(VOTES);
        current();
        try (ApiClient.Events changes = api.events(TABLE + "/changes?votes.gt=3&columns=votes")) {
            changes.next("ready");
            vote("b", 2);
            vote("b", 4);
            vote("a", 0);
            JsonNode entered = changes.next("change").json();
            assertThat(entered.get("op").asText()).isEqualTo("insert");
            assertThat(entered.get("row")).hasToString("{\"votes\":4}");
            JsonNode left = changes.next("change").json();
            assertThat(left.get("op").asText()).isEqualTo("delete");
            assertThat(left.at("/key/song").asText()).isEqualTo("a");
        }
    }

    @Test
    void rowsGoWhenTheirTopicHasDroppedThem() throws Exception {
        vote("a", 1);
        vote("b", 1);
        vote("a", 2);
        server.tables().register(VOTES);
        current();
        assertThat(votes()).isEqualTo(Map.of("a", 2, "b", 1));
        try (ApiClient.Events changes = api.events(TABLE + "/changes")) {
            changes.next("ready");
            log.dropBefore(VOTES.topic(), 2);
            current();
            assertThat(votes()).isEqualTo(Map.of("a", 2));
            JsonNode delete = changes.next("change").json();
            assertThat(delete.get("op").asText()).isEqualTo("delete");
            assertThat(delete.at("/key/song").asText()).isEqualTo("b");
        }
    }

    @Test
    void countsDoNotGoBackWhileAPipelineStartsAgain() throws Exception {
        vote("a", 50);
        vote("b", 7);
        server.tables().register(VOTES);
        pipeline = pipeline.with(PipelineStatus.State.STARTING, null);
        server.tables().holdOnly(Map.of(VOTES.topic(), "retail"));
        current();
        assertThat(state()).isEqualTo("catching-up");

        try (ApiClient.Events changes = api.events(TABLE + "/changes")) {
            changes.next("ready");
            vote("a", 1);
            pipeline = SamplePipeline.at(2000).catchingUp(true);
            vote("a", 49);
            vote("b", 7);
            vote("c", 1);
            current();

            assertThat(votes()).isEqualTo(Map.of("a", 50, "b", 7));
            String secondPage = TABLE + "?after="
                    + api.get(TABLE + "?limit=1").json().get("next").asText();
            assertThat(api.get(secondPage).status()).isEqualTo(200);

            vote("a", 51);
            pipeline = SamplePipeline.at(3000);
            server.tables().holdOnly(Map.of());
            Await.until("the new rows are shown", () -> state().equals("current"));
            assertThat(votes()).isEqualTo(Map.of("a", 51, "b", 7, "c", 1));
            assertThat(api.get(secondPage).json().toString()).contains("'votes' was rebuilt");
            assertThat(changes.next("change").json().at("/row/votes").asInt()).isEqualTo(51);
            assertThat(changes.next("change").json().at("/row/song").asText()).isEqualTo("c");
        }
    }

    @Test
    void aTableThatIsHeldForAClusterShowsNothingUntilItIsReleased() throws Exception {
        server.tables().holdOnly(Map.of(VOTES.topic(), "retail"));
        server.tables().register(VOTES);
        pipeline = SamplePipeline.at(3000);
        vote("a", 1);
        vote("a", 2);
        current();
        assertThat(state()).isEqualTo("catching-up");
        assertThat(votes()).isEmpty();

        server.tables().holdOnly(Map.of());
        Await.until("the rows are shown", () -> state().equals("current"));
        assertThat(votes()).isEqualTo(Map.of("a", 2));
    }

    @Test
    void aClientThatComesBackGetsWhatItMissed() throws Exception {
        vote("a", 1);
        server.tables().register(VOTES);
        current();
        String last;
        try (ApiClient.Events changes = api.events(TABLE + "/changes")) {
            changes.next("ready");
            vote("a", 2);
            last = changes.next("change").id();
        }
        vote("a", 3);
        log.append(VOTES.topic(), "{\"song\":\"a\"}", null);
        vote("b", 1);
        current();
        try (ApiClient.Events changes =
                api.events(api.request(TABLE + "/changes").header("Last-Event-ID", last))) {
            assertThat(changes.next().json().at("/row/votes").asInt()).isEqualTo(3);
            assertThat(changes.next().json().get("op").asText()).isEqualTo("delete");
            assertThat(changes.next().json().at("/row/song").asText()).isEqualTo("b");
            assertThat(changes.next().name()).isEqualTo("ready");
        }
        for (String foreign : List.of("17", "yesterday", "99999999999999999")) {
            try (ApiClient.Events changes =
                    api.events(api.request(TABLE + "/changes").header("Last-Event-ID", foreign))) {
                assertThat(changes.next().name()).as(foreign).isEqualTo("missed");
                assertThat(changes.next().name()).isEqualTo("ready");
            }
        }
    }

    @Test
    void aTableThatOutgrowsTheMemorySpillsAndSoDoesItsRefill() throws Exception {
        ServedTable table = server.tables().register(VOTES);
        IntStream.range(0, 30_000).forEach(i -> vote("song-" + i, i));
        current();
        Await.until("it fits", () -> table.counts().heapBytes() < 1 << 20);
        TableMoment before = table.moment();
        JsonNode memory = api.get("/api/memory").json();
        assertThat(memory.get("budgetBytes").asLong()).isEqualTo(1 << 20);
        assertThat(memory.at("/owners/0/name").asText()).isEqualTo("votes");
        assertThat(memory.at("/owners/0/diskBytes").asLong()).isPositive();
        assertThat(api.get("/metrics").body())
                .contains("millrace_memory_budget_bytes 1048576")
                .contains("millrace_memory_disk_bytes{kind=\"table\",name=\"votes\",part=\"rows\"}");
        assertThat(api.get(TABLE + "/song-7").body()).contains("\"votes\":7}");

        server.tables().holdOnly(Map.of(VOTES.topic(), "retail"));
        IntStream.range(0, 20_000).forEach(i -> vote("song-" + i % 10_000, i % 2 == 0 ? -i : i % 10_000));
        current();
        assertThat(table.sequence()).isEqualTo(before.sequence());
        server.tables().holdOnly(Map.of());
        Await.until("the refill is shown", () -> state().equals("current"));

        assertThat(table.sequence() - before.sequence()).as("keys that differ").isEqualTo(5_000);
        JsonNode lowest = api.get(TABLE + "?order=votes&limit=1").json();
        assertThat(lowest.get("total").asInt()).isEqualTo(30_000);
        assertThat(lowest.at("/rows/0").toString()).isEqualTo("{\"song\":\"song-9998\",\"votes\":-19998}");
        assertThat(before.get(List.of("song-9998")).json()).asString().endsWith(":9998}");
    }

    @Test
    void aDiskThatTakesNothingPausesTheTablesAndSaysSo(@TempDir Path folder) throws Exception {
        server.close();
        Path obstacle = Files.createFile(folder.resolve("0")); // where the process wants its directory
        server = ServeServer.start(OPTIONS.withTableFolder(folder), log, List::of);
        api = new ApiClient(server.url());
        server.tables().register(VOTES);
        current();
        IntStream.range(0, 20_000).forEach(i -> vote("la".repeat(50) + i, i));

        // The first pauses may end by themselves, since a segment shrinks when it is sealed.
        String problem = "cannot be written to disk";
        Await.until("it pauses", () -> state().equals("paused") && message().contains(problem));
        Await.until(
                "answers say so",
                () -> api.get(TABLE).json().at("/warnings/0").asText().contains(problem));
        Await.until("it is unhealthy", () -> api.get("/health").status() == 503);
        assertThat(api.get(TABLE).json().get("total").asInt()).isBetween(1, 19_999);

        Files.delete(obstacle);
        current();
        assertThat(state()).isEqualTo("current");
        assertThat(api.get(TABLE).json().get("total").asInt()).isEqualTo(20_000);
    }

    @Test
    void aHiddenKeyIsReplacedByAnOpaqueOne() throws Exception {
        List<TableColumn> columns = List.of(new TableColumn("$row", "INT"), new TableColumn("total", "BIGINT"));
        server.tables().register(TableDescriptor.keyed("sums", columns, List.of("$row"), "sums"));
        log.append("sums", "{\"$row\":0}", "{\"$row\":0,\"total\":1}");
        JsonNode answer = api.get("/api/tables/sums?wait=true").json();
        assertThat(answer.get("rows")).hasToString("[{\"total\":1}]");
        assertThat(api.get("/api/tables").body()).doesNotContain("$row");
        assertThat(api.get("/api/tables/sums/0").json().at("/error/hint").asText())
                .startsWith("Filter instead");
        try (ApiClient.Events changes = api.events("/api/tables/sums/changes")) {
            changes.next("ready");
            log.append("sums", "{\"$row\":0}", "{\"$row\":0,\"total\":2}");
            JsonNode change = changes.next("change").json();
            assertThat(change.at("/key/_key")).isEqualTo(answer.at("/keys/0"));
            assertThat(change.toString()).contains("{\"total\":2}").doesNotContain("$row");
        }
        server.tables()
                .setReadPoints((tables, includeAcknowledged) ->
                        new ReadPoint(server.tables().moment(tables), List.of("stale " + includeAcknowledged)));
        assertThat(api.get("/api/tables/sums?wait=true")
                        .json()
                        .at("/warnings/0")
                        .asText())
                .isEqualTo("stale true");
    }

    @Test
    void namesAndKeysMayHoldAnything() throws Exception {
        TableDescriptor odd = TableDescriptor.keyed(
                "<b>odd</b> 'table'; rm",
                List.of(
                        new TableColumn("a,b", "STRING NOT NULL"),
                        new TableColumn("limit", "STRING NOT NULL"),
                        new TableColumn("order", "BIGINT")),
                List.of("a,b", "limit"),
                "served.odd");
        log.append(
                odd.topic(),
                "{\"a,b\":\"x\\u001f1\",\"limit\":\"y\"}",
                "{\"a,b\":\"x\\u001f1\",\"limit\":\"y\",\"order\":1}");
        log.append(
                odd.topic(),
                "{\"a,b\":\"x\",\"limit\":\"1\\u001fy\"}",
                "{\"a,b\":\"x\",\"limit\":\"1\\u001fy\",\"order\":2}");
        server.tables().register(odd);
        current();
        String path = "/api/tables/%3Cb%3Eodd%3C%2Fb%3E%20%27table%27%3B%20rm";
        assertThat(api.get(path + "?order=-a,b").json().at("/rows/0/order").asInt())
                .isEqualTo(1);
        assertThat(api.get(path + "?limit.eq=y").json().get("matched").asInt()).isEqualTo(1);
        assertThat(api.get(path + "?order.gt=0&limit=1").json().get("matched").asInt())
                .isEqualTo(2);
    }

    private void vote(String song, int votes) {
        log.append(VOTES.topic(), "{\"song\":\"" + song + "\"}", "{\"song\":\"" + song + "\",\"votes\":" + votes + "}");
    }

    private void current() {
        assertThat(server.tables().awaitCurrent(Await.LIMIT)).isTrue();
    }

    private Map<String, Integer> votes() throws Exception {
        Map<String, Integer> votes = new TreeMap<>();
        api.get(TABLE)
                .json()
                .get("rows")
                .forEach(row ->
                        votes.put(row.get("song").asText(), row.get("votes").asInt()));
        return votes;
    }

    private JsonNode table() throws Exception {
        for (JsonNode table : api.get("/api/tables").json().get("tables")) {
            if (table.get("name").asText().equals("votes")) {
                return table;
            }
        }
        throw new AssertionError("The table is not listed.");
    }

    private String state() throws Exception {
        return table().get("state").asText();
    }

    private String message() throws Exception {
        return table().get("message").asText();
    }
}
