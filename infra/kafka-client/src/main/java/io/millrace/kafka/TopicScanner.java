package io.millrace.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads ranges of offsets from one topic, on the caller's thread.
 *
 * <p>A range is complete when the consumer's position has reached its end. The last record cannot tell, because transaction
 * markers, aborted records and compaction leave offsets without one. Under {@code read_committed}, a read waits for every open
 * transaction that began before the end of its range. A request for offsets fails with Kafka's retriable {@link TimeoutException}
 * if the broker is unavailable; a read that has started waits for the broker to return.
 */
public final class TopicScanner implements AutoCloseable {
    private final TopicReads reads;

    /** @param consumer is closed only by {@link #close}; each scan replaces its assignment */
    public TopicScanner(Consumer<byte[], byte[]> consumer, String topic, Duration requestTimeout) {
        this(new ConsumerReads(consumer, topic, requestTimeout));
    }

    private TopicScanner(TopicReads reads) {
        this.reads = reads;
    }

    /** Reads like a consumer with {@link ConsumerProfile#SCAN}, and without one if the log is in this process. */
    public static TopicScanner open(KafkaClients clients, String topic, Duration requestTimeout) {
        if (clients.localLog().isEmpty()) {
            return new TopicScanner(clients.consumer(ConsumerProfile.SCAN), topic, requestTimeout);
        }
        String level =
                String.valueOf(clients.settings(ConsumerProfile.SCAN).get(ConsumerConfig.ISOLATION_LEVEL_CONFIG));
        IsolationLevel isolation = level.strip().equals("read_uncommitted")
                ? IsolationLevel.READ_UNCOMMITTED
                : IsolationLevel.READ_COMMITTED;
        return new TopicScanner(new LocalReads(clients.bootstrapServers(), topic, isolation, requestTimeout));
    }

    /** The partitions of the topic, as the consumer's metadata has them; none if there is no such topic. */
    public List<TopicPartition> partitions() {
        return reads.partitions();
    }

    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return reads.beginningOffsets(partitions);
    }

    /** The last stable offsets under {@code read_committed}, otherwise the high watermarks. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return reads.endOffsets(partitions);
    }

    /**
     * Passes the records of a range of each partition to {@code handler}, in the order of their offsets, until it returns false.
     *
     * @param from the first offset of each partition to read
     * @param to the offset after the last one, for the same partitions
     * @param timeout for the whole scan, after which it throws {@link TimeoutException}; null for none
     */
    public void scan(
            Map<TopicPartition, Long> from,
            Map<TopicPartition, Long> to,
            @Nullable Duration timeout,
            Predicate<ConsumerRecord<byte[], byte[]>> handler) {
        seek(from);
        poll(to, true, timeout, handler);
    }

    void seek(Map<TopicPartition, Long> offsets) {
        reads.seek(offsets);
    }

    /**
     * Continues from the consumer's positions to at least {@code ends}. Later records that a poll returns are passed on too, so
     * that the next call can continue without a seek, which would discard what the consumer has prefetched.
     *
     * @return the positions after the last record that was passed on
     */
    Map<TopicPartition, Long> continueTo(
            Map<TopicPartition, Long> ends, java.util.function.Consumer<ConsumerRecord<byte[], byte[]>> handler) {
        poll(ends, false, null, record -> {
            handler.accept(record);
            return true;
        });
        Map<TopicPartition, Long> positions = new HashMap<>();
        ends.keySet().forEach(partition -> positions.put(partition, reads.position(partition)));
        return positions;
    }

    private void poll(
            Map<TopicPartition, Long> ends,
            boolean isBounded,
            @Nullable Duration timeout,
            Predicate<ConsumerRecord<byte[], byte[]>> handler) {
        long startNanos = System.nanoTime();
        while (ends.entrySet().stream().anyMatch(end -> reads.position(end.getKey()) < end.getValue())) {
            if (timeout != null && System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new TimeoutException("the read did not finish within " + timeout.toMillis() + " ms");
            }
            for (var records : reads.poll().entrySet()) {
                long limit = isBounded ? ends.getOrDefault(records.getKey(), 0L) : Long.MAX_VALUE;
                for (ConsumerRecord<byte[], byte[]> record : records.getValue()) {
                    if (record.offset() < limit && !handler.test(record)) {
                        return;
                    }
                }
            }
        }
    }

    @Override
    public void close() {
        reads.close();
    }
}
