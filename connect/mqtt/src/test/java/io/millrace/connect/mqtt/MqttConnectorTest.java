package io.millrace.connect.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.kafka.FeedPresence;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.testkit.Await;
import io.millrace.testkit.ServerProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("programs")
class MqttConnectorTest {
    private static ServerProcess mosquitto;
    private static EmbeddedBroker log;

    @BeforeAll
    static void start() throws Exception {
        mosquitto = Mosquitto.start();
        log = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterAll
    static void stop() throws Exception {
        if (log != null) {
            log.close();
        }
        if (mosquitto != null) {
            mosquitto.close();
        }
    }

    private static Map<String, String> options(String topic, String... more) {
        Map<String, String> options = new HashMap<>(Map.of(
                "url",
                "mqtt://127.0.0.1:" + mosquitto.port(),
                "topic",
                topic,
                "properties.bootstrap.servers",
                log.bootstrapServers()));
        for (int i = 0; i < more.length; i += 2) {
            options.put(more[i], more[i + 1]);
        }
        return options;
    }

    private static Mqtt5BlockingClient device(ServerProcess broker) {
        Mqtt5BlockingClient device = MqttClient.builder()
                .useMqttVersion5()
                .serverHost("127.0.0.1")
                .serverPort(broker.port())
                .buildBlocking();
        device.connect();
        return device;
    }

    private static void send(Mqtt5BlockingClient device, String topic, long n, String text) {
        device.publishWith()
                .topic(topic)
                .payload(json(n, text))
                .qos(MqttQos.AT_LEAST_ONCE)
                .userProperties()
                .add("unit", "°C")
                .applyUserProperties()
                .send();
    }

    private static byte[] json(long n, String text) {
        return ("{\"n\":" + n + ",\"text\":\"" + text + "\"}").getBytes(StandardCharsets.UTF_8);
    }

    /** A reader is known to the broker when the first message has come. */
    private static void sendUntilRead(Mqtt5BlockingClient device, String topic, ReadTable table) throws Exception {
        Await.until("a message has come", () -> {
            send(device, topic, 0, "first");
            Thread.sleep(50);
            return table.numbers() > 0;
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void noMessageIsLostWhileTheReaderIsAway(String version) throws Exception {
        String place = "plant" + version.charAt(0);
        Map<String, String> options = options(place + "/+/temperature;" + place + "/alarms/#", "version", version);
        String large = "x".repeat(900_000);
        Mqtt5BlockingClient device = device(mosquitto);
        try (ReadTable table = ReadTable.start(place, options, "topic", "qos", "user-properties")) {
            sendUntilRead(device, place + "/oven/temperature", table);
            send(device, place + "/alarms/fire/now", 1, large);
            send(device, place + "/oven/humidity", 99, "not asked for");
            table.await(2);
            assertThat(table.rows().get(table.rows().size() - 1).toString())
                    .isEqualTo("+I[1, " + large + ", " + place + "/alarms/fire/now, 1, "
                            + (version.equals("5") ? "{\"unit\":\"°C\"}" : "null") + "]");
        }
        for (int n = 2; n < 200; n++) {
            send(device, place + "/oven/temperature", n, "away");
        }
        try (ReadTable table = ReadTable.start(place, options)) {
            table.await(200);
            assertThat(table.rows())
                    .noneMatch(row ->
                            row.getField(0).equals(99L) && !row.getField(1).equals("away"));
            assertThat(table.rows().stream().filter(row -> row.getField(1).equals("away")))
                    .hasSize(198);
        }
        // A table of the same name with another topic has its own feed and session, without the messages of the old
        // ones.
        try (ReadTable table = ReadTable.start(place, options(place + "/new", "version", version))) {
            Await.until("a message of the new topic has come", () -> {
                send(device, place + "/new", 1_000, "new");
                send(device, place + "/oven/temperature", 1_001, "old");
                Thread.sleep(50);
                return table.numbers() > 0;
            });
            send(device, place + "/oven/temperature", 1_002, "old");
            send(device, place + "/new", 1_003, "new");
            table.await(2);
            assertThat(table.rows()).allMatch(row -> row.getField(1).equals("new"));
        }
        device.disconnect();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void aCleanStopRepeatsNothing(String version) throws Exception {
        String place = "flood" + version.charAt(0);
        Map<String, String> options = options(place, "version", version);
        MqttFeed feed = new MqttFeed(
                io.millrace.connect.mqtt.BrokerOptions.read(new TableOptions(ReadTable.table(place, options))),
                List.of(place));
        Mqtt5BlockingClient device = device(mosquitto);
        for (int n = 1; n <= 2; n++) {
            StoppingOutput output = new StoppingOutput();
            assertThatThrownBy(() -> output.run(feed, device, place)).isInstanceOf(InterruptedException.class);
            assertThat(output.written).as("run " + n).containsExactly(output.sent);
        }
        device.disconnect();
    }

    /** Has one message sent when the feed has subscribed, and stops the feed while it writes that message. */
    private static final class StoppingOutput implements FeedOutput {
        private final String sent = UUID.randomUUID().toString();
        private final List<String> written = new CopyOnWriteArrayList<>();
        private final Thread feedThread = Thread.currentThread();
        private Runnable onSubscribed = () -> {};

        void run(MqttFeed feed, Mqtt5BlockingClient device, String topic) throws Exception {
            onSubscribed = () -> device.publishWith()
                    .topic(topic)
                    .payload(sent.getBytes(StandardCharsets.UTF_8))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
            feed.run(null, this);
        }

        @Override
        public void write(List<FeedEvent> events, String position) throws InterruptedException {
            if (position != null) {
                onSubscribed.run();
                return;
            }
            events.forEach(event -> written.add(new String(event.value(), StandardCharsets.UTF_8)));
            feedThread.interrupt();
            Thread.sleep(10); // as a commit does, whose acknowledgement is under way
        }

        @Override
        public String beginWhole() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void continueWhole(String begun) {}

        @Override
        public void endWhole() {}
    }

    private static void write(Sink sink, long epoch, GenericRowData... rows) throws Exception {
        BatchBuilder batch = new BatchBuilder(ReadTable.TYPE);
        for (GenericRowData row : rows) {
            batch.append(row);
        }
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(batch.build());
            StagedOutput staged = Objects.requireNonNull(writer.stage());
            sink.commit(epoch, List.of(staged)).get();
        }
    }

    private static GenericRowData row(RowKind kind, long n, String text) {
        return GenericRowData.ofKind(kind, n, StringData.fromString(text));
    }

    private static Sink sink(Map<String, String> options) {
        return new MqttConnector()
                .createSink(new SinkRequest(
                        ReadTable.table("written", options),
                        ReadTable.TYPE,
                        List.of(),
                        Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void rowsAreSentAndTheNewestOfEachTopicIsRetained(String version) throws Exception {
        String topic = "state" + version.charAt(0);
        try (Sink sink = sink(options(topic + "/{n}", "version", version, "qos", "2", "sink.retain", "true"))) {
            sink.open();
            write(sink, 1, row(RowKind.INSERT, 1, "a"), row(RowKind.INSERT, 2, "b"), row(RowKind.INSERT, 3, "c"));
            write(sink, 2, row(RowKind.UPDATE_AFTER, 1, "d"), row(RowKind.DELETE, 2, "b"));
        }
        try (ReadTable table = ReadTable.start(topic, options(topic + "/#", "version", version), "topic", "retained")) {
            table.await(2);
            assertThat(table.rows())
                    .extracting(Object::toString)
                    .containsExactlyInAnyOrder("+I[1, d, " + topic + "/1, true]", "+I[3, c, " + topic + "/3, true]");
        }
    }

    @Test
    void aBrokerThatWasAwayIsFoundAgain() throws Exception {
        ServerProcess broker = Mosquitto.start();
        Map<String, String> options = options("x/{text}", "url", "tcp://127.0.0.1:" + broker.port());
        Map<String, String> reading = new HashMap<>(options);
        reading.put("topic", "x/#");
        reading.put("log.accepted-gap", "2999-01-01T00:00:00Z"); // this broker forgets its sessions
        try (broker;
                Sink sink = sink(options);
                ReadTable table = ReadTable.start("away", reading)) {
            sink.open();
            Await.until("a message has come", () -> {
                write(sink, 1, row(RowKind.INSERT, 1, "before"));
                Thread.sleep(50);
                return table.numbers() > 0;
            });
            broker.kill();
            CompletableFuture<Void> written = CompletableFuture.runAsync(() -> {
                try {
                    write(sink, 2, row(RowKind.INSERT, 2, "while"), row(RowKind.INSERT, 3, "a/+"));
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            Await.until("the sink says what it waits for", () -> sink.waitingFor() != null);
            assertThat(sink.waitingFor()).startsWith("the MQTT broker at 127.0.0.1:" + broker.port());
            broker.start();
            written.get();
            assertThat(sink.takeRefused())
                    .singleElement()
                    .satisfies(letter ->
                            assertThat(letter.reason()).isEqualTo("column 'text' cannot be in a topic: 'a/+'"));
            Await.until("the reader is back", () -> {
                write(sink, 3, row(RowKind.INSERT, 4, "after"));
                Thread.sleep(50);
                return table.numbers() > 1;
            });
        }
    }

    @Test
    void aTableRunsOnlyOnceItHasSubscribedAndReconnectsEverySecond() throws Exception {
        // FedConnectorTest shows that no pause is longer than a feed asks for.
        try (MqttFeed feed = new MqttFeed(
                io.millrace.connect.mqtt.BrokerOptions.read(
                        new TableOptions(ReadTable.table("eager", options("eager")))),
                List.of("eager"))) {
            assertThat(feed.maxRetryPause()).isEqualTo(Duration.ofSeconds(1));
        }
        try (ServerProcess broker = Mosquitto.start()) {
            broker.kill();
            try (ReadTable table =
                    ReadTable.start("eager", options("eager", "url", "mqtt://127.0.0.1:" + broker.port()))) {
                try (ServerSocket noBroker = new ServerSocket(broker.port(), 1, InetAddress.getLoopbackAddress())) {
                    Socket first = noBroker.accept();
                    assertThat(table.isRunning())
                            .as("connected, but not answered")
                            .isFalse();
                    first.close();
                    noBroker.accept().close();
                    noBroker.accept().close();
                    assertThat(table.isRunning()).isFalse();
                }
                broker.start();
                Await.until("the table runs", table::isRunning);
                Mqtt5BlockingClient device = device(broker);
                send(device, "eager", 1, "sent once");
                table.await(1);
                device.disconnect();
            }
        }
    }

    @Test
    void aQueryOfAnotherProcessLeavesTheFeedToTheServer() throws Exception {
        Mqtt5BlockingClient device = device(mosquitto);
        try (ReadTable server = ReadTable.start("shared", options("shared"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", log.bootstrapServers()))) {
            Await.until(
                    "the server runs the feed",
                    () -> server.isRunning()
                            && admin.listGroups().all().get().stream()
                                    .anyMatch(group -> group.groupId().endsWith(".shared")));
            // With another name for the broker, the tables share as little as those of two processes.
            String otherName =
                    (log.bootstrapServers().startsWith("localhost") ? "127.0.0.1:" : "localhost:") + log.port();
            Runnable endOfVisit = FeedPresence.beGuest();
            try (ReadTable query =
                            ReadTable.start("shared", options("shared", "properties.bootstrap.servers", otherName));
                    ReadTable alone = ReadTable.start("alone", options("alone"))) {
                Await.until("the query runs", () -> query.isRunning() && alone.isRunning());
                send(device, "shared", 1, "for both");
                send(device, "alone", 1, "for a feed that nobody else runs");
                query.await(1);
                alone.await(1);
            } finally {
                endOfVisit.run();
            }
            send(device, "shared", 2, "afterwards");
            server.await(2);
        }
        device.disconnect();
    }

    @Test
    void aGuardedBrokerWantsToKnowWho() throws Exception {
        try (ServerProcess broker = Mosquitto.startGuarded()) {
            Map<String, String> options = options(
                    "safe",
                    "url",
                    "mqtts://127.0.0.1:" + broker.port(),
                    "username",
                    Mosquitto.USER,
                    "password",
                    Mosquitto.PASSWORD,
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.location",
                    broker.folder().resolve("certificate.pem").toString());
            try (Sink sink = sink(options)) {
                sink.open();
                write(sink, 1, row(RowKind.INSERT, 1, "a"));
            }
            options.put("password", "wrong");
            try (Sink sink = sink(options)) {
                assertThatThrownBy(sink::open)
                        .isInstanceOfSatisfying(
                                MillraceException.class,
                                e -> assertThat(e.code()).isEqualTo(ErrorCode.OPTION))
                        .hasMessageContaining("refuses the connection: NOT_AUTHORIZED");
            }
            try (ReadTable table = ReadTable.start("guarded", options)) {
                Await.until("reading ends", () -> {
                    try {
                        table.rows();
                        return false;
                    } catch (MillraceException e) {
                        return e.getMessage().contains("refuses the connection");
                    }
                });
            }
        }
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> sink(options("a/#")))
                .hasMessage("'a/#' is not a valid topic to write to (table=written)");
        assertThatThrownBy(() -> sink(options("a/{m}")))
                .hasMessage("'topic' has {m}, which is not a column (table=written)");
        assertThatThrownBy(() -> ReadTable.start("t", options("a/#/b"))).hasMessageContaining("'topic' names 'a/#/b'");
        assertThatThrownBy(() -> ReadTable.start("t", options("a", "url", "http://x")))
                .hasMessage("'url' is not a valid MQTT broker URL (table=t)");
        assertThatThrownBy(() -> ReadTable.start("t", options("a", "json.ignore-parse-error", "true")))
                .hasMessageContaining("json.ignore-parse-error' is not known");
    }
}
