package io.millrace.server.change;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.backbone.TopicInfo;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.TopicScanner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Copies the rows of a served table when it or one of its columns is renamed. Each keeps its partition and says where it was, so that readers
 * can {@linkplain CopiedTopic continue in the copy}.
 *
 * <p>A table that keeps its topic is copied twice: to a staging topic before the new version becomes the current one, and back afterwards.
 */
public final class TableCopy {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String STAGING = InternalTopics.VERSION_PREFIX + "rename-";
    private static final Set<String> SETTINGS = Set.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.SEGMENT_BYTES_CONFIG,
            TopicConfig.SEGMENT_MS_CONFIG,
            TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG,
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG);

    private final KafkaClients clients;

    public TableCopy(String bootstrapServers) {
        this.clients = KafkaClients.of(bootstrapServers, "millrace-rename");
    }

    /** Replaces the table's new topic. The old one is left as it is, and must have no writer. Can be repeated after a failure. */
    public void toNewTopic(RenamedTable table) {
        copy(table.fromTopic(), table.toTopic(), table.columns(), true);
    }

    /** The same for a table that has no readers, and keeps its columns. */
    public void toNewTopic(String from, String to) {
        copy(from, to, Map.of(), false);
    }

    /** Copies a table that keeps its topic aside, for the version with this id. Can be repeated after a failure. */
    public void stage(RenamedTable table, String version) {
        copy(table.fromTopic(), staging(version, table.toTopic()), table.columns(), true);
    }

    /** The same with the rows of another topic. */
    public void stageFrom(String copy, String topic, String version) {
        toNewTopic(copy, staging(version, topic));
    }

    public void discardStaged(String topic) {
        finish(List.of(topic), "");
    }

    /** Fills a new topic that has the settings of another. */
    public void write(String topic, String staged, Map<String, byte[]> rows) {
        var unused = recreate(topic, staged);
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        try (Producer<byte[], byte[]> producer = producer()) {
            rows.forEach((key, row) -> {
                var unusedResult = producer.send(
                        new ProducerRecord<>(staged, 0, key.getBytes(StandardCharsets.UTF_8), row),
                        (written, error) -> failure.compareAndSet(null, error));
            });
        }
        Exception error = failure.get();
        if (error != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "the new rows cannot be written to topic '" + staged + "': " + error.getMessage(),
                    null,
                    error);
        }
        sync(staged);
    }

    /** Returns when no power failure takes a topic's rows from the embedded broker. */
    public void sync(String topic) {
        LocalLog.at(clients.bootstrapServers()).ifPresent(log -> {
            try (Topics topics = new Topics(clients, TIMEOUT)) {
                for (Map.Entry<Integer, Long> end :
                        topics.describe(topic).endOffsets().entrySet()) {
                    log.sync(new TopicPartition(topic, end.getKey()), end.getValue());
                }
            } catch (IOException e) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE, "topic '" + topic + "' cannot be flushed: " + e.getMessage(), null, e);
            }
        });
    }

    private static String staging(String version, String topic) {
        return STAGING + version + "." + topic;
    }

    /** Whether a table may not have all its rows back yet. */
    public boolean isStaged(String topic) {
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            return !staged(topics.list(), topic).isEmpty();
        }
    }

    private static List<String> staged(List<String> all, String topic) {
        return all.stream()
                .filter(name -> name.startsWith(STAGING) && ServedFormat.isVersionTopic(name, topic))
                .toList();
    }

    /** Puts what was staged for the current version in place, and deletes what was staged for others. */
    public void finish(List<String> tableTopics, String currentVersion) {
        if (tableTopics.isEmpty()) {
            return;
        }
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            List<String> all = topics.list();
            for (String topic : tableTopics) {
                for (String staged : staged(all, topic)) {
                    if (staged.equals(staging(currentVersion, topic))) {
                        copy(staged, topic, Map.of(), false);
                    }
                    topics.delete(staged);
                }
            }
        }
    }

    /** Makes an empty topic like another one, which it returns. */
    private TopicInfo recreate(String from, String to) {
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            TopicInfo source = topics.describe(from);
            // A reader may have created it already, and would have to start again if it were replaced.
            if (topics.list().contains(to) && !isUnused(topics.describe(to), source)) {
                topics.delete(to);
            }
            Map<String, String> config = new HashMap<>(source.config());
            config.keySet().retainAll(SETTINGS);
            topics.create(new TopicSpec(to, source.partitions(), config));
            return source;
        }
    }

    private void copy(String from, String to, Map<String, String> columns, boolean addsOrigin) {
        TopicInfo source = recreate(from, to);
        try {
            copyRows(source, to, columns, addsOrigin ? CopiedTopic.idOf(clients, from) : null);
            sync(to);
        } catch (KafkaException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "the rows in topic '" + from + "' cannot be copied to '" + to + "': " + e.getMessage(),
                    null,
                    e);
        }
    }

    private Producer<byte[], byte[]> producer() {
        return clients.with(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 2 * Limits.MAX_EVENT_BYTES)
                .producer(ProducerProfile.BULK);
    }

    private static boolean isUnused(TopicInfo topic, TopicInfo source) {
        return topic.partitions() == source.partitions()
                && topic.isCompacted() == source.isCompacted()
                && topic.endOffsets().values().stream().allMatch(end -> end == 0);
    }

    /** @param origin the id of the source; null to add no header */
    private void copyRows(TopicInfo source, String to, Map<String, String> columns, @Nullable Uuid origin) {
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        Map<Integer, Long> next = new HashMap<>(source.earliestOffsets());
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN);
                Producer<byte[], byte[]> producer = producer()) {
            Predicate<ConsumerRecord<byte[], byte[]>> send = row -> {
                // These describe transactions on the old topic.
                Headers headers =
                        row.headers().remove(InternalTopics.EPOCH_HEADER).remove(InternalTopics.VERSION_HEADER);
                if (origin != null) {
                    headers.add(CopiedTopic.originHeader(origin, next.getOrDefault(row.partition(), 0L), row.offset()));
                    next.put(row.partition(), row.offset() + 1);
                }
                long timestamp =
                        Math.min(row.timestamp(), System.currentTimeMillis()); // the broker refuses one in the future
                ProducerRecord<byte[], byte[]> copy = new ProducerRecord<>(
                        to,
                        row.partition(),
                        timestamp,
                        renamed(row.key(), columns),
                        renamed(row.value(), columns),
                        headers);
                var unused = producer.send(copy, (written, error) -> failure.compareAndSet(null, error));
                return failure.get() == null;
            };
            new TopicScanner(consumer, source.name(), TIMEOUT)
                    .scan(offsets(source, source.earliestOffsets()), offsets(source, source.endOffsets()), null, send);
            producer.flush();
        }
        Exception error = failure.get();
        if (error != null) {
            throw new KafkaException(error.getMessage(), error);
        }
    }

    /**
     * A JSON object with other names for some of its fields. All other bytes stay, since compaction compares keys by their bytes. What is not
     * JSON stays as it is, for its readers to report.
     */
    static byte @Nullable [] renamed(byte @Nullable [] json, Map<String, String> columns) {
        if (json == null || columns.isEmpty()) {
            return json;
        }
        ByteArrayOutputStream result = new ByteArrayOutputStream(json.length);
        int copied = 0;
        try (JsonParser parser = Json.mapper().createParser(json)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = columns.get(parser.currentName());
                if (name != null) {
                    int start = (int) parser.currentTokenLocation().getByteOffset();
                    result.write(json, copied, start - copied);
                    result.writeBytes(Json.mapper().writeValueAsBytes(name));
                    copied = endOfString(json, start);
                }
                parser.nextToken();
                parser.skipChildren();
            }
        } catch (IOException e) {
            return json;
        }
        result.write(json, copied, json.length - copied);
        return result.toByteArray();
    }

    private static int endOfString(byte[] json, int quote) {
        int at = quote + 1;
        while (json[at] != '"') {
            at += json[at] == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private static Map<TopicPartition, Long> offsets(TopicInfo topic, Map<Integer, Long> byPartition) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        byPartition.forEach((partition, offset) -> offsets.put(new TopicPartition(topic.name(), partition), offset));
        return offsets;
    }
}
