package io.millrace.kafka;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/**
 * Writes to a partition of the broker in this process, without a request. The methods that use files must not be called by a thread that can
 * be interrupted: an interrupt closes the file, which the broker shares.
 */
public interface LogAppender {
    Uuid topicId();

    /** True for good once the topic is deleted. */
    boolean isDeleted();

    int leaderEpoch();

    /** The offset after the last record, visible or not. */
    long endOffset();

    boolean hasOpenTransaction();

    /** The size of the largest batch that the topic's settings allow. */
    int maxBatchBytes();

    /** Whether the topic's settings have the broker store a producer's records unchanged, and accept them with or without keys as given. */
    boolean storesUnchanged(boolean hasKeys);

    /** Whether its settings leave the compression of batches to their writer. */
    boolean allowsCompression();

    /**
     * Appends record batches at the offsets that they have, which may leave gaps. Consumers do not see them before {@link #publish}.
     *
     * @param batches in Kafka's record batch format, at or after {@link #endOffset}
     */
    void append(ByteBuffer batches) throws IOException;

    /** Lets consumers read all that was appended. */
    void publish() throws IOException;

    /** Appends one record batch wherever the partition ends, and publishes it, as a request of a producer does. */
    void produce(ByteBuffer batch);

    /** Returns when the disk has all that was appended. */
    void sync();
}
