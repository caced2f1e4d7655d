package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.dataflow.PolledReader;
import io.millrace.kafka.ConsumerProfile;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches from a cluster for a reader without a thread. At the end of its partitions it takes their events from the {@link SharedConsumer}, and
 * a poll never waits. Otherwise, as while it catches up, it has a consumer of its own.
 */
final class ClusterFetcher implements PolledFetcher {
    private final ClientProperties properties;
    private final Map<String, Uuid> topicIds;
    private final Runnable onChange;
    private final Map<TopicPartition, Assigned> assigned = new LinkedHashMap<>();

    private volatile @Nullable Fetcher own;
    private volatile boolean isMuted;
    private volatile long reportedEvents;
    private boolean hasNewMetadata;

    /** Whether the positions are those of {@link #own}. */
    private boolean isAlone;

    private final class Assigned {
        private volatile long position = FetchedTail.UNKNOWN;
        private volatile FetchedTail.@Nullable Subscription shared;
        private volatile boolean isPaused;

        void subscribe(TopicPartition name) {
            Uuid id = topicIds.get(name.topic());
            if (shared == null && id != null) {
                shared = SharedConsumer.subscribe(properties, name, id, () -> position, this::report);
            }
        }

        private void report() {
            FetchedTail.Subscription known = shared;
            if (!isMuted
                    && (known == null || known.isCancelled() || (!isPaused && known.available() > reportedEvents))) {
                onChange.run();
            }
        }

        /** {@link FetchedTail#UNKNOWN} unless the shared consumer knows it. From any thread. */
        long lag() {
            FetchedTail.Subscription known = shared;
            long end = known == null ? FetchedTail.UNKNOWN : known.logEnd();
            return end == FetchedTail.UNKNOWN ? end : Math.max(0, end - position);
        }

        long available() {
            FetchedTail.Subscription known = shared;
            return known == null || isPaused ? 0 : known.available();
        }

        boolean isCancelled() {
            FetchedTail.Subscription known = shared;
            return known != null && known.isCancelled();
        }

        void unsubscribe() {
            FetchedTail.Subscription known = shared;
            if (known != null) {
                known.cancel();
            }
            shared = null;
        }
    }

    /**
     * @param topicIds of the topics that the positions belong to; a live view
     * @param onChange is told when a poll may find something; it must not block
     */
    ClusterFetcher(ClientProperties properties, Map<String, Uuid> topicIds, Runnable onChange) {
        this.properties = properties;
        this.topicIds = topicIds;
        this.onChange = onChange;
    }

    private Fetcher own() {
        Fetcher opened = own;
        if (opened == null) {
            opened = new ConsumerFetcher(properties.clients(), ConsumerProfile.SOURCE);
            own = opened;
        }
        return opened;
    }

    /** In the background, because that waits for the consumer's last fetch. */
    private void closeOwn() {
        Fetcher opened = own;
        own = null;
        isAlone = false;
        if (opened != null) {
            hasNewMetadata |= opened.hasNewMetadata();
            Threads.startDaemon("millrace-kafka-close", opened::close);
        }
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        Set<TopicPartition> wanted = Set.copyOf(partitions);
        assigned.forEach((name, old) -> {
            if (!wanted.contains(name)) {
                old.unsubscribe();
            }
        });
        assigned.keySet().retainAll(wanted);
        partitions.forEach(name -> assigned.computeIfAbsent(name, added -> new Assigned()));
        if (isAlone) {
            own().assign(partitions);
        }
    }

    private Assigned assigned(TopicPartition name) {
        return Objects.requireNonNull(assigned.get(name), "the partition is not assigned");
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        assigned(partition).position = offset;
        if (isAlone) {
            own().seek(partition, offset);
        }
    }

    @Override
    public void pauseOnly(Set<TopicPartition> partitions) {
        assigned.forEach((name, each) -> each.isPaused = partitions.contains(name));
    }

    @Override
    public Map<TopicPartition, Events> poll(Duration timeout) {
        forgetCancelled();
        Map<TopicPartition, Events> events = takeShared();
        if (events == null) {
            return pollAlone(timeout);
        }
        closeOwn();
        return events;
    }

    /** The next subscription then has to wait until a new consumer has found nothing wrong. */
    private void forgetCancelled() {
        for (Assigned each : assigned.values()) {
            if (each.isCancelled()) {
                assigned.values().forEach(Assigned::unsubscribe);
                closeOwn();
                hasNewMetadata = true;
            }
        }
    }

    /** Null, with no position moved, unless the shared consumer serves all partitions. */
    private @Nullable Map<TopicPartition, Events> takeShared() {
        Map<TopicPartition, FetchedTail.Fetched> read = new HashMap<>();
        for (Map.Entry<TopicPartition, Assigned> each : assigned.entrySet()) {
            FetchedTail.Subscription shared = each.getValue().shared;
            FetchedTail.Fetched fetched = shared == null ? null : shared.read();
            if (fetched == null) {
                return null;
            } else if (!each.getValue().isPaused) {
                read.put(each.getKey(), fetched);
            }
        }
        Map<TopicPartition, Events> events = new HashMap<>();
        read.forEach((name, fetched) -> {
            assigned(name).position = fetched.nextOffset();
            if (!fetched.events().isEmpty()) {
                events.put(name, fetched.events());
            }
        });
        return events;
    }

    private Map<TopicPartition, Events> pollAlone(Duration timeout) {
        Fetcher consumer = own();
        if (!isAlone) {
            isAlone = true;
            consumer.assign(assigned.keySet());
            assigned.forEach((name, each) -> consumer.seek(name, each.position));
        }
        consumer.pauseOnly(assigned.keySet().stream()
                .filter(name -> assigned(name).isPaused)
                .collect(Collectors.toSet()));
        Map<TopicPartition, Events> events = consumer.poll(timeout);
        boolean isAtEnd = true;
        for (Map.Entry<TopicPartition, Assigned> each : assigned.entrySet()) {
            Events fetched = events.getOrDefault(each.getKey(), Events.NONE);
            try {
                each.getValue().position = consumer.position(each.getKey(), Duration.ZERO);
            } catch (TimeoutException e) { // it is being validated, as after a leader has changed
                each.getValue().position =
                        fetched.isEmpty() ? each.getValue().position : fetched.offset(fetched.size() - 1) + 1;
            }
            isAtEnd &= consumer.currentLag(each.getKey()).orElse(1) == 0;
        }
        // With new metadata, the reader has yet to check that these are positions of the topics that it knows.
        if (isAtEnd && !hasNewMetadata()) {
            assigned.forEach((name, each) -> each.subscribe(name));
        }
        return events;
    }

    @Override
    public void follow(boolean isAtEnd) {
        forgetCancelled();
        if (isAtEnd) {
            assigned.forEach((name, each) -> each.subscribe(name));
            closeOwn();
        }
    }

    @Override
    public void mute(boolean mutes) {
        isMuted = mutes;
        reportedEvents = 0;
    }

    @Override
    public void reportOnlyBursts() {
        reportedEvents = unreadEvents() + BURST_EVENTS;
    }

    @Override
    public long unreadEvents() {
        long events = 0;
        for (Assigned each : assigned.values()) {
            events += isAlone ? 0 : each.available();
        }
        return events;
    }

    @Override
    public LongSupplier lagOf(TopicPartition partition) {
        return assigned(partition)::lag;
    }

    @Override
    public long idleMillis() {
        return isAlone || unreadEvents() > 0 ? 0 : PolledReader.IDLE;
    }

    @Override
    public long position(TopicPartition partition, Duration timeout) {
        return assigned(partition).position;
    }

    @Override
    public OptionalLong currentLag(TopicPartition partition) {
        if (isAlone) {
            return own().currentLag(partition);
        }
        long lag = assigned(partition).lag();
        return lag == FetchedTail.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(lag);
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return own().beginningOffsets(partitions, timeout);
    }

    /** As of the shared consumer's last fetch, if that serves them. */
    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (TopicPartition partition : partitions) {
            FetchedTail.Subscription shared = isAlone ? null : assigned(partition).shared;
            long end = shared == null ? FetchedTail.UNKNOWN : shared.logEnd();
            if (end == FetchedTail.UNKNOWN) {
                return own().endOffsets(partitions, timeout);
            }
            ends.put(partition, end);
        }
        return ends;
    }

    @Override
    public List<TopicPartition> allPartitions(Duration timeout) {
        return own().allPartitions(timeout);
    }

    @Override
    public boolean hasNewMetadata() {
        return hasNewMetadata || (isAlone && own().hasNewMetadata());
    }

    @Override
    public void forgetNewMetadata() {
        hasNewMetadata = false;
        if (isAlone) {
            own().forgetNewMetadata();
        }
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public void wakeup() {
        Fetcher opened = own;
        if (opened != null) {
            opened.wakeup();
        }
    }

    @Override
    public void close() {
        assigned.values().forEach(Assigned::unsubscribe);
        Fetcher opened = own;
        own = null;
        if (opened != null) {
            opened.close();
        }
    }
}
