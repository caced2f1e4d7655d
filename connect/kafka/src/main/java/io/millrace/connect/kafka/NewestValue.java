package io.millrace.connect.kafka;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Small notes that outlive a process, each under a key in a compacted topic of one partition. */
final class NewestValue {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** How many events from the end are looked at first: who writes often has its newest one there. */
    private static final long FIRST_LOOK = 2_000;

    private NewestValue() {}

    /** A topic for such notes. Old ones go soon: what is read at a start has to stay small. */
    static NewTopic topic(String name) {
        return new NewTopic(name, Optional.of(1), Optional.empty())
                .configs(Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG, "compact",
                        TopicConfig.SEGMENT_BYTES_CONFIG, Integer.toString(4 << 20),
                        TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, "0.1",
                        TopicConfig.DELETE_RETENTION_MS_CONFIG, "60000"));
    }

    /**
     * The newest committed value of a key; null if there is none. Waits for transactions of others that are open: what has been
     * committed behind them is not visible before.
     */
    static byte @Nullable [] of(byte[] key, String topic, ClientProperties properties, BrokerPatience patience)
            throws InterruptedException {
        TopicPartition partition = new TopicPartition(topic, 0);
        return patience.retry(() -> {
                    try (Consumer<byte[], byte[]> all = consumer(properties, "read_uncommitted");
                            Consumer<byte[], byte[]> committed = consumer(properties, "read_committed")) {
                        long end = all.endOffsets(List.of(partition), TIMEOUT).get(partition);
                        long beginning = all.beginningOffsets(List.of(partition), TIMEOUT)
                                .get(partition);
                        committed.assign(List.of(partition));
                        byte[] found = null;
                        long to = end;
                        for (long look = FIRST_LOOK; found == null && to > beginning; look *= 8) {
                            long from = Math.max(beginning, to - look);
                            found = between(committed, partition, from, to, key);
                            to = from;
                        }
                        return Optional.ofNullable(found);
                    }
                })
                .orElse(null);
    }

    private static byte @Nullable [] between(
            Consumer<byte[], byte[]> committed, TopicPartition partition, long from, long to, byte[] key) {
        byte[] found = null;
        committed.seek(partition, from);
        while (committed.position(partition, TIMEOUT) < to) {
            for (ConsumerRecord<byte[], byte[]> event : committed.poll(POLL)) {
                if (event.offset() < to && event.value() != null && Arrays.equals(event.key(), key)) {
                    found = event.value();
                }
            }
        }
        return found;
    }

    private static Consumer<byte[], byte[]> consumer(ClientProperties properties, String isolation) {
        Map<String, Object> settings = properties.forLook();
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, isolation);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
