package io.millrace.connect.kafka;

import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stream's view of the open {@link ColumnDemand}s. Each is a record in {@value InternalTopics#FEEDS}, so that it can come from any process:
 *
 * <pre>
 * key    STREAM request TOPIC ID
 * value  ["id","note"]
 * </pre>
 *
 * <p>The stream deletes the record when its stored state has the outcome. Used by the feed's thread.
 */
final class ColumnRequests implements CompactedTopic.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ColumnRequests.class);
    private static final String INFIX = " request ";

    private final String prefix;
    private final FeedWriter writer;
    private final CompactedTopic records;

    /** The columns, by the key of the record. */
    private final Map<String, Set<String>> open = new HashMap<>();

    ColumnRequests(String stream, FeedWriter writer) {
        this.prefix = stream + INFIX;
        this.writer = writer;
        this.records = CompactedTopic.committed(writer.properties().clients(), InternalTopics.FEEDS);
    }

    static String newKey(String stream, String topic) {
        return stream + INFIX + topic + " " + UUID.randomUUID();
    }

    /** The columns, by topic. */
    Map<String, Set<String>> read() throws InterruptedException {
        var unused = writer.retries().retry(() -> {
            records.readToEnd(this);
            return true;
        });
        Map<String, Set<String>> byTopic = new HashMap<>();
        open.forEach((key, columns) -> byTopic.computeIfAbsent(
                        key.substring(prefix.length()).split(" ", 2)[0], topic -> new HashSet<>())
                .addAll(columns));
        return byTopic;
    }

    /** Deletes those that were read. */
    void answer() throws InterruptedException {
        Map<String, @Nullable String> deletions = new HashMap<>();
        open.keySet().forEach(key -> deletions.put(key, null));
        var unused = writer.write(Map.of(), deletions);
        open.clear();
    }

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> record) {
        String key = new String(record.key(), StandardCharsets.UTF_8);
        if (record.value() == null) {
            open.remove(key);
        } else if (key.startsWith(prefix)) {
            try {
                open.put(key, ColumnFilter.parse(record.value()));
            } catch (IOException e) {
                LOG.warn(
                        "The record '{}' of topic {} is not a list of columns, and is deleted.",
                        key,
                        InternalTopics.FEEDS);
                open.put(key, Set.of());
            }
        }
    }

    @Override
    public void reset() {
        open.clear();
    }

    @Override
    public void close() {
        records.close();
    }
}
