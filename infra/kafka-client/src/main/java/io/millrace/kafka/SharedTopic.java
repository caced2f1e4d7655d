package io.millrace.kafka;

import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A {@link CompactedTopic} with one partition, in which every pipeline looks up its own keys when it starts. With the embedded broker, a
 * look-up continues the read of the one before it, so the start of a project reads the topic once. Thread-safe.
 */
public final class SharedTopic {
    /** Compaction may remove a tombstone after a minute, see {@link CompactedTopic#newMarkerTopic}. A read must not miss one. */
    static final long MAX_PAUSE_MILLIS = TimeUnit.SECONDS.toMillis(20);

    private final String topic;
    private final LongSupplier wallMillis;
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by the lock. A read of the local log has nothing to close. */
    private final Map<LocalLog, SoftReference<Reading>> readings = new WeakHashMap<>();

    private record Reading(
            Uuid topicId, CompactedTopic topic, CompactedTopic.Values<byte[]> values, long beganMillis) {}

    /** @param ends see {@link CompactedTopic#positions} */
    private record Found(Map<ByteBuffer, byte[]> values, Map<TopicPartition, Long> ends) {}

    public SharedTopic(String topic) {
        this(topic, System::currentTimeMillis);
    }

    SharedTopic(String topic, LongSupplier wallMillis) {
        this.topic = topic;
        this.wallMillis = wallMillis;
    }

    /** What {@link CompactedTopic#readAll} has for some keys. The caller must not change the values. */
    public Map<ByteBuffer, byte[]> read(KafkaClients clients, Collection<ByteBuffer> keys) throws InterruptedException {
        LocalLog log = clients.localLog().orElse(null);
        return log == null
                ? only(keys, CompactedTopic.readAll(clients, topic, ConsumerRecord::value))
                : readOn(clients, log, keys).values();
    }

    /** As {@link CompactedTopic#latest}. The caller must not change the value. */
    public Optional<byte[]> latest(KafkaClients clients, byte[] key) throws InterruptedException {
        LocalLog log = clients.localLog().orElse(null);
        if (log != null) {
            ByteBuffer wanted = ByteBuffer.wrap(key);
            TopicPartition partition = new TopicPartition(topic, 0);
            long end = CompactedTopic.uncommittedEnd(clients, partition);
            Found found = readOn(clients, log, List.of(wanted));
            // Otherwise an open transaction may hide a committed value, and the wait for it must not hold the lock.
            if (found.ends().getOrDefault(partition, -1L) >= end) {
                return Optional.ofNullable(found.values().get(wanted));
            }
        }
        return CompactedTopic.latest(clients, topic, key);
    }

    private Found readOn(KafkaClients clients, LocalLog log, Collection<ByteBuffer> keys) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long nowMillis = wallMillis.getAsLong();
            Uuid topicId = log.topicId(topic);
            SoftReference<Reading> kept = readings.remove(log); // a read that fails is not continued
            Reading last = kept == null ? null : kept.get();
            Reading reading = last != null
                            && last.topicId().equals(topicId)
                            && Math.abs(nowMillis - last.beganMillis()) <= MAX_PAUSE_MILLIS
                    ? new Reading(topicId, last.topic(), last.values(), nowMillis)
                    : new Reading(
                            topicId,
                            CompactedTopic.committed(clients, topic),
                            new CompactedTopic.Values<>(ConsumerRecord::value),
                            nowMillis);
            reading.topic().readToEnd(reading.values());
            readings.put(log, new SoftReference<>(reading));
            return new Found(only(keys, reading.values().map()), reading.topic().positions());
        } finally {
            lock.unlock();
        }
    }

    private static Map<ByteBuffer, byte[]> only(Collection<ByteBuffer> keys, Map<ByteBuffer, byte[]> all) {
        Map<ByteBuffer, byte[]> values = new HashMap<>();
        keys.forEach(key -> values.compute(key, (wanted, unused) -> all.get(wanted)));
        return values;
    }
}
