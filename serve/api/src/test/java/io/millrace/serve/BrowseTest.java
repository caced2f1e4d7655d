package io.millrace.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.access.Access;
import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.Outside;
import io.millrace.serve.alert.AlertRule;
import io.millrace.serve.alert.Declaration;
import io.millrace.serve.browse.FieldFilter;
import io.millrace.serve.browse.Shown;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.log.KafkaLogClients;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.testkit.AllGranted;
import io.millrace.testkit.Await;
import io.millrace.testkit.Chromium;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searching topics and sending letters again, over a real broker with users and rules. */
@Tag("slow")
class BrowseTest {
    private static final int EVENTS = 3000;
    private static final long FIRST_MILLIS = System.currentTimeMillis() - 60_000;
    private static final Map<String, String> PASSWORDS = new HashMap<>();

    @TempDir
    private static Path folder;

    private static EmbeddedBroker broker;
    private static KafkaLogClients clients;
    private static EventWriter writer;
    private static ServeServer server;
    private static ApiClient api;
    private static HttpClient secured;

    @BeforeAll
    static void start() throws Exception {
        AccessFolder access = new AccessFolder(folder);
        access.certify(List.of("localhost", "127.0.0.1"), Instant.now());
        PASSWORDS.put("ann", access.addUser("ann", Role.READ, "unused"));
        PASSWORDS.put("bob", access.addUser("bob", Role.WRITE, "unused"));
        PASSWORDS.put("olga", access.addUser("olga", Role.OPERATE, "unused"));
        secured = trusting(access.trusted());
        broker = EmbeddedBroker.start(
                BrokerOptions.onAnyPort().withOutside(new Outside("127.0.0.1", 0, "localhost", folder)));
        clients = new KafkaLogClients(broker.bootstrapServers(), Map.of(), 1_000_000);
        writer = new EventWriter(clients);
        server = ServeServer.start(
                ServeOptions.of(broker.bootstrapServers())
                        .withAddress(new HttpAddress("127.0.0.1", 0, Set.of(), Access.open(folder))),
                List::of);
        server.tables().setPolicies(RowPolicies.NONE.withPrivileges(AllGranted.PRIVILEGES));
        api = new ApiClient(server.url());
        assertThat(api.get("/api/dead-letters/events").json().get("events"))
                .as("before there is a topic")
                .isEmpty();
        clients.admin()
                .createTopics(List.of(new NewTopic("orders", 3, (short) 1)))
                .all()
                .get();
        List.of("pay", "broken", DeadLetters.TOPIC).forEach(topic -> writer.create(topic, Map.of()));
        Random random = new Random(5);
        writer.send(
                "orders",
                IntStream.range(0, EVENTS)
                        .mapToObj(n -> new ProducerRecord<>(
                                "orders",
                                random.nextInt(3),
                                FIRST_MILLIS + n,
                                ("k" + n % 1000).getBytes(UTF_8),
                                ExactJson.bytes(
                                        Map.of("n", n, "to", Map.of("city", n % 2 == 0 ? "L'Aquila" : "New York")))))
                        .toList());
    }

    private static HttpClient trusting(Path certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "ca",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(certificate))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(tls).build();
    }

    @AfterAll
    static void stop() {
        server.close();
        writer.close();
        clients.close();
        broker.close();
    }

    @Test
    void pagesHaveEveryEventOnceTheNewestFirst() throws Exception {
        assertThat(numbers("limit=700"))
                .isEqualTo(
                        IntStream.range(0, EVENTS).mapToObj(n -> EVENTS - 1 - n).toList());
        assertThat(numbers("key=k7")).containsExactly(2007, 1007, 7);
        assertThat(numbers("search=new+york&until=" + Instant.ofEpochMilli(FIRST_MILLIS + 5)))
                .containsExactly(5, 3, 1);
        assertThat(numbers("where="
                        + URLEncoder.encode(
                                "n>=8 AND n < 14 and n != 10 and to.city = 'L''Aquila' and x = null", UTF_8)))
                .containsExactly(12, 8);
        for (String wrong : List.of("where=n", "limit=0", "before=x", "partition=3", "until=noon", "serch=x")) {
            assertThat(api.get("/api/topics/orders/events?" + wrong).status())
                    .as(wrong)
                    .isEqualTo(400);
        }
        assertThat(api.get("/api/topics/order/events").body()).contains("Did you mean 'orders'?");
    }

    @Test
    void anyQuotedTextIsAValueOfAFilter() {
        Random random = new Random(11);
        List<String> pieces = List.of("'", " and ", "=", "<", "\"", "\\", "null", "7", " ", "é", "\n");
        for (int i = 0; i < 1000; i++) {
            String text = random.ints(random.nextInt(7), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());
            FieldFilter filter = new FieldFilter("a = '" + text.replace("'", "''") + "'");
            assertThat(filter.passes(Shown.of(ExactJson.bytes(Map.of("a", text)))))
                    .as(text)
                    .isTrue();
            assertThat(filter.passes(Shown.of(ExactJson.bytes(Map.of("a", text + "0")))))
                    .as(text)
                    .isFalse();
        }
    }

    @Test
    void eachEventGoesBackOnceWithItsKeyAndHeaders() throws Exception {
        int count = 205; // more than one request sends
        writer.send(
                "broken",
                IntStream.range(0, count)
                        .mapToObj(n -> event("broken", "bad " + n, Map.of("trace", "t" + n)))
                        .toList());
        List<ProducerRecord<byte[], byte[]>> letters = new ArrayList<>(IntStream.range(0, count)
                .mapToObj(n -> letter("broken", n, "bad " + n))
                .toList());
        letters.add(letter("broken", 3, "bad 3"));
        letters.add(letter("broken", 9999, "of a topic of that name on another broker"));
        String first = "/api/dead-letters/0/"
                + writer.send(DeadLetters.TOPIC, letters).get(0).offset() + "/resend";
        assertThat(api.post(first, "{\"value\": \"0g\", \"encoding\": \"hex\"}").status())
                .isEqualTo(400);
        assertThat(api.post(first, "{\"value\": \"00 ff\", \"encoding\": \"hex\"}")
                        .json()
                        .get("offset")
                        .asInt())
                .isEqualTo(count);
        assertThat(api.post(first, "").body()).contains("sent again already");

        ObjectNode asked = ExactJson.MAPPER
                .createObjectNode()
                .put("topic", "broken")
                .put("find", "bad")
                .put("replace", "good");
        JsonNode batch;
        do {
            batch = api.post("/api/dead-letters/resend", asked.toString()).json();
            asked.put("after", batch.get("after").textValue())
                    .put("before", batch.get("before").textValue());
        } while (batch.hasNonNull("after"));
        assertThat(batch.get("left").toString()).contains("did not come from a topic of this log");
        JsonNode sent = api.get("/api/topics/broken/events?limit=1000&after=0:" + count)
                .json()
                .get("events");
        assertThat(sent).hasSize(count);
        assertThat(sent.get(0).toString()).contains("good 204", "\"trace\":\"t204\"", "the key");
        assertThat(sent.get(count - 1).at("/value/text").asText()).isEqualTo("00ff");
        try (ServeServer next =
                ServeServer.start(ServeOptions.of(broker.bootstrapServers()).withAddress("127.0.0.1", 0), List::of)) {
            assertThat(new ApiClient(next.url()).post(first, "").status()).isEqualTo(409);
        }
    }

    @Test
    void rolesAndTheRulesOfTopicsHold() throws Exception {
        AclBinding forAnn = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "pa", PatternType.PREFIXED),
                new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
        clients.admin().createAcls(List.of(forAnn)).all().get();
        TableDescriptor table = TableDescriptor.keyed(
                        "pay", List.of(new TableColumn("id", "STRING")), List.of("id"), "pay")
                .asAlerts();
        server.tables().register(table);
        server.alerting().start(List.of(), server.url());
        server.alerting().declare(new Declaration("pay", List.of(new AlertRule(table, Map.of())), List.of()));
        api.post("/api/topics/pay?key=id", "{\"id\": \"a,b/salary\"}");
        writer.send(DeadLetters.TOPIC, List.of(letter("pay", 0, "salary")));
        Await.until(
                "the rule holds",
                () -> server.alerting().board().firing() == 1
                        && !as("bob", "GET", "/api/topics").body().contains("\"pay\""));

        for (String path : List.of(
                "/api/topics/pay/events",
                "/api/tables/pay/a%2Cb%2Fsalary/history",
                "/api/dead-letters/events?topic=pay",
                "/api/alerts")) {
            assertThat(as("ann", "GET", path).body())
                    .as(path)
                    .contains("salary")
                    .doesNotContain("\"error\"");
            assertThat(as("bob", "GET", path).body()).as(path).doesNotContain("salary");
        }
        for (String topic : List.of("millrace.audit", "millrace.alerts", "millrace.connect.configs")) {
            assertThat(as("bob", "GET", "/api/topics/" + topic + "/events").statusCode())
                    .as(topic)
                    .isEqualTo(403);
        }
        String acknowledge = "/api/alerts/"
                + api.get("/api/alerts").json().at("/alerts/0/id").asText() + "/acknowledgement";
        for (String path : List.of(
                acknowledge,
                "/api/silences",
                "/api/dead-letters/resend",
                "/api/topics/pay",
                "/api/topics/millrace.alerts")) {
            assertThat(as("bob", "POST", path).statusCode()).as(path).isEqualTo(403);
        }
        assertThat(as("olga", "POST", acknowledge).body()).contains("\"by\":\"olga\"");
    }

    @Test
    @Tag("programs")
    void anAddressLeadsThroughTheLoginToItsView() throws Exception {
        try (Chromium browser = new Chromium()) {
            browser.trustAnyCertificate();
            browser.open("https://127.0.0.1:" + server.port() + "/#view=topics&topic=orders&key=k7");
            Await.until("the form is there", () -> browser.holds("document.querySelector('.login button')"));
            browser.evaluate("document.querySelector('input').focus()");
            browser.type("ann");
            browser.press("Tab");
            browser.type(PASSWORDS.get("ann"));
            browser.press("Enter");
            Await.until(
                    "the view asks", () -> browser.requests().stream().anyMatch(url -> url.contains("/events?key=k7")));
            Await.until("it shows events", () -> browser.holds("document.querySelector('.events details')"));
        }
    }

    private static HttpResponse<String> as(String user, String method, String path) throws Exception {
        return secured.send(
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port() + path))
                        .header("Authorization", "Bearer " + user + "." + PASSWORDS.get(user))
                        .method(
                                method,
                                method.equals("GET")
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofString("{\"by\": \"another\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static ProducerRecord<byte[], byte[]> letter(String topic, int offset, String value) {
        return event(
                DeadLetters.TOPIC, value, Map.of("topic", topic, "partition", "0", "offset", String.valueOf(offset)));
    }

    private static ProducerRecord<byte[], byte[]> event(String topic, String value, Map<String, String> headers) {
        ProducerRecord<byte[], byte[]> event =
                new ProducerRecord<>(topic, "the key".getBytes(UTF_8), value.getBytes(UTF_8));
        headers.forEach((name, text) -> event.headers().add(name, text.getBytes(UTF_8)));
        return event;
    }

    /** Of all pages. */
    private static List<Integer> numbers(String query) throws Exception {
        List<Integer> numbers = new ArrayList<>();
        for (String before = ""; before != null; ) {
            JsonNode page = api.get("/api/topics/orders/events?" + query + "&before=" + before)
                    .json();
            page.get("events")
                    .forEach(event -> numbers.add(
                            ExactJson.tree(event.at("/value/text").asText().getBytes(UTF_8))
                                    .get("n")
                                    .asInt()));
            before = page.get("older").textValue();
        }
        return numbers;
    }
}
