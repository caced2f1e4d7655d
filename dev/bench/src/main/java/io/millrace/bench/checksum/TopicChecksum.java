package io.millrace.bench.checksum;

import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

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
        long rows = 0;
        long sum = 0;
        long changes = 0;
        KeyedHashes newest = new KeyedHashes();
        try (Consumer<byte[], byte[]> consumer =
                KafkaClients.of(bootstrapServers, "millrace-checksum").consumer(ConsumerProfile.SCAN)) {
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
