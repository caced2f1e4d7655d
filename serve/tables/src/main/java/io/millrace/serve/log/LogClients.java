package io.millrace.serve.log;

import io.millrace.kafka.TopicAdmin;
import io.millrace.kafka.TopicFollower;
import io.millrace.kafka.TopicScanner;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/** Opens clients of the log; each call may take as long as loading the Kafka classes, a few hundred milliseconds. */
public interface LogClients extends AutoCloseable {

    /** The name of the follower's thread and of its consumer. */
    String FOLLOWER_NAME = "millrace-serve-follower";

    /** The id of its consumer if the broker is in this process. */
    String LOCAL_FOLLOWER_ID = FOLLOWER_NAME + "-local";

    Duration ADMIN_TIMEOUT = Duration.ofSeconds(5);

    /** A consumer without a group, from the earliest offset, reading committed records only. */
    Consumer<byte[], byte[]> consumer();

    /** A follower that reads with {@link #consumer}; not started yet. */
    default TopicFollower newFollower() {
        return new TopicFollower(FOLLOWER_NAME, address(), this::consumer);
    }

    /** A consumer like {@link #consumer} for short reads at any place; several may be open at once. */
    Consumer<byte[], byte[]> reader();

    /** For one short read of a topic's committed records; the caller closes it. */
    default TopicScanner scanner(String topic, Duration requestTimeout) {
        return new TopicScanner(reader(), topic, requestTimeout);
    }

    /** Shared, and closed with this. */
    Admin admin();

    /** An idempotent producer that waits for all acknowledgements. */
    Producer<byte[], byte[]> producer();

    /**
     * The topics there are, without the broker's internal ones.
     *
     * @throws LogUnavailableException when the broker does not answer in time
     */
    Set<String> topicNames(Duration timeout);

    /**
     * The ids of those of the topics that exist.
     *
     * @throws KafkaException when the broker does not say
     */
    default Map<String, String> topicIds(Collection<String> topics) {
        try {
            Map<String, String> ids = new HashMap<>();
            new TopicAdmin(admin(), ADMIN_TIMEOUT)
                    .describeExisting(topics)
                    .forEach((name, topic) -> ids.put(name, topic.topicId().toString()));
            return ids;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /**
     * How long compaction leaves a tombstone in a topic at least; null if the topic is not compacted.
     *
     * @throws KafkaException when the broker does not say
     */
    default @Nullable Duration tombstoneRetention(String topic) {
        try {
            return TopicAdmin.tombstoneRetention(
                    new TopicAdmin(admin(), ADMIN_TIMEOUT).settingsOf(topic), Duration.ZERO);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Where the log is, for messages. */
    String address();

    @Override
    void close();
}
