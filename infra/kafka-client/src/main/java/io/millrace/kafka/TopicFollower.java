package io.millrace.kafka;

import io.millrace.base.Backoff;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads every followed topic from its beginning, on one thread with one consumer, and hands each record to the topic's
 * sink. It is the background counterpart of {@link CompactedTopic}, and serves topics that are not compacted too.
 *
 * <p>Partitions are assigned, not subscribed to: every serving process holds every row, so there is no group to
 * balance, and a start costs no rebalance. A topic that does not exist yet is asked for once a second; new partitions
 * of known topics are found once a minute. A consumer that fails is replaced, and resumes at the next offset.
 */
public final class TopicFollower implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);
    private static final long MISSING_TOPIC_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long NEW_PARTITIONS_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long BEGINNINGS_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** It keeps the connection open, and the consumer's metadata current. */
    private static final long IDLE_FETCH_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(100), Duration.ofSeconds(5));

    /** The embedded broker answers a request for offsets only after it has exported their rows, which can take long during a load. */
    private static final int MAX_TIMEOUTS_IN_A_ROW = 12;

    /** Closing a consumer waits for its last fetch, and a standby waits for this process to exit. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(20);

    /** Takes the records of one topic, on the follower's thread; it must not block. */
    public interface RecordSink {
        void accept(ConsumerRecord<byte[], byte[]> record);

        /** The partition no longer holds anything before this offset; {@link Long#MAX_VALUE} if the topic was recreated. */
        default void dropped(int partition, long firstOffset) {}

        /** By partition, where reading starts if not at the beginning. */
        default Map<Integer, Long> startOffsets() {
            return Map.of();
        }

        /**
         * The offset before which it has a partition's records from elsewhere. It may still be given some of them. While this offset grows, the
         * partition may be {@linkplain PausedPartitions paused}; {@link #current} ends that.
         */
        default long unneededBefore(int partition) {
            return 0;
        }

        /** Whether the {@link MetadataListener} is told about its topic. */
        default boolean watchesMetadata() {
            return false;
        }

        /** Whether {@link #dropped} reports retention too, which takes a request that waits behind the current fetch. */
        default boolean tracksRetention() {
            return true;
        }
    }

    /**
     * Learns that the consumer has refreshed its metadata, before any record that was fetched with it is handed over. Fetches name
     * topics by id, so this precedes the first record of a topic that was deleted and recreated.
     */
    @FunctionalInterface
    public interface MetadataListener {
        /** On the follower's thread. It may unfollow topics; a {@link KafkaException} makes the follower retry. */
        void refreshed(Set<String> topics);
    }

    /** A caller that waits until the topics have been read up to {@code ends}. */
    private record Waiter(
            Set<String> topics,
            CompletableFuture<Map<TopicPartition, Long>> ends,
            CompletableFuture<Void> done,
            Map<TopicPartition, Long> missing) {}

    private final Liveness.Watch liveness = new Liveness.Watch("follows the topics of tables and schemas");
    private final String address;
    private final Supplier<Consumer<byte[], byte[]>> consumers;
    private final LocalEnds local;
    private final Thread thread;
    private final FollowerLag lag = new FollowerLag(System::nanoTime);
    private final FollowerOutage outage = new FollowerOutage(System::nanoTime);
    private final Map<String, RecordSink> sinks = new ConcurrentHashMap<>();
    private final Queue<Waiter> asked = new ConcurrentLinkedQueue<>();
    private final Queue<String> unfollowed = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Consumer<byte[], byte[]> consumer;
    private volatile @Nullable MetadataListener metadataListener;
    private volatile boolean topicsChanged;
    private volatile boolean isPolling;
    private volatile boolean closed;

    // The thread's own.
    private final Map<String, List<TopicPartition>> partitions = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final Map<TopicPartition, Long> beginnings = new HashMap<>();
    private final Map<String, Optional<PartitionInfo>> metadata = new HashMap<>();
    private final List<Waiter> waiting = new ArrayList<>();
    private @Nullable Metric connectionCount;
    private long nextMissingNanos;
    private long nextRefreshNanos;
    private long nextBeginningsNanos;
    private long nextFetchNanos;
    private int timeoutsInARow;

    /**
     * @param address of the broker, for messages
     * @param consumers opens a consumer with {@link ConsumerProfile#FOLLOW}; called on the follower's thread
     */
    public TopicFollower(String threadName, String address, Supplier<Consumer<byte[], byte[]>> consumers) {
        this.address = address;
        this.consumers = consumers;
        this.local = new LocalEnds(address);
        this.thread = Threads.daemon(threadName, liveness.vital(this::run));
    }

    public void start() {
        thread.start();
    }

    public void setMetadataListener(MetadataListener listener) {
        metadataListener = listener;
    }

    /** Reads a topic from its beginning, or from its sink's start offsets. Each topic has one sink. */
    public void follow(String topic, RecordSink sink) {
        if (sinks.putIfAbsent(topic, sink) != null) {
            throw new IllegalArgumentException("Topic is followed already: topic=" + topic);
        }
        topicsChanged = true;
        wake();
    }

    /** Reads a topic no longer. It may be followed again, from its beginning. */
    public void unfollow(String topic) {
        sinks.remove(topic);
        unfollowed.add(topic);
        topicsChanged = true;
        wake();
    }

    /** For how long the oldest unread record of a topic has been known. */
    public Duration lag(String topic) {
        return lag.of(topic);
    }

    /** What keeps the follower from reading, or null when it reads. */
    public @Nullable String problem() {
        return problem(Duration.ZERO);
    }

    /** The same, but null during the first part of an outage, as when another broker becomes a leader. */
    public @Nullable String problem(Duration grace) {
        return outage.lasting(grace);
    }

    /**
     * Done when all records that are in these topics now have been handed to their sinks, and those that the topics have
     * dropped were taken from them. A topic that does not exist has none.
     */
    public CompletableFuture<Void> current(Collection<String> topics) {
        return ask(topics).done();
    }

    /** The end of each partition of a topic, by its number; none if there is no such topic. */
    public CompletableFuture<Map<Integer, Long>> ends(String topic) {
        return ask(List.of(topic)).ends().thenApply(ends -> {
            Map<Integer, Long> byNumber = new HashMap<>();
            ends.forEach((partition, end) -> byNumber.put(partition.partition(), end));
            return byNumber;
        });
    }

    /**
     * Completes when all records before an offset of a followed topic have been handed to its sink. It sends no request, so it is
     * faster than {@link #current} for a caller that knows the offset. Cancel the future to stop waiting.
     */
    public CompletableFuture<Void> reached(TopicPartition partition, long offset) {
        return ask(List.of(partition.topic()), CompletableFuture.completedFuture(Map.of(partition, offset)))
                .done();
    }

    private Waiter ask(Collection<String> topics) {
        return ask(topics, new CompletableFuture<>());
    }

    private Waiter ask(Collection<String> topics, CompletableFuture<Map<TopicPartition, Long>> ends) {
        Waiter waiter = new Waiter(Set.copyOf(topics), ends, new CompletableFuture<>(), new HashMap<>());
        asked.add(waiter);
        wake();
        return waiter;
    }

    @Override
    public void close() {
        liveness.close();
        closed = true;
        thread.interrupt(); // first: a thread that is woken starts to close its consumer, which an interrupt would
        // abort
        wake();
        Threads.join(thread, 1000);
    }

    /** Ends a poll. Other requests are not interrupted: they wait behind a poll on the broker's side, and would never be answered. */
    private void wake() {
        local.wake();
        Consumer<byte[], byte[]> current = consumer;
        if (current != null && isPolling) {
            current.wakeup();
        }
    }

    private void run() {
        long failures = 0;
        while (!closed) {
            try {
                Consumer<byte[], byte[]> opened = consumers.get();
                try (local) {
                    consumer = opened;
                    connectionCount = null;
                    partitions.clear();
                    nextRefreshNanos = System.nanoTime();
                    nextBeginningsNanos = System.nanoTime();
                    nextFetchNanos = System.nanoTime();
                    PausedPartitions paused =
                            new PausedPartitions(opened, positions, this::unneededBefore, System::nanoTime);
                    while (!closed) {
                        step(opened, paused);
                        failures = 0;
                    }
                } finally {
                    consumer = null;
                    Thread.interrupted(); // close() interrupts; the consumer must still be able to close
                    opened.close(CloseOptions.timeout(CLOSE_TIMEOUT));
                }
            } catch (KafkaException | IllegalStateException e) {
                if (!closed) {
                    outage.observe(address + ": " + e.getMessage());
                    long backoffMillis = BACKOFF.delay(++failures).toMillis();
                    LOG.warn(
                            "Cannot follow the log at {}, retrying in {} ms: {}",
                            address,
                            backoffMillis,
                            e.getMessage());
                    pause(backoffMillis);
                }
            }
        }
        failWaiters();
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            // close() interrupts; the loop sees the flag.
        }
    }

    /** One round: topics that are due, waiters that asked, one poll. */
    private void step(Consumer<byte[], byte[]> from, PausedPartitions paused) {
        try {
            forgetUnfollowed(from);
            findPartitions(from);
            paused.review();
            takeWaiters(from, paused);
            checkMetadata(from);
            completeWaiters(from); // those that are satisfied already need not wait for a poll
            if (System.nanoTime() - nextBeginningsNanos >= 0) {
                findDropped(from, from.assignment());
                nextBeginningsNanos = System.nanoTime() + BEGINNINGS_NANOS;
            }
            if (sleepsWithoutFetch(from)) {
                return;
            }
            nextFetchNanos = System.nanoTime() + IDLE_FETCH_NANOS;
            if (from.assignment().isEmpty()) {
                pause(50);
            } else {
                deliver(from, paused);
            }
            lag.update(from);
            outage.observe(connected(from) ? null : "no connection to the broker at " + address);
            completeWaiters(from);
            timeoutsInARow = 0;
        } catch (WakeupException e) {
            // Something was asked for: look again.
        } catch (TimeoutException e) {
            if (!connected(from) || ++timeoutsInARow > MAX_TIMEOUTS_IN_A_ROW) {
                throw e;
            }
            outage.observe(address + ": " + e.getMessage());
        }
    }

    /** If the embedded broker has nothing new, it waits until it has, or until something else is due. */
    private boolean sleepsWithoutFetch(Consumer<byte[], byte[]> from) {
        if (!waiting.isEmpty()
                || problem() != null
                || System.nanoTime() - nextFetchNanos >= 0
                || !local.areReached(from)) {
            return false;
        }
        boolean isDue = !asked.isEmpty() || topicsChanged || closed;
        while (!isDue) {
            isDue = local.await(POLL)
                    || !from.paused().isEmpty()
                    || System.nanoTime() - nextBeginningsNanos >= 0
                    || hasNewTopic();
        }
        return true;
    }

    private boolean hasNewTopic() {
        return partitions.size() != sinks.size()
                && sinks.keySet().stream().anyMatch(topic -> !partitions.containsKey(topic) && !local.lacks(topic));
    }

    /** A poll returns empty whether there is nothing to read or nobody to read from; the client's metrics tell. */
    private boolean connected(Consumer<byte[], byte[]> from) {
        if (from.assignment().isEmpty() && local.isThere()) {
            return true; // it has had nothing to ask
        } else if (connectionCount == null) {
            connectionCount = from.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("connection-count")
                            && metric.metricName().group().equals("consumer-metrics"))
                    .findFirst()
                    .orElse(null);
        }
        return connectionCount == null || !Double.valueOf(0).equals(connectionCount.metricValue());
    }

    private void deliver(Consumer<byte[], byte[]> from, PausedPartitions paused) {
        ConsumerRecords<byte[], byte[]> records = poll(from);
        checkMetadata(from);
        for (TopicPartition partition : records.partitions()) {
            deliver(partition, records.records(partition), unneededBefore(partition));
            paused.afterFetch(
                    partition,
                    waiting.stream().anyMatch(waiter -> waiter.missing().containsKey(partition)));
        }
    }

    private long unneededBefore(TopicPartition partition) {
        RecordSink sink = sinks.get(partition.topic());
        return sink == null || unfollowed.contains(partition.topic()) ? 0 : sink.unneededBefore(partition.partition());
    }

    private void deliver(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records, long unneeded) {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            Long position = positions.put(partition, record.offset() + 1);
            RecordSink sink = sinks.get(record.topic());
            // If the topic is followed again already, its new sink starts elsewhere.
            if (sink != null && !unfollowed.contains(record.topic())) {
                if (position != null && record.offset() < position) {
                    // The topic was deleted and recreated.
                    sink.dropped(record.partition(), Long.MAX_VALUE);
                }
                if (record.offset() >= unneeded) {
                    sink.accept(record);
                }
            }
        }
    }

    /** The consumer builds new {@link PartitionInfo} objects with each refresh, and otherwise returns the same ones without a request. */
    @SuppressWarnings("ReferenceEquality")
    private void checkMetadata(Consumer<byte[], byte[]> from) {
        MetadataListener listener = metadataListener;
        if (listener == null) {
            return;
        }
        Map<String, Optional<PartitionInfo>> refreshed = new HashMap<>();
        for (String topic : partitions.keySet()) {
            Optional<PartitionInfo> before = metadata.get(topic);
            if (!isWatched(topic)) {
                continue;
            }
            Optional<PartitionInfo> now = firstPartition(from, topic);
            if (before == null || before.orElse(null) != now.orElse(null)) {
                refreshed.put(topic, now);
            }
        }
        if (!refreshed.isEmpty()) {
            listener.refreshed(refreshed.keySet());
            metadata.putAll(refreshed);
        }
    }

    private boolean isWatched(String topic) {
        RecordSink sink = sinks.get(topic);
        return sink != null && sink.watchesMetadata();
    }

    /** A wake-up that was meant for the poll must not lose the records that the poll returned. */
    private static Optional<PartitionInfo> firstPartition(Consumer<byte[], byte[]> from, String topic) {
        while (true) {
            try {
                List<PartitionInfo> found = from.partitionsFor(topic);
                return found == null ? Optional.empty() : found.stream().findFirst();
            } catch (WakeupException e) {
                // The next round takes up what was asked for.
            }
        }
    }

    private ConsumerRecords<byte[], byte[]> poll(Consumer<byte[], byte[]> from) {
        isPolling = true;
        try {
            boolean isAsked = !asked.isEmpty() || topicsChanged || closed;
            return from.poll(isAsked ? Duration.ZERO : POLL);
        } finally {
            isPolling = false;
        }
    }

    /** Before anything else is looked for: a topic that is followed again is another one to the consumer. */
    private void forgetUnfollowed(Consumer<byte[], byte[]> from) {
        boolean changed = false;
        for (String topic = unfollowed.poll(); topic != null; topic = unfollowed.poll()) {
            String gone = topic;
            changed |= partitions.remove(gone) != null;
            metadata.remove(gone);
            positions.keySet().removeIf(partition -> partition.topic().equals(gone));
            beginnings.keySet().removeIf(partition -> partition.topic().equals(gone));
            waiting.forEach(waiter -> waiter.missing()
                    .keySet()
                    .removeIf(partition -> partition.topic().equals(gone)));
        }
        if (changed) {
            assign(from);
        }
    }

    private void findPartitions(Consumer<byte[], byte[]> from) {
        long now = System.nanoTime();
        boolean refresh = now - nextRefreshNanos >= 0;
        boolean missing = topicsChanged || now - nextMissingNanos >= 0;
        if (!refresh && !missing) {
            return;
        }
        topicsChanged = false;
        boolean changed = false;
        for (String topic : sinks.keySet()) {
            if (refresh || !partitions.containsKey(topic)) {
                changed |= findPartitions(from, topic);
            }
        }
        nextMissingNanos = now + MISSING_TOPIC_NANOS;
        nextRefreshNanos = refresh ? now + NEW_PARTITIONS_NANOS : nextRefreshNanos;
        if (changed) {
            assign(from);
        }
    }

    private boolean findPartitions(Consumer<byte[], byte[]> from, String topic) {
        List<PartitionInfo> found = local.lacks(topic) ? null : from.partitionsFor(topic);
        if (found == null || found.isEmpty()) {
            return false;
        }
        List<TopicPartition> now = new ArrayList<>();
        for (PartitionInfo partition : found) {
            now.add(new TopicPartition(topic, partition.partition()));
        }
        List<TopicPartition> before = partitions.put(topic, now);
        return before == null || before.size() != now.size();
    }

    /** A consumer keeps the position of what was assigned before; a new consumer is put where the last one stopped. */
    private void assign(Consumer<byte[], byte[]> to) {
        Set<TopicPartition> before = to.assignment();
        List<TopicPartition> all = new ArrayList<>();
        partitions.values().forEach(all::addAll);
        to.assign(all);
        for (TopicPartition partition : all) {
            RecordSink sink = sinks.get(partition.topic());
            Long start = sink == null ? null : sink.startOffsets().get(partition.partition());
            if (start != null) {
                positions.putIfAbsent(partition, start);
            }
            Long position = before.contains(partition) ? null : positions.get(partition);
            if (position != null) {
                to.seek(partition, position);
            }
        }
    }

    /** All at once: each request waits until the broker has answered the last poll, and more may be asked meanwhile. */
    private void takeWaiters(Consumer<byte[], byte[]> from, PausedPartitions paused) {
        List<Waiter> now = new ArrayList<>(asked);
        if (now.isEmpty()) {
            return;
        }
        forgetUnfollowed(from); // a waiter may be for a topic that was followed again a moment ago
        Set<TopicPartition> all = new HashSet<>();
        for (Waiter waiter : now) {
            for (String topic : waiter.topics()) {
                if (sinks.containsKey(topic)) {
                    if (!partitions.containsKey(topic) && findPartitions(from, topic)) {
                        assign(from);
                    }
                    partitions.getOrDefault(topic, List.of()).stream()
                            .filter(partition -> !waiter.ends().isDone() || paused.contains(partition))
                            .forEach(all::add);
                }
            }
        }
        Map<TopicPartition, Long> ends = from.endOffsets(all);
        paused.resume(ends);
        findDropped(from, all);
        for (Waiter waiter : now) {
            asked.poll();
            Map<TopicPartition, Long> its = new HashMap<>(waiter.ends().getNow(ends));
            its.keySet().removeIf(partition -> !waiter.topics().contains(partition.topic()));
            waiter.missing().putAll(its);
            waiting.add(waiter);
            waiter.ends().complete(its);
        }
    }

    /** Retention moves the beginning of a partition; the consumer does not say so by itself. */
    private void findDropped(Consumer<byte[], byte[]> from, Collection<TopicPartition> its) {
        List<TopicPartition> tracked = its.stream()
                .filter(partition -> {
                    RecordSink sink = sinks.get(partition.topic());
                    return sink != null && sink.tracksRetention();
                })
                .toList();
        from.beginningOffsets(tracked).forEach((partition, beginning) -> {
            Long before = beginnings.put(partition, beginning);
            RecordSink sink = sinks.get(partition.topic());
            if (sink != null && !unfollowed.contains(partition.topic()) && beginning > (before == null ? 0 : before)) {
                sink.dropped(partition.partition(), beginning);
            }
        });
    }

    /** A transaction's markers move the position without a record, so the consumer is asked, not the records. */
    private void completeWaiters(Consumer<byte[], byte[]> from) {
        for (Iterator<Waiter> waiters = waiting.iterator(); waiters.hasNext(); ) {
            Waiter waiter = waiters.next();
            waiter.missing()
                    .entrySet()
                    .removeIf(end ->
                            from.assignment().contains(end.getKey()) && from.position(end.getKey()) >= end.getValue());
            if (waiter.missing().isEmpty() || waiter.done().isCancelled()) {
                waiter.done().complete(null);
                waiters.remove();
            }
        }
    }

    private void failWaiters() {
        waiting.addAll(asked);
        for (Waiter waiter : waiting) {
            IllegalStateException closing = new IllegalStateException("The follower is closed.");
            waiter.ends().completeExceptionally(closing);
            waiter.done().completeExceptionally(closing);
        }
    }
}
