package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.nio.file.Path;
import java.time.Instant;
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

/** Temporal joins with a table that arrives as a stream of upserts. */
@Tag("slow")
class TemporalJoinsTest {
    private static final String TABLES = """
            CREATE TABLE prices (item STRING PRIMARY KEY NOT ENFORCED, cents INT,
              since TIMESTAMP_LTZ(3) METADATA FROM 'timestamp', WATERMARK FOR since AS since
            ) WITH ('connector' = 'upsert-kafka', 'topic' = '%1$s-prices', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.bounded.mode' = 'latest-offset', 'key.format' = 'raw', 'value.format' = 'json',
              'value.fields-include' = 'EXCEPT_KEY');
            CREATE TABLE sales (id INT, item STRING, arrived AS PROCTIME(),
              sold TIMESTAMP_LTZ(3) METADATA FROM 'timestamp', WATERMARK FOR sold AS sold
            ) WITH ('connector' = 'kafka', 'topic' = '%1$s-sales', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset', 'format' = 'json');
            CREATE TABLE priced (id INT, cents INT) WITH ('connector' = 'print');
            INSERT INTO priced SELECT s.id, p.cents FROM sales AS s LEFT JOIN prices FOR SYSTEM_TIME AS OF s.%1$s AS p ON p.item = s.item;
            """;

    private static final long START_MILLIS =
            Instant.parse("2024-05-01T10:00:00Z").toEpochMilli();

    private static EmbeddedBroker broker;
    private static KafkaProducer<String, String> producer;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()), new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        producer.close();
        broker.close();
    }

    @Test
    void byProcessingTimeEventsWaitUntilTheTableIsRead() throws Exception {
        send("arrived-prices", 0, "tea", "{\"cents\": 1}");
        send("arrived-prices", 0, "gone", "{\"cents\": 1}");
        for (int i = 0; i < 150_000; i++) { // for many epochs
            send("arrived-prices", 0, "other" + i % 100, "{\"cents\": " + i + "}");
        }
        send("arrived-prices", 0, "tea", "{\"cents\": 2}");
        send("arrived-prices", 0, "last", "{\"cents\": 3}");
        send("arrived-prices", 0, "gone", null);
        sell("arrived", 1, "tea");
        sell("arrived", 2, "last");
        sell("arrived", 3, "gone");

        assertThat(run("arrived").out().lines()).containsExactlyInAnyOrder("+I[1, 2]", "+I[2, 3]", "+I[3, null]");
    }

    @Test
    void byEventTimeADeletionEndsAVersionWhenItHappens() throws Exception {
        send("sold-prices", 10, "tea", "{\"cents\": 1}");
        send("sold-prices", 20, "tea", "{\"cents\": 2}");
        send("sold-prices", 30, "tea", null);
        send("sold-prices", 40, "tea", "{\"cents\": 4}");
        for (int second : new int[] {5, 15, 25, 30, 45}) {
            sell("sold", second, "tea");
        }

        assertThat(run("sold").out().lines())
                .containsExactlyInAnyOrder("+I[5, null]", "+I[15, 1]", "+I[25, 2]", "+I[30, null]", "+I[45, 4]");
    }

    private CommandRun run(String time) throws Exception {
        producer.flush();
        String file = CommandRun.file(folder, "job.sql", TABLES.formatted(time));
        return CommandRun.of("run", file, "--broker", broker.bootstrapServers());
    }

    private static void sell(String time, int second, String item) {
        send(time + "-sales", second, item, "{\"id\": " + second + ", \"item\": \"" + item + "\"}");
    }

    private static void send(String topic, int second, String key, @Nullable String value) {
        var unused = producer.send(new ProducerRecord<>(topic, 0, START_MILLIS + second * 1_000L, key, value));
    }
}
