package io.millrace.bench.stack;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Sends the benchmark's events, and keeps the table that they must lead to. Every instance sends the same ones. */
final class Payments {
    static final String QUERY =
            "SELECT account, COUNT(*) AS payments, SUM(amount) AS total FROM payments GROUP BY account";

    /** The account whose row a client watches. Random payments never have it. */
    static final int PROBE = 0;

    private static final String TOPIC = "payments";
    private static final List<String> COUNTRIES = List.of("NO", "DE", "FR", "US", "BR", "IN", "JP", "KE");

    /** Consecutive events go to one partition, so that the producer's batches fill. */
    private static final int EVENTS_PER_TURN = 1000;

    private final Producer<byte[], byte[]> producer;
    private final int partitions;
    private final long[] counts;
    private final long[] totals;
    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private final AtomicLong acknowledgedProbes = new AtomicLong();
    private long sent;

    Payments(Producer<byte[], byte[]> producer, int accounts, int partitions) {
        this.producer = producer;
        this.partitions = partitions;
        this.counts = new long[accounts + 1];
        this.totals = new long[accounts + 1];
    }

    static String source(String bootstrapServers) {
        return """
                CREATE TABLE payments (id BIGINT, account BIGINT, amount BIGINT, merchant STRING, country STRING, paid_at TIMESTAMP(3))
                WITH ('connector' = 'kafka', 'topic' = '%s', 'properties.bootstrap.servers' = '%s',
                  'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                """.formatted(TOPIC, bootstrapServers);
    }

    static void createTopic(String bootstrapServers, int partitions) {
        try (Topics topics = new Topics(bootstrapServers, Duration.ofMinutes(1))) {
            topics.create(TopicSpec.of(TOPIC).withPartitions(partitions));
        }
    }

    void sendRandom(long events) {
        for (long i = 0; i < events; i++) {
            send(1 + random.nextInt(counts.length - 1), (int) (sent / EVENTS_PER_TURN % partitions));
        }
    }

    /** Probes share a partition, so the count in their row says which of them have arrived. */
    void sendProbe() {
        send(PROBE, 0);
    }

    private void send(int account, int partition) {
        int amount = 1 + random.nextInt(10_000);
        String json = "{\"id\":" + sent + ",\"account\":" + account + ",\"amount\":" + amount
                + ",\"merchant\":\"merchant-" + random.nextInt(5000)
                + "\",\"country\":\"" + COUNTRIES.get(random.nextInt(COUNTRIES.size()))
                + "\",\"paid_at\":\"2024-05-01 09:30:" + (10 + random.nextInt(50)) + "." + (100 + random.nextInt(900))
                + "\"}";
        var unused = producer.send(
                new ProducerRecord<>(TOPIC, partition, null, json.getBytes(StandardCharsets.UTF_8)),
                (metadata, cause) -> {
                    if (cause != null) {
                        failure.compareAndSet(null, cause);
                    } else if (account == PROBE) {
                        acknowledgedProbes.incrementAndGet();
                    }
                });
        sent++;
        counts[account]++;
        totals[account] += amount;
    }

    /** Waits until the broker has all events. */
    void flush() {
        producer.flush();
        Exception cause = failure.get();
        if (cause != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "Events could not be written: " + cause.getMessage(), null, cause);
        }
    }

    long sent() {
        return sent;
    }

    long probes() {
        return counts[PROBE];
    }

    /** From any thread. */
    long acknowledgedProbes() {
        return acknowledgedProbes.get();
    }

    /** How many rows of a table are wrong, missing or superfluous. A row is its account, count and total. */
    long wrongRows(List<long[]> table) {
        boolean[] isSeen = new boolean[counts.length];
        long wrong = 0;
        for (long[] row : table) {
            int account = (int) row[0];
            if (row[0] < 0 || row[0] >= counts.length || isSeen[account]) {
                wrong++;
            } else {
                isSeen[account] = true;
                wrong += row[1] > 0 && row[1] == counts[account] && row[2] == totals[account] ? 0 : 1;
            }
        }
        for (int account = 0; account < counts.length; account++) {
            wrong += counts[account] > 0 && !isSeen[account] ? 1 : 0;
        }
        return wrong;
    }
}
