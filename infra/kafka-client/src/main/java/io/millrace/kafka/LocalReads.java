package io.millrace.kafka;

import io.millrace.base.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads a topic from the {@link LocalLog}. A start makes several short reads for each table, and a consumer costs many times as much to
 * create, connect and close as such a read. {@code CompactedTopicTest} runs with both.
 */
final class LocalReads implements TopicReads {
    private static final int READ_BYTES = 256 << 10;

    /** All pipelines of a start may wait for one open transaction, so they must not poll fast for long. */
    private static final Backoff RETRY = Backoff.exponential(Duration.ofMillis(2), Duration.ofMillis(200));

    private final String address;
    private final String topic;
    private final IsolationLevel isolation;
    private final Duration requestTimeout;
    private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();
    private long pauses;

    LocalReads(String address, String topic, IsolationLevel isolation, Duration requestTimeout) {
        this.address = address;
        this.topic = topic;
        this.isolation = isolation;
        this.requestTimeout = requestTimeout;
    }

    @Override
    public List<TopicPartition> partitions() {
        long startNanos = System.nanoTime();
        Optional<LocalLog> log = LocalLog.at(address);
        while (log.isEmpty()) {
            awaitRetry(startNanos, topic);
            log = LocalLog.at(address);
        }
        return IntStream.range(0, log.get().partitionCount(topic))
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return offsets(partitions, LocalLog.Partition::startOffset);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return offsets(partitions, LocalLog.Partition::endOffset);
    }

    private Map<TopicPartition, Long> offsets(
            Collection<TopicPartition> partitions, ToLongFunction<LocalLog.Partition> offset) {
        long startNanos = System.nanoTime();
        return LocalLog.offsets(address, isolation, partitions, offset, missing -> {
            awaitRetry(startNanos, missing);
            return true;
        });
    }

    private void awaitRetry(long startNanos, Object missing) {
        if (System.nanoTime() - startNanos >= requestTimeout.toNanos()) {
            throw new TimeoutException("the embedded broker does not serve " + missing);
        }
        pause();
    }

    private void pause() {
        try {
            Thread.sleep(RETRY.delay(++pauses).toMillis());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    @Override
    public void seek(Map<TopicPartition, Long> offsets) {
        positions.clear();
        positions.putAll(offsets);
    }

    @Override
    public long position(TopicPartition partition) {
        return Objects.requireNonNull(positions.get(partition), "the partition is not assigned");
    }

    @Override
    public Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> poll() {
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> read = new LinkedHashMap<>();
        Map<TopicPartition, Long> after = new HashMap<>(positions);
        LocalLog.at(address)
                .ifPresent(log -> positions.forEach((name, position) -> {
                    try (LocalLog.Partition partition = log.open(name, isolation, () -> {})) {
                        if (partition != null && partition.endOffset() != position) {
                            Records records = new Records(name, new ArrayList<>());
                            after.put(name, records.decode(partition.read(position, READ_BYTES), position));
                            read.put(name, records.list());
                        }
                    }
                }));
        if (after.equals(positions)) {
            pause();
        } else {
            pauses = 0;
        }
        positions.putAll(after);
        return read;
    }

    private record Records(TopicPartition name, List<ConsumerRecord<byte[], byte[]>> list)
            implements RecordBatches.Collector {
        /** Returns where the next read starts. */
        long decode(LocalLog.Slice slice, long from) {
            try {
                return RecordBatches.read(name, slice, from, this).nextOffset();
            } catch (KafkaException e) {
                throw new KafkaException(name + " is damaged after offset " + from, e);
            }
        }

        @Override
        public void add(
                RecordBatches.Batch batch,
                long offset,
                long timestamp,
                byte[] array,
                int keyStart,
                int keySize,
                int valueStart,
                int valueSize) {
            list.add(new ConsumerRecord<>(
                    name.topic(),
                    name.partition(),
                    offset,
                    timestamp,
                    batch.timestampType(),
                    keySize,
                    valueSize,
                    RecordBatches.copy(array, keyStart, keySize),
                    RecordBatches.copy(array, valueStart, valueSize),
                    RecordBatches.headers(array, valueStart + Math.max(0, valueSize)),
                    Optional.of(batch.leaderEpoch())));
        }

        @Override
        public int size() {
            return list.size();
        }

        @Override
        public void truncate(int kept) {
            list.subList(kept, list.size()).clear();
        }
    }

    @Override
    public void close() {
        // A partition is open only within a call.
    }
}
