package io.millrace.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Lets a {@link TopicFollower} of the embedded broker sleep until one of its partitions grows, in place of two empty fetches a second. For the
 * follower's thread, except {@link #wake}.
 */
final class LocalEnds implements AutoCloseable {
    /** The consumer has to learn from its fetches that a topic was deleted or recreated. */
    private static final long FETCH_AFTER_LOSS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String address;
    private final Semaphore changes = new Semaphore(0);
    private final Map<TopicPartition, LocalLog.Partition> opened = new HashMap<>();
    private long fetchUntilNanos = System.nanoTime();

    LocalEnds(String address) {
        this.address = address;
    }

    /** Whether the broker runs in this process. */
    boolean isThere() {
        return LocalLog.at(address).isPresent();
    }

    /** False if the broker has to be asked. */
    boolean lacks(String topic) {
        return LocalLog.at(address)
                .filter(log -> log.partitionCount(topic) == 0)
                .isPresent();
    }

    /** Whether a fetch is known to return nothing. */
    boolean areReached(Consumer<?, ?> consumer) {
        changes.drainPermits();
        Set<TopicPartition> assigned = consumer.assignment();
        for (Iterator<Map.Entry<TopicPartition, LocalLog.Partition>> all =
                        opened.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<TopicPartition, LocalLog.Partition> each = all.next();
            if (!assigned.contains(each.getKey()) || !each.getValue().isCurrent()) {
                each.getValue().close();
                all.remove();
                fetchUntilNanos = System.nanoTime() + FETCH_AFTER_LOSS_NANOS;
            }
        }
        LocalLog log = LocalLog.at(address).orElse(null);
        if (log == null || System.nanoTime() - fetchUntilNanos < 0) {
            return false;
        }
        Set<TopicPartition> paused = consumer.paused();
        for (TopicPartition name : assigned) {
            LocalLog.Partition stored = opened.computeIfAbsent(
                    name, first -> log.openStored(name, IsolationLevel.READ_COMMITTED, this::wake));
            if (stored == null || (!paused.contains(name) && stored.endOffset() != consumer.position(name))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether it was woken since {@link #areReached}. */
    boolean await(Duration timeout) {
        try {
            return changes.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    void wake() {
        changes.release();
    }

    @Override
    public void close() {
        opened.values().forEach(LocalLog.Partition::close);
        opened.clear();
    }
}
