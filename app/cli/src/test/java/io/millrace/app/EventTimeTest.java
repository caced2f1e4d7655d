package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events without a usable event time in Kafka tables, whose watermarks the planner pushes into the scan. */
@Tag("slow")
class EventTimeTest {
    private static EmbeddedBroker broker;

    @TempDir
    private Path folder;

    @BeforeAll
    static void startBroker() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @Test
    void aMissingOrImpossibleTimeIsADeadLetter() throws Exception {
        send("pings", "k", "{\"page\": \"a\", \"ms\": 1714557610000}");
        send("pings", "k", "{\"page\": \"missing\"}");
        send("pings", "k", "{\"page\": \"micros\", \"ms\": 1714557610000000}");
        send("pings", "k", "{\"page\": \"b\", \"ms\": 1714557670000}");

        // Two inserts that read different columns share one scan, whose columns the planner renumbers.
        CommandRun run = run("""
                SET 'table.local-time-zone' = 'UTC';
                CREATE TABLE pings (unread INT, page STRING, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3),
                  WATERMARK FOR ts AS ts - INTERVAL '5' SECOND
                ) WITH ('connector' = 'kafka', 'topic' = 'pings', 'properties.bootstrap.servers' = '${BROKER}',
                  'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset', 'format' = 'json');
                CREATE TABLE counts (began TIMESTAMP(3), n BIGINT) WITH ('connector' = 'print');
                CREATE TABLE pages (page STRING) WITH ('connector' = 'print');
                INSERT INTO counts SELECT window_start, COUNT(*)
                FROM TUMBLE(TABLE pings, DESCRIPTOR(ts), INTERVAL '1' MINUTE) GROUP BY window_start, window_end;
                INSERT INTO pages SELECT page FROM pings;
                """);

        assertThat(run.out().lines())
                .containsExactlyInAnyOrder("+I[2024-05-01T10:00, 1]", "+I[2024-05-01T10:01, 1]", "+I[a]", "+I[b]");
        assertThat(run.err()).contains("2 dead letters");
    }

    @Test
    void aTombstoneDeletesItsRowWithoutATime() throws Exception {
        send("prices", "tea", "{\"ts\": \"2024-05-01 10:00:00\"}");
        send("prices", "tea", null);

        CommandRun run = run("""
                CREATE TABLE prices (item STRING PRIMARY KEY NOT ENFORCED, ts TIMESTAMP(3), WATERMARK FOR ts AS ts
                ) WITH ('connector' = 'upsert-kafka', 'topic' = 'prices', 'properties.bootstrap.servers' = '${BROKER}',
                  'scan.bounded.mode' = 'latest-offset', 'key.format' = 'raw', 'value.format' = 'json',
                  'value.fields-include' = 'EXCEPT_KEY');
                CREATE TABLE printed (item STRING, ts TIMESTAMP(3)) WITH ('connector' = 'print');
                INSERT INTO printed SELECT * FROM prices;
                """);

        assertThat(run.out().lines().filter(line -> line.startsWith("+")).count())
                .isEqualTo(
                        run.out().lines().filter(line -> line.startsWith("-D")).count());
        assertThat(run.err()).doesNotContain("1 dead letter");
    }

    private CommandRun run(String sql) throws Exception {
        String file = CommandRun.file(folder, "job.sql", sql);
        CommandRun run = CommandRun.of("run", file, "--broker", broker.bootstrapServers());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private static void send(String topic, String key, @Nullable String value) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, key, value)).get();
        }
    }
}
