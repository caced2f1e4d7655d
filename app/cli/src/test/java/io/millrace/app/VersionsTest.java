package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.testkit.Await;
import io.millrace.testkit.TransactionMarkers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changed SQL under {@code millrace up}, and the way back, with a process that is killed at the worst moments. */
@Tag("slow")
class VersionsTest {
    private static final String TABLE = "millrace.served.totals";
    private static final String SQL = """
            CREATE TABLE votes (song STRING, n INT) WITH ('connector' = 'kafka', 'topic' = 'votes',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE TABLE totals (song STRING, total INT, PRIMARY KEY (song) NOT ENFORCED) WITH ('connector' = 'served');
            INSERT INTO totals SELECT song, SUM(n) FROM votes GROUP BY song;
            """;
    private static final String CHANGED = SQL.replace("SUM(n) FROM votes", "SUM(n) * 10 FROM votes WHERE song <> 'b'");

    @TempDir
    private Path folder;

    private EmbeddedBroker broker;
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void start() throws Exception {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()), new StringSerializer(), new StringSerializer());
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of("votes"));
        }
        Files.createDirectories(folder.resolve("shop"));
        save("counts", SQL);
        vote("a", "b", "b");
    }

    @AfterEach
    void stop() {
        producer.close();
        broker.close();
    }

    private void save(String name, String sql) throws Exception {
        Files.writeString(folder.resolve("shop").resolve(name + ".sql"), sql);
    }

    private void vote(String... songs) throws Exception {
        for (String song : songs) {
            producer.send(new ProducerRecord<>("votes", "{\"song\":\"" + song + "\",\"n\":1}"))
                    .get();
        }
    }

    /** @param step after which the process ends as if it was killed; empty: none */
    private CommandProcess up(String step) throws Exception {
        return KilledAtStep.start(folder, step, 1, "up", "shop", "--port", "0", "--broker", broker.bootstrapServers());
    }

    /** The table as readers of its topic see it. */
    private Map<String, Integer> totals() throws Exception {
        TransactionMarkers.await(broker.bootstrapServers());
        Map<String, Integer> rows = new TreeMap<>();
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
            TopicPartition partition = new TopicPartition(TABLE, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(Duration.ofMillis(50))) {
                    String song = json(event.key()).path("song").asText();
                    if (event.value() == null) {
                        rows.remove(song);
                    } else {
                        rows.put(song, json(event.value()).path("total").asInt());
                    }
                }
            }
        }
        return rows;
    }

    private static JsonNode json(byte[] text) throws Exception {
        return new ObjectMapper().readTree(text);
    }

    private void rollBack() {
        CommandRun back = CommandRun.of(
                "rollback", "counts", "--folder", folder.resolve("shop").toString());
        assertThat(back.exitCode()).as(back.err()).isZero();
    }

    private void awaitTotals(Map<String, Integer> expected) throws Exception {
        Await.until("the table is " + expected, () -> totals().equals(expected));
    }

    @Test
    void aNewVersionTakesOverAndCanBeTakenBackWhateverHappens() throws Exception {
        try (CommandProcess up = up("version prepared")) {
            awaitTotals(Map.of("a", 1, "b", 2));
            save("counts", CHANGED);
            assertThat(up.await(Await.LIMIT))
                    .as("killed while the new version catches up")
                    .isEqualTo(137);
        }
        assertThat(totals()).isEqualTo(Map.of("a", 1, "b", 2));
        vote("a");
        try (CommandProcess up = up("version taken over")) {
            assertThat(up.await(Await.LIMIT))
                    .as("killed right after it took over")
                    .isEqualTo(137);
            assertThat(up.err()).contains("counts runs its previous version until the one in counts.sql");
        }
        assertThat(totals()).isEqualTo(Map.of("a", 20));
        vote("a", "c", "b");
        try (CommandProcess up = up("version written")) {
            awaitTotals(Map.of("a", 30, "c", 10));
            rollBack();
            assertThat(up.await(Await.LIMIT)).as("killed during the rollback").isEqualTo(137);
        }
        assertThat(totals()).isEqualTo(Map.of("a", 30, "c", 10));
        try (CommandProcess up = up("")) {
            awaitTotals(Map.of("a", 3, "b", 3, "c", 1));
            vote("b");
            awaitTotals(Map.of("a", 3, "b", 4, "c", 1));
            assertThat(up.err()).contains("'millrace rollback counts' goes forward again");
            rollBack();
            awaitTotals(Map.of("a", 30, "c", 10));
        }
        try (Topics topics = Topics.of(broker)) {
            assertThat(topics.list())
                    .noneMatch(topic -> topic.equals(InternalTopics.VERSIONS)
                            || ServedFormat.isVersionTopic(topic, ServedFormat.topic("totals")));
        }
    }

    @Test
    void changedSqlOverAFileLeavesNoRowsOfBefore() throws Exception {
        Files.writeString(folder.resolve("shop/votes.csv"), "a,1\nb,1\nb,1\n");
        String files = SQL.replaceAll("(?s)WITH \\('connector' = 'kafka'.*?\\);", """
                WITH ('connector' = 'filesystem', 'path' = '\\${DATA}/votes.csv', 'format' = 'csv');""");
        save("counts", files);
        try (CommandProcess up = up("")) {
            awaitTotals(Map.of("a", 1, "b", 2));
            save("counts", files.replace("FROM votes", "FROM votes WHERE song <> 'b'"));
            awaitTotals(Map.of("a", 1));
            rollBack();
            awaitTotals(Map.of("a", 1, "b", 2));
            assertThat(up.process().isAlive()).isTrue();
        }
    }
}
