package io.millrace.kafka;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * How long a consumer has known of records that it has not read. It uses the end offsets that come with fetches, so it needs no requests
 * of its own and does not depend on the records' timestamps.
 */
final class FollowerLag {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoClock;
    private volatile Map<String, Long> unreadSinceNanos = Map.of();

    // The consumer thread's own.
    private final Map<TopicPartition, Deque<End>> unread = new HashMap<>();
    private long sampleDueNanos;

    private record End(long offset, long seenNanos) {}

    FollowerLag(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.sampleDueNanos = nanoClock.getAsLong();
    }

    /** For any thread. */
    Duration of(String topic) {
        Long since = unreadSinceNanos.get(topic);
        return since == null ? Duration.ZERO : Duration.ofNanos(nanoClock.getAsLong() - since);
    }

    /** Called when the records of a poll have been handled. */
    void update(Consumer<?, ?> consumer) {
        long nowNanos = nanoClock.getAsLong();
        boolean isSampleDue = nowNanos - sampleDueNanos >= 0;
        if (isSampleDue) {
            sampleDueNanos = nowNanos + SAMPLE_NANOS;
            consumer.assignment().forEach(partition -> unread.putIfAbsent(partition, new ArrayDeque<>()));
        } else if (unread.isEmpty()) {
            return;
        }
        unread.keySet().retainAll(consumer.assignment());
        unread.keySet().removeAll(consumer.paused()); // their records are not needed
        Map<String, Long> since = new HashMap<>();
        unread.forEach((partition, ends) -> {
            long records = consumer.currentLag(partition).orElse(0);
            if (records <= 0) {
                ends.clear();
                return;
            }
            long position = consumer.position(partition);
            while (!ends.isEmpty() && ends.getFirst().offset() <= position) {
                ends.removeFirst();
            }
            if (ends.isEmpty() || (isSampleDue && ends.getLast().offset() < position + records)) {
                ends.add(new End(position + records, nowNanos));
            }
            since.merge(partition.topic(), ends.getFirst().seenNanos(), Math::min);
        });
        unread.values().removeIf(Deque::isEmpty);
        unreadSinceNanos = since;
    }
}
