package io.millrace.connect.kafka;

import io.millrace.dataflow.TransactionLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The recent transaction boundaries of a stream. They are not stored: compaction makes old ones meaningless, since it removes the rows
 * that later ones have replaced.
 */
final class StreamBoundaries implements TransactionLog {
    /** Compaction leaves records alone for this long, which gives a pipeline time to reach the oldest boundary. */
    static final Duration COMPACTION_LAG = Duration.ofMinutes(10);

    private static final long KEPT_NANOS = Duration.ofMinutes(1).toNanos();

    /** Ids keep ascending when a stream is started again. */
    private static final AtomicLong LAST_ID = new AtomicLong();

    private final String name;
    private final NavigableMap<Long, Boundary> boundaries = new ConcurrentSkipListMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private final NavigableMap<Long, CompletableFuture<Long>> syncs = new ConcurrentSkipListMap<>();
    private volatile Runnable onRequest = () -> {};

    // Guarded by this.
    private long lastSyncRequest;
    private final ArrayDeque<Long> addedNanos = new ArrayDeque<>();
    private Map<String, Map<TopicPartition, Long>> lastEnds = Map.of();
    private long lastTimeMillis = Long.MIN_VALUE;

    private record Listener(Runnable onBoundary, boolean needsTime) {}

    StreamBoundaries(String name) {
        this.name = name;
    }

    /**
     * Adds a boundary, unless it equals the last one.
     *
     * @param ends by topic; neither it nor its values may change afterwards
     */
    synchronized void add(Map<String, Map<TopicPartition, Long>> ends, long timeMillis) {
        if (ends.equals(lastEnds) && timeMillis <= lastTimeMillis) {
            return;
        }
        lastEnds = ends;
        lastTimeMillis = Math.max(lastTimeMillis, timeMillis);
        long id = LAST_ID.incrementAndGet();
        long nowNanos = System.nanoTime();
        boundaries.put(id, new Boundary(id, timeMillis, split -> position(ends, split)));
        addedNanos.add(nowNanos);
        while (nowNanos - addedNanos.element() > KEPT_NANOS) {
            addedNanos.remove();
            boundaries.pollFirstEntry();
        }
        listeners.forEach(listener -> listener.onBoundary().run());
    }

    private static @Nullable Long position(Map<String, Map<TopicPartition, Long>> ends, String split) {
        int dash = split.lastIndexOf('-');
        String topic = split.substring(0, dash);
        Map<TopicPartition, Long> ofTopic = ends.get(topic);
        return ofTopic == null
                ? null
                : ofTopic.getOrDefault(new TopicPartition(topic, Integer.parseInt(split.substring(dash + 1))), 0L);
    }

    /** Where a topic ends at the newest boundary; null if that boundary lacks it. */
    synchronized @Nullable Map<TopicPartition, Long> lastEnds(String topic) {
        return lastEnds.get(topic);
    }

    boolean needsTime() {
        return listeners.stream().anyMatch(Listener::needsTime);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public NavigableMap<Long, Boundary> boundaries() {
        return Collections.unmodifiableNavigableMap(boundaries);
    }

    @Override
    public Subscription subscribe(Runnable onBoundary, boolean needsTime) {
        Listener listener = new Listener(onBoundary, needsTime);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public synchronized CompletableFuture<Long> sync() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        syncs.values().removeIf(CompletableFuture::isDone);
        syncs.put(++lastSyncRequest, result);
        onRequest.run();
        return result;
    }

    void onRequest(Runnable listener) {
        onRequest = listener;
    }

    /** A reader has come or gone. */
    void wakeStream() {
        onRequest.run();
    }

    synchronized long lastSyncRequest() {
        return lastSyncRequest;
    }

    synchronized void completeSync(long request) {
        long boundary = boundaries.isEmpty() ? 0 : boundaries.lastKey();
        syncs.headMap(request, true).values().forEach(result -> result.complete(boundary));
    }
}
