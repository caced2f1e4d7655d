package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.data.Limits;
import io.millrace.testkit.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands over topics of a broker that all tests share. */
@Tag("slow")
class KafkaCommandTest {
    private static final int TOPIC_LIMIT_BYTES = 2 * Limits.MAX_EVENT_BYTES;

    private static EmbeddedBroker broker;

    @TempDir
    private Path folder;

    @BeforeAll
    static void startBroker() throws Exception {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(false));
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of("orders")
                    .withPartitions(2)
                    .with("max.message.bytes", String.valueOf(TOPIC_LIMIT_BYTES)));
        }
        byte[] oversized = ("{\"id\": 6, \"country\": \"" + "x".repeat(Limits.MAX_EVENT_BYTES) + "\"}")
                .getBytes(StandardCharsets.UTF_8);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrapServers(),
                        "max.request.size",
                        TOPIC_LIMIT_BYTES,
                        "buffer.memory",
                        4L * Limits.MAX_EVENT_BYTES),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (String event : List.of(
                    "{\"id\": 1, \"country\": \"France\", \"amount\": 2.50}",
                    "{\"id\": 2, \"country\": \"Japan\", \"amount\": 1.00}",
                    "this is no JSON",
                    "{\"id\": 3, \"country\": \"France\", \"amount\": 0.25}",
                    "{\"id\": \"many\", \"country\": \"France\"}")) {
                producer.send(new ProducerRecord<>("orders", event.getBytes(StandardCharsets.UTF_8)))
                        .get();
            }
            producer.send(new ProducerRecord<>("orders", oversized)).get();
        }
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    private static String orders(String options) {
        return """
               CREATE TABLE orders (id BIGINT, country STRING, amount DECIMAL(10, 2)) WITH (
                 'connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = '${BROKER}',
                 'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset',
                 %s 'format' = 'json');
               """.formatted(options);
    }

    private CommandRun run(String sql, String... more) throws Exception {
        String file = CommandRun.file(folder, "job.sql", sql);
        List<String> arguments = new ArrayList<>(List.of("run", file, "--broker", broker.bootstrapServers()));
        arguments.addAll(List.of(more));
        return CommandRun.of(arguments.toArray(String[]::new));
    }

    /** Both partitions have one reader: if rows of the one ahead filled its queue, the other would never catch up. */
    @Test
    void aPartitionThatIsAheadInEventTimeWaits() throws Exception {
        int events = 100_000;
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of("readings").withPartitions(2));
        }
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int partition = 0; partition < 2; partition++) {
                long firstMillis = partition == 0 ? 1_000_000_000_000L : 0;
                for (int n = 1; n <= events; n++) {
                    String event = "{\"part\": " + partition + ", \"n\": " + n + ", \"at\": " + (firstMillis + n) + "}";
                    sent.add(producer.send(
                            new ProducerRecord<>("readings", partition, null, event.getBytes(StandardCharsets.UTF_8))));
                }
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }

        CommandRun run = run("""
                CREATE TABLE readings (
                  part INT, n INT, `at` BIGINT, ts AS TO_TIMESTAMP_LTZ(`at`, 3), WATERMARK FOR ts AS ts
                ) WITH (
                  'connector' = 'kafka', 'topic' = 'readings', 'properties.bootstrap.servers' = '${BROKER}',
                  'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset', 'format' = 'json',
                  'scan.watermark.alignment.group' = 'readings', 'scan.watermark.alignment.max-drift' = '1 s'
                );
                CREATE TABLE printed (part INT, n INT) WITH ('connector' = 'print');
                INSERT INTO printed SELECT part, n FROM readings WHERE MOD(n, 50000) = 0;
                """);

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out().lines()).containsExactly("+I[1, 50000]", "+I[1, 100000]", "+I[0, 50000]", "+I[0, 100000]");
    }

    @Test
    void goesOnPastEventsThatCannotBeDecoded() throws Exception {
        Path summary = folder.resolve("summary.json");

        CommandRun run = run(
                orders("")
                        + "CREATE TABLE printed (id BIGINT, country STRING) WITH ('connector' = 'print');"
                        + "INSERT INTO printed SELECT id, country FROM orders;",
                "--summary",
                summary.toString());

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out().lines()).containsExactlyInAnyOrder("+I[1, France]", "+I[2, Japan]", "+I[3, France]");
        JsonNode json = new ObjectMapper().readTree(summary.toFile());
        assertThat(json.path("dead_letters").asLong()).isEqualTo(3);
        assertThat(json.path("rows_out").asLong()).isEqualTo(3);
        assertThat(json.path("latency_p50_ms").isNull())
                .as("how old events are that were there before says nothing about the pipeline")
                .isTrue();
        assertThat(run.err()).contains("3 dead letters");
        try (Topics topics = Topics.of(broker)) {
            assertThat(topics.describe("millrace.dead-letters").endOffsets().get(0))
                    .isGreaterThanOrEqualTo(3);
        }
        CommandRun letters = CommandRun.of(
                "sql",
                "CREATE TABLE letters (event BYTES, headers MAP<STRING, BYTES> METADATA) WITH ('connector' = 'kafka',"
                        + " 'topic' = 'millrace.dead-letters', 'properties.bootstrap.servers' = '${BROKER}',"
                        + " 'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset',"
                        + " 'format' = 'raw');"
                        + "SELECT CAST(headers['topic'] AS STRING) AS topic, CAST(headers['reason'] AS STRING) AS reason"
                        + " FROM letters",
                "--format",
                "csv",
                "--broker",
                broker.bootstrapServers());
        assertThat(letters.exitCode()).as(letters.err()).isZero();
        // The oversized one is too large a letter to be read as a row.
        assertThat(letters.out().lines().skip(1))
                .containsExactly(
                        "orders,not JSON: 't' where an object should be at byte 0",
                        "orders,'id' is not a valid BIGINT: 'many'");
    }

    @Test
    void bothEnginesGiveTheSameTable() throws Exception {
        String sql = orders("'json.ignore-parse-errors' = 'true',") + """
                CREATE TABLE totals (country STRING, orders BIGINT, amount DECIMAL(38, 2)) WITH (
                  'connector' = 'print');
                INSERT INTO totals SELECT country, COUNT(*), SUM(amount) FROM orders WHERE id < 6 GROUP BY country;
                """;

        CommandRun run = run(sql);

        assertThat(run.exitCode()).as(run.err()).isZero();

        assertThat(lastRows(run)).containsEntry("France", "[France, 2, 2.75]").hasSize(2);
    }

    /** The last row of every country; a changelog may be folded on the way there. */
    private static Map<String, String> lastRows(CommandRun run) {
        Map<String, String> rows = new TreeMap<>();
        run.out().lines().filter(line -> line.matches("\\+[IU]\\[.*")).forEach(line -> {
            String row = line.substring(2);
            rows.put(row.substring(1, row.indexOf(',')), row);
        });
        return rows;
    }

    @Test
    void namesTheNearestTopic() throws Exception {
        CommandRun run = run(orders("").replace("'topic' = 'orders'", "'topic' = 'ordrs'")
                + "CREATE TABLE printed (id BIGINT) WITH ('connector' = 'print');"
                + "INSERT INTO printed SELECT id FROM orders;");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("topic 'ordrs' does not exist").contains("Did you mean 'orders'?");
        RunCommandTest.assertNoStackTrace(run);
    }

    @Test
    void givesUpOnABrokerThatIsAway() throws Exception {
        CommandRun run = run(
                orders("'properties.default.api.timeout.ms' = '2000', 'properties.request.timeout.ms' = '1000',")
                        + "CREATE TABLE printed (id BIGINT) WITH ('connector' = 'print');"
                        + "INSERT INTO printed SELECT id FROM orders;",
                "-D",
                "BROKER=127.0.0.1:" + ServerProcess.freePort());

        assertThat(run.exitCode()).as(run.err()).isEqualTo(1);
        assertThat(run.err())
                .contains("error: Kafka at 127.0.0.1:")
                .contains("giving up after 2 s")
                .contains("has not answered for")
                .contains("hint: Check the address and that the server is running");
        RunCommandTest.assertNoStackTrace(run);
    }

    @Test
    void takesAnotherPortForTheBrokerIfItsOwnIsTaken() throws Exception {
        PrintStream before = System.err;
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        try (KafkaLog second = KafkaLog.embedded(folder.resolve("log"), broker.port(), new Terminal(false))) {
            assertThat(second.bootstrapServers()).isNotEqualTo(broker.bootstrapServers());
            assertThat(err.toString(StandardCharsets.UTF_8))
                    .isEqualTo("Port " + broker.port() + " is taken; the broker listens on " + second.bootstrapServers()
                            + " instead.\n");
        } finally {
            System.setErr(before);
        }
    }
}
