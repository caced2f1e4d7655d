package io.millrace.connect.kafka;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table that is kept in a compacted topic: of each key, where its newest event is and a hash of what that says. The
 * rows themselves stay in the topic, and are read once more by whoever needs them. Used by one thread.
 */
final class TopicRows implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final String topic;
    private final List<TopicPartition> partitions;
    private final Map<TopicPartition, Long> beginnings;
    private final Map<ByteBuffer, Newest> newest = new LinkedHashMap<>();
    private Map<TopicPartition, Long> read;

    /**
     * The newest event of a key.
     *
     * @param isRow whether it is a row; else the row was deleted
     * @param hash of the row
     */
    record Newest(int partition, long offset, boolean isRow, long hash) {
        boolean isSameRow(@Nullable Newest other) {
            return other != null && isRow && other.isRow && hash == other.hash;
        }
    }

    TopicRows(ClientProperties properties, String topic) {
        this.topic = topic;
        consumer = new KafkaConsumer<>(properties.forLook(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            partitions = consumer.partitionsFor(topic, TIMEOUT).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            beginnings = consumer.beginningOffsets(partitions, TIMEOUT);
            read = beginnings;
        } catch (RuntimeException e) {
            consumer.close();
            throw e;
        }
    }

    /** Takes in what has come since the last time. */
    void readOn() {
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, TIMEOUT);
        scan(read, ends, event -> {
            boolean isRow = event.value() != null;
            newest.put(
                    ByteBuffer.wrap(event.key()),
                    new Newest(event.partition(), event.offset(), isRow, isRow ? hash(event.value()) : 0));
        });
        read = ends;
    }

    /** Two rows of one key with the same hash are the same: two independent hashes agree by chance once in 2^64. */
    private static long hash(byte[] value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value);
        return checksum.getValue() << 32 | Integer.toUnsignedLong(Arrays.hashCode(value));
    }

    /** Reads the events from these places on once more that are the newest of their keys, deletions too. */
    void forEachNewest(Map<TopicPartition, Long> from, Consumer<ConsumerRecord<byte[], byte[]>> taker) {
        scan(from, read, event -> {
            Newest its = newest.get(ByteBuffer.wrap(event.key()));
            if (its != null && its.offset() == event.offset() && its.partition() == event.partition()) {
                taker.accept(event);
            }
        });
    }

    private void scan(
            Map<TopicPartition, Long> from,
            Map<TopicPartition, Long> to,
            Consumer<ConsumerRecord<byte[], byte[]>> taker) {
        from.forEach(consumer::seek);
        while (partitions.stream().anyMatch(each -> consumer.position(each, TIMEOUT) < to.get(each))) {
            for (ConsumerRecord<byte[], byte[]> event : consumer.poll(POLL)) {
                boolean isWithin = event.offset() < to.get(new TopicPartition(event.topic(), event.partition()));
                if (isWithin && event.key() != null) {
                    taker.accept(event);
                }
            }
        }
    }

    /** Where the topic ends now. */
    Map<TopicPartition, Long> ends() {
        return consumer.endOffsets(partitions, TIMEOUT);
    }

    /** The keys of rows that were last written before these places. */
    @SuppressWarnings("ByteBufferBackingArray") // each wraps a whole key
    List<byte[]> keysBefore(Map<TopicPartition, Long> places) {
        List<byte[]> keys = new ArrayList<>();
        newest.forEach((key, its) -> {
            if (its.isRow() && its.offset() < places.get(new TopicPartition(topic, its.partition()))) {
                keys.add(key.array());
            }
        });
        return keys;
    }

    Map<TopicPartition, Long> beginnings() {
        return beginnings;
    }

    /** Up to where {@link #readOn} has come. */
    Map<TopicPartition, Long> read() {
        return read;
    }

    /** The newest event of a key; null if there is none. */
    @Nullable
    Newest of(ByteBuffer key) {
        return newest.get(key);
    }

    Set<Map.Entry<ByteBuffer, Newest>> all() {
        return newest.entrySet();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
