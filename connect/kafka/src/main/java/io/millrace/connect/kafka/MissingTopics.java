package io.millrace.connect.kafka;

import io.millrace.kafka.ServedFormat;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Topics that tables name and that are not there yet: a new project starts with its SQL. They are made on the broker that
 * Millrace runs; reading makes none on another.
 */
final class MissingTopics {
    private MissingTopics() {}

    static KafkaSource.TopicSetUp forReading(TopicSelection selection, boolean upsert) {
        return topics -> {
            for (String topic : selection.topics()) {
                topics.ensureReadable(newTopic(topic, upsert));
            }
        };
    }

    /** As the broker makes topics; one of upserts keeps the newest event of each key, however old. */
    static NewTopic newTopic(String topic, boolean upsert) {
        return upsert
                ? ServedFormat.newTopic(topic, true, Optional.empty(), Optional.empty())
                : new NewTopic(topic, Optional.empty(), Optional.empty());
    }
}
