package io.millrace.kafka;

import static org.apache.kafka.clients.consumer.ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.AUTO_OFFSET_RESET_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.ISOLATION_LEVEL_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.MAX_POLL_RECORDS_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.RECEIVE_BUFFER_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG;

import java.util.HashMap;
import java.util.Map;

/**
 * What a consumer is for, and the settings that follow from it. Every profile defaults to {@code read_committed}. None commits
 * offsets automatically or creates topics: partitions are assigned, and the caller keeps the positions.
 */
public enum ConsumerProfile {
    /**
     * The source of a pipeline. Large fetches spread the cost of a request.
     * The operating system sizes the receive
     * buffer. An offset that is out of range is an error, so that the source can report the loss.
     */
    SOURCE,

    /**
     * Reads up to a known offset, then closes or idles. Like {@link #SOURCE}, but a fetch at the end of a partition returns after
     * 5 ms, because both {@code close} and the next request on the connection wait for it. It has no metrics reporters.
     */
    SCAN,

    /**
     * Follows topics from their beginning for as long as the process runs. Large fetches load a table quickly. Calls time out
     * after 5 s, so that an outage is noticed and reported. An offset that is out of range resets to the earliest one.
     */
    FOLLOW,

    /** Reads a few records at any offset while a user waits. Like {@link #FOLLOW}, with small fetches that return promptly. */
    BROWSE;

    /** For each partition. Every pipeline that catches up holds two fetches, so they are large only with a large heap. */
    private static final int SOURCE_FETCH_BYTES =
            (int) Math.max(1 << 20, Math.min(4 << 20, Runtime.getRuntime().maxMemory() / 2048));

    /** The settings that the user's properties override. */
    Map<String, Object> defaults() {
        Map<String, Object> settings = new HashMap<>(
                switch (this) {
                    case SOURCE, SCAN ->
                        Map.of(
                                MAX_POLL_RECORDS_CONFIG, "1024",
                                MAX_PARTITION_FETCH_BYTES_CONFIG,
                                        Integer.toString(this == SOURCE ? SOURCE_FETCH_BYTES : 1 << 20),
                                RECEIVE_BUFFER_CONFIG, "-1");

                    case FOLLOW, BROWSE ->
                        Map.of(
                                MAX_POLL_RECORDS_CONFIG, "5000",
                                MAX_PARTITION_FETCH_BYTES_CONFIG,
                                        Integer.toString(this == FOLLOW ? 4 << 20 : 256 << 10),
                                DEFAULT_API_TIMEOUT_MS_CONFIG, "5000",
                                RECONNECT_BACKOFF_MAX_MS_CONFIG, "1000",
                                ENABLE_METRICS_PUSH_CONFIG, "false");
                });
        settings.put(ISOLATION_LEVEL_CONFIG, "read_committed");
        if (this == SCAN) {
            settings.putAll(KafkaClients.WITHOUT_METRICS);
        }
        return settings;
    }

    /** The settings that override the user's properties, because the calling code depends on them. */
    Map<String, Object> required() {
        Map<String, Object> settings = new HashMap<>(
                switch (this) {
                    case SOURCE -> Map.of(AUTO_OFFSET_RESET_CONFIG, "none");
                    case SCAN -> Map.of(AUTO_OFFSET_RESET_CONFIG, "none", FETCH_MAX_WAIT_MS_CONFIG, "5");
                    case FOLLOW -> Map.of(AUTO_OFFSET_RESET_CONFIG, "earliest");
                    case BROWSE -> Map.of(AUTO_OFFSET_RESET_CONFIG, "earliest", FETCH_MAX_WAIT_MS_CONFIG, "10");
                });
        settings.put(ENABLE_AUTO_COMMIT_CONFIG, "false");
        settings.put(ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        return settings;
    }
}
