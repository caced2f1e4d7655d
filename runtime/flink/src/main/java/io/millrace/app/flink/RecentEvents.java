package io.millrace.app.flink;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.apache.flink.kafka.shaded.org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.flink.kafka.shaded.org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.flink.kafka.shaded.org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.flink.kafka.shaded.org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.flink.kafka.shaded.org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The events that a reader of Flink has fetched last. What decodes them is given their bytes alone, and asks here where they
 * are from. Made by Kafka's client.
 */
public final class RecentEvents implements ConsumerInterceptor<byte[], byte[]> {
    /** Flink queues two fetches before it decodes one; one more is on its way in, and one is being decoded. */
    private static final int FETCHES = 6;

    private final Deque<ConsumerRecords<byte[], byte[]>> fetches = new ArrayDeque<>();
    private @Nullable FlinkLetters letters;

    @Override
    public void configure(Map<String, ?> settings) {
        letters = FlinkLetters.ofClient(settings);
        if (letters != null) {
            letters.add(this);
        }
    }

    @Override
    public synchronized ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
        if (!records.isEmpty()) {
            fetches.addFirst(records);
            if (fetches.size() > FETCHES) {
                fetches.removeLast();
            }
        }
        return records;
    }

    /** The event whose key or value is this array. */
    synchronized @Nullable ConsumerRecord<byte[], byte[]> find(byte[] part) {
        for (ConsumerRecords<byte[], byte[]> fetch : fetches) {
            for (ConsumerRecord<byte[], byte[]> event : fetch) {
                if (event.value() == part || event.key() == part) {
                    return event;
                }
            }
        }
        return null;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        // Only what is read matters here.
    }

    @Override
    public void close() {
        if (letters != null) {
            letters.remove(this);
        }
    }
}
