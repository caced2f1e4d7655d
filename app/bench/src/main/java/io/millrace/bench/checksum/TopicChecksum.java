package io.millrace.bench.checksum;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** What is in a topic for readers of committed events. */
public final class TopicChecksum {
    private static final Duration POLL = Duration.ofMillis(200);

    private TopicChecksum() {}

    /**
     * Reads it all.
     *
     * @param isKeyed whether only the newest event of each key counts
     */
    public static Checksum of(String bootstrapServers, String topic, boolean isKeyed) {
        Map<String, Object> settings = Map.of(
                ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers,
                ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed",
                ConsumerConfig.MAX_POLL_RECORDS_CONFIG, "5000",
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false",
                ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, "false");
        long rows = 0;
        long sum = 0;
        long changes = 0;
        KeyedHashes newest = new KeyedHashes();
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(POLL)) {
                    long after = event.value() == null ? 0 : hash(event.value());
                    long before = isKeyed ? newest.put(hash(event.key()), after) : 0;
                    sum += after - before;
                    rows += (after == 0 ? 0 : 1) - (before == 0 ? 0 : 1);
                    changes++;
                }
            }
        }
        return new Checksum(rows, sum, changes);
    }

    private static long hash(byte[] bytes) {
        return RowHash.mix(RowHash.ofBytes(bytes, 0, bytes.length));
    }
}
