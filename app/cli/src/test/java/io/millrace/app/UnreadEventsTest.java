package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker removes events while the pipelines that have yet to read them are stopped. */
@Tag("slow")
class UnreadEventsTest {
    private static final Map<String, String> EAGERLY_COMPACTED = Map.of(
            "cleanup.policy",
            "compact",
            "delete.retention.ms",
            "1",
            "segment.ms",
            "1",
            "min.cleanable.dirty.ratio",
            "0");

    private static final String SOURCES = """
            CREATE TABLE sales (shop STRING, cents INT) WITH ('connector' = 'kafka', 'topic' = 'sales', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE corrections (n BIGINT) WITH ('connector' = 'kafka', 'topic' = 'corrections', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE stock (item STRING, n INT, PRIMARY KEY (item) NOT ENFORCED) WITH ('connector' = 'upsert-kafka',
              'topic' = 'stock', 'key.format' = 'raw', 'value.format' = 'json', 'properties.bootstrap.servers' = '${BROKER}');
            """;
    private static final Map<String, String> PIPELINES = Map.of(
            "sold", "SELECT shop, SUM(cents) AS cents FROM sales GROUP BY shop",
            "items", "SELECT item, n FROM stock WHERE n > 0",
            "current_sales", "SELECT shop, COUNT(*) AS n FROM sales GROUP BY shop",
            "layer", "SELECT SUM(n) AS n FROM (SELECT n FROM current_sales UNION ALL SELECT n FROM corrections)");

    @TempDir
    private Path shop;

    private RunningFolder up;
    private Producer<byte[], byte[]> producer;

    @Test
    void anUpsertTableIsRebuiltAndAnAggregateWaitsForADecision() throws Exception {
        Files.writeString(shop.resolve("sources.sql"), SOURCES);
        for (Map.Entry<String, String> table : PIPELINES.entrySet()) {
            Files.writeString(
                    shop.resolve(table.getKey() + ".sql"),
                    "CREATE TABLE " + table.getKey() + " AS " + table.getValue());
        }
        try (EmbeddedBroker broker = startBroker();
                Topics topics = Topics.of(broker)) {
            topics.create(new TopicSpec("sales", 1, Map.of()));
            topics.create(new TopicSpec("corrections", 1, Map.of()));
            topics.create(new TopicSpec("stock", 1, EAGERLY_COMPACTED));
            KafkaClients clients = KafkaClients.of(broker.bootstrapServers(), "test");
            try (RunningFolder running = new RunningFolder(shop, 4, "--broker=" + broker.bootstrapServers());
                    Producer<byte[], byte[]> own = clients.producer(ProducerProfile.SINK);
                    Admin admin = clients.admin()) {
                up = running;
                producer = own;
                removeEventsOfStoppedPipelines(clients, admin);
                resume();
            }
        }
    }

    private void removeEventsOfStoppedPipelines(KafkaClients clients, Admin admin) throws Exception {
        sell(1);
        send("stock", "tea", "{\"item\":\"tea\",\"n\":3}");
        send("stock", "cake", "{\"item\":\"cake\",\"n\":4}");
        awaitRows("sold", "north 1");
        awaitRows("layer", "1");
        awaitRows("items", "cake 4", "tea 3");
        command("stop", "sold");
        command("stop", "items");
        command("stop", "layer");
        long stoppedNanos = System.nanoTime();

        sell(10);
        awaitRows("current_sales", "north 2");
        sell(100);
        awaitRows("current_sales", "north 3");
        admin.deleteRecords(Map.of(new TopicPartition("sales", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        // The unread part of this topic is old, and has no gaps but the markers of transactions.
        AlterConfigOp shortRetention =
                new AlterConfigOp(new ConfigEntry("delete.retention.ms", "1"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, ServedFormat.topic("current_sales")),
                        List.of(shortRetention)))
                .all()
                .get();
        deleteTeaWithoutTrace(clients, "stock", "%s", stoppedNanos);
    }

    private void resume() throws Exception {
        command("start", "items");
        awaitRows("items", "cake 4");

        // It cannot be rebuilt by itself, so a false alarm would stop it.
        command("start", "layer");
        awaitRows("layer", "3");

        command("start", "sold");
        // Only the supervisor adds the command. Before it does, the failure shows, and vanishes while the run is
        // closed.
        RunningFolder.until(
                "it stops",
                () -> up.get("/api/pipelines/sold").at("/problem/hint").asText().contains("millrace start sold"));
        String status = up.text("/api/pipelines/sold");
        assertThat(status).contains("offsets 1 to 1 of sales-0 were deleted before the pipeline had read them");
        Matcher file = Pattern.compile("create the empty file (\\S+)").matcher(status);
        assertThat(file.find()).isTrue();
        awaitRows("sold", "north 1");
        Files.createFile(Path.of(file.group(1)));
        command("start", "sold");
        awaitRows("sold", "north 101");
    }

    private void command(String verb, String pipeline) {
        CommandRun.of(verb, pipeline, "--folder=" + shop);
    }

    private void sell(int cents) throws Exception {
        send("sales", "north", "{\"shop\":\"north\",\"cents\":" + cents + "}");
    }

    private void send(String topic, String key, @Nullable String value) throws Exception {
        producer.send(new ProducerRecord<>(topic, key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8)))
                .get();
    }

    private void awaitRows(String table, String... expected) throws Exception {
        RunningFolder.until(
                table + " has " + List.of(expected),
                () -> up.get("/api/tables/" + table)
                        .path("rows")
                        .valueStream()
                        .map(row -> row.valueStream().map(JsonNode::asText).collect(Collectors.joining(" ")))
                        .sorted()
                        .toList()
                        .equals(List.of(expected)));
    }

    @Test
    void aSavedTableIsNotUsedWithoutTheDeletionsSinceItsStop() throws Exception {
        Files.writeString(shop.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(shop.resolve("stock.sql"), """
                CREATE TABLE stock (item text PRIMARY KEY, n int);
                CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM stock;
                """);
        String topic = ServedFormat.topic("stock");
        try (EmbeddedBroker broker = startBroker();
                Topics topics = Topics.of(broker)) {
            topics.create(new TopicSpec(topic, 1, EAGERLY_COMPACTED));
            KafkaClients clients = KafkaClients.of(broker.bootstrapServers(), "test");
            try (RunningFolder running = new RunningFolder(shop, 1, "--broker=" + broker.bootstrapServers());
                    PortScript port = running.port()) {
                assertThat(port.run("INSERT INTO stock VALUES ('tea', 3), ('cake', 4)"))
                        .isEqualTo("2");
                running.awaitRows("total", "7");
            }
            try (Stream<Path> files = Files.walk(shop)) {
                assertThat(files).anyMatch(file -> file.toString().endsWith(".table"));
            }
            try (Producer<byte[], byte[]> own = clients.producer(ProducerProfile.SINK)) {
                producer = own;
                deleteTeaWithoutTrace(clients, topic, "{\"item\":\"%s\"}", System.nanoTime());
            }
            try (RunningFolder running = new RunningFolder(shop, 1, "--broker=" + broker.bootstrapServers())) {
                running.awaitRows("total", "4");
            }
        }
    }

    private static EmbeddedBroker startBroker() {
        return EmbeddedBroker.start(BrokerOptions.onAnyPort()
                .withBrokerSettings(Map.of("log.cleaner.backoff.ms", "20", "log.initial.task.delay.ms", "0")));
    }

    /** Returns when the tombstone is gone, and the topic's readers have been away for seconds. */
    private void deleteTeaWithoutTrace(KafkaClients clients, String topic, String keyFormat, long stoppedNanos)
            throws Exception {
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            TopicPartition stock = new TopicPartition(topic, 0);
            consumer.assign(List.of(stock));
            long tombstone = consumer.endOffsets(List.of(stock)).get(stock);
            send(topic, keyFormat.formatted("tea"), null);
            RunningFolder.until("the tombstone is gone", () -> {
                send(topic, keyFormat.formatted("filler"), "{\"item\":\"filler\",\"n\":0}");
                consumer.seek(stock, tombstone);
                List<ConsumerRecord<byte[], byte[]>> events =
                        consumer.poll(Duration.ofSeconds(1)).records(stock);
                return !events.isEmpty()
                        && events.get(0).offset() > tombstone
                        && System.nanoTime() - stoppedNanos
                                > Duration.ofSeconds(3).toNanos();
            });
        }
    }
}
