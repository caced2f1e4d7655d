package io.millrace.kafka;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Commits record batches for several topics to a {@link LogOverlay}, all or nothing, without the cost of a Kafka transaction. It holds its topics
 * until another program writes to one of them, or starts a producer with its transactional id. For one thread.
 */
public interface OverlayWriter extends AutoCloseable {
    /** @param maxBatchBytes the size of the largest batch that it takes */
    record Topic(int partitionCount, int maxBatchBytes) {}

    /** Reserves a topic with keys, unless it has already; null if that is not possible. */
    @Nullable
    Topic add(String topic) throws InterruptedException;

    /**
     * @param batches without a producer; their offsets do not count
     * @param positions records for {@link InternalTopics#FEEDS}, which get there after the batches
     * @return the offset behind the last record in each of those partitions; null if it has lost its topics, and has committed nothing
     */
    @Nullable
    Map<TopicPartition, Long> commit(
            Map<TopicPartition, List<byte[]>> batches, List<ProducerRecord<byte[], byte[]>> positions)
            throws IOException, InterruptedException;

    /** Returns when no power failure takes the commits so far. */
    void sync() throws IOException;

    /** What a commit waits for, for people; null if nothing. From any thread. */
    @Nullable
    String waitingFor();

    /** Gives up the topics, and returns when they have all commits. */
    void awaitRelease() throws InterruptedException;

    /** Gives them up without waiting. */
    @Override
    void close();
}
