package io.millrace.serve.log;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;

/** A few consumers for those who read a stretch of a topic and are done; opened when first needed. */
public final class TopicReaders implements AutoCloseable {
    private static final int READERS = 4;
    private static final long PATIENCE_SECONDS = 10;

    private final LogClients clients;
    private final Semaphore free = new Semaphore(READERS, true);
    private final Queue<Consumer<byte[], byte[]>> idle = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    public TopicReaders(LogClients clients) {
        this.clients = clients;
    }

    /** @throws LogUnavailableException if the log does not answer, or all consumers stay taken */
    public <T> T read(String topic, Function<TopicReader, T> work) {
        acquire();
        Consumer<byte[], byte[]> consumer = idle.poll();
        try {
            consumer = consumer == null ? clients.reader() : consumer;
            return work.apply(new TopicReader(consumer, topic));
        } catch (KafkaException e) {
            throw new LogUnavailableException("Topic '" + topic + "' cannot be read: " + e.getMessage(), e);
        } finally {
            if (consumer != null) {
                idle.add(consumer);
            }
            free.release();
            if (isClosed) {
                close();
            }
        }
    }

    private void acquire() {
        try {
            if (!free.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new LogUnavailableException("Too many searches in topics are under way.", new TimeoutException());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LogUnavailableException("Interrupted while waiting to read a topic.", e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        for (Consumer<byte[], byte[]> consumer = idle.poll(); consumer != null; consumer = idle.poll()) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
