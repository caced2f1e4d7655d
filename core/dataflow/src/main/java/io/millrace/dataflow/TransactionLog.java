package io.millrace.dataflow;

import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where the transactions of a database end in the splits of the sources that read its tables. A pipeline takes such splits from one
 * {@link Boundary} to another, so that it never shows a part of a transaction. Thread-safe.
 */
public interface TransactionLog {
    /**
     * A moment at which the splits together hold a state that the database had.
     *
     * @param id ascending within the process
     * @param timeMillis all transactions that committed up to this time, by the database's clock, are included; Long.MIN_VALUE if unknown
     * @param positions by split; null for a split whose table has no such state, because it is being copied
     */
    record Boundary(long id, long timeMillis, Function<String, @Nullable Long> positions) {}

    /** Ends a {@link #subscribe subscription}. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    /** The same for all sources that share the boundaries. */
    String name();

    /** A live view of the recent boundaries, by id. The newest one never expires. */
    NavigableMap<Long, Boundary> boundaries();

    /**
     * @param onBoundary called after a boundary was added; it must not block
     * @param needsTime whether boundaries must also advance {@link Boundary#timeMillis} while the database is quiet
     */
    Subscription subscribe(Runnable onBoundary, boolean needsTime);

    /**
     * Asks for a boundary that has all transactions that the database has committed by now, and gives its id. Cancel it to stop waiting.
     * A log that cannot ask its database gives its newest boundary, or 0 if it has none.
     */
    default CompletableFuture<Long> sync() {
        var newest = boundaries().lastEntry();
        return CompletableFuture.completedFuture(newest == null ? 0L : newest.getKey());
    }
}
