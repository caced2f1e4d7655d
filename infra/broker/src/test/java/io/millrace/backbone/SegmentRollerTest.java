package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kafka.ServedFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SegmentRollerTest {
    private static EmbeddedBroker broker;
    private static Topics topics;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort()
                .withBrokerSettings(Map.of(
                        "log.retention.check.interval.ms", "20",
                        "log.initial.task.delay.ms", "0",
                        "log.cleaner.backoff.ms", "3600000")));
        topics = Topics.of(broker);
        producer = Clients.producer(broker.bootstrapServers());
    }

    @AfterAll
    static void stop() {
        producer.close();
        topics.close();
        broker.close();
    }

    @Test
    void onlyATopicWithARetentionLosesEventsOrGetsSegmentsByAge() throws Exception {
        topics.create(TopicSpec.of("kept"));
        topics.create(TopicSpec.of("expiring"));
        for (String topic : new String[] {"kept", "expiring"}) {
            send(topic, Duration.ofDays(400));
            send(topic, Duration.ofDays(200));
        }
        topics.setRetention("expiring", Duration.ofDays(300));
        await(() -> segments("expiring") == 2);
        send("expiring", Duration.ZERO);
        topics.setRetention("expiring", Duration.ofDays(100));

        await(() -> topics.describe("expiring").earliestOffsets().get(0) == 2);
        assertThat(topics.describe("kept").earliestOffsets()).containsEntry(0, 0L);
        assertThat(segments("kept")).isEqualTo(1);
    }

    @Test
    void theSegmentsOfAGrowingTableDouble() throws Exception {
        var table = ServedFormat.newTopic("table", true, Optional.of(1), Optional.empty());
        topics.create(new TopicSpec("table", 1, table.configs()));
        await(() -> topics.describe("table").config().get("segment.ms").equals(Long.toString(Long.MAX_VALUE)));

        for (int day = 100; day > 0; day--) {
            send("table", Duration.ofDays(day + 1));
            Thread.sleep(20); // gives the roller many occasions
        }

        await(() -> segments("table") > 1);
        assertThat(segments("table")).isLessThanOrEqualTo(8);
    }

    private static void send(String topic, Duration age) throws Exception {
        long timestamp = System.currentTimeMillis() - age.toMillis();
        producer.send(new ProducerRecord<>(topic, 0, timestamp, "" + timestamp, "row"))
                .get();
    }

    private static long segments(String topic) throws Exception {
        try (Stream<Path> files = Files.list(broker.shareLog().folder().resolve(topic + "-0"))) {
            return files.filter(file -> file.toString().endsWith(".log")).count();
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Clients.LIMIT.toNanos();
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).isPositive();
            Thread.sleep(20);
        }
    }
}
