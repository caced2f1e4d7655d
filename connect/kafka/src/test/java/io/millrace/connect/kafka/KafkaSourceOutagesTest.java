package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.await;
import static io.millrace.connect.kafka.KafkaFixture.send;
import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static io.millrace.connect.kafka.KafkaFixture.table;
import static io.millrace.connect.kafka.KafkaFixture.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.ClosedPort;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics, partitions and brokers that come and go while they are read. */
class KafkaSourceOutagesTest extends KafkaSourceCase {
    @TempDir
    private Path scratch;

    @Test
    void partitionsThatAppearLaterAreReadFromTheirBeginning() throws Exception {
        String prefix = "grow-" + TOPIC_NUMBER.incrementAndGet();
        topics.create(TopicSpec.of(prefix + "-a"));
        TableDefinition table = table(
                TYPE,
                List.of(),
                "connector",
                "kafka",
                "topic-pattern",
                prefix + "-.*",
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "scan.startup.mode",
                "latest-offset",
                "scan.topic-partition-discovery.interval",
                "100 ms",
                "format",
                "json");
        try (Run run = run(table)) {
            await(() -> run.opened().size() == 1);
            topics.create(TopicSpec.of(prefix + "-b"));
            sendValues(broker, prefix + "-b", "{\"id\":1}");
            run.awaitRows(1);
            assertThat(run.opened()).containsExactly(prefix + "-a-0", prefix + "-b-0");
            assertThat(run.rows()).containsExactly("+I(1, null)");
        }
    }

    @Test
    void partitionsAddedToATopicAreReadFromTheirBeginning() throws Exception {
        String topic = newTopic(1);
        try (Run run = run(events(
                topic, "scan.startup.mode", "latest-offset", "scan.topic-partition-discovery.interval", "1 s"))) {
            await(() -> run.opened().size() == 1);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
                admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                        .all()
                        .get();
            }
            send(broker, topic, 1, List.<String[]>of(new String[] {null, "{\"id\":1}"}));
            run.awaitRows(1);
            assertThat(run.opened()).containsExactly(topic + "-0", topic + "-1");
        }
    }

    @Test
    void aTopicMadeAnewIsReadFromItsBeginning() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":1}", "{\"id\":2}");
        try (Run run = run(events(topic))) {
            run.awaitRows(2);
            topics.delete(topic);
            await(() -> String.valueOf(run.source().waitingFor()).startsWith("topic '" + topic + "'"));
            topics.create(TopicSpec.of(topic));
            sendValues(broker, topic, "{\"id\":3}", "{\"id\":4}", "{\"id\":5}");
            run.awaitRows(5);
            assertThat(run.rows())
                    .containsExactly("+I(1, null)", "+I(2, null)", "+I(3, null)", "+I(4, null)", "+I(5, null)");
            assertThat(run.source().waitingFor()).isNull();
        }
    }

    @Test
    void aMissingTopicNamesTheNearest() {
        String topic = newTopic(1);
        String wrong = topic.replace("events", "evnts");
        assertThatThrownBy(() -> run(events(wrong)))
                .isInstanceOfSatisfying(MillraceException.class, failure -> {
                    assertThat(failure.code()).isEqualTo(ErrorCode.NOT_FOUND);
                    assertThat(failure.hint()).isEqualTo("Did you mean '" + topic + "'?");
                })
                .hasMessageContaining("topic '" + wrong + "' does not exist on Kafka at " + broker.bootstrapServers());
    }

    @Test
    void aBrokerThatIsAwayAtTheStartIsAnErrorAfterTheTimeGiven() throws Exception {
        try (ClosedPort nobody = new ClosedPort()) {
            TableDefinition table = with(
                    events("any"),
                    "properties.bootstrap.servers",
                    nobody.address(),
                    "properties.default.api.timeout.ms",
                    "1000");
            assertThatThrownBy(() -> run(table))
                    .isInstanceOfSatisfying(MillraceException.class, failure -> {
                        assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
                        assertThat(failure.hint()).contains("properties.default.api.timeout.ms");
                    })
                    .hasMessageContaining("Kafka at " + nobody.address() + " has not answered for");
        }
    }

    @Test
    void damagedEventsAreNamedAndTheOthersGoOn() throws Exception {
        try (EmbeddedBroker disk =
                startBroker(BrokerOptions.onAnyPort().withDataDirectory(scratch).withAutoCreateTopics(true))) {
            sendValues(disk, "orders", "{\"id\":1}");
            sendValues(disk, "orders", "{\"id\":2,\"name\":\"b\"}", "{\"id\":3}", "{\"id\":4}");
            sendValues(disk, "orders", "{\"id\":5}");
            overwrite(scratch.resolve("kafka/orders-0/00000000000000000000.log"), "\"b\"", "\"x\"");
            try (Run run = run(with(
                    events("orders"),
                    "properties.bootstrap.servers",
                    disk.bootstrapServers(),
                    "scan.bounded.mode",
                    "latest-offset"))) {
                run.awaitEnd();
                assertThat(run.rows()).containsExactly("+I(1, null)", "+I(5, null)");
                assertThat(run.deadLetters())
                        .extracting(DeadLetter::offset, DeadLetter::reason)
                        .containsExactly(tuple(1L, "the log is damaged: the events up to offset 3 cannot be read"));
                assertThat(run.losses()).singleElement().asString().startsWith("offsets 1 to 3 of ");
            }
        }
    }

    private static void overwrite(Path log, String text, String other) throws IOException {
        String bytes = Files.readString(log, StandardCharsets.ISO_8859_1);
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.seek(bytes.indexOf(text));
            file.write(other.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    @Test
    void aBrokerThatComesBackIsReadOn() throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(scratch);
        EmbeddedBroker first = startBroker(options);
        sendValues(first, "orders", "{\"id\":1}");
        TableDefinition table = with(events("orders"), "properties.bootstrap.servers", first.bootstrapServers());
        try (Run run = run(table)) {
            run.awaitRows(1);
            first.close();
            try (EmbeddedBroker second = startBroker(options.withExactPort(first.port()))) {
                sendValues(second, "orders", "{\"id\":2}");
                run.awaitRows(2);
                assertThat(run.rows()).containsExactly("+I(1, null)", "+I(2, null)");
            }
        } finally {
            first.close();
        }
    }

    @Test
    void aBrokerThatGoesAwayForGoodIsAnErrorAfterTheTimeGiven() throws Exception {
        EmbeddedBroker doomed = startBroker(BrokerOptions.onAnyPort());
        try {
            sendValues(doomed, "orders", "{\"id\":1}");
            TableDefinition table = with(
                    events("orders"),
                    "properties.bootstrap.servers",
                    doomed.bootstrapServers(),
                    "properties.default.api.timeout.ms",
                    "1000",
                    "properties.request.timeout.ms",
                    "500");
            try (Run run = run(table)) {
                run.awaitRows(1);
                doomed.close();
                assertThat(run.awaitFailure())
                        .isInstanceOf(MillraceException.class)
                        .hasMessageContaining("Kafka at " + doomed.bootstrapServers() + " has not answered for");
            }
        } finally {
            doomed.close();
        }
    }
}
