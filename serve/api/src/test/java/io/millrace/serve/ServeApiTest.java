package io.millrace.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.SqlQueries;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.project.DashboardFolder;
import io.millrace.serve.project.ProjectOutline;
import io.millrace.serve.project.ShownProject;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ServeApiTest {

    private static final String REVENUE = "/api/tables/revenue_per_country";

    private final FakeLog log = new FakeLog();
    private ServeServer server;
    private ApiClient api;

    @BeforeEach
    void start() {
        log.create("orders");
        startServer(100);
    }

    private void startServer(long heartbeatMillis) {
        ServeOptions options = new ServeOptions(
                new HttpAddress("127.0.0.1", 0, Set.of("tables.example.com"), null),
                "unused",
                Map.of(),
                4096,
                1024,
                8,
                64,
                heartbeatMillis,
                1 << 30,
                null);
        server = ServeServer.start(options, log, () -> List.of(SamplePipeline.at(1000)));
        api = new ApiClient(server.url());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void rowsAreFilteredOrderedAndLimited() throws Exception {
        fillRevenue();
        JsonNode all = api.get(REVENUE).json();
        assertThat(countries(all)).containsExactly("France", "Germany", "United Kingdom", "France");
        assertThat(all.get("total").asInt()).isEqualTo(4);

        JsonNode some =
                api.get(REVENUE + "?revenue.gt=99.5&order=-revenue&limit=1").json();
        assertThat(countries(some)).containsExactly("United Kingdom");
        assertThat(some.get("matched").asInt()).isEqualTo(3);
        assertThat(countries(api.get(REVENUE + "?country=Germany").json())).containsExactly("Germany");
        assertThat(countries(api.get(REVENUE + "?country.contains=king").json()))
                .containsExactly("United Kingdom");
        assertThat(countries(api.get(REVENUE + "?window_start.lt=2010-12-01T09:00&order=country")
                        .json()))
                .containsExactly("France");
        assertThat(countries(api.get(REVENUE + "?orders.null=true").json())).isEmpty();
    }

    @Test
    void timesAreComparedAsValues() throws Exception {
        String start = "2010-12-01T09:00:00";
        server.tables()
                .register(TableDescriptor.keyed(
                        "visits", List.of(new TableColumn("seen", "TIMESTAMP_LTZ(3)")), List.of("seen"), "visits"));
        String row = "{\"seen\":\"" + start + "Z\"}";
        log.append("visits", row, row);
        current();
        for (String same : List.of(start + ".000Z", "2010-12-01%2009:00%2B00", "2010-12-01T04:00:00-05:00")) {
            assertThat(api.get("/api/tables/visits/" + same).json().toString()).isEqualTo(row);
            for (String filter : List.of("seen=", "seen.gte=", "seen.in=")) {
                assertThat(api.get("/api/tables/visits?" + filter + same).json().get("rows"))
                        .hasSize(1);
            }
        }
        assertThat(api.get("/api/tables/visits?seen.gte=" + start + ".000000001Z")
                        .json()
                        .get("rows"))
                .isEmpty();
        assertThat(api.get("/api/tables/visits?seen.gte=yesterday").error()).isEqualTo("malformed_query");
        assertThat(api.get("/api/tables/visits/yesterday").error()).isEqualTo("malformed_query");
    }

    @Test
    void pagesReachEveryRowOnceWhileRowsArrive() throws Exception {
        server.tables().register(SampleTables.SUSPICIOUS);
        String row = "{\"invoice\":\"%d\",\"customer\":\"c.%d\",\"amount\":%s}";
        int total = 10_500;
        for (int i = 0; i < total; i++) {
            log.append(SampleTables.SUSPICIOUS.topic(), null, row.formatted(i, i % 7, i % 2 == 0 ? null : -(i % 5)));
        }
        current();
        String path = "/api/tables/suspicious_orders?limit=4000";
        for (String query : List.of(path, path + "&order=-amount,customer&customer.ne=new")) {
            List<String> invoices = new ArrayList<>();
            String after = "";
            do {
                JsonNode page = api.get(query + after).json();
                invoices.addAll(page.findValuesAsText("invoice"));
                after = page.has("next") ? "&after=" + page.get("next").asText() : "";
                log.append(SampleTables.SUSPICIOUS.topic(), null, "{\"invoice\":\"-1\",\"customer\":\"new\"}");
                current();
            } while (!after.isEmpty());
            assertThat(invoices.size()).isEqualTo(total);
            assertThat(Set.copyOf(invoices).size()).isEqualTo(total);
        }
        String download = "/api/tables/suspicious_orders?format=csv&limit=all";
        assertThat(api.get(download + "&customer.ne=new").body().lines().skip(1))
                .hasSize(total)
                .doesNotHaveDuplicates();
        assertThat(api.get(download + "&customer=c.3").body().lines().skip(1)).hasSize(total / 7);
        assertThat(api.get(download + "&order=amount").body()).contains("malformed_parameter", "ORDER BY");
        assertThat(api.get(download.replace("csv", "json")).body()).contains("only for CSV");
        String next = api.raw(api.request(path + "&format=csv"))
                .headers()
                .firstValue("Millrace-Next")
                .orElseThrow();
        assertThat(api.get(path + "&after=" + next).status()).isEqualTo(200);
        assertThat(api.get(path + "&order=amount&after=" + next).error()).isEqualTo("malformed_query");

        server.tables().find("suspicious_orders").orElseThrow().reload();
        current();
        var expired = api.get(path + "&after=" + next);
        assertThat(expired.status()).isEqualTo(400);
        assertThat(expired.json().toString()).contains("'suspicious_orders' was rebuilt", "Start again");
    }

    @Test
    void inTakesAListOfValues() throws Exception {
        fillRevenue();
        String odd = "Korea, \\\"South\\\"";
        String start = "2010-12-01 09:00:00";
        log.append(
                SampleTables.REVENUE.topic(),
                SampleTables.revenueKey(start, odd),
                SampleTables.revenueRow(start, odd, 1, "7.5"));
        current();
        assertThat(countries(api.get(REVENUE + "?country.in=Germany,%22Korea,+%22%22South%22%22%22,Atlantis")
                        .json()))
                .containsExactly("Germany", "Korea, \"South\"");
        assertThat(api.get(REVENUE + "?revenue.in=7.500,1.001")
                        .json()
                        .get("matched")
                        .asInt())
                .isEqualTo(1);
        assertThat(api.get(REVENUE + "?revenue.in=1,x").error()).isEqualTo("malformed_query");
        assertThat(api.get(REVENUE + "?country.in=a,%22b").error()).isEqualTo("malformed_query");
    }

    @Test
    void csvIsExactOrSafeToOpenInASpreadsheet() throws Exception {
        server.tables().register(SampleTables.SUSPICIOUS);
        for (String row : List.of(
                "{'invoice': '=1+1', 'customer': ' @SUM(A1)', 'amount': -12.50, 'reason': 'a;-b\\n+c'}",
                "{'invoice': '-7', 'customer': '', 'amount': null, 'reason': 'say \\'é\\', a-b'}")) {
            log.append(SampleTables.SUSPICIOUS.topic(), null, row.replace('\'', '"'));
        }
        current();
        String path = "/api/tables/suspicious_orders";
        assertThat(api.get(path + "?format=csv").body()).endsWith("\"=1+1\",\" @SUM(A1)\",-12.50,\"a;-b\n+c\"\r\n");
        assertThat(api.get(path + "?format=spreadsheet").body().split("\r\n", -1))
                .containsExactly(
                        "\uFEFF\"invoice\",\"customer\",\"amount\",\"reason\"",
                        "\"-7\",\"\",,\"say \"\"é\"\", a-b\"",
                        "\"'=1+1\",\"' @SUM(A1)\",-12.50,\"a;'-b\n'+c\"",
                        "");
        assertThat(api.get(path + "?$format=spreadsheet&limit=all").body().split("\r\n", -1))
                .containsExactlyInAnyOrder(
                        api.get(path + "?format=spreadsheet").body().split("\r\n", -1));
        var first = api.raw(api.request(path + "?limit=1").header("Accept", "text/csv"));
        assertThat(first.body().lines()).hasSize(2);
        assertThat(first.headers().firstValue("Millrace-Matched")).hasValue("2");
        assertThat(api.get(path + "?format=xlsx").error()).isEqualTo("malformed_parameter");
    }

    @Test
    void aDownloadThatBreaksOffCannotPassForComplete() throws Exception {
        server.answerSql(new FailingQueries());
        assertThat(download("HTTP/1.1", "10")).startsWith("HTTP/1.1 400").contains("division by zero");
        assertThat(download("HTTP/1.0", "10")).contains("requires HTTP/1.1");
        // More often than there are slots for downloads, so that a lost slot would show.
        for (int i = 0; i < 10; i++) {
            String response = download("HTTP/1.1", "20000");
            assertThat(response.substring(0, response.indexOf("\r\n\r\n")))
                    .startsWith("HTTP/1.1 200")
                    .contains("Transfer-Encoding: chunked");
            assertThat(response.substring(response.length() - 100).strip())
                    .as("no last chunk, and an open quote")
                    .endsWith("19999\r\n\"ERROR: This download is incomplete. division by zero");
        }
    }

    /** The raw response to a client that closes its connection after one request, as Python's urllib does. */
    private String download(String protocol, String sql) throws IOException {
        String body = "{\"sql\": \"" + sql + "\", \"limit\": \"all\"}";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.getOutputStream()
                    .write(("POST /api/sql?format=csv " + protocol + "\r\nHost: localhost\r\nConnection: close\r\n"
                                    + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Takes the text of a query as a number of rows, after which it fails. */
    private static final class FailingQueries implements SqlQueries {
        @Override
        public Answer answer(Query query, int limit) {
            throw new AssertionError("A download must not collect its rows.");
        }

        @Override
        public void stream(Query query, Receiver receiver) {
            receiver.start(List.of(new Column("n", "integer")), List.of());
            for (int i = 0; i < Integer.parseInt(query.sql()); i++) {
                receiver.row("[" + i + "]");
            }
            throw SqlQueries.failure(400, "data", "division by zero", "");
        }
    }

    @Test
    void withoutALoginPanelsAreSavedOnlyWhereThatIsAllowed(@TempDir Path project) throws Exception {
        String path = "/api/dashboards/sales/panels";
        String panel = "{\"title\": \"One\", \"sql\": \"SELECT 1\"}";
        DashboardFolder folder = new DashboardFolder(project);
        assertThat(api.post(path, panel).error()).isEqualTo("not_allowed");
        server.showProject(new ShownProject(folder, () -> ProjectOutline.EMPTY, ShownProject.Writers.OPERATORS));
        assertThat(api.post(path, panel).body()).contains("not_allowed", "--allow-ddl");
        server.showProject(
                new ShownProject(folder, () -> ProjectOutline.EMPTY, ShownProject.Writers.OPERATORS_AND_LOCAL_CLIENTS));
        assertThat(api.send(api.request(path)
                                .header("Sec-Fetch-Site", "cross-site")
                                .POST(HttpRequest.BodyPublishers.ofString(panel)))
                        .status())
                .isEqualTo(403);
        assertThat(api.post(path, "{\"title\": \"One\"}").body()).contains("bad_request", "\"The panel has no 'sql'");
        assertThat(project).isEmptyDirectory();
        assertThat(api.post(path, panel).status()).isEqualTo(200);
        assertThat(api.get("/api/dashboards").json().findValuesAsText("sql")).containsExactly("SELECT 1");
    }

    @Test
    void aRowIsFoundByItsKeyWhateverItHolds() throws Exception {
        server.tables().register(SampleTables.REVENUE);
        String odd = "Côte d'Ivoire, a/b %";
        log.append(
                SampleTables.REVENUE.topic(),
                " {\"country\": \"" + odd + "\",\n \"window_start\":\"t\"}",
                SampleTables.revenueRow("t", odd, 1, "5"));
        current();
        ApiClient.Answer found = api.get(REVENUE + "/t,C%C3%B4te%20d'Ivoire%2C%20a%2Fb%20%25");
        assertThat(found.status()).isEqualTo(200);
        assertThat(found.json().get("country").asText()).isEqualTo(odd);
        assertThat(api.get(REVENUE + "/t").error()).isEqualTo("malformed_key");
        assertThat(api.get(REVENUE + "/2010-12-01,Atlantis").error()).isEqualTo("unknown_key");
    }

    @Test
    void updatesReplaceAndNullsDelete() throws Exception {
        fillRevenue();
        String key = SampleTables.revenueKey("2010-12-01 09:00:00", "Germany");
        log.append(
                SampleTables.REVENUE.topic(), key, SampleTables.revenueRow("2010-12-01 09:00:00", "Germany", 3, "7"));
        current();
        assertThat(api.get(REVENUE + "/2010-12-01%2009:00:00,Germany")
                        .json()
                        .get("revenue")
                        .asInt())
                .isEqualTo(7);
        log.append(SampleTables.REVENUE.topic(), key, null);
        current();
        assertThat(api.get(REVENUE + "/2010-12-01%2009:00:00,Germany").status()).isEqualTo(404);
        assertThat(table("revenue_per_country").get("rows").asInt()).isEqualTo(3);
    }

    @Test
    void aRecordThatIsNoRowIsCountedAndTheOthersArrive() throws Exception {
        server.tables().register(SampleTables.REVENUE);
        log.append(SampleTables.REVENUE.topic(), null, "{}");
        log.append(SampleTables.REVENUE.topic(), "{\"country\":\"France\"}", "{}");
        log.append(SampleTables.REVENUE.topic(), SampleTables.revenueKey("t", "France"), "{\"country\":");
        fillRevenue();
        JsonNode table = table("revenue_per_country");
        assertThat(table.get("malformedRecords").asInt()).isEqualTo(3);
        assertThat(table.get("rows").asInt()).isEqualTo(4);
    }

    @Test
    void anAppendOnlyTableKeepsAllRowsAndAStreamStartsWithTheNewest() throws Exception {
        server.tables().register(SampleTables.SUSPICIOUS.retaining(3));
        for (int i = 0; i < 10; i++) {
            log.append(SampleTables.SUSPICIOUS.topic(), null, "{\"invoice\":\"" + i + "\"}");
        }
        current();
        JsonNode rows = api.get("/api/tables/suspicious_orders").json();
        assertThat(rows.at("/rows/0/invoice").asText()).isEqualTo("9");
        assertThat(rows.get("rows")).hasSize(10);
        try (ApiClient.Events events = api.events("/api/tables/suspicious_orders/changes?snapshot=true")) {
            for (int i = 7; i < 10; i++) {
                assertThat(events.next("snapshot").json().at("/row/invoice").asInt())
                        .isEqualTo(i);
            }
            assertThat(events.next("ready").json().at("/warnings/0").asText()).contains("newest 3 rows");
        }
        assertThat(table("suspicious_orders").get("changes").asInt()).isEqualTo(10);
        assertThat(api.get("/api/tables/suspicious_orders/9").error()).isEqualTo("no_primary_key");
    }

    @Test
    void aTableWhoseTopicComesLaterFillsThen() throws Exception {
        server.tables().register(SampleTables.REVENUE);
        assertThat(server.tables().awaitCurrent(Await.LIMIT)).isTrue();
        fillRevenue();
        assertThat(api.get(REVENUE).json().get("total").asInt()).isEqualTo(4);
    }

    @Test
    void changesFollowTheSnapshotWithoutGapOrRepeat() throws Exception {
        fillRevenue();
        try (ApiClient.Events events = api.events(REVENUE + "/changes?snapshot=true")) {
            for (int i = 0; i < 4; i++) {
                assertThat(events.next("snapshot").json().at("/key/country").asText())
                        .isNotEmpty();
            }
            assertThat(events.next("ready").json().get("snapshotRows").asInt()).isEqualTo(4);
            String key = SampleTables.revenueKey("2010-12-01 10:00:00", "Spain");
            log.append(
                    SampleTables.REVENUE.topic(), key, SampleTables.revenueRow("2010-12-01 10:00:00", "Spain", 1, "2"));
            log.append(
                    SampleTables.REVENUE.topic(), key, SampleTables.revenueRow("2010-12-01 10:00:00", "Spain", 2, "4"));
            log.append(SampleTables.REVENUE.topic(), key, null);
            JsonNode insert = events.next("change").json();
            assertThat(insert.get("op").asText()).isEqualTo("insert");
            assertThat(insert.at("/key/country").asText()).isEqualTo("Spain");
            assertThat(events.next("change").json().at("/row/orders").asInt()).isEqualTo(2);
            JsonNode delete = events.next("change").json();
            assertThat(delete.get("op").asText()).isEqualTo("delete");
            assertThat(delete.get("row").isNull()).isTrue();
            assertThat(events.next().name()).isEqualTo(":heartbeat");
        }
    }

    @Test
    void aClientThatReadsTooSlowlyIsToldAndDropped() throws Exception {
        server.tables().register(SampleTables.SUSPICIOUS);
        log.create(SampleTables.SUSPICIOUS.topic());
        current();
        try (ApiClient.Events events = api.events("/api/tables/suspicious_orders/changes")) {
            events.next("ready");
            String row = "{\"reason\":\"" + "x".repeat(200_000) + "\"}";
            for (int i = 0; i < 400; i++) {
                log.append(SampleTables.SUSPICIOUS.topic(), null, row);
            }
            current();
            assertThat(events.next("dropped").json().get("hint").asText()).contains("snapshot=true");
            assertThat(events.next()).isNull();
        }
    }

    @Test
    void eventsGoToTheLogByteForByteAndArriveInTheTable() throws Exception {
        assertThat(api.post("/api/topics/orders", "{ \"id\" :1.50, \"name\":\"ä\"}")
                        .json()
                        .get("positions"))
                .hasSize(1);
        assertThat(api.post("/api/topics/orders", "[{\"id\":2},\n {\"id\":3}]")
                        .json()
                        .get("count")
                        .asInt())
                .isEqualTo(2);
        JsonNode lines = api.post("/api/topics/orders?key=id", "{\"id\":4}\n{\"id\":\"5\"}\n")
                .json();
        assertThat(lines.at("/positions/1/offset").asInt()).isEqualTo(4);
        assertThat(log.records("orders").stream().map(record -> new String(record.value(), StandardCharsets.UTF_8)))
                .containsExactly(
                        "{ \"id\" :1.50, \"name\":\"ä\"}", "{\"id\":2}", "{\"id\":3}", "{\"id\":4}", "{\"id\":\"5\"}");
        assertThat(new String(log.records("orders").get(4).key(), StandardCharsets.UTF_8))
                .isEqualTo("{\"id\":\"5\"}");
    }

    @Test
    void aMalformedBodyIsRefusedWithItsPositionAndNothingIsWritten() throws Exception {
        ApiClient.Answer answer = api.post("/api/topics/orders", "{\"id\":1}\n{\"id\":2,}\n");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().at("/error/position/line").asInt()).isEqualTo(2);
        assertThat(answer.json().at("/error/position/column").asInt()).isBetween(8, 9);
        assertThat(answer.json().at("/error/position/event").asInt()).isEqualTo(1);
        for (String body : List.of("", "[]", "17", "[1]", "[{}", "{} x", "[{}] {}", "{\"id\":1")) {
            assertThat(api.post("/api/topics/orders", body).error()).as(body).isEqualTo("malformed_body");
        }
        assertThat(api.post("/api/topics/orders?key=no", "{\"id\":1}")
                        .json()
                        .at("/error/message")
                        .asText())
                .contains("no field 'no'");
        assertThat(log.records("orders")).isEmpty();
    }

    @Test
    void whatIsTooLargeIsRefused() throws Exception {
        String event = "{\"a\":\"" + "x".repeat(1100) + "\"}";
        assertThat(api.post("/api/topics/orders", event).error()).isEqualTo("event_too_large");
        ApiClient.Answer answer = api.post("/api/topics/orders", "{}\n".repeat(2000));
        assertThat(answer.status()).isEqualTo(413);
        assertThat(answer.error()).isEqualTo("body_too_large");
        assertThat(log.records("orders")).isEmpty();
    }

    @Test
    void unknownNamesGetTheNearestOne() throws Exception {
        fillRevenue();
        ApiClient.Answer table = api.get("/api/tables/revenue_per_contry");
        assertThat(table.status()).isEqualTo(404);
        assertThat(table.json().at("/error/hint").asText()).isEqualTo("Did you mean 'revenue_per_country'?");
        ApiClient.Answer topic = api.post("/api/topics/order", "{}");
        assertThat(topic.status()).isEqualTo(404);
        assertThat(topic.json().at("/error/hint").asText()).isEqualTo("Did you mean 'orders'?");
        ApiClient.Answer column = api.get(REVENUE + "?contry=France");
        assertThat(column.status()).isEqualTo(400);
        assertThat(column.json().at("/error/hint").asText()).isEqualTo("Did you mean 'country'?");
        assertThat(api.get(REVENUE + "?revenue.bigger=1")
                        .json()
                        .at("/error/message")
                        .asText())
                .contains("Unknown comparison '.bigger'");
        assertThat(api.get(REVENUE + "?revenue.gt=much").error()).isEqualTo("malformed_query");
        assertThat(api.get(REVENUE + "?limit=0").error()).isEqualTo("malformed_query");
        assertThat(api.get(REVENUE + "?order=-contry").error()).isEqualTo("malformed_query");
        assertThat(api.get("/api/nothing").error()).isEqualTo("unknown_path");
    }

    @Test
    void headAnswersWhatGetWould() throws Exception {
        fillRevenue();
        for (String path : List.of(
                "/", "/health", REVENUE, REVENUE + "/no,row", REVENUE + "?contry=x", "/api/tables/none", "/nothing")) {
            HttpResponse<String> get = api.raw(api.request(path).GET());
            HttpResponse<String> head = api.raw(api.request(path).method("HEAD", BodyPublishers.noBody()));
            assertThat(head.statusCode()).as(path).isEqualTo(get.statusCode());
            assertThat(head.headers().firstValue("Content-Type"))
                    .as(path)
                    .isEqualTo(get.headers().firstValue("Content-Type"));
            assertThat(head.body()).isEmpty();
        }
        for (String stream : List.of(REVENUE + "/changes", "/api/live")) {
            HttpResponse<String> head = api.raw(api.request(stream).method("HEAD", BodyPublishers.noBody()));
            assertThat(head.headers().firstValue("Content-Type")).hasValue("text/event-stream;charset=utf-8");
        }
    }

    @Test
    void anotherMethodIsToldThoseThatThereAre() throws Exception {
        HttpResponse<String> answer = api.raw(api.request("/api/tables").POST(BodyPublishers.ofString("{}")));
        assertThat(answer.statusCode()).isEqualTo(405);
        assertThat(answer.headers().firstValue("Allow")).hasValue("GET, HEAD");
        assertThat(answer.body()).contains("method_not_allowed");
        answer = api.raw(api.request("/api/topics/orders").GET());
        assertThat(answer.headers().firstValue("Allow")).hasValue("POST");
    }

    @Test
    void textInOtherEncodingsIsWrittenAsUtf8() throws Exception {
        String text = "{\"name\":\"Zoë 水 🚰\"}";
        String json = "application/json";
        assertThat(post("\uFEFF" + text, StandardCharsets.UTF_16LE, json)).isEqualTo(200);
        assertThat(post(text, StandardCharsets.UTF_16BE, json)).isEqualTo(200);
        assertThat(post("\uFEFF" + text, StandardCharsets.UTF_8, json)).isEqualTo(200);
        String latin = "{\"name\":\"Zoë\"}";
        assertThat(post(latin, StandardCharsets.ISO_8859_1, json + "; charset=\"iso-8859-1\""))
                .isEqualTo(200);
        assertThat(post(latin, StandardCharsets.ISO_8859_1, json)).isEqualTo(400);
        assertThat(post(latin, StandardCharsets.UTF_8, json + "; charset=klingon"))
                .isEqualTo(415);
        assertThat(log.records("orders").stream().map(record -> new String(record.value(), StandardCharsets.UTF_8)))
                .containsExactly(text, text, text, latin);
    }

    @Test
    void aFilterIsNotDroppedForAnUnknownEncoding() throws Exception {
        fillRevenue();
        for (String type : List.of("text/plain; charset=klingon", "text/plain; charset")) {
            var answer = api.raw(api.request(REVENUE + "?country=Germany").header("Content-Type", type));
            assertThat(answer.statusCode()).isEqualTo(415);
            assertThat(answer.body()).contains("unsupported_charset");
        }
    }

    private int post(String text, Charset charset, String type) throws Exception {
        return api.raw(api.request("/api/topics/orders")
                        .header("Content-Type", type)
                        .POST(BodyPublishers.ofByteArray(text.getBytes(charset))))
                .statusCode();
    }

    @Test
    void theLogBeingAwayIsNotTheClientsFault() throws Exception {
        log.away(true);
        ApiClient.Answer answer = api.post("/api/topics/orders", "{}");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.error()).isEqualTo("log_unavailable");
    }

    @Test
    void deadLettersShowReasonAndBytes() throws Exception {
        Map<String, String> headers = Map.of(
                "topic",
                "orders",
                "partition",
                "2",
                "offset",
                "17",
                "timestamp",
                "1600000000000",
                "reason",
                "Unexpected character at column 3",
                "pipeline",
                "retail");
        log.append("millrace.dead-letters", null, "{ü broken", 1L, headers);
        Await.until(
                "the dead letter arrives",
                () -> api.get("/api/dead-letters").json().get("total").asInt() == 1);
        JsonNode letter = api.get("/api/dead-letters?topic=orders").json().at("/deadLetters/0");
        assertThat(letter.get("reason").asText()).isEqualTo("Unexpected character at column 3");
        assertThat(letter.get("offset").asInt()).isEqualTo(17);
        assertThat(letter.get("preview").asText()).isEqualTo("{ü broken");
        assertThat(letter.get("bytes").asInt()).isEqualTo(10);
        assertThat(api.get("/api/dead-letters?pipeline=other").json().get("deadLetters"))
                .isEmpty();
        assertThat(api.get("/api/dead-letters?limit=x").error()).isEqualTo("malformed_parameter");
    }

    @Test
    void pipelinesAreSampled() throws Exception {
        Await.until(
                "a sample is taken",
                () -> !api.get("/api/pipelines").json().get("pipelines").isEmpty());
        JsonNode pipeline = api.get("/api/pipelines/retail").json();
        assertThat(pipeline.get("engine").asText()).isEqualTo("native");
        assertThat(pipeline.at("/nodes/0/kind").asText()).isEqualTo("source");
        assertThat(pipeline.get("history").isArray()).isTrue();
        assertThat(api.get("/api/pipelines/retial").json().at("/error/hint").asText())
                .contains("'retail'");
    }

    @Test
    void prometheusReadsTheSameNumbers() throws Exception {
        fillRevenue();
        Await.until("a sample is taken", () -> api.get("/metrics").body().contains("millrace_pipeline_rows_in_total"));
        String metrics = api.get("/metrics").body();
        assertThat(metrics)
                .contains("millrace_pipeline_restarts_total{pipeline=\"retail\"} 2.0")
                .contains("millrace_pipeline_committed_epoch{pipeline=\"retail\"} 48213.0")
                .contains("millrace_pipeline_snapshot_duration_seconds{pipeline=\"retail\"} 0.35")
                .contains("millrace_pipeline_snapshot_timestamp_seconds{pipeline=\"retail\"} ")
                .contains("millrace_pipeline_snapshot_bytes{pipeline=\"retail\"} ");
        PipelineStatus status = SamplePipeline.at(1000);
        long late =
                status.nodes().stream().mapToLong(PipelineStatus.Node::lateRows).sum();
        assertThat(metrics)
                .contains("millrace_table_rows{table=\"revenue_per_country\"} 4.0")
                .contains("millrace_pipeline_late_rows_total{pipeline=\"retail\"} " + (double) late)
                .contains("millrace_pipeline_latency_seconds{pipeline=\"retail\",quantile=\"0.5\"} ")
                .contains("# TYPE millrace_node_rows_in_total counter")
                .contains("millrace_source_lag_rows{pipeline=\"retail\"");
    }

    @Test
    void everyRouteIsDescribedAndEveryDescriptionHasARoute() throws Exception {
        JsonNode description = api.get("/api/openapi.json").json();
        assertThat(description.get("openapi").asText()).startsWith("3.1");
        Set<String> described = new TreeSet<>();
        description
                .get("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(
                                method -> described.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        Set<String> routes = new TreeSet<>(server.routes());
        routes.removeIf(route -> route.equals("GET /") || route.startsWith("GET /page/"));
        assertThat(described).isEqualTo(routes);
        assertThat(description.findValuesAsText("$ref"))
                .allSatisfy(reference -> assertThat(
                                description.at(reference.substring(1)).isObject())
                        .as(reference)
                        .isTrue());
    }

    @Test
    void otherSitesAreKeptOut() throws Exception {
        assertThat(api.send(api.request("/api/tables").header("Origin", "https://example.org"))
                        .error())
                .isEqualTo("foreign_origin");
        assertThat(api.send(api.request("/api/tables")
                                .header("Origin", server.url().replace("localhost", "127.0.0.1")))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void namesThatASiteOnTheWebCouldHaveAreNotOurs() throws Exception {
        assertThat(statusAs(server, "localhost:8080")).isEqualTo(200);
        assertThat(statusAs(server, "tables.example.com")).isEqualTo(200);
        assertThat(statusAs(server, "stats.internal")).isEqualTo(403);
        assertThat(statusAs(server, "192.0.2.7")).isEqualTo(403);
        ServeOptions everywhere = ServeOptions.of("unused").withAddress("0.0.0.0", 0);
        try (ServeServer open = ServeServer.start(everywhere, new FakeLog(), List::of)) {
            for (String ours :
                    List.of("192.0.2.7:80", "[2001:db8::7]:8080", "millrace", "stats.internal", "Pi.local")) {
                assertThat(statusAs(open, ours)).as(ours).isEqualTo(200);
            }
            for (String foreign : List.of("example.com", "example.com.", "127.0.0.1.example.com", "localhost.com:80")) {
                assertThat(statusAs(open, foreign)).as(foreign).isEqualTo(403);
            }
        }
    }

    /** Java's own client does not let a test choose the header. */
    private static int statusAs(ServeServer server, String host) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            String request = "GET /api/tables HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return Integer.parseInt(answer.split(" ")[1]);
        }
    }

    @Test
    void aTakenPortIsReplacedAndTold() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServeOptions options = ServeOptions.of("unused").withAddress("127.0.0.1", taken.getLocalPort());
            try (ServeServer other = ServeServer.start(options, new FakeLog(), List::of)) {
                assertThat(other.portMoved()).isTrue();
                assertThat(new ApiClient(other.url()).get("/health").status()).isEqualTo(200);
            }
        }
    }

    /** The test would hang if closing waited for the clients to leave, or for the next heartbeat. */
    @Test
    void closingEndsOpenStreamsAndIsSafeTwice() throws Exception {
        server.close();
        startServer(Duration.ofDays(1).toMillis());
        fillRevenue();
        try (ApiClient.Events events = api.events(REVENUE + "/changes");
                ApiClient.Events live = api.events("/api/live")) {
            events.next("ready");
            live.next("status");
            server.close();
            server.close();
            assertThatThrownBy(() -> events.next("no such event")).isInstanceOf(java.io.IOException.class);
            assertThatThrownBy(() -> live.next("no such event")).isInstanceOf(java.io.IOException.class);
        }
        assertThatThrownBy(() -> api.get("/health")).isInstanceOf(java.io.IOException.class);
    }

    @Test
    void oneNameIsOneTable() {
        server.tables().register(SampleTables.REVENUE);
        assertThat(server.tables().register(SampleTables.REVENUE).descriptor()).isEqualTo(SampleTables.REVENUE);
        TableDescriptor other = SampleTables.REVENUE.orderedBy("-revenue");
        assertThatThrownBy(() -> server.tables().register(other)).hasMessageContaining("Served already");
    }

    @Test
    void theLiveStreamSendsWhatMoves() throws Exception {
        fillRevenue();
        server.tables().register(SampleTables.SUSPICIOUS);
        try (ApiClient.Events live = api.events("/api/live?table=revenue_per_country&order=country&limit=2")) {
            assertThat(countries(live.next("table").json())).containsExactly("France", "France");
            log.append(SampleTables.SUSPICIOUS.topic(), null, "{\"invoice\":\"C1\",\"reason\":\"large\"}");
            JsonNode alerts = live.next("alerts").json();
            while (alerts.get("total").asInt() == 0) {
                alerts = live.next("alerts").json();
            }
            assertThat(alerts.at("/alerts/0/row/invoice").asText()).isEqualTo("C1");
        }
        assertThat(api.get("/api/live?table=none").error()).isEqualTo("unknown_table");
    }

    @Test
    void whatHasNotChangedIsNotSentAgain() throws Exception {
        fillRevenue();
        try (ApiClient.Events live = api.events("/api/live?$patches=true")) {
            ApiClient.Event first = live.next();
            assertThat(first.name()).isEqualTo("status");
            assertThat(first.data()).contains("columns");
            revenue("2010-12-01 09:00:00", "Spain", 1, "1");
            JsonNode patch = live.next("patch").json();
            while (patch.at("/tables/0/rows").asInt() != 5) {
                patch = live.next("patch").json();
            }
            assertThat(patch.toString()).doesNotContain("columns", "logAddress");
        }
        server.showProject(new ShownProject(null, LargeProject::outline, ShownProject.Writers.NOBODY));
        var graph = api.raw(api.request("/api/project"));
        assertThat(graph.body())
                .contains("{\"from\":\"stage_1\",\"to\":\"mart_1\"}")
                .doesNotContain("clean_");
        var again = api.request("/api/project")
                .header("If-None-Match", graph.headers().firstValue("ETag").orElseThrow());
        assertThat(api.send(again).status()).isEqualTo(304);
        server.showProject(ShownProject.NONE);
        assertThat(api.send(again).status()).isEqualTo(200);
    }

    private void fillRevenue() {
        server.tables().register(SampleTables.REVENUE);
        revenue("2010-12-01 08:00:00", "France", 1, "100");
        revenue("2010-12-01 09:00:00", "United Kingdom", 12, "1000.25");
        revenue("2010-12-01 09:00:00", "Germany", 2, "9.75");
        revenue("2010-12-01 09:00:00", "France", 3, "900");
        current();
    }

    private void revenue(String start, String country, int orders, String revenue) {
        log.append(
                SampleTables.REVENUE.topic(),
                SampleTables.revenueKey(start, country),
                SampleTables.revenueRow(start, country, orders, revenue));
    }

    private void current() {
        assertThat(server.tables().awaitCurrent(Await.LIMIT)).isTrue();
    }

    private JsonNode table(String name) throws Exception {
        for (JsonNode table : api.get("/api/tables").json().get("tables")) {
            if (table.get("name").asText().equals(name)) {
                return table;
            }
        }
        throw new AssertionError("no table " + name);
    }

    private static List<String> countries(JsonNode answer) {
        List<String> countries = new ArrayList<>();
        answer.get("rows").forEach(row -> countries.add(row.get("country").asText()));
        return countries;
    }
}
