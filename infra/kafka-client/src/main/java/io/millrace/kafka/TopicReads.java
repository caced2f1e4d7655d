package io.millrace.kafka;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * What a {@link TopicScanner} asks of a broker about one topic. Methods behave and fail like those of Kafka's {@code Consumer}. For one
 * thread.
 */
interface TopicReads extends AutoCloseable {
    /** None if there is no such topic. */
    List<TopicPartition> partitions();

    Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions);

    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions);

    /** Reads these partitions and no others from now on. */
    void seek(Map<TopicPartition, Long> offsets);

    long position(TopicPartition partition);

    /** The next records, by partition. It waits for a moment if there are none. */
    Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> poll();

    @Override
    void close();
}
