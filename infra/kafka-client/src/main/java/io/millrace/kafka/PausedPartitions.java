package io.millrace.kafka;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps a {@link TopicFollower} from fetching records that its sinks have already. A partition is paused while its sink has all of it and
 * keeps advancing. For the follower's thread.
 */
final class PausedPartitions {
    /** Only a fetch shows that a topic was deleted or has another writer, so a partition is resumed if its sink does not advance this long. */
    static final long MAX_STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Consumer<?, ?> consumer;
    private final Map<TopicPartition, Long> positions;
    private final ToLongFunction<TopicPartition> unneededBefore;
    private final LongSupplier nanoClock;
    private final Map<TopicPartition, Progress> paused = new HashMap<>();

    private record Progress(long offset, long seenNanos) {}

    /**
     * @param positions the follower's next offsets, which are moved past what is skipped
     * @param unneededBefore see {@link TopicFollower.RecordSink#unneededBefore}
     */
    PausedPartitions(
            Consumer<?, ?> consumer,
            Map<TopicPartition, Long> positions,
            ToLongFunction<TopicPartition> unneededBefore,
            LongSupplier nanoClock) {
        this.consumer = consumer;
        this.positions = positions;
        this.unneededBefore = unneededBefore;
        this.nanoClock = nanoClock;
    }

    /**
     * Called when the fetched records of a partition have been handed over.
     *
     * @param isAwaited whether a caller waits for the follower to reach an offset of it
     */
    void afterFetch(TopicPartition partition, boolean isAwaited) {
        long unneeded = unneededBefore.applyAsLong(partition);
        long next = positions.getOrDefault(partition, 0L);
        if (unneeded >= next) {
            long end = next + consumer.currentLag(partition).orElse(0);
            skip(partition, end);
            // The marker of a transaction takes the offset after its records.
            if (unneeded + 1 >= end && !isAwaited) {
                consumer.pause(List.of(partition));
                paused.put(partition, new Progress(unneeded, nanoClock.getAsLong()));
            }
        }
    }

    /** Resumes the partitions whose sinks have stopped advancing. */
    void review() {
        if (paused.isEmpty()) {
            return;
        }
        paused.keySet().retainAll(consumer.paused()); // the others were unassigned
        long now = nanoClock.getAsLong();
        paused.replaceAll((partition, last) -> {
            long offset = unneededBefore.applyAsLong(partition);
            return offset > last.offset() ? new Progress(offset, now) : last;
        });
        List<TopicPartition> stalled = paused.entrySet().stream()
                .filter(entry -> now - entry.getValue().seenNanos() >= MAX_STANDSTILL_NANOS)
                .map(Map.Entry::getKey)
                .toList();
        if (!stalled.isEmpty()) {
            resume(consumer.endOffsets(stalled));
        }
    }

    /** Resumes those of these partitions that are paused, given the end offsets that the broker has just reported. */
    void resume(Map<TopicPartition, Long> ends) {
        ends.forEach((partition, end) -> {
            if (paused.remove(partition) != null) {
                skip(partition, end);
                consumer.resume(List.of(partition));
            }
        });
    }

    boolean contains(TopicPartition partition) {
        return paused.containsKey(partition);
    }

    /** Not beyond the end, since that offset would be out of range. */
    private void skip(TopicPartition partition, long end) {
        long target = Math.min(unneededBefore.applyAsLong(partition), end);
        if (target > positions.getOrDefault(partition, 0L)) {
            consumer.seek(partition, target);
            positions.put(partition, target);
        }
    }
}
