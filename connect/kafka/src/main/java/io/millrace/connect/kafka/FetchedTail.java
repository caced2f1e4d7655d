package io.millrace.connect.kafka;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** What a {@link SharedConsumer} has fetched of one partition, until all its readers have taken it. Thread-safe. */
final class FetchedTail {
    static final long UNKNOWN = -1;

    /** Readers that leave more unread continue with their own consumers. */
    private static final long MAX_BYTES = 4 << 20;

    private static final long MAX_BYTES_OF_ALL = Runtime.getRuntime().maxMemory() / 32;
    private static final AtomicLong BYTES_OF_ALL = new AtomicLong();
    private static final int EVENTS_PER_READ = 4_096;

    private final Uuid topicId;
    private final ArrayDeque<Fetched> chunks = new ArrayDeque<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private long bytes;
    private long start;
    private long end;
    private boolean isClosed;
    private volatile long logEnd = UNKNOWN;

    /** @param nextOffset there is no other event before it */
    record Fetched(Events events, long nextOffset, long heapBytes) {}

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
        for (Fetched chunk : chunks) {
            if (chunk.nextOffset() > next && count < EVENTS_PER_READ) {
                Events unread = chunk.events().fromOffset(next);
                if (!unread.isEmpty()) {
                    parts.add(unread);
                }
                count += unread.size();
                next = chunk.nextOffset();
            }
        }
        return new Fetched(Events.concat(parts), next, 0);
    }

    /**
     * Adds what a poll has brought, which may be nothing.
     *
     * @param lag the events behind {@code nextOffset}; empty if no fetch has been answered yet
     */
    synchronized void append(Events events, long nextOffset, OptionalLong lag) {
        boolean hasGrown = nextOffset > end;
        trim();
        if (hasGrown) {
            Fetched chunk = new Fetched(events, nextOffset, events.heapBytes());
            chunks.add(chunk);
            account(chunk.heapBytes());
            end = nextOffset;
        }
        if (lag.isPresent() || hasGrown) {
            logEnd = end + Math.max(0, lag.orElse(0));
        }
        if (hasGrown) {
            subscriptions.forEach(each -> each.onChange.run());
        }
    }

    /** Drops what all readers have, and the readers that hold too much. */
    private void trim() {
        while (!chunks.isEmpty()) {
            long next = chunks.element().nextOffset();
            boolean isFull = bytes > MAX_BYTES || BYTES_OF_ALL.get() > MAX_BYTES_OF_ALL;
            for (int i = subscriptions.size() - 1; i >= 0; i--) {
                Subscription each = subscriptions.get(i);
                if (each.position.getAsLong() < next && !isFull) {
                    return;
                } else if (each.position.getAsLong() < next) {
                    dismiss(each);
                }
            }
            account(-chunks.remove().heapBytes());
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
