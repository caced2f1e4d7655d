package io.millrace.serve.log;

import io.millrace.kafka.TopicFollower;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;

/** Opens clients of the log; each call may take as long as loading the Kafka classes, a few hundred milliseconds. */
public interface LogClients extends AutoCloseable {

    /** The name of the follower's thread and of its consumer. */
    String FOLLOWER_NAME = "millrace-serve-follower";

    /** A consumer without a group, from the earliest offset, reading committed records only. */
    Consumer<byte[], byte[]> consumer();

    /** A follower that reads with {@link #consumer}; not started yet. */
    default TopicFollower newFollower() {
        return new TopicFollower(FOLLOWER_NAME, address(), this::consumer);
    }

    /** A consumer like {@link #consumer} for short reads at any place; several may be open at once. */
    Consumer<byte[], byte[]> reader();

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

    /** Where the log is, for messages. */
    String address();

    @Override
    void close();
}
