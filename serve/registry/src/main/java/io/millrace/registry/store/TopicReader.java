package io.millrace.registry.store;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the one partition of a topic from its beginning, as long as it is open, and knows how far it is. */
final class TopicReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicReader.class);
    private static final long RETRY_MILLIS = 1000;

    /** Takes the records, on the reader's thread. */
    interface Sink {
        void accept(ConsumerRecord<byte[], byte[]> record);

        /** The topic was made anew: what was read of the old one does not hold any more. */
        void restarted();
    }

    private final Map<String, Object> settings;
    private final TopicPartition partition;
    private final Sink sink;
    private final Thread thread = new Thread(this::run, "millrace-registry-reader");
    private volatile @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private volatile boolean isClosed;
    private long position;

    TopicReader(Map<String, Object> settings, String topic, Sink sink) {
        this.settings = new HashMap<>(settings);
        this.settings.put("auto.offset.reset", "earliest");
        this.settings.put("enable.auto.commit", "false");
        this.settings.put("allow.auto.create.topics", "false");
        this.settings.put("isolation.level", "read_committed");
        this.partition = new TopicPartition(topic, 0);
        this.sink = sink;
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        while (!isClosed) {
            try (KafkaConsumer<byte[], byte[]> opened =
                    new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer = opened;
                opened.assign(List.of(partition));
                opened.seek(partition, position);
                while (!isClosed) {
                    read(opened);
                }
            } catch (WakeupException e) {
                // close() wakes the reader, which then sees that it is closed.
            } catch (KafkaException e) {
                LOG.warn("Topic {} cannot be read, trying again: {}", partition.topic(), e.getMessage());
                pause();
            }
        }
    }

    private void read(KafkaConsumer<byte[], byte[]> from) {
        long expected = position;
        for (ConsumerRecord<byte[], byte[]> record : from.poll(Duration.ofSeconds(1))) {
            if (record.offset() < expected) {
                sink.restarted();
            }
            sink.accept(record);
            expected = record.offset() + 1;
        }
        synchronized (this) {
            position = from.position(partition);
            notifyAll();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until everything before this offset was handed on; whether it was in time. */
    synchronized boolean await(long offset, long timeoutMillis) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (position < offset) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0 || isClosed) {
                return false;
            }
            wait(left);
        }
        return true;
    }

    @Override
    public void close() {
        isClosed = true;
        KafkaConsumer<byte[], byte[]> open = consumer;
        if (open != null) {
            open.wakeup();
        }
        try {
            thread.join(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
