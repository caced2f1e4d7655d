package io.millrace.kafka;

import java.io.IOException;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds records that have their offsets, but are not in the broker's files yet. The broker calls it before it handles a request that could
 * notice them. These calls may block, and a {@link org.apache.kafka.common.errors.ApiException} becomes the answer to the request.
 */
public interface LogOverlay {
    /** The partition with the records that are held for it, for a reader in this process; closing that closes the stored one. */
    LocalLog.Partition over(TopicPartition name, LocalLog.Partition stored, Runnable onChange);

    /**
     * The offset from which it writes a partition, wakes its readers, and restores its records after a power failure; {@code Long.MAX_VALUE}
     * if it does not. It must not block.
     */
    long firstOwnOffset(TopicPartition name);

    /** Returns when no power failure takes the records that it has published. */
    void sync() throws IOException;

    /** A writer that is fenced like a producer with this id. */
    OverlayWriter newWriter(String transactionalId);

    /** A client asks for offsets of a topic, or deletes its records up to an offset. */
    void beforeOffsets(String topic);

    void beforeFetch(String topic, String clientId);

    void beforeProduce(String topic, String clientId);

    /** A client fences all earlier writers with this id. */
    void beforeFencing(String transactionalId);
}
