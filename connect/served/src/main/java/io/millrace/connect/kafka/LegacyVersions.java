package io.millrace.connect.kafka;

import io.millrace.base.Json;
import io.millrace.dataflow.Lineage;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.SharedTopic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads what earlier releases have stored in Kafka about the versions of a served table: its owner in {@link InternalTopics#VERSIONS}, and the
 * rows of other lineages in {@linkplain ServedFormat#versionTopic version topics}. Nothing writes them any more.
 */
final class LegacyVersions {
    private static final SharedTopic OWNERS = new SharedTopic(InternalTopics.VERSIONS);

    private final ClientProperties properties;
    private final BrokerRetries retries;
    private final String topic;

    /** @param topic the table's */
    LegacyVersions(ClientProperties properties, BrokerRetries retries, String topic) {
        this.properties = properties;
        this.retries = retries;
        this.topic = topic;
    }

    /** The id of the lineage; null if none is recorded. */
    @Nullable
    String owner() throws InterruptedException {
        if (!exists(InternalTopics.VERSIONS)) {
            return null;
        }
        ByteBuffer key = ByteBuffer.wrap(topic.getBytes(StandardCharsets.UTF_8));
        String lineage = retries.retry(() -> {
            byte[] value = OWNERS.read(properties.clients(), List.of(key)).get(key);
            return value == null ? "" : Json.parse(value).path("lineage").asText();
        });
        return lineage.isEmpty() ? null : lineage;
    }

    /** The topic with the rows of a lineage; null if there is none. */
    @Nullable
    String topicOf(Lineage lineage) throws InterruptedException {
        String name = ServedFormat.versionTopic(lineage.id(), topic);
        return exists(name) ? name : null;
    }

    /** Under this name, the epochs in such a topic have their markers. */
    static Lineage writerOf(Lineage lineage) {
        return new Lineage(lineage.pipeline() + "~" + ServedFormat.shortId(lineage.id()), lineage.id());
    }

    /** The table has a new owner, so no lineage can return to its topic. */
    void deleteTopics() throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            Set<String> obsolete = topics.names().stream()
                    .filter(name -> ServedFormat.isVersionTopic(name, topic))
                    .collect(Collectors.toSet());
            if (!obsolete.isEmpty()) {
                topics.delete(obsolete);
            }
        }
    }

    /** By the list of topics, which needs no right on this one. */
    private boolean exists(String name) throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            return topics.names().contains(name);
        }
    }
}
