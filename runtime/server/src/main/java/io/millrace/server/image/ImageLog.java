package io.millrace.server.image;

import io.millrace.base.Json;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The stored format between leaders and replicas. Values are JSON in gzip, and readers ignore unknown keys and properties. The topics have a
 * prefix to which installations on external clusters already have the rights.
 */
public final class ImageLog {
    /** Compacted, and written by leaders. A key is {@code PROJECT/PART}. */
    public static final String IMAGES = InternalTopics.IMAGES;

    /** Written by replicas. The key is the {@link Heartbeat#process} that is to answer. */
    public static final String REQUESTS = InternalTopics.READ_REQUESTS;

    public static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    private static final int MAX_JSON_BYTES = 32 << 20;

    /** What a record in {@link #IMAGES} holds. */
    public enum Part {
        /** A {@link ReadSchema}. */
        SCHEMA,
        STATUSES,
        HEARTBEAT,
        ANSWER;

        public String key(String project) {
            return project + "/" + name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param tables by name */
    public record Statuses(Map<String, TableStatus> tables) {
        public Statuses {
            tables = Map.copyOf(tables);
        }
    }

    /**
     * Confirms that the project's preceding records are current.
     *
     * @param process random, for each start of a leader
     * @param revision see {@link ReadImage#revision}
     */
    public record Heartbeat(String process, long revision) {
        public Heartbeat {
            Objects.requireNonNull(process);
        }
    }

    /** What the leader is to wait for. */
    public enum Goal {
        /** The tables include all that was acknowledged before the request. */
        ACKNOWLEDGED,
        /** The tables have reached a new point. */
        POINT
    }

    public record Request(String id, Goal goal, List<String> tables, long timeoutMillis) {
        public Request {
            Objects.requireNonNull(id);
            Objects.requireNonNull(goal);
            tables = List.copyOf(tables);
        }
    }

    /** @param tables by name, with the points at which they have reached the goal */
    public record Answer(String id, boolean reached, Map<String, TableStatus> tables) {
        public Answer {
            Objects.requireNonNull(id);
            tables = Map.copyOf(tables);
        }
    }

    private ImageLog() {}

    static List<NewTopic> topics() {
        String segmentBytes = Integer.toString(4 << 20);
        return List.of(
                // Answers share a key, so compaction must leave replicas the time to read them.
                CompactedTopic.newTopic(
                        IMAGES,
                        Map.of(
                                TopicConfig.SEGMENT_BYTES_CONFIG,
                                segmentBytes,
                                TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
                                "60000")),
                new NewTopic(REQUESTS, Optional.of(1), Optional.empty())
                        .configs(Map.of(
                                TopicConfig.SEGMENT_BYTES_CONFIG,
                                segmentBytes,
                                TopicConfig.RETENTION_BYTES_CONFIG,
                                segmentBytes)));
    }

    public static ProducerRecord<byte[], byte[]> encode(String topic, String key, Record value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(Json.mapper().writeValueAsBytes(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ProducerRecord<>(topic, 0, key.getBytes(StandardCharsets.UTF_8), bytes.toByteArray());
    }

    /** Empty if the record has none. */
    public static String keyOf(ConsumerRecord<byte[], byte[]> record) {
        return record.key() == null ? "" : new String(record.key(), StandardCharsets.UTF_8);
    }

    /** @throws IOException if it is malformed or too large */
    public static <T> T decode(byte[] value, Class<T> type) throws IOException {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(value))) {
            T decoded = Json.lenientReader().readValue(in.readNBytes(MAX_JSON_BYTES), type);
            if (decoded == null) {
                throw new IOException("the value is null");
            }
            return decoded;
        }
    }
}
