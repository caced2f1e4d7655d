package io.millrace.kafka;

import static org.apache.kafka.clients.producer.ProducerConfig.BATCH_SIZE_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.BUFFER_MEMORY_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.ENABLE_METRICS_PUSH_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.LINGER_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.MAX_BLOCK_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.MAX_REQUEST_SIZE_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.RETRY_BACKOFF_MS_CONFIG;

import io.millrace.data.Limits;
import java.util.HashMap;
import java.util.Map;

/**
 * What a producer is for, and the settings that follow from it. Every profile keeps Kafka's defaults of idempotence and
 * {@code acks=all}.
 */
public enum ProducerProfile {
    /**
     * The sink of a pipeline. Batches are large, for throughput. An epoch is sent as a whole, so lingering would only add
     * latency. {@code send} blocks for at most a second, so that the caller can report the wait and retry. A record that was
     * accepted is retried without limit, because giving up would reorder the rows of a key. The topic, not the producer, limits
     * the size of a record.
     */
    SINK,

    /**
     * A {@link #SINK} that writes in transactions. The commit flushes, so records linger until then and each broker gets one
     * request. The next transaction often finds the previous one still completing, for about a millisecond, so the retry
     * back-off is that short.
     */
    TRANSACTIONAL_SINK,

    /** Writes a few records while a client waits for the answer: it fails within seconds if the broker is unavailable. */
    INTERACTIVE,

    /** Loads many records from a command, a demo or a benchmark: large batches, and Kafka's own timeouts. */
    BULK;

    /** The settings that the user's properties override. */
    Map<String, Object> defaults() {
        return switch (this) {
            case SINK ->
                Map.of(
                        BATCH_SIZE_CONFIG, Integer.toString(256 << 10),
                        BUFFER_MEMORY_CONFIG, Integer.toString(64 << 20),
                        LINGER_MS_CONFIG, "0",
                        MAX_BLOCK_MS_CONFIG, "1000",
                        DELIVERY_TIMEOUT_MS_CONFIG, Integer.toString(Integer.MAX_VALUE),
                        MAX_REQUEST_SIZE_CONFIG, Integer.toString(2 * Limits.MAX_EVENT_BYTES));
            case TRANSACTIONAL_SINK -> {
                Map<String, Object> settings = new HashMap<>(SINK.defaults());
                settings.put(LINGER_MS_CONFIG, "1000");
                settings.put(RETRY_BACKOFF_MS_CONFIG, "1");
                yield settings;
            }
            case INTERACTIVE ->
                Map.of(
                        LINGER_MS_CONFIG, "1",
                        MAX_BLOCK_MS_CONFIG, "5000",
                        REQUEST_TIMEOUT_MS_CONFIG, "5000",
                        DELIVERY_TIMEOUT_MS_CONFIG, "10000",
                        RECONNECT_BACKOFF_MAX_MS_CONFIG, "1000",
                        ENABLE_METRICS_PUSH_CONFIG, "false");
            case BULK ->
                Map.of(
                        BATCH_SIZE_CONFIG,
                        Integer.toString(256 << 10),
                        BUFFER_MEMORY_CONFIG,
                        Integer.toString(64 << 20),
                        LINGER_MS_CONFIG,
                        "5",
                        ENABLE_METRICS_PUSH_CONFIG,
                        "false");
        };
    }
}
