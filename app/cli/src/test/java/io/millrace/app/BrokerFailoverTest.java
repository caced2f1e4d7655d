package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.demo.TopicContents;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Layers, an editable table and an exactly-once sink on three brokers, which are killed one and two at a time while events come. */
@Tag("slow")
@Tag("extended")
class BrokerFailoverTest {
    private static final String SQL = """
            CREATE TABLE orders (id INT, shop INT) WITH ('connector' = 'kafka', 'topic' = 'orders', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE copies (id INT) WITH ('connector' = 'kafka', 'topic' = 'copies', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}');
            CREATE TABLE regions (shop INT PRIMARY KEY, region STRING);
            CREATE MATERIALIZED VIEW shops AS SELECT shop, COUNT(*) AS n, SUM(id) AS ids FROM orders GROUP BY shop;
            CREATE MATERIALIZED VIEW by_region AS SELECT COALESCE(region, 'none') AS region, SUM(n) AS n, SUM(ids) AS ids
              FROM shops LEFT JOIN regions ON shops.shop = regions.shop GROUP BY COALESCE(region, 'none');
            INSERT INTO copies SELECT id FROM orders;
            """;

    private static final int SHOPS = 5;
    private static final Map<Integer, List<Integer>> ONE_LEADER_PER_NODE =
            Map.of(0, List.of(0, 1, 2), 1, List.of(1, 2, 0), 2, List.of(2, 0, 1));

    @TempDir
    private Path folder;

    private final List<Future<RecordMetadata>> sent = new ArrayList<>();

    /** The shops below this number are in the region "north". */
    private int northernShops;

    @Test
    void resultsAreExactAfterEveryFailover() throws Exception {
        CommandRun.file(folder, "shop.sql", SQL);
        try (KafkaCluster cluster = new KafkaCluster()) {
            String brokers = cluster.bootstrapServers();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
                admin.createTopics(List.of(
                                new NewTopic("orders", ONE_LEADER_PER_NODE), new NewTopic("copies", 3, (short) 3)))
                        .all()
                        .get();
            }
            try (Producer<String, String> producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", brokers, "delivery.timeout.ms", "900000"),
                            new StringSerializer(),
                            new StringSerializer());
                    RunningFolder up = new RunningFolder(folder, 3, "--broker", brokers)) {
                send(producer);
                checkResults(up, producer, brokers);
                for (int node = 0; node < KafkaCluster.NODES; node++) {
                    send(producer);
                    cluster.kill(node);
                    assertReady(up);
                    addNorthernShop(() -> assertReady(up));
                    checkResults(up, producer, brokers);
                    assertReady(up);
                    cluster.start(node);
                }

                send(producer);
                moveLeaders(brokers);
                checkResults(up, producer, brokers);

                send(producer);
                cluster.kill(0);
                cluster.kill(1);
                send(producer);
                try {
                    RunningFolder.until(
                            "both readers of orders are unhealthy",
                            () -> up.get("/health")
                                    .path("pipelines")
                                    .findValuesAsText("name")
                                    .containsAll(List.of("shop", "shops")));
                    assertNoNegativeLag(up);
                } finally {
                    cluster.start(0, 1); // closing the producer waits for its events
                }
                addNorthernShop(() -> {});
                checkResults(up, producer, brokers);
                RunningFolder.until("it is healthy again", () -> isHealthy(up));
            }
        }
    }

    /** The node that started last leads nothing. It gets its partitions back from brokers that keep their connections. */
    private static void moveLeaders(String brokers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
            RunningFolder.until("the preferred replicas lead", () -> {
                admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
                return admin.describeTopics(List.of("orders")).allTopicNames().get().get("orders").partitions().stream()
                        .allMatch(partition -> partition.replicas().get(0).equals(partition.leader()));
            });
        }
    }

    /** Does not wait for the brokers, so a kill meets events and transactions on their way. */
    private void send(Producer<String, String> producer) {
        for (int i = 0; i < 2_000; i++) {
            int id = sent.size();
            sent.add(producer.send(
                    new ProducerRecord<>("orders", "" + id, "{\"id\":" + id + ",\"shop\":" + id % SHOPS + "}")));
        }
    }

    /**
     * A write that fails during a failover may be repeated.
     *
     * @param meanwhile runs again and again until the write has succeeded
     */
    private void addNorthernShop(Check meanwhile) throws Exception {
        String insert = "INSERT INTO regions VALUES (" + northernShops++ + ", 'north') ON CONFLICT DO NOTHING";
        RunningFolder.until("the write succeeds", () -> {
            FutureTask<CommandRun> write =
                    new FutureTask<>(() -> CommandRun.of("sql", "--project", folder.toString(), insert));
            Thread writer = new Thread(write);
            writer.start();
            RunningFolder.until("the write has ended", () -> {
                meanwhile.run();
                return !writer.isAlive();
            });
            return write.get().exitCode() == 0;
        });
    }

    private interface Check {
        void run() throws Exception;
    }

    /** A load balancer would remove all instances at once. */
    private static void assertReady(RunningFolder up) throws Exception {
        JsonNode answer = up.get("/ready");
        assertThat(answer.path("status").asText()).as(answer::toString).isEqualTo("ok");
    }

    private void checkResults(RunningFolder up, Producer<String, String> producer, String brokers) throws Exception {
        send(producer);
        long count = 0;
        long ids = 0;
        for (int id = 0; id < sent.size(); id++) {
            sent.get(id).get();
            count += id % SHOPS < northernShops ? 0 : 1;
            ids += id % SHOPS < northernShops ? 0 : id;
        }
        long allIds = (long) sent.size() * (sent.size() - 1) / 2;
        String none = row("none", count, ids);
        List<String> expected =
                northernShops == 0 ? List.of(none) : List.of(none, row("north", sent.size() - count, allIds - ids));
        RunningFolder.until("by_region is " + expected, () -> {
            assertNoNegativeLag(up);
            return up.get("/api/tables/by_region")
                    .path("rows")
                    .valueStream()
                    .map(JsonNode::toString)
                    .sorted()
                    .toList()
                    .equals(expected);
        });
        RunningFolder.until(
                "the copies have arrived",
                () -> TopicContents.allEvents(brokers, "copies").size() >= sent.size());
        TopicContents copies = TopicContents.allEvents(brokers, "copies");
        assertThat(copies.size()).as("distinct events").isEqualTo(sent.size());
        assertThat(copies.count("id")).as("all events").isEqualTo(sent.size());
    }

    private static String row(String region, long count, long ids) {
        return "{\"region\":\"" + region + "\",\"n\":" + count + ",\"ids\":" + ids + "}";
    }

    private static void assertNoNegativeLag(RunningFolder up) throws Exception {
        assertThat(up.get("/api/pipelines").findValues("lag")).allMatch(lag -> lag.asLong() >= 0);
    }

    private static boolean isHealthy(RunningFolder up) throws Exception {
        return up.get("/health").path("status").asText().equals("ok");
    }
}
