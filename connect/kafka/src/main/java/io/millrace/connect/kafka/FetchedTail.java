package io.millrace.connect.kafka;

import io.millrace.connect.records.WrittenRows;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The newest events of one partition, until all its readers have taken them. A {@link SharedConsumer} fetches them, except while a {@link BatchHandover}
 * appends what this process writes. Thread-safe.
 */
final class FetchedTail {
    static final long UNKNOWN = -1;

    /** Readers that leave more fetched events unread continue with their own consumers. */
    private static final long MAX_BYTES = 4 << 20;

    /** Only a fetch shows that a topic was deleted or has another writer, so fetching resumes after this time without a commit. */
    private static final long MAX_STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(2);

    static final long MAX_BYTES_OF_ALL = Runtime.getRuntime().maxMemory() / 16;
    private static final AtomicLong BYTES_OF_ALL = new AtomicLong();
    private static final int EVENTS_PER_READ = 2_048;

    private final Uuid topicId;
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private long bytes;
    private long fetchedBytes;
    private long start;
    private long end;
    private boolean isClosed;
    private volatile long logEnd = UNKNOWN;
    private volatile int leaderEpoch = Events.NO_LEADER_EPOCH;

    /** Whether the consumer's position is out of date, so that its results are ignored. */
    private boolean isPaused;

    private long pausedUntilNanos;

    /** @param nextOffset there is no other event before it */
    record Fetched(Events events, long nextOffset) {}

    /** A record batch as the broker has stored it. It is indexed only when it is read, so it is still in the cache when it is decoded. */
    record WrittenBatch(TopicPartition partition, ByteBuffer bytes, long nextOffset, List<WrittenRows> rows) {
        private Events from(long offset) {
            LocalLog.Slice slice = new LocalLog.Slice(bytes, List.of(), rows);
            Events.Builder events = new Events.Builder(partition, slice);
            var unused = RecordBatches.read(partition, slice, offset, events);
            return events.build();
        }

        private long heapBytes() {
            return bytes.capacity()
                    + rows.stream().mapToLong(WrittenRows::heapBytes).sum();
        }
    }

    /** @param events gives those from an offset on */
    private record Chunk(LongFunction<Events> events, long nextOffset, long heapBytes, boolean isFetched) {}

    /** One reader of the tail. */
    final class Subscription {
        private final LongSupplier position;
        private final Runnable onChange;
        private volatile boolean isCancelled;

        private Subscription(LongSupplier position, Runnable onChange) {
            this.position = position;
            this.onChange = onChange;
        }

        /** True for good once the reader has fallen behind, or the partition needs its attention. */
        boolean isCancelled() {
            return isCancelled;
        }

        /** Where the partition ended at the last fetch; {@link #UNKNOWN} before the first, and once it is cancelled. */
        long logEnd() {
            return isCancelled ? UNKNOWN : logEnd;
        }

        /** The events that were fetched behind the reader's position. */
        long available() {
            synchronized (FetchedTail.this) {
                return Math.max(0, end - position.getAsLong());
            }
        }

        /** Some events from the reader's position on, or none for now; null if they have to be fetched in another way. */
        @Nullable
        Fetched read() {
            synchronized (FetchedTail.this) {
                long from = position.getAsLong();
                return logEnd() == UNKNOWN || from < start ? null : readFrom(from);
            }
        }

        void cancel() {
            synchronized (FetchedTail.this) {
                isCancelled = true;
                subscriptions.remove(this);
            }
        }
    }

    FetchedTail(Uuid topicId, long start) {
        this.topicId = topicId;
        this.start = start;
        this.end = start;
    }

    Uuid topicId() {
        return topicId;
    }

    synchronized long end() {
        return end;
    }

    /** Null if it is closed. The callback must not block. */
    synchronized @Nullable Subscription subscribe(LongSupplier position, Runnable onChange) {
        if (isClosed) {
            return null;
        }
        Subscription added = new Subscription(position, onChange);
        subscriptions.add(added);
        return added;
    }

    private Fetched readFrom(long offset) {
        List<Events> parts = new ArrayList<>();
        long next = offset;
        int count = 0;
        for (Chunk chunk : chunks) {
            if (chunk.nextOffset() > next && count < EVENTS_PER_READ) {
                Events unread = chunk.events().apply(next);
                if (!unread.isEmpty()) {
                    parts.add(unread);
                }
                count += unread.size();
                next = chunk.nextOffset();
            }
        }
        return new Fetched(Events.concat(parts), next);
    }

    /**
     * Adds what a poll has brought, which may be nothing.
     *
     * @param lag the events behind {@code nextOffset}; empty if no fetch has been answered yet
     */
    synchronized void append(Events events, long nextOffset, OptionalLong lag) {
        boolean hasGrown = nextOffset > end;
        trim();
        if (isPaused || isClosed) {
            return;
        }
        if (hasGrown) {
            add(new Chunk(events::fromOffset, nextOffset, events.heapBytes(), true));
        }
        if (lag.isPresent() || hasGrown) {
            logEnd = end + Math.max(0, lag.orElse(0));
        }
        if (hasGrown) {
            subscriptions.forEach(each -> each.onChange.run());
        }
    }

    private void add(Chunk chunk) {
        chunks.add(chunk);
        account(chunk.heapBytes());
        fetchedBytes += chunk.isFetched() ? chunk.heapBytes() : 0;
        end = chunk.nextOffset();
    }

    /** An epoch that the partition's leader has reported at some time; {@link Events#NO_LEADER_EPOCH} if there is none. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    void setLeaderEpoch(int epoch) {
        leaderEpoch = epoch;
    }

    /** Pauses fetching if the tail ends where a transaction's batches start, and returns whether it does. */
    synchronized boolean expectWritten(long offset) {
        boolean isNext = !isClosed && offset == end;
        isPaused |= isNext;
        pausedUntilNanos = System.nanoTime() + (isNext ? MAX_STANDSTILL_NANOS : 0);
        return isNext;
    }

    /** Adds the batches of a committed transaction, unless the tail no longer ends at their first offset. */
    synchronized void appendWritten(long offset, List<WrittenBatch> batches, long nextOffset) {
        if (!expectWritten(offset)) {
            return;
        }
        trim();
        for (int i = 0; i < batches.size(); i++) {
            WrittenBatch batch = batches.get(i);
            add(new Chunk(
                    batch::from, i == batches.size() - 1 ? nextOffset : batch.nextOffset(), batch.heapBytes(), false));
        }
        logEnd = end;
        subscriptions.forEach(each -> each.onChange.run());
    }

    /** The partition has records that will not be appended. */
    synchronized void requireFetch() {
        pausedUntilNanos = System.nanoTime();
    }

    /** Whether the consumer is to fetch the partition now. At the end of a pause, it is first told where to continue. */
    synchronized boolean prepareFetch(LongConsumer seek) {
        if (isPaused && System.nanoTime() - pausedUntilNanos >= 0) {
            isPaused = false;
            seek.accept(end);
        }
        return !isPaused;
    }

    synchronized boolean isPaused() {
        return isPaused;
    }

    /** Drops what all readers have, and the readers that hold too much. */
    private void trim() {
        while (!chunks.isEmpty()) {
            long next = chunks.element().nextOffset();
            boolean isFull = fetchedBytes > MAX_BYTES || BYTES_OF_ALL.get() > MAX_BYTES_OF_ALL;
            for (int i = subscriptions.size() - 1; i >= 0; i--) {
                Subscription each = subscriptions.get(i);
                if (each.position.getAsLong() < next && !isFull) {
                    return;
                } else if (each.position.getAsLong() < next) {
                    dismiss(each);
                }
            }
            Chunk dropped = chunks.remove();
            account(-dropped.heapBytes());
            fetchedBytes -= dropped.isFetched() ? dropped.heapBytes() : 0;
            start = next;
        }
    }

    private void account(long moreBytes) {
        bytes += moreBytes;
        BYTES_OF_ALL.addAndGet(moreBytes);
    }

    private static void dismiss(Subscription subscription) {
        subscription.cancel();
        subscription.onChange.run();
    }

    /** Closes it if it has no reader; returns whether it is closed. */
    synchronized boolean closeIfUnused() {
        if (subscriptions.isEmpty()) {
            close();
        }
        return isClosed;
    }

    /** Its readers continue with their own consumers. */
    synchronized void close() {
        isClosed = true;
        List.copyOf(subscriptions).forEach(FetchedTail::dismiss);
        chunks.clear();
        account(-bytes);
    }
}
