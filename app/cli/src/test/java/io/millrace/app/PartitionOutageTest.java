package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sources on a cluster that loses one of its three brokers. The served tables are on the embedded broker, so only a source can notice. */
@Tag("slow")
@Tag("extended")
class PartitionOutageTest {
    private static final String SOURCE = """
            CREATE TABLE %1$s (id INT) WITH ('connector' = 'kafka', 'topic' = '%1$s', 'format' = 'json',
              'properties.bootstrap.servers' = '%2$s', 'scan.startup.mode' = 'earliest-offset'%3$s);
            CREATE MATERIALIZED VIEW %1$s_count AS SELECT COUNT(*) AS n FROM %1$s;
            """;

    private static final Map<Integer, List<Integer>> UNREPLICATED = Map.of(0, List.of(0), 1, List.of(1));
    private static final Map<Integer, List<Integer>> REPLICATED = Map.of(0, List.of(0, 1, 2), 1, List.of(1, 2, 0));

    @TempDir
    private Path folder;

    private int busyEvents;

    @Test
    void aPartitionWithoutALeaderStallsExactlyItsReaders() throws Exception {
        try (KafkaCluster cluster = new KafkaCluster()) {
            String brokers = cluster.bootstrapServers();
            createProject(brokers);
            try (Producer<String, String> producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", brokers), new StringSerializer(), new StringSerializer());
                    RunningFolder up = new RunningFolder(folder, 5)) {
                sendToBusy(producer, 0);
                up.awaitRows("busy_count", "1");
                RunningFolder.until("it is healthy", () -> isHealthy(up));

                cluster.kill(0);
                Map<String, String> problems = new HashMap<>();
                RunningFolder.until("the readers of the lost partitions, and no others, are unhealthy", () -> {
                    sendToBusy(producer, 1);
                    problems.clear();
                    problems.putAll(problems(up));
                    return problems.keySet().equals(Set.of("busy_count", "busy_max", "quiet_count", "limited_count"))
                            && problems.get("limited_count").contains("has not answered for");
                });
                assertThat(problems.get("busy_count")).contains("no leader responds for partition busy-0");
                assertThat(problems.get("busy_max")).contains("no leader responds for partition busy-0");
                assertThat(problems.get("quiet_count")).contains("no leader responds for partition quiet-0");
                up.awaitRows("busy_count", String.valueOf(busyEvents));

                cluster.start(0);
                RunningFolder.until("it is healthy again without a new event", () -> isHealthy(up));
                sendToBusy(producer, 0);
                up.awaitRows("busy_count", String.valueOf(busyEvents));
                up.awaitRows("busy_max", String.valueOf(busyEvents));
            }
        }
    }

    private void createProject(String brokers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
            admin.createTopics(List.of(
                            new NewTopic("busy", UNREPLICATED),
                            new NewTopic("quiet", UNREPLICATED),
                            new NewTopic("limited", UNREPLICATED),
                            new NewTopic("replicated", REPLICATED)))
                    .all()
                    .get();
        }
        CommandRun.file(
                folder,
                "views.sql",
                SOURCE.formatted("busy", brokers, "")
                        + SOURCE.formatted("quiet", brokers, "")
                        + SOURCE.formatted("limited", brokers, ", 'properties.default.api.timeout.ms' = '15000'")
                        + SOURCE.formatted("replicated", brokers, "")
                        + "CREATE MATERIALIZED VIEW busy_max AS SELECT MAX(id) AS id FROM busy;");
    }

    private void sendToBusy(Producer<String, String> producer, int partition) throws Exception {
        producer.send(new ProducerRecord<>("busy", partition, null, "{\"id\":" + ++busyEvents + "}"))
                .get();
    }

    /** By unhealthy pipeline. */
    private static Map<String, String> problems(RunningFolder up) throws Exception {
        Map<String, String> problems = new HashMap<>();
        up.get("/health")
                .path("pipelines")
                .forEach(pipeline -> problems.put(
                        pipeline.path("name").asText(), pipeline.path("problem").asText()));
        return problems;
    }

    private static boolean isHealthy(RunningFolder up) throws Exception {
        return up.get("/health").path("status").asText().equals("ok");
    }
}
