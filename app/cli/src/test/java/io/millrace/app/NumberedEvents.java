package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.base.Threads;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Sends up to 2,000 numbered events a second, for a project whose results show every event that is missing or repeated. */
final class NumberedEvents implements AutoCloseable {
    static final int PIPELINES = 3;

    private static final int SHOPS = 7;
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final String KAFKA =
            "'connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}', 'format' = 'json'";

    private final Producer<byte[], byte[]> producer;
    private final Thread thread;
    private volatile boolean isOver;

    NumberedEvents(String broker, long first) {
        producer = KafkaClients.of(broker, "events").producer(ProducerProfile.INTERACTIVE);
        thread = Threads.startDaemon("events", () -> {
            for (long n = first; !isOver; n++) {
                String event = "{\"n\": " + n + ", \"shop\": " + n % SHOPS + "}";
                var unused = producer.send(new ProducerRecord<>("events", event.getBytes(StandardCharsets.UTF_8)));
                if (n % 10 == 0) {
                    producer.flush();
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        });
    }

    /** A table with a key, a table that reads it, and a topic. */
    static void writeSql(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("events.sql"), """
                CREATE TABLE events (n BIGINT, shop INT) WITH (%s, 'topic' = 'events', 'scan.startup.mode' = 'earliest-offset');
                """.formatted(KAFKA));
        String interval = "SET 'execution.checkpointing.interval' = '300 ms';\n";
        Files.writeString(
                folder.resolve("totals.sql"),
                interval
                        + "CREATE TABLE totals AS SELECT shop, COUNT(*) AS events, SUM(n) AS total FROM events GROUP BY shop;");
        Files.writeString(
                folder.resolve("overall.sql"),
                interval
                        + "CREATE TABLE overall AS SELECT shop % 2 AS half, SUM(events) AS events, SUM(total) AS total FROM totals GROUP BY shop % 2;");
        Files.writeString(folder.resolve("copies.sql"), interval + """
                CREATE TABLE copies (n BIGINT) WITH (%s, 'topic' = 'copies');
                INSERT INTO copies SELECT n FROM events;
                """.formatted(KAFKA));
    }

    /** The numbers in a topic, sorted. */
    static List<Long> read(String broker, String topic) throws IOException {
        List<byte[]> values = new ArrayList<>();
        try (TopicScanner scanner = new TopicScanner(
                KafkaClients.of(broker, "reader").consumer(ConsumerProfile.SCAN), topic, Duration.ofMinutes(1))) {
            List<TopicPartition> partitions = scanner.partitions();
            scanner.scan(
                    scanner.beginningOffsets(partitions),
                    scanner.endOffsets(partitions),
                    null,
                    event -> values.add(event.value()));
        }
        List<Long> numbers = new ArrayList<>();
        for (byte[] value : values) {
            numbers.add(Json.mapper().readTree(value).path("n").asLong());
        }
        Collections.sort(numbers);
        return numbers;
    }

    /** The sum of a column of a served table. */
    static long sum(RunningFolder up, String table, String column) throws Exception {
        return up.get("/api/tables/" + table).path("rows").findValues(column).stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    /** Waits until all results are those of these events. */
    static void assertResults(RunningFolder up, List<Long> events) throws Exception {
        long total = events.stream().mapToLong(Long::longValue).sum();
        for (String table : List.of("totals", "overall")) {
            RunningFolder.until(table + " has all events", () -> {
                assertThat(up.get("/api/pipelines").findValuesAsText("state"))
                        .as(up.text("/health"))
                        .doesNotContain("failed");
                return sum(up, table, "events") >= events.size();
            });
            assertThat(sum(up, table, "events")).isEqualTo(events.size());
            assertThat(sum(up, table, "total")).isEqualTo(total);
        }
        String broker = up.place().broker();
        RunningFolder.until(
                "all events are copied", () -> read(broker, "copies").size() >= events.size());
        assertThat(read(broker, "copies").equals(events))
                .as("the topic has each event once")
                .isTrue();
    }

    @Override
    public void close() {
        isOver = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.close();
    }
}
