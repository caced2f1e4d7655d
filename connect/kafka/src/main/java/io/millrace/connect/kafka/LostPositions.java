package io.millrace.connect.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.LastEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a reader goes on when its position is not in the log: events that were there are gone, which is always said. Kafka's
 * client would choose by itself, in silence.
 */
final class LostPositions {
    private static final Logger LOG = LoggerFactory.getLogger(LostPositions.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private LostPositions() {}

    /** Learns that the offsets {@code [from, to)} have expired, and throws if reading has to stop. */
    interface Expiry {
        void report(TopicPartition partition, long from, long to);
    }

    /** For those of the splits whose log was truncated and has grown again, the offset of the first new event. */
    static Map<TopicPartition, Long> reusedFrom(List<PartitionSplit> splits, KafkaSource source, BrokerRetries retries)
            throws InterruptedException {
        Map<TopicPartition, Long> found = new HashMap<>();
        try (ReplacedEvents replaced = new ReplacedEvents(source.scan().properties(), retries)) {
            for (PartitionSplit split : splits) {
                LastEvent last = split.lastEvent();
                OptionalLong first =
                        last == null ? OptionalLong.empty() : replaced.firstOfLaterLeader(split.partition(), last);
                if (first.isPresent()) {
                    LOG.warn(
                            "{} was read up to offset {}, but its log was truncated and has new events from offset {} on (table={}). Reading continues there.",
                            split.partition(),
                            split.position(),
                            first.getAsLong(),
                            source.request().table().name());
                    found.put(split.partition(), first.getAsLong());
                }
            }
        }
        return found;
    }

    /**
     * The new positions.
     *
     * @param begun partitions that this reader has read from: what is left of their logs it has had; of another, whose
     *     position was remembered from earlier, the whole log may be new
     * @param offsetReset what the table wants where the beginning of the log has passed the position of its first start:
     *     {@code earliest}, {@code latest}, or {@code none} to fail
     */
    static Map<TopicPartition, Long> goOn(
            Fetcher consumer,
            OffsetOutOfRangeException lost,
            Set<TopicPartition> begun,
            String offsetReset,
            String table,
            Expiry onExpiry) {
        Map<TopicPartition, Long> positions = lost.offsetOutOfRangePartitions();
        Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(positions.keySet(), TIMEOUT);
        Map<TopicPartition, Long> ends = consumer.endOffsets(positions.keySet(), TIMEOUT);
        Map<TopicPartition, OffsetAndMetadata> cuts =
                lost instanceof LogTruncationException truncation ? truncation.divergentOffsets() : Map.of();
        Map<TopicPartition, Long> found = new HashMap<>();
        positions.forEach((partition, position) -> {
            long beginning = beginnings.getOrDefault(partition, 0L);
            long end = ends.getOrDefault(partition, beginning);
            OffsetAndMetadata cut = cuts.get(partition);
            if (cut != null || position > end) {
                long next = cut != null ? cut.offset() : begun.contains(partition) ? end : beginning;
                LOG.warn(
                        "{} was read up to offset {}, but the log now has other events there: it was truncated or recreated"
                                + " (table={}). Reading continues at {}.",
                        partition,
                        position,
                        table,
                        next);
                found.put(partition, next);
                return;
            }
            boolean isFirstStart = !begun.contains(partition);
            if (isFirstStart && offsetReset.equals("none")) {
                throw new MillraceException(
                                ErrorCode.NOT_FOUND,
                                "the events from offset " + position + " to " + beginning + " of " + partition
                                        + " were deleted before they were read",
                                "Start at a later offset. For 'group-offsets', set 'properties.auto.offset.reset' to 'earliest'.",
                                lost)
                        .with("table", table);
            }
            onExpiry.report(partition, position, beginning);
            long next = isFirstStart && offsetReset.equals("latest") ? end : beginning;
            LOG.warn(
                    "The events from offset {} to {} of {} were deleted before they were read (table={}); keep them longer"
                            + " ('retention.ms' of the topic). Reading continues at {}.",
                    position,
                    beginning,
                    partition,
                    table,
                    next);
            found.put(partition, next);
        });
        return found;
    }
}
