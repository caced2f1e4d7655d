package io.millrace.kafka;

import io.millrace.base.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The log of a broker in this process, for reading and writing without a connection. It gives what a fetch on the broker's loopback listener
 * gives to a client without a login, and the records of its {@link LogOverlay}. Thread-safe.
 */
public abstract class LocalLog {
    /** The files in {@link #folder} with this prefix belong to the overlay. While there are any, the broker waits for one. */
    public static final String OVERLAY_FILE_PREFIX = "millrace-commits-";

    private static final Map<String, LocalLog> BY_ADDRESS = new ConcurrentHashMap<>();

    private volatile @Nullable LogOverlay overlay;

    /** The log of the broker that a client with this {@code bootstrap.servers} would reach, if that is in this process and shares it. */
    public static Optional<LocalLog> at(String bootstrapServers) {
        return Optional.ofNullable(BY_ADDRESS.get(bootstrapServers.strip()));
    }

    /**
     * The start or end of each partition of the log {@link #at} an address.
     *
     * @param retries is asked while a partition is not served, and may wait; on false, the partition is left out
     */
    public static Map<TopicPartition, Long> offsets(
            String address,
            IsolationLevel isolation,
            Collection<TopicPartition> partitions,
            ToLongFunction<Partition> offset,
            Predicate<TopicPartition> retries) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition name : partitions) {
            do {
                try (Partition partition = at(address)
                        .map(log -> log.open(name, isolation, () -> {}))
                        .orElse(null)) {
                    if (partition != null) {
                        offsets.put(name, offset.applyAsLong(partition));
                    }
                }
            } while (!offsets.containsKey(name) && retries.test(name));
        }
        return offsets;
    }

    /** Lets {@link #at} find this log under a port of the loopback address. */
    protected final void register(int port) {
        Set.of("127.0.0.1", "localhost").forEach(host -> BY_ADDRESS.put(host + ":" + port, this));
    }

    protected final void unregister() {
        BY_ADDRESS.values().removeIf(this::equals);
    }

    /** The partitions of all topics. */
    public abstract List<TopicPartition> partitions();

    /**
     * Opens a partition; null if the broker does not serve it now.
     *
     * @param onChange is called when the partition may have grown or gone. It must not block, because the broker holds a lock
     */
    public final @Nullable Partition open(TopicPartition partition, IsolationLevel isolation, Runnable onChange) {
        LogOverlay attached = overlay;
        if (attached == null) {
            return openStored(partition, isolation, onChange);
        }
        Partition stored = openStored(partition, isolation, () -> {
            if (attached.firstOwnOffset(partition) == Long.MAX_VALUE) {
                onChange.run();
            }
        });
        return stored == null ? null : attached.over(partition, stored, onChange);
    }

    protected abstract @Nullable Partition openStored(
            TopicPartition partition, IsolationLevel isolation, Runnable onChange);

    /** For good, and before any partition is opened. */
    public void attach(LogOverlay newOverlay) {
        overlay = newOverlay;
    }

    public final Optional<LogOverlay> overlay() {
        return Optional.ofNullable(overlay);
    }

    /** {@link Uuid#ZERO_UUID} if there is no such topic. */
    public abstract Uuid topicId(String topic);

    /** 0 if there is no such topic. */
    public abstract int partitionCount(String topic);

    /** The settings {@code cleanup.policy} and {@code delete.retention.ms} of a topic; empty if the broker has to be asked. */
    public Optional<Config> compactionSettings(String topic) {
        return Optional.empty();
    }

    /** Whether a client has fetched a topic within the last minute; true if that is not known. */
    public boolean hasConsumer(String topic) {
        return true;
    }

    /** Null if the broker does not serve the partition now. */
    public abstract @Nullable LogAppender appender(TopicPartition partition);

    /** Where the broker keeps its files. Backups include those that others put there, which may only grow or be deleted. */
    public abstract Path folder();

    /** The free space of {@link #folder}, as of a moment ago. */
    public abstract DiskSpace diskSpace();

    /** Returns when no power failure takes the records of a partition before an offset. It may be interrupted. */
    public final void sync(TopicPartition partition, long end) throws IOException {
        LogOverlay attached = overlay;
        if (attached != null && attached.firstOwnOffset(partition) < end) {
            attached.sync();
        }
        syncOutsideOverlay(partition, end);
    }

    /** The same for those records that the overlay does not restore. */
    public final void syncOutsideOverlay(TopicPartition partition, long end) throws IOException {
        LogOverlay attached = overlay;
        syncStored(partition, attached == null ? end : Math.min(end, attached.firstOwnOffset(partition)));
    }

    protected abstract void syncStored(TopicPartition partition, long end) throws IOException;

    /** Waits while a backup has paused all writes, which is two seconds at most. */
    public abstract void awaitWritable();

    /** A partition of one topic. If the topic is recreated, this is still the old one. */
    public interface Partition extends AutoCloseable {
        /** False for good once the topic is deleted or the broker stops. */
        boolean isCurrent();

        long startOffset();

        /** The last stable offset under {@code read_committed}, otherwise the high watermark. */
        long endOffset();

        /**
         * Reads from the batch that contains an offset. Unlike Kafka's own code, it may be interrupted.
         *
         * @param maxBytes is exceeded only for the first batch
         * @throws org.apache.kafka.clients.consumer.OffsetOutOfRangeException if the log does not have that offset
         * @throws org.apache.kafka.common.KafkaException of exactly that class, like a consumer, if the log is damaged there
         */
        Slice read(long offset, int maxBytes);

        @Override
        void close();
    }

    /**
     * @param batches in Kafka's record batch format; the last one may be incomplete
     * @param aborted the aborted transactions that overlap the batches, by ascending first offset
     */
    public record Slice(ByteBuffer batches, List<AbortedTransaction> aborted, List<? extends Attachment> attachments) {
        public Slice(ByteBuffer batches, List<AbortedTransaction> aborted) {
            this(batches, aborted, List.of());
        }
    }

    /** What the writer of some records in a slice passes to their readers in the same process. */
    public interface Attachment {}

    public record AbortedTransaction(long producerId, long firstOffset) {}
}
