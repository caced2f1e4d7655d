package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.registry.http.RegistryServer;
import io.millrace.testkit.Await;
import io.millrace.testkit.TransactionMarkers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of that name: producers move to new schemas while the pipeline runs. */
@Tag("slow")
class SchemaEvolutionTest {
    private static final Path EXAMPLE = Path.of("../..", "examples", "schema-evolution");

    @TempDir
    private Path folder;

    private EmbeddedBroker broker;
    private RegistryServer registry;

    @BeforeEach
    void start() throws Exception {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        registry = RegistryServer.start(
                RegistryOptions.over(broker.bootstrapServers()).withPort(0));
        FlinkDialect.exempt(folder);
        Files.createDirectory(folder.resolve("shop"));
        Files.copy(EXAMPLE.resolve("shop.sql"), folder.resolve("shop").resolve("shop.sql"));
    }

    @AfterEach
    void stop() {
        registry.close();
        broker.close();
    }

    private CommandRun till(String name) {
        return CommandRun.of(
                "run",
                EXAMPLE.resolve("tills").resolve(name + ".sql").toString(),
                "--broker",
                broker.bootstrapServers(),
                "--registry",
                registry.url());
    }

    @Test
    void thePipelineReadsWhatEachTillWritesAndNeverStops() throws Exception {
        try (CommandProcess up = CommandProcess.start(
                folder,
                "up",
                "shop",
                "--port",
                "0",
                "--broker",
                broker.bootstrapServers(),
                "--registry",
                registry.url())) {
            CommandRun old = till("old");
            assertThat(old.exitCode()).as(old.err()).isZero();
            awaitRevenue(Map.of("Norway", "8.0, 0", "Finland", "12.5, 0"));

            CommandRun changed = till("new");
            assertThat(changed.exitCode()).as(changed.err()).isZero();
            awaitRevenue(Map.of("Norway", "13.0, 1", "Finland", "15.75, 0"));

            CommandRun wrong = till("wrong");
            assertThat(wrong.exitCode()).isEqualTo(2);
            assertThat(wrong.err())
                    .contains("subject 'sales-value' does not accept the schema", "MISSING_UNION_BRANCH");

            sendWithUnknownSchema();
            till("old");
            awaitRevenue(Map.of("Norway", "21.0, 1", "Finland", "28.25, 0"));
            assertThat(deadLetters()).singleElement().asString().contains("schema 4711 is not known");
            assertThat(up.err()).doesNotContain("failed");
        }
        CommandRun statement = CommandRun.of("schema", "sales", "--registry", registry.url());
        assertThat(statement.out())
                .startsWith("CREATE TABLE sales (\n  country text,\n  voucher text,\n  amount numeric(10, 2),")
                .contains("avro-confluent.url = '${REGISTRY}'");
    }

    private void sendWithUnknownSchema() throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("sales", new byte[] {0, 0, 0, 0x12, 0x67, 2}))
                    .get();
        }
    }

    private void awaitRevenue(Map<String, String> expected) throws Exception {
        Await.until("the table is " + expected, () -> revenue().equals(expected));
    }

    private Map<String, String> revenue() throws Exception {
        Map<String, String> rows = new TreeMap<>();
        for (ConsumerRecord<byte[], byte[]> event : events("millrace.served.revenue")) {
            JsonNode row = new ObjectMapper().readTree(event.value());
            rows.put(
                    row.path("country").asText(),
                    row.path("revenue").asDouble() + ", " + row.path("vouchers").asText());
        }
        return rows;
    }

    private List<String> deadLetters() throws Exception {
        return events("millrace.dead-letters").stream()
                .map(event -> new String(event.headers().lastHeader("reason").value(), StandardCharsets.UTF_8))
                .toList();
    }

    private List<ConsumerRecord<byte[], byte[]>> events(String topic) {
        TransactionMarkers.await(broker.bootstrapServers());
        List<ConsumerRecord<byte[], byte[]>> events = new ArrayList<>();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker.bootstrapServers(),
                "isolation.level",
                "read_committed",
                // Waits for the server to create the topic, which would otherwise get the broker's default settings.
                "allow.auto.create.topics",
                false,
                "default.api.timeout.ms",
                (int) Await.LIMIT.toMillis());
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(50)).forEach(events::add);
            }
        }
        return events;
    }
}
