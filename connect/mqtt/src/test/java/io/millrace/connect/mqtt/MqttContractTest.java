package io.millrace.connect.mqtt;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.connect.testkit.KillContract;
import io.millrace.connect.testkit.SourceContract;
import io.millrace.testkit.ServerProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("programs")
class MqttContractTest extends SourceContract implements KillContract {
    private static ServerProcess mosquitto;
    private static EmbeddedBroker log;

    @BeforeAll
    static void start() throws Exception {
        mosquitto = Mosquitto.start();
        log = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        System.setProperty(DefaultBroker.PROPERTY, log.bootstrapServers());
    }

    @AfterAll
    static void stop() throws Exception {
        System.clearProperty(DefaultBroker.PROPERTY);
        if (log != null) {
            log.close();
        }
        if (mosquitto != null) {
            mosquitto.close();
        }
    }

    @Override
    protected String connector() {
        return "mqtt";
    }

    private static Mqtt5BlockingClient client(String id) {
        return MqttClient.builder()
                .useMqttVersion5()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(mosquitto.port())
                .buildBlocking();
    }

    /** The broker keeps messages only for a session that exists. */
    @Override
    protected Map<String, String> create(String name) {
        Mqtt5BlockingClient reader = client(name);
        reader.connectWith().noSessionExpiry().send();
        reader.subscribeWith().topicFilter(name).qos(MqttQos.AT_LEAST_ONCE).send();
        reader.disconnect();
        return Map.of(
                "connector",
                "mqtt",
                "url",
                "mqtt://127.0.0.1:" + mosquitto.port(),
                "topic",
                name,
                "client.id",
                name,
                "format",
                "json");
    }

    /** A session has one queue, in the order of arrival. */
    @Override
    protected void append(String name, List<List<Event>> events) {
        Mqtt5BlockingClient device = client("device");
        device.connect();
        events.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Event::sent))
                .forEach(event -> device.publishWith()
                        .topic(name)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .payload(event.json().getBytes(StandardCharsets.UTF_8))
                        .send());
        device.disconnect();
    }

    /** A retained message reaches the new session. */
    @Override
    protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) throws Exception {
        append(name, List.of(lost));
        mosquitto.kill();
        mosquitto.start();
        Mqtt5BlockingClient device = client("device");
        device.connect();
        device.publishWith()
                .topic(name)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(later.get(0).json().getBytes(StandardCharsets.UTF_8))
                .send();
        device.disconnect();
        return true;
    }

    @Override
    public Log createLog(Path folder) {
        return new Log(create("killed"), false, () -> {
            Mqtt5BlockingClient reader = client("killed");
            try (Mqtt5BlockingClient.Mqtt5Publishes messages = reader.publishes(MqttGlobalPublishFilter.ALL)) {
                reader.connectWith().cleanStart(false).send();
                List<String> rows = new ArrayList<>();
                for (var next = Optional.of(messages.receive());
                        next.isPresent();
                        next = messages.receive(3, TimeUnit.SECONDS)) {
                    rows.add(new String(next.get().getPayloadAsBytes(), StandardCharsets.UTF_8));
                }
                return rows;
            } finally {
                reader.disconnect();
            }
        });
    }
}
