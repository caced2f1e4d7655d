package io.millrace.connect.cdc;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Lets other threads have work done on a stream's thread, between two of its steps. */
final class StreamRequests implements AutoCloseable {
    private static final long POLL_MILLIS = 200;
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(3);

    private final Queue<Pending<?>> pending = new ConcurrentLinkedQueue<>();
    private volatile Runnable onRequest = () -> {};
    private volatile boolean isClosed;

    /** Work on one table. */
    interface Request<T> {
        /** Called until it returns a result. An exception fails the stream. */
        @Nullable
        T attempt(Backfill.Context stream, StreamTable table, LogCursor cursor) throws Exception;
    }

    private static final class Pending<T> {
        final String topic;
        final Request<T> request;
        final CompletableFuture<T> result = new CompletableFuture<>();
        volatile long progressNanos = System.nanoTime();
        long progress;

        Pending(String topic, Request<T> request) {
            this.topic = topic;
            this.request = request;
        }

        void attempt(Backfill.Context stream, LogCursor cursor) throws Exception {
            StreamTable table = stream.state().table(topic);
            if (table == null || table.readers.isEmpty()) {
                result.completeExceptionally(unavailable("no running pipeline reads it"));
                return;
            }
            // The log also advances while a table waits for a lock.
            long now = table.phase() == StreamTable.Phase.WAITING || table.copy != null
                    ? table.copiedRows
                    : cursor.position();
            if (now != progress) {
                progress = now;
                progressNanos = System.nanoTime();
            }
            T answer = request.attempt(stream, table, cursor);
            if (answer != null) {
                result.complete(answer);
            }
        }
    }

    void onRequest(Runnable listener) {
        onRequest = listener;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Waits for the result as long as the stream makes progress. */
    <T> T call(String topic, Request<T> request) throws InterruptedException {
        Pending<T> call = new Pending<>(topic, request);
        pending.add(call);
        onRequest.run();
        try {
            while (!isClosed && System.nanoTime() - call.progressNanos < STALL_NANOS) {
                try {
                    return call.result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    // Look again.
                } catch (ExecutionException e) {
                    throw (MillraceException) e.getCause();
                }
            }
            throw unavailable(
                    isClosed
                            ? "the stream of its database was interrupted"
                            : "the stream of its database makes no progress; see 'millrace status'");
        } finally {
            pending.remove(call);
        }
    }

    /** Called by the stream's thread while it reads the log. */
    void serve(Backfill.Context stream, LogCursor cursor) throws Exception {
        for (Pending<?> call : pending) {
            if (!call.result.isDone()) {
                call.attempt(stream, cursor);
            }
        }
    }

    static MillraceException unavailable(String reason) {
        return new MillraceException(ErrorCode.UNAVAILABLE, reason);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
