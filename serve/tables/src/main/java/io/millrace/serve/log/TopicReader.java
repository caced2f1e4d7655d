package io.millrace.serve.log;

import io.millrace.kafka.TopicScanner;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The committed events of one topic, at any place. Offsets are by the number of the partition. */
public final class TopicReader {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(15);

    private final Consumer<byte[], byte[]> consumer;
    private final TopicScanner scanner;
    private final String topic;
    private final List<TopicPartition> partitions;

    TopicReader(Consumer<byte[], byte[]> consumer, String topic) {
        this.consumer = consumer;
        this.topic = topic;
        this.scanner = new TopicScanner(consumer, topic, REQUEST_TIMEOUT);
        this.partitions = scanner.partitions();
    }

    public Map<Integer, Long> beginnings() {
        return byNumber(scanner.beginningOffsets(partitions));
    }

    public Map<Integer, Long> ends() {
        return byNumber(scanner.endOffsets(partitions));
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
        scanner.scan(Map.of(place, from), Map.of(place, to), SCAN_TIMEOUT, taker);
    }
}
