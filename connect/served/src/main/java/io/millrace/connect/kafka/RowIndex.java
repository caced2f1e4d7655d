package io.millrace.connect.kafka;

import io.millrace.kafka.CompactedTopic;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * An index of a table in a compacted topic: for each key, the offset and a hash of its last committed record. It lets two versions
 * of a table be compared without holding their rows in memory. Not thread-safe.
 */
final class RowIndex implements CompactedTopic.Listener, AutoCloseable {
    private final CompactedTopic topic;
    private final Map<ByteBuffer, Entry> entries = new LinkedHashMap<>();

    /**
     * The last record of a key.
     *
     * @param isRow false for a tombstone
     * @param hash of the row
     */
    record Entry(int partition, long offset, boolean isRow, long hash) {
        boolean isSameRow(@Nullable Entry other) {
            return other != null && isRow && other.isRow && hash == other.hash;
        }
    }

    RowIndex(ClientProperties properties, String topic) {
        this.topic = CompactedTopic.committed(properties.clients(), topic);
    }

    /** Brings the index up to date. */
    void readToEnd() {
        topic.readToEnd(this);
    }

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> record) {
        boolean isRow = record.value() != null;
        entries.put(
                ByteBuffer.wrap(record.key()),
                new Entry(record.partition(), record.offset(), isRow, isRow ? hash(record.value()) : 0));
    }

    @Override
    public void reset() {
        entries.clear();
    }

    /** Two rows of one key with the same hash are the same: two independent hashes agree by chance once in 2^64. */
    private static long hash(byte[] value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value);
        return checksum.getValue() << 32 | Integer.toUnsignedLong(Arrays.hashCode(value));
    }

    /**
     * Reads the indexed records from the topic again, including tombstones.
     *
     * @param from earlier {@link #positions}, before which records are skipped; empty for all
     */
    void forEachLatest(Map<TopicPartition, Long> from, Consumer<ConsumerRecord<byte[], byte[]>> handler) {
        topic.reread(from, record -> {
            Entry entry = entries.get(ByteBuffer.wrap(record.key()));
            if (entry != null && entry.offset() == record.offset() && entry.partition() == record.partition()) {
                handler.accept(record);
            }
        });
    }

    /** For each partition, the offset up to which it is indexed. */
    Map<TopicPartition, Long> positions() {
        return topic.positions();
    }

    @Nullable
    Entry get(ByteBuffer key) {
        return entries.get(key);
    }

    Set<Map.Entry<ByteBuffer, Entry>> all() {
        return entries.entrySet();
    }

    @Override
    public void close() {
        topic.close();
    }
}
