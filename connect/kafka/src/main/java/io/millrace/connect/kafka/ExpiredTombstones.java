package io.millrace.connect.kafka;

import static org.apache.kafka.clients.consumer.ConsumerConfig.ISOLATION_LEVEL_CONFIG;

import io.millrace.data.Limits;
import io.millrace.dataflow.SplitOutput;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that compaction may have removed deletions which the reader of an upsert topic has not seen. Kafka keeps a tombstone for {@code
 * delete.retention.ms}, so that takes a reader that has not reached the end of the log for longer, and an unread offset of that age without
 * an event. What the missing event was cannot be known. Confined to the reader's thread.
 */
final class ExpiredTombstones {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiredTombstones.class);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A reader that was at the end this recently is not checked, and costs the broker no request. */
    private static final long INTERVAL_MILLIS = 1_000;

    private final KafkaSource source;
    private final BrokerRetries retries;
    private final SplitOutput output;

    /** By topic: how long it keeps tombstones. */
    private final Map<String, Long> retentionMillis = new HashMap<>();

    /** By partition: when it was last read to its end, or checked. By the wall clock, which also runs while the machine sleeps. */
    private final Map<TopicPartition, Long> safeAtMillis = new HashMap<>();

    private final long lastRunMillis;
    private long lastLookMillis;

    ExpiredTombstones(KafkaSource source, BrokerRetries retries, SplitOutput output) {
        this.source = source;
        this.retries = retries;
        this.output = output;
        this.lastRunMillis = System.currentTimeMillis() - output.downtimeMillis();
    }

    /** The reader has slept at the end of its partitions, and any event would have woken it. */
    void wasAtEnd() {
        if (source.isUpsert()) {
            long now = System.currentTimeMillis();
            safeAtMillis.replaceAll((partition, before) -> now);
        }
    }

    /** Called before each fetch; reports losses to the output. */
    void check(Collection<PartitionSplit> splits) throws InterruptedException {
        if (!source.isUpsert() || source.isFollowing()) {
            return;
        }
        long now = System.currentTimeMillis();
        if (Math.abs(now - lastLookMillis) < INTERVAL_MILLIS) {
            return;
        }
        boolean isFirst = lastLookMillis == 0;
        lastLookMillis = now;
        Map<String, Long> lag = source.lag();
        for (PartitionSplit split : splits) {
            TopicPartition partition = split.partition();
            long safeAt = safeAtMillis.computeIfAbsent(
                    partition, unknown -> isFirst && split.hasBegun() ? lastRunMillis : now);
            if (now - safeAt >= 2 * INTERVAL_MILLIS && now - safeAt > retentionMillis(partition.topic())) {
                verify(split, now - retentionMillis(partition.topic()));
                safeAtMillis.put(partition, now);
            } else if (lag.getOrDefault(split.name(), 1L) == 0) {
                safeAtMillis.put(partition, now);
            }
        }
    }

    private long retentionMillis(String topic) throws InterruptedException {
        Long known = retentionMillis.get(topic);
        if (known == null) {
            try (TopicDirectory topics = new TopicDirectory(source.scan().properties(), retries)) {
                known = topics.tombstoneRetentionMillis(topic);
            }
            retentionMillis.put(topic, known);
        }
        return known;
    }

    private void verify(PartitionSplit split, long expiredBeforeMillis) throws InterruptedException {
        // Aborted events are there too, so that only markers and compaction leave gaps.
        Consumer<byte[], byte[]> consumer = source.scan()
                .properties()
                .clients()
                .with(ISOLATION_LEVEL_CONFIG, "read_uncommitted")
                .consumer(ConsumerProfile.SCAN);
        OptionalLong missing;
        try {
            missing = retries.retry(
                    () -> firstMissing(consumer, split.partition(), split.firstUnread(output), expiredBeforeMillis));
        } finally {
            ConsumerFetcher.close(consumer);
        }
        if (missing.isPresent()) {
            String reason = "compaction may have removed deletions from " + split.name()
                    + " before the pipeline had read them: offset " + missing.getAsLong()
                    + " is gone, and is older than 'delete.retention.ms' of the topic";
            output.lost(split.name(), reason);
            LOG.warn(
                    "Reading continues, although {} (table={}).",
                    reason,
                    source.request().table().name());
        }
    }

    private static OptionalLong firstMissing(
            Consumer<byte[], byte[]> consumer, TopicPartition partition, long from, long expiredBeforeMillis) {
        List<TopicPartition> only = List.of(partition);
        if (!consumer.listTopics(TIMEOUT).containsKey(partition.topic())) {
            return OptionalLong.empty(); // the reader waits for the topic
        }
        consumer.assign(only);
        consumer.seek(partition, from);
        OffsetAndTimestamp recent = consumer.offsetsForTimes(
                        Map.of(partition, Math.max(0, expiredBeforeMillis)), TIMEOUT)
                .get(partition);
        long to = recent == null ? consumer.endOffsets(only, TIMEOUT).getOrDefault(partition, 0L) : recent.offset();
        long expected = from;
        // The transactions of several writers interleave, so their markers can come later, and side by side.
        Deque<String> transactions = new ArrayDeque<>();
        long markersDue = 0;
        try {
            while (consumer.position(partition, TIMEOUT) < to) {
                ConsumerRecords<byte[], byte[]> events = consumer.poll(POLL);
                if (events.isEmpty()) {
                    // Fails if the broker is away, which a poll does not report.
                    to = Math.min(to, consumer.endOffsets(only, TIMEOUT).getOrDefault(partition, 0L));
                }
                for (ConsumerRecord<byte[], byte[]> event : events) {
                    if (event.offset() >= to) {
                        break;
                    }
                    String transaction = transactionOf(event);
                    boolean continues = transaction != null && transactions.contains(transaction);
                    long gap = event.offset() - expected;
                    if (gap > Math.max(0, markersDue - (continues ? 1 : 0))) {
                        return OptionalLong.of(expected);
                    }
                    markersDue -= gap;
                    if (transaction != null && !continues) {
                        markersDue++;
                        transactions.addFirst(transaction);
                        if (transactions.size() > Limits.MAX_SHARDS) {
                            transactions.removeLast();
                        }
                    }
                    expected = event.offset() + 1;
                }
            }
        } catch (OffsetOutOfRangeException e) {
            return OptionalLong.empty(); // the reader reports it
        }
        return to > expected + markersDue ? OptionalLong.of(expected) : OptionalLong.empty();
    }

    /** Identifies the transaction of a served table's row; a marker follows its last row. Null for other events. */
    private static @Nullable String transactionOf(ConsumerRecord<?, ?> event) {
        Header header = event.headers().lastHeader(InternalTopics.EPOCH_HEADER);
        EpochHeader epoch = EpochHeader.decode(header == null ? null : header.value());
        return epoch == null || !epoch.isTransactional() ? null : epoch.writer() + " " + epoch.epoch();
    }
}
