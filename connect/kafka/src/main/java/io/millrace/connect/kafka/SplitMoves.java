package io.millrace.connect.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SplitOutput;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/** Moves the splits of one reader when the log does not continue at their positions: it was recreated or truncated, has expired, or is damaged. */
final class SplitMoves {
    private final KafkaSource source;
    private final Map<TopicPartition, PartitionSplit> splits;
    private final BrokerRetries retries;

    /** @param splits the reader's own, which it keeps up to date */
    SplitMoves(KafkaSource source, Map<TopicPartition, PartitionSplit> splits, BrokerRetries retries) {
        this.source = source;
        this.splits = splits;
        this.retries = retries;
    }

    /** Returns whether a split had to go back, because its new leader has reused offsets. */
    boolean verifyNewLeaders(Fetcher own) throws InterruptedException {
        List<PartitionSplit> unverified = new ArrayList<>();
        for (PartitionSplit split : splits.values()) {
            if (split.needsVerification()) {
                unverified.add(split);
            }
        }
        if (unverified.isEmpty()) {
            return false;
        }
        Map<TopicPartition, Long> reused = LostPositions.reusedFrom(unverified, source, retries);
        unverified.forEach(PartitionSplit::verified);
        moveTo(own, reused);
        return !reused.isEmpty();
    }

    /**
     * Moves the splits of recreated topics to their beginning.
     *
     * @param there the partitions of the new topics
     * @return the splits whose partitions no longer exist
     */
    List<PartitionSplit> restart(Fetcher own, Set<String> topics, List<TopicPartition> there, SplitOutput output)
            throws InterruptedException {
        List<TopicPartition> again = new ArrayList<>();
        List<PartitionSplit> gone = new ArrayList<>();
        for (PartitionSplit split : splits.values()) {
            if (!topics.contains(split.partition().topic())) {
                continue;
            }
            if (split.hasEnd()) {
                throw new MillraceException(
                                ErrorCode.NOT_FOUND,
                                "topic '" + split.partition().topic()
                                        + "' was deleted and recreated before it was read to its end",
                                "Start again to read the new one.",
                                null)
                        .with("table", source.request().table().name());
            }
            if (there.contains(split.partition())) {
                again.add(split.partition());
            } else {
                gone.add(split);
            }
        }
        Map<TopicPartition, Long> beginnings =
                retries.retry(() -> own.beginningOffsets(again, KafkaReader.PROBE_TIMEOUT));
        List<PartitionSplit> begun = new ArrayList<>();
        beginnings.forEach((partition, beginning) -> {
            PartitionSplit split = splits.get(partition);
            split.beginAnew(beginning);
            begun.add(split);
            own.seek(partition, beginning);
        });
        source.resetGroup(begun);
        for (PartitionSplit split : gone) {
            GoneSplits.repeat(split.name(), split.position(), output);
        }
        return gone;
    }

    void goOnAfter(Fetcher own, OffsetOutOfRangeException lost, SplitOutput output) throws InterruptedException {
        String reset = source.scan().range().offsetReset(source.scan().properties());
        String table = source.request().table().name();
        Set<TopicPartition> begun = new HashSet<>();
        splits.forEach((partition, split) -> {
            if (split.hasBegun()) {
                begun.add(partition);
            }
        });
        Map<TopicPartition, Long> reused = LostPositions.reusedFrom(
                lost.partitions().stream().map(splits::get).toList(), source, retries);
        LostPositions.Expiry onExpiry = (partition, from, to) -> reportExpired(partition, from, to, output);
        moveTo(
                own,
                reused.isEmpty()
                        ? retries.retry(() -> LostPositions.goOn(own, lost, begun, reset, table, onExpiry))
                        : reused);
    }

    /** Losses within recorded epochs are found by their replay. */
    private void reportExpired(TopicPartition partition, long from, long to, SplitOutput output) {
        PartitionSplit split = splits.get(partition);
        if (split == null || !split.hasBegun() || source.isFollowing()) {
            return;
        }
        long first = Math.max(from, split.firstUnread(output));
        long end = Math.min(to, split.end());
        if (first < end) {
            output.lost(
                    split.name(),
                    "offsets " + first + " to " + (end - 1) + " of " + split.name()
                            + " were deleted before the pipeline had read them ('retention.ms' of the topic)");
        }
    }

    private void moveTo(Fetcher own, Map<TopicPartition, Long> positions) {
        positions.forEach((partition, position) -> {
            splits.get(partition).moveTo(position);
            own.seek(partition, position);
        });
    }

    /**
     * Goes on behind events that are damaged, if their loss is accepted.
     *
     * @return whether there are any
     */
    boolean skipDamaged(Fetcher own, SplitOutput output) throws InterruptedException {
        boolean isAnyDamaged = false;
        try (DamagedEvents damaged = new DamagedEvents(source, retries)) {
            for (PartitionSplit split : splits.values()) {
                long from = own.position(split.partition(), KafkaReader.PROBE_TIMEOUT);
                long to = damaged.firstReadable(split.partition(), from);
                if (to > from) {
                    if (!source.isFollowing() && split.firstUnread(output) < to) {
                        output.lost(
                                split.name(),
                                "offsets " + from + " to " + (to - 1) + " of " + split.name()
                                        + " are damaged on the broker's disk");
                    }
                    split.skip(damaged.letter(split.partition(), from, to));
                    own.seek(split.partition(), to);
                    isAnyDamaged = true;
                }
            }
        }
        return isAnyDamaged;
    }
}
