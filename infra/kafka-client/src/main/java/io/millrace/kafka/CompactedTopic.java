package io.millrace.kafka;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * A compacted topic read as a map, in the manner of Kafka Connect's {@code KafkaBasedLog}: the last record of a key is its value,
 * a tombstone removes the key, and records without a key are skipped. It reads when asked, on the caller's thread; a
 * {@link TopicFollower} keeps a map up to date in the background instead. Not thread-safe.
 *
 * <p>A call that fails with a {@link org.apache.kafka.common.errors.RetriableException}, as during a broker outage, can be
 * repeated on the same object.
 */
public final class CompactedTopic implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** How many offsets before the end {@link #latest} reads first; a key that is written often is among them. */
    private static final long FIRST_WINDOW = 250;

    private static final int WINDOW_GROWTH = 8;

    private final TopicScanner scanner;
    private final String topic;

    // Run state.
    private final Map<TopicPartition, Long> beginnings = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private boolean needsSeek = true;

    /** Builds the caller's view of the map. */
    public interface Listener {
        /** Applies a record, which has a key; a null value is a tombstone. After a failed read, records may come again. */
        void accept(ConsumerRecord<byte[], byte[]> record);

        /** Discards everything: the topic was recreated or truncated, and is read again from its beginning. */
        void reset();
    }

    /** Keeps something of the last record of each key. */
    record Values<V>(Function<ConsumerRecord<byte[], byte[]>, V> value, Map<ByteBuffer, V> map) implements Listener {
        Values(Function<ConsumerRecord<byte[], byte[]>, V> value) {
            this(value, new LinkedHashMap<>());
        }

        @Override
        public void accept(ConsumerRecord<byte[], byte[]> record) {
            if (record.value() == null) {
                map.remove(ByteBuffer.wrap(record.key()));
            } else {
                map.put(ByteBuffer.wrap(record.key()), value.apply(record));
            }
        }

        @Override
        public void reset() {
            map.clear();
        }
    }

    /** Reads with the isolation level of the user's properties, which is {@code read_committed} unless they say otherwise. */
    public CompactedTopic(KafkaClients clients, String topic) {
        this.scanner = TopicScanner.open(clients, topic, REQUEST_TIMEOUT);
        this.topic = topic;
    }

    /** Reads committed records only, whatever the user's properties say: for every topic that Millrace's guarantees rest on. */
    public static CompactedTopic committed(KafkaClients clients, String topic) {
        return new CompactedTopic(isolated(clients, IsolationLevel.READ_COMMITTED), topic);
    }

    private static KafkaClients isolated(KafkaClients clients, IsolationLevel level) {
        return clients.with(ConsumerConfig.ISOLATION_LEVEL_CONFIG, level);
    }

    /**
     * The definition of a compacted topic with one partition, in which all writes have one order; see
     * {@link TopicAdmin#createIfMissing}.
     *
     * @param config further settings of the topic
     */
    public static NewTopic newTopic(String name, Map<String, String> config) {
        Map<String, String> all = new HashMap<>(config);
        all.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);
        return new NewTopic(name, Optional.of(1), Optional.empty()).configs(all);
    }

    /** The same for a few keys that are overwritten with every commit. It is compacted early, so that {@link #latest} is fast. */
    public static NewTopic newMarkerTopic(String name) {
        return newTopic(
                name,
                Map.of(
                        TopicConfig.SEGMENT_BYTES_CONFIG, Integer.toString(4 << 20),
                        TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, "0.1",
                        TopicConfig.DELETE_RETENTION_MS_CONFIG, "60000"));
    }

    /**
     * The last committed value of a key in a topic with one partition; empty if there is none. It reads backwards from the end, in
     * growing windows.
     *
     * <p>Unlike {@link #readToEnd}, this sees every transaction that was committed before the call. An open transaction of another
     * writer hides all later records from a {@code read_committed} consumer, so this waits until such transactions have ended.
     */
    public static Optional<byte[]> latest(KafkaClients clients, String topic, byte[] key) {
        TopicPartition partition = new TopicPartition(topic, 0);
        long beginning;
        long end;
        try (CompactedTopic all = new CompactedTopic(isolated(clients, IsolationLevel.READ_UNCOMMITTED), topic)) {
            end = Objects.requireNonNull(
                    all.scanner.endOffsets(List.of(partition)).get(partition));
            beginning = Objects.requireNonNull(
                    all.scanner.beginningOffsets(List.of(partition)).get(partition));
        }
        AtomicReference<ConsumerRecord<byte[], byte[]>> last = new AtomicReference<>();
        try (CompactedTopic committed = committed(clients, topic)) {
            for (long window = FIRST_WINDOW; last.get() == null && end > beginning; window *= WINDOW_GROWTH) {
                long start = Math.max(beginning, end - window);
                committed.scanner.scan(Map.of(partition, start), Map.of(partition, end), null, record -> {
                    if (Arrays.equals(record.key(), key)) {
                        last.set(record);
                    }
                    return true;
                });
                end = start;
            }
        }
        return Optional.ofNullable(last.get()).map(ConsumerRecord::value);
    }

    /**
     * Reads the committed records of a whole topic into a map, as {@link #readToEnd} does.
     *
     * @param value what to keep of a record; never called for a tombstone
     * @return by key, each of which wraps a whole array
     */
    public static <V> Map<ByteBuffer, V> readAll(
            KafkaClients clients, String topic, Function<ConsumerRecord<byte[], byte[]>, V> value) {
        Values<V> values = new Values<>(value);
        try (CompactedTopic compacted = committed(clients, topic)) {
            compacted.readToEnd(values);
        }
        return values.map();
    }

    /**
     * Waits for the transactions that are open in a topic of one partition, since they hide later records from {@link #readAll}.
     *
     * @throws TimeoutException if one is still open after the timeout
     */
    public static void awaitTransactions(KafkaClients clients, String topic, Duration timeout) {
        TopicPartition partition = new TopicPartition(topic, 0);
        long end = uncommittedEnd(clients, partition);
        try (CompactedTopic stable = committed(clients, topic)) {
            stable.scanner.scan(
                    stable.scanner.endOffsets(List.of(partition)), Map.of(partition, end), timeout, record -> true);
        }
    }

    /** Where a partition ends now, including its open transactions. */
    static long uncommittedEnd(KafkaClients clients, TopicPartition partition) {
        try (CompactedTopic all =
                new CompactedTopic(isolated(clients, IsolationLevel.READ_UNCOMMITTED), partition.topic())) {
            return Objects.requireNonNull(
                    all.scanner.endOffsets(List.of(partition)).get(partition));
        }
    }

    /**
     * Passes on the records that earlier calls have not, at least up to the current {@linkplain #endOffsets end offsets}. It does
     * not wait for open transactions. A recreated topic is recognized only while one of its partitions is shorter than what was
     * read of the old one.
     */
    public void readToEnd(Listener listener) {
        while (true) {
            try {
                if (tryReadToEnd(listener)) {
                    return;
                }
            } catch (OffsetOutOfRangeException e) {
                // Retention has deleted records that were not read yet, and tombstones may have been among them.
            }
            beginnings.clear();
            positions.clear();
            listener.reset();
        }
    }

    /** Returns false if the topic ends before what has been read. */
    private boolean tryReadToEnd(Listener listener) {
        Map<TopicPartition, Long> ends = endOffsets();
        if (positions.entrySet().stream().anyMatch(read -> read.getValue() > ends.getOrDefault(read.getKey(), -1L))) {
            return false;
        }
        List<TopicPartition> added = ends.keySet().stream()
                .filter(partition -> !positions.containsKey(partition))
                .toList();
        if (!added.isEmpty()) {
            Map<TopicPartition, Long> firstOffsets = scanner.beginningOffsets(added);
            beginnings.putAll(firstOffsets);
            positions.putAll(firstOffsets);
        }
        if (needsSeek || !added.isEmpty()) {
            scanner.seek(positions);
        }
        needsSeek = true; // if the read fails, the consumer may be ahead of the listener
        positions.putAll(scanner.continueTo(ends, record -> {
            if (record.key() != null) {
                listener.accept(record);
            }
        }));
        needsSeek = false;
        return true;
    }

    /**
     * Passes on the records with a key between {@code from} and the {@link #positions} once more, so that a caller need not keep
     * their values in memory.
     *
     * @param from earlier positions; a partition that it lacks is read from its beginning
     */
    public void reread(
            Map<TopicPartition, Long> from, java.util.function.Consumer<ConsumerRecord<byte[], byte[]>> handler) {
        Map<TopicPartition, Long> starts = new HashMap<>(beginnings);
        starts.replaceAll(from::getOrDefault);
        needsSeek = true;
        scanner.scan(starts, positions, null, record -> {
            if (record.key() != null) {
                handler.accept(record);
            }
            return true;
        });
    }

    /**
     * Where each partition ends now: under {@code read_committed}, before its first open transaction.
     *
     * @throws UnknownTopicOrPartitionException if the broker does not know the topic, which is retriable: it may just have been
     *     created, and must not be mistaken for an empty one
     */
    public Map<TopicPartition, Long> endOffsets() {
        List<TopicPartition> partitions = scanner.partitions();
        if (partitions.isEmpty()) {
            throw new UnknownTopicOrPartitionException("topic '" + topic + "' does not exist");
        }
        return scanner.endOffsets(partitions);
    }

    /** For each partition, the offset up to which {@link #readToEnd} has read. */
    public Map<TopicPartition, Long> positions() {
        return Map.copyOf(positions);
    }

    @Override
    public void close() {
        scanner.close();
    }
}
