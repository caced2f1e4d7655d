package io.millrace.serve.log;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** The committed events of one topic, at any place. Offsets are by the number of the partition. */
public final class TopicReader {
    private static final Duration POLL = Duration.ofMillis(20);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Consumer<byte[], byte[]> consumer;
    private final String topic;
    private final List<TopicPartition> partitions;

    TopicReader(Consumer<byte[], byte[]> consumer, String topic) {
        this.consumer = consumer;
        this.topic = topic;
        this.partitions = consumer.partitionsFor(topic).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
    }

    public Map<Integer, Long> beginnings() {
        return byNumber(consumer.beginningOffsets(partitions));
    }

    public Map<Integer, Long> ends() {
        return byNumber(consumer.endOffsets(partitions));
    }

    /** The first events that were written at this time or later; the end where there is none. */
    public Map<Integer, Long> offsetsAt(long millis) {
        Map<Integer, Long> offsets = ends();
        Map<TopicPartition, Long> times = new HashMap<>();
        partitions.forEach(partition -> times.put(partition, Math.max(0, millis)));
        consumer.offsetsForTimes(times).forEach((partition, found) -> {
            if (found != null) {
                offsets.merge(partition.partition(), found.offset(), Math::min);
            }
        });
        return offsets;
    }

    private static Map<Integer, Long> byNumber(Map<TopicPartition, Long> offsets) {
        Map<Integer, Long> byNumber = new TreeMap<>();
        offsets.forEach((partition, offset) -> byNumber.put(partition.partition(), offset));
        return byNumber;
    }

    /**
     * Hands over events in their order, for as long as {@code taker} answers true.
     *
     * @param to the first offset that is not wanted; not beyond the end
     */
    public void scan(int partition, long from, long to, Predicate<ConsumerRecord<byte[], byte[]>> taker) {
        TopicPartition place = new TopicPartition(topic, partition);
        consumer.assign(List.of(place));
        consumer.seek(place, from);
        long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;
        while (consumer.position(place) < to) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                if (record.offset() >= to || !taker.test(record)) {
                    return;
                }
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new KafkaException("partition " + partition + " does not answer in time");
            }
        }
    }
}
