package io.millrace.kafka;

import io.millrace.base.Backoff;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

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
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition name : partitions) {
            while (!offsets.containsKey(name)) {
                try (LocalLog.Partition partition = open(name)) {
                    if (partition == null) {
                        awaitRetry(startNanos, name);
                    } else {
                        offsets.put(name, offset.applyAsLong(partition));
                    }
                }
            }
        }
        return offsets;
    }

    private LocalLog.@Nullable Partition open(TopicPartition name) {
        return LocalLog.at(address)
                .map(log -> log.open(name, isolation, () -> {}))
                .orElse(null);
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
        positions.forEach((name, position) -> {
            try (LocalLog.Partition partition = open(name)) {
                if (partition != null && partition.endOffset() != position) {
                    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
                    after.put(name, decode(name, partition.read(position, READ_BYTES), position, records));
                    read.put(name, records);
                }
            } catch (CorruptRecordException | InvalidRecordException e) {
                throw new KafkaException(name + " is damaged after offset " + position, e); // which is not retriable
            }
        });
        if (after.equals(positions)) {
            pause();
        } else {
            pauses = 0;
        }
        positions.putAll(after);
        return read;
    }

    /** Adds the records from an offset on, without those of aborted transactions, and returns the offset after the last batch. */
    private static long decode(
            TopicPartition name, LocalLog.Slice slice, long from, List<ConsumerRecord<byte[], byte[]>> records) {
        Queue<LocalLog.AbortedTransaction> aborted = new ArrayDeque<>(slice.aborted());
        Set<Long> aborting = new HashSet<>();
        long next = from;
        for (RecordBatch batch : MemoryRecords.readableRecords(
                        slice.batches().slice(0, slice.batches().limit()))
                .batches()) {
            batch.ensureValid();
            while (!aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset()) {
                aborting.add(aborted.remove().producerId());
            }
            if (batch.isControlBatch()) {
                aborting.remove(batch.producerId()); // a producer has one transaction open at a time
            } else if (!batch.isTransactional() || !aborting.contains(batch.producerId())) {
                addRecords(name, batch, from, records);
            }
            next = Math.max(next, batch.nextOffset());
        }
        return next;
    }

    private static void addRecords(
            TopicPartition name, RecordBatch batch, long from, List<ConsumerRecord<byte[], byte[]>> records) {
        for (var record : batch) {
            if (record.offset() >= from) {
                records.add(new ConsumerRecord<>(
                        name.topic(),
                        name.partition(),
                        record.offset(),
                        record.timestamp(),
                        batch.timestampType(),
                        record.keySize(),
                        record.valueSize(),
                        bytes(record.key()),
                        bytes(record.value()),
                        new RecordHeaders(record.headers()),
                        Optional.of(batch.partitionLeaderEpoch())));
            }
        }
    }

    private static byte @Nullable [] bytes(@Nullable ByteBuffer buffer) {
        return buffer == null ? null : Utils.toArray(buffer);
    }

    @Override
    public void close() {
        // A partition is open only within a call.
    }
}
