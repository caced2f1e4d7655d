package io.millrace.connect.kafka;

import io.millrace.dataflow.PolledReader;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.RecordBatches;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/** Fetches from the log of the embedded broker, without a connection. The broker wakes a poll when a partition grows. */
final class LogFetcher implements PolledFetcher {
    /** With the index of its events, this fits in a core's cache, from where it is decoded. */
    private static final int READ_BYTES = 256 << 10;

    /** A poll reads no further partition once it has this much, and those that it has read come last in the next one. */
    static final int POLL_BYTES = 1 << 20;

    /** How often to look for a partition that is missing, since the broker cannot report its creation. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long UNKNOWN = -1;

    private final String address;
    private final IsolationLevel isolation;
    private final Map<TopicPartition, Assigned> assigned = new LinkedHashMap<>();
    private final Semaphore changes = new Semaphore(0);
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final Runnable onChange;
    private volatile boolean isMuted;
    private boolean hasNewMetadata;
    private boolean hasAdvanced;

    private record Fetched(Events events, long nextOffset) {}

    private final class Assigned {
        private final TopicPartition name;
        private volatile LocalLog.@Nullable Partition opened;
        private volatile long position = UNKNOWN;
        private long end = UNKNOWN;
        private volatile boolean isPaused;

        /** Changes are not reported while fewer events are unread. */
        private volatile long reportedLag = UNKNOWN;

        Assigned(TopicPartition name) {
            this.name = name;
        }

        /** Null while the partition is missing. */
        LocalLog.@Nullable Partition current() {
            LocalLog.Partition found = opened;
            if (found != null && !found.isCurrent()) {
                close();
                found = null;
                hasNewMetadata = true;
            }
            if (found == null) {
                found = open(name, this::report);
                opened = found;
                hasNewMetadata |= found != null;
            }
            return found;
        }

        private void report() {
            if (!isPaused && !isMuted && (reportedLag == UNKNOWN || lag() >= reportedLag)) {
                onChange.run();
            }
        }

        /** {@link #UNKNOWN} while the partition is missing. From any thread. */
        long lag() {
            LocalLog.Partition found = opened;
            return found == null ? UNKNOWN : Math.max(0, found.endOffset() - position);
        }

        boolean isUnserved() {
            return !isPaused && (opened == null || position < end);
        }

        void close() {
            LocalLog.Partition found = opened;
            if (found != null) {
                found.close();
            }
            opened = null;
            end = UNKNOWN;
        }
    }

    /** For a caller that waits in {@link #poll}. */
    LogFetcher(String address, IsolationLevel isolation) {
        this.address = address;
        this.isolation = isolation;
        this.onChange = () -> {
            if (changes.availablePermits() == 0) {
                changes.release();
            }
        };
    }

    /** @param onChange is told when a poll may find something; it must not block */
    LogFetcher(String address, IsolationLevel isolation, Runnable onChange) {
        this.address = address;
        this.isolation = isolation;
        this.onChange = onChange;
    }

    @Override
    public void mute(boolean mutes) {
        isMuted = mutes;
        assigned.values().forEach(each -> each.reportedLag = UNKNOWN);
    }

    @Override
    public void reportOnlyBursts() {
        assigned.values().forEach(each -> each.reportedLag = each.lag() + BURST_EVENTS);
    }

    @Override
    public void follow(boolean isAtEnd) {
        for (Assigned each : assigned.values()) {
            if (each.opened == null) {
                var unused = each.current(); // to measure the lag
            }
        }
    }

    @Override
    public long unreadEvents() {
        long events = 0;
        for (Assigned each : assigned.values()) {
            events += each.current() == null ? 0 : each.lag();
        }
        return events;
    }

    @Override
    public LongSupplier lagOf(TopicPartition partition) {
        return assigned(partition)::lag;
    }

    @Override
    public long idleMillis() {
        if (!isAnyUnserved()) {
            return PolledReader.IDLE;
        }
        return hasAdvanced ? 0 : TimeUnit.NANOSECONDS.toMillis(RETRY_NANOS);
    }

    private boolean isAnyUnserved() {
        for (Assigned each : assigned.values()) {
            if (each.isUnserved()) {
                return true;
            }
        }
        return false;
    }

    private LocalLog.@Nullable Partition open(TopicPartition name, Runnable onChange) {
        LocalLog log = LocalLog.at(address).orElse(null);
        return log == null ? null : log.open(name, isolation, onChange);
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        Set<TopicPartition> wanted = Set.copyOf(partitions);
        for (Assigned old : List.copyOf(assigned.values())) {
            if (!wanted.contains(old.name)) {
                old.close();
                assigned.remove(old.name);
            }
        }
        partitions.forEach(name -> assigned.computeIfAbsent(name, Assigned::new));
    }

    private Assigned assigned(TopicPartition name) {
        Assigned found = assigned.get(name);
        if (found == null) {
            throw new IllegalStateException(name + " is not assigned");
        }
        return found;
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        assigned(partition).position = offset;
    }

    @Override
    public void pauseOnly(Set<TopicPartition> partitions) {
        assigned.values().forEach(each -> each.isPaused = partitions.contains(each.name));
    }

    @Override
    public Map<TopicPartition, Events> poll(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            int unused = changes.drainPermits();
            await(0);
            Map<TopicPartition, Fetched> read = read();
            long leftNanos = deadline - System.nanoTime();
            if (!read.isEmpty() || leftNanos <= 0) {
                return advance(read);
            }
            await(isAnyUnserved() ? Math.min(leftNanos, RETRY_NANOS) : leftNanos);
        }
    }

    /** Moves no position, so that nothing is lost if a later partition fails. */
    private Map<TopicPartition, Fetched> read() {
        Map<TopicPartition, Fetched> read = new LinkedHashMap<>();
        long bytes = 0;
        for (Assigned each : assigned.values()) {
            LocalLog.Partition opened = each.current();
            if (opened == null) {
                continue;
            }
            each.end = opened.endOffset();
            if (each.isPaused || each.position == each.end || bytes >= POLL_BYTES) {
                continue;
            }
            LocalLog.Slice slice = opened.read(each.position, READ_BYTES);
            Events.Builder events = new Events.Builder(each.name, slice);
            RecordBatches.Result result = RecordBatches.read(each.name, slice, each.position, POLL_BYTES, events);
            if (result.nextOffset() > each.position) {
                read.put(each.name, new Fetched(events.build(), result.nextOffset()));
                bytes += result.bytes();
            }
        }
        return read;
    }

    private Map<TopicPartition, Events> advance(Map<TopicPartition, Fetched> read) {
        hasAdvanced = !read.isEmpty();
        Map<TopicPartition, Events> events = new HashMap<>();
        read.forEach((name, result) -> {
            Assigned each = assigned(name);
            each.position = result.nextOffset();
            assigned.remove(name);
            assigned.put(name, each);
            if (!result.events().isEmpty()) {
                events.put(name, result.events());
            }
        });
        return events;
    }

    /** Waits until a partition changes, at most this long. */
    private void await(long nanos) {
        try {
            if (!isWoken.get()) {
                boolean unused = changes.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
        if (isWoken.getAndSet(false)) {
            throw new WakeupException();
        }
    }

    @Override
    public long position(TopicPartition partition, Duration timeout) {
        return assigned(partition).position;
    }

    @Override
    public OptionalLong currentLag(TopicPartition partition) {
        Assigned each = assigned(partition);
        return each.end == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(Math.max(0, each.end - each.position));
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return offsets(partitions, timeout, LocalLog.Partition::startOffset);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return offsets(partitions, timeout, LocalLog.Partition::endOffset);
    }

    private Map<TopicPartition, Long> offsets(
            Collection<TopicPartition> partitions, Duration timeout, ToLongFunction<LocalLog.Partition> offset) {
        long deadline = System.nanoTime() + timeout.toNanos();
        return LocalLog.offsets(address, isolation, partitions, offset, missing -> {
            if (System.nanoTime() - deadline >= 0) {
                throw new TimeoutException("the embedded broker does not serve " + missing);
            }
            await(RETRY_NANOS);
            return true;
        });
    }

    @Override
    public List<TopicPartition> allPartitions(Duration timeout) {
        return LocalLog.at(address)
                .orElseThrow(() -> new TimeoutException("the embedded broker has stopped"))
                .partitions();
    }

    @Override
    public boolean hasNewMetadata() {
        return hasNewMetadata;
    }

    @Override
    public void forgetNewMetadata() {
        hasNewMetadata = false;
    }

    @Override
    public boolean isRemote() {
        return false;
    }

    @Override
    public void wakeup() {
        isWoken.set(true);
        changes.release();
    }

    @Override
    public void close() {
        assign(List.of());
    }
}
