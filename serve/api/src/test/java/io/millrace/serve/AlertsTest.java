package io.millrace.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.sun.net.httpserver.HttpServer;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.serve.alert.AlertRule;
import io.millrace.serve.alert.Alerting;
import io.millrace.serve.alert.Declaration;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.log.KafkaLogClients;
import io.millrace.serve.notify.Receiver;
import io.millrace.serve.objective.Objective;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.testkit.Await;
import io.millrace.testkit.RequiredProgram;
import io.millrace.testkit.ServerProcess;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** From rows in a real log to real receivers, and over restarts. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class AlertsTest {
    private static final String ODD = "<!channel> @all [a](b) {{id}}\r\nBcc: eve@example.test Grüße";
    private static final List<TableColumn> COLUMNS =
            List.of(new TableColumn("id", "INT"), new TableColumn("reason", "STRING"));

    private static EmbeddedBroker broker;
    private static KafkaLogClients clients;
    private static EventWriter writer;

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> answers = new ConcurrentHashMap<>();
    private HttpServer web;
    private ServeServer server;
    private ApiClient api;

    private record Request(String path, String key, int answer, JsonNode body) {}

    @BeforeAll
    static void startBroker() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        clients = new KafkaLogClients(broker.bootstrapServers(), Map.of(), 1_000_000);
        writer = new EventWriter(clients);
    }

    @AfterAll
    static void stopBroker() {
        writer.close();
        clients.close();
        broker.close();
    }

    @BeforeEach
    void listen() throws IOException {
        web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath().substring(1);
            int answer = answers.getOrDefault(path, 204);
            Request request = new Request(
                    path,
                    exchange.getRequestHeaders().getFirst("Idempotency-Key"),
                    answer,
                    ExactJson.tree(exchange.getRequestBody().readAllBytes()));
            exchange.sendResponseHeaders(answer, -1);
            requests.add(request);
            exchange.close();
        });
        web.start();
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
        web.stop(0);
    }

    @Test
    void aRowReachesEveryKindOfReceiverAsText() throws Exception {
        GreenMail mail = new GreenMail(new ServerSetup(0, "127.0.0.1", "smtp") {
            @Override
            public long getServerStartupTimeout() {
                return 60_000;
            }
        });
        mail.start();
        try {
            mail.setUser("ops@example.test", "ops", "p@ss");
            answers.put("picky", 400);
            start(
                    keyed("kinds"),
                    hook("hook", ""),
                    hook("slack", "slack:"),
                    hook("teams", "teams:"),
                    hook("picky", ""),
                    Receiver.parse("topic", "kafka:kinds-out"),
                    Receiver.parse(
                            "mail",
                            "smtp://ops:p%40ss@127.0.0.1:" + mail.getSmtp().getPort()
                                    + "?from=m@example.test&to=ops@example.test"));
            put("kinds", 1, ODD);
            Await.until(
                    "all are told", () -> alerts("kinds").at("/alerts/0/told").size() == 6 && requests.size() == 4);
            assertThat(bodies("hook").get(0).at("/alerts/0/title").asText()).isEqualTo(ODD);
            assertThat(bodies("slack").get(0).get("text").asText())
                    .contains("&lt;!channel&gt;")
                    .doesNotContain("@all", "](");
            assertThat(bodies("slack").get(0).at("/blocks/0/text").toString()).contains("plain_text", "<!channel>");
            assertThat(bodies("teams")
                            .get(0)
                            .at("/attachments/0/content/body/0/inlines/0")
                            .toString())
                    .contains("TextRun", "[a](b)");
            assertThat(alerts("kinds").at("/alerts/0/refused/picky").asText()).endsWith("status 400");
            MimeMessage message = mail.getReceivedMessages()[0];
            assertThat(message.getSubject()).isEqualTo("[warning] " + ODD.replace("\r\n", " "));
            assertThat(message.getHeader("Bcc")).isNull();
            assertThat((String) message.getContent()).contains("id: 1", "#view=alerts&source=kinds");

            put("kinds", 1, null);
            Await.until(
                    "all hear of the end",
                    () -> requests.size() == 8
                            && mail.getReceivedMessages().length == 2
                            && events("kinds-out").size() == 2);
            assertThat(told("hook")).containsExactly("firing 1", "resolved 1");
            assertThat(events("kinds-out").at("/0/value/text").asText()).contains("\"status\":\"resolved\"");
        } finally {
            mail.stop();
        }
    }

    @Test
    @Tag("programs")
    void alertmanagerHasTheAlertUntilItsRowGoes() throws Exception {
        Path program = RequiredProgram.find("prometheus-alertmanager", "prometheus-alertmanager", "alertmanager");
        try (ServerProcess process = ServerProcess.start((port, folder) -> List.of(
                program.toString(),
                "--config.file="
                        + Files.writeString(
                                folder.resolve("config.yml"),
                                "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n"),
                "--storage.path=" + folder.resolve("data"),
                "--cluster.listen-address=",
                "--web.listen-address=127.0.0.1:" + port))) {
            ApiClient manager = new ApiClient("http://127.0.0.1:" + process.port());
            start(keyed("managed"), Receiver.parse("manager", "alertmanager:http://127.0.0.1:" + process.port()));
            put("managed", 7, ODD);
            Await.until("it fires", () -> manager.get("/api/v2/alerts").json().size() == 1);
            JsonNode alert = manager.get("/api/v2/alerts").json().get(0);
            assertThat(alert.get("labels").toString()).contains("\"alertname\":\"managed\"", "\"id\":\"7\"");
            assertThat(alert.at("/annotations/summary").asText()).isEqualTo(ODD);
            put("managed", 7, null);
            Await.until("it ends", () -> manager.get("/api/v2/alerts").json().isEmpty());
        }
    }

    @Test
    void aRestartSendsWhatIsLeftAndNothingTwice() throws Exception {
        answers.put("away", 503);
        start(keyed("again"), hook("hook", ""), hook("away", ""));
        put("again", 1, "stays");
        put("again", 2, "goes");
        Await.until(
                "one is told",
                () -> told("hook").size() == 2
                        && server.alerting().receivers().get(1).problem() != null);

        serve(keyed("again")); // a process that only serves shows the same, and takes what people say
        String id = alerts("again&search=stays").at("/alerts/0/id").asText();
        assertThat(api.post("/api/alerts/" + id + "/acknowledgement", "{\"by\": \"Ann\"}")
                        .body())
                .contains("\"state\":\"acknowledged\"");
        assertThat(api.post("/api/silences", "{\"for\": \"1 h\", \"sorce\": \"again\"}")
                        .body())
                .contains("Did you mean 'source'?");
        String silence = api.post("/api/silences", "{\"for\": \"1 h\", \"source\": \"again\", \"labels\": {\"id\": 4}}")
                .json()
                .get("id")
                .asText();
        put("again", 1, "stays, changed");
        put("again", 2, null);
        put("again", 3, "new");
        put("again", 4, "silenced");
        answers.clear();

        start(keyed("again"), hook("hook", ""), hook("away", ""));
        Await.until(
                "both are told",
                () -> told("hook").contains("resolved 2") && told("away").contains("resolved 2"));
        assertThat(told("hook")).containsExactly("firing 1", "firing 2", "firing 3", "resolved 2");
        assertThat(told("away")).contains("firing 1", "firing 3").doesNotHaveDuplicates();
        assertThat(requests.stream().filter(request -> request.answer() == 503).map(Request::key))
                .containsOnly(bodies("away").get(0).get("id").asText());
        assertThat(alerts("again&state=acknowledged")
                        .at("/alerts/0/acknowledged/by")
                        .asText())
                .isEqualTo("Ann");
        api.send(api.request("/api/silences/" + silence).DELETE());
        Await.until("what was silenced is told", () -> told("hook").contains("firing 4"));
        server.alerting().declare(Declaration.nothing("again"));
        Await.until(
                "alerts end with their pipeline",
                () -> alerts("again").at("/counts/resolved").asInt() == 4);
    }

    @Test
    @Order(Integer.MAX_VALUE) // every later server would load them all
    void oneAlertStandsForThoseBeyondTheLimit() throws Exception {
        start(keyed("flood"));
        writer.write(
                "flood",
                IntStream.range(0, 10_050)
                        .mapToObj(id -> ExactJson.bytes(Map.of("id", id)))
                        .map(row -> new EventWriter.Event(row, row))
                        .toList());

        Await.until(
                "it counts the rest",
                () -> alerts("flood&search=too+many").at("/alerts/0/count").asInt() == 50);
        Await.until(
                "the others are there",
                () -> alerts("flood&limit=1").path("matched").asInt() == 10_001);
    }

    @Test
    void alertsStayOpenWhenTheirTableMovesToAnotherPipeline() throws Exception {
        start(keyed("moves"), hook("hook", ""));
        put("moves", 1, "stays");
        Await.until("it is told", () -> told("hook").contains("firing 1"));

        server.alerting().declare(Declaration.nothing("moves").withOthers("moves"::equals));
        AlertRule rule =
                new AlertRule(keyed("moves"), Map.of("alert.group-wait", "0 s", "alert.group-interval", "0 s"));
        server.alerting().declare(new Declaration("renamed", List.of(rule), List.of()));
        put("moves", 2, "goes");
        Await.until("the next is told", () -> told("hook").contains("firing 2"));
        put("moves", 2, null);
        Await.until("its end is told", () -> told("hook").contains("resolved 2"));

        assertThat(told("hook")).containsExactly("firing 1", "firing 2", "resolved 2");
        assertThat(alerts("moves").findValuesAsText("pipeline")).containsOnly("renamed");
    }

    @Test
    void eventsThatAreOverAreNotRaisedAgain() throws Exception {
        TableDescriptor table =
                TableDescriptor.appendOnly("logins", COLUMNS, "logins").asAlerts();
        start(table, hook("hook", ""));
        put("logins", 1, "first");
        Await.until("it is over", () -> told("hook").contains("resolved 1"));
        server.close();
        put("logins", 2, "while nobody looked");
        start(table, hook("hook", ""));
        Await.until("the next is over", () -> told("hook").contains("resolved 2"));
        assertThat(told("hook")).containsExactly("firing 1", "resolved 1", "firing 2", "resolved 2");
    }

    /** The records are a sample of the stored format, too: every later release has to go on from them. */
    @Test
    void aCrashBetweenSendingAndRecordingRepeatsNothingThatIsKnownToHaveArrived() throws Exception {
        String source = "'source':{'pipeline':'crash','name':'crash','topic':'crash'}";
        String message = "{'id':'%s','receiver':'%s'," + source
                + ",'group':{},'createdMillis':1,'alerts':{'a':'firing'},'answered':%s}";
        writer.create(Alerting.TOPIC, Map.of());
        write(
                Alerting.TOPIC,
                "alert/a",
                "{'id':'a'," + source + ",'problem':{'fingerprint':'4d0bab2e7805cf051228','severity':'warning',"
                        + "'title':'old','text':'','labels':{'id':'1'},'group':{},'row':null,'count':1},"
                        + "'startedMillis':1,'seenMillis':1,'told':{},'owed':[],'refused':{}}");
        write(Alerting.TOPIC, "message/m", message.formatted("m", "hook", true));
        write(Alerting.TOPIC, "message/n", message.formatted("n", "topic", false));
        write("crash-out", "a", "{'message':'n','id':'a'}");
        put("crash", 1, "old");
        put("crash", 2, "new");
        start(keyed("crash"), hook("hook", ""), Receiver.parse("topic", "kafka:crash-out"));
        Await.until(
                "the new one is told",
                () -> !told("hook").isEmpty() && events("crash-out").toString().contains("new"));
        assertThat(told("hook")).containsExactly("firing 2");
        assertThat(events("crash-out")).hasSize(2);
    }

    @Test
    void aBurningBudgetIsAnAlertAndOutlivesTheProcess() throws Exception {
        long spentMillis = 0;
        for (int run = 0; run < 2; run++) {
            start(keyed("unused"), hook("hook", ""));
            server.alerting()
                    .declare(new Declaration(
                            "slow", List.of(), Objective.parse("p99 below 200 ms, 99.999 % of 30 days")));
            Await.until("it is measured", () -> !server.alerting().objectives().isEmpty());
            assertThat(server.alerting().objectives().get(0).spentMillis()).isGreaterThanOrEqualTo(spentMillis);
            long before = spentMillis;
            Await.until(
                    "it burns",
                    () -> !requests.isEmpty()
                            && server.alerting().objectives().get(0).spentMillis() > before + 1500);
            spentMillis = api.get("/api/objectives")
                    .json()
                    .at("/objectives/0/spentMillis")
                    .asLong();
        }
        assertThat(bodies("hook")).singleElement().asString().contains("slow misses its objective: p99 below 200 ms");
        assertThat(api.get("/metrics").body())
                .contains("millrace_objective_budget_left_ratio{objective=\"p99 below 200 ms\",pipeline=\"slow\"}");
    }

    private static TableDescriptor keyed(String name) {
        return TableDescriptor.keyed(name, COLUMNS, List.of("id"), name).asAlerts();
    }

    private Receiver hook(String name, String kind) {
        return Receiver.parse(
                name, kind + "http://127.0.0.1:" + web.getAddress().getPort() + "/" + name);
    }

    /** In place of the server before. */
    private void serve(TableDescriptor table) {
        if (server != null) {
            server.close();
        }
        writer.create(table.topic(), Map.of());
        server = ServeServer.start(
                ServeOptions.of(broker.bootstrapServers()).withAddress("127.0.0.1", 0),
                () -> List.of(ObjectiveTest.status(900.0, 1)));
        server.tables().register(table);
        api = new ApiClient(server.url());
    }

    private void start(TableDescriptor table, Receiver... receivers) {
        serve(table);
        Map<String, String> options = new HashMap<>(Map.of("alert.group-wait", "0 s", "alert.group-interval", "0 s"));
        if (table.appendOnly()) {
            options.put("alert.resolve-after", "100 ms");
        }
        server.alerting().start(List.of(receivers), server.url());
        server.alerting().declare(new Declaration(table.name(), List.of(new AlertRule(table, options)), List.of()));
    }

    private static void put(String topic, int id, @Nullable String reason) {
        writer.write(
                topic,
                List.of(new EventWriter.Event(
                        ExactJson.bytes(Map.of("id", id)),
                        reason == null ? null : ExactJson.bytes(Map.of("id", id, "reason", reason)))));
    }

    private static void write(String topic, String key, String json) {
        writer.write(
                topic,
                List.of(new EventWriter.Event(
                        key.getBytes(UTF_8), json.replace('\'', '"').getBytes(UTF_8))));
    }

    private JsonNode alerts(String source) throws Exception {
        return api.get("/api/alerts?source=" + source).json();
    }

    private JsonNode events(String topic) throws Exception {
        return api.get("/api/topics/" + topic + "/events").json().path("events");
    }

    private List<JsonNode> bodies(String path) {
        return requests.stream()
                .filter(request -> request.path().equals(path) && request.answer() == 204)
                .map(Request::body)
                .toList();
    }

    private List<String> told(String path) {
        return bodies(path).stream()
                .flatMap(body -> body.get("alerts").valueStream())
                .map(alert -> alert.get("status").asText() + " "
                        + alert.at("/labels/id").asText())
                .toList();
    }
}
