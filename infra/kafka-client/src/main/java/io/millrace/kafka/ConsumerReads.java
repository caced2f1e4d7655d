package io.millrace.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/** Reads a topic with Kafka's consumer. */
record ConsumerReads(Consumer<byte[], byte[]> consumer, String topic, Duration requestTimeout) implements TopicReads {
    private static final Duration POLL = Duration.ofMillis(50);

    /** Enough to end the fetch session on a broker that is available. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(100);

    @Override
    public List<TopicPartition> partitions() {
        return consumer.partitionsFor(topic, requestTimeout).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return consumer.beginningOffsets(partitions, requestTimeout);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return consumer.endOffsets(partitions, requestTimeout);
    }

    @Override
    public void seek(Map<TopicPartition, Long> offsets) {
        consumer.assign(offsets.keySet());
        offsets.forEach(consumer::seek);
    }

    @Override
    public long position(TopicPartition partition) {
        return consumer.position(partition, requestTimeout);
    }

    @Override
    public Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> poll() {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> byPartition = new LinkedHashMap<>();
        records.partitions().forEach(partition -> byPartition.put(partition, records.records(partition)));
        return byPartition;
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Thread.currentThread().isInterrupted() ? Duration.ZERO : CLOSE_TIMEOUT));
    }
}
