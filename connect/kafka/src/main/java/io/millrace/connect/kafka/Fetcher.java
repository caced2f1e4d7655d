package io.millrace.connect.kafka;

import io.millrace.kafka.ConsumerProfile;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Fetches the events of assigned partitions, from a cluster or from the embedded broker's log. Methods behave and fail like those of the same
 * name in Kafka's {@code Consumer}, with {@code auto.offset.reset=none}. For one thread, except for {@link #wakeup}.
 */
interface Fetcher extends AutoCloseable {
    /** @param profile {@link ConsumerProfile#SOURCE} or {@link ConsumerProfile#SCAN} */
    static Fetcher open(ClientProperties properties, ConsumerProfile profile, BrokerRetries retries)
            throws InterruptedException {
        try {
            return isLocal(properties)
                    ? new LogFetcher(properties.bootstrapServers(), properties.isolation())
                    : new ConsumerFetcher(properties.clients(), profile);
        } catch (KafkaException e) {
            throw retries.translate(e);
        }
    }

    /** Whether a {@link LogFetcher} will do. */
    static boolean isLocal(ClientProperties properties) {
        return properties.clients().localLog().isPresent();
    }

    void assign(Collection<TopicPartition> partitions);

    void seek(TopicPartition partition, long offset);

    /** Pauses these partitions, and resumes all others. */
    void pauseOnly(Set<TopicPartition> partitions);

    /** Has no entry for a partition without events. It also returns early if only a position has moved. */
    Map<TopicPartition, Events> poll(Duration timeout);

    long position(TopicPartition partition, Duration timeout);

    /** As of the last poll. */
    OptionalLong currentLag(TopicPartition partition);

    Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout);

    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout);

    /** The partitions of all topics. */
    List<TopicPartition> allPartitions(Duration timeout);

    /** Whether a topic may have been deleted or recreated since {@link #forgetNewMetadata}. It is true before events of a new topic come. */
    boolean hasNewMetadata();

    void forgetNewMetadata();

    /** Whether a poll may have to wait for the answer to a request. */
    boolean isRemote();

    void wakeup();

    /** May be called by a thread that was interrupted. */
    @Override
    void close();
}
