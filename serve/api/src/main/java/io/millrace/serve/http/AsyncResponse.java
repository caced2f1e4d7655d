package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.base.Threads;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a long response without a thread of its own: it takes the next chunk only when the client has room for it. */
final class AsyncResponse implements WriteListener, AsyncListener {
    private static final Logger LOG = LoggerFactory.getLogger(AsyncResponse.class);
    private static final Executor WRITERS = Threads.onDemand(
            "millrace-streams", Math.max(2, Runtime.getRuntime().availableProcessors()));

    /** After so many writes, other responses get the thread. */
    private static final int WRITES_PER_TURN = 8;

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final AtomicInteger wakeUps = new AtomicInteger();

    // Guarded by this. Jetty reuses a stream for the next request, so it must not be touched after the end.
    private @Nullable ServletOutputStream out;
    private Body body = () -> null;
    private boolean needsFlush;
    private boolean hasEnded;

    /** Called by one thread at a time. */
    interface Body {
        /** Empty if there is nothing until the next {@link AsyncResponse#wake}; null at the end. */
        byte @Nullable [] next() throws IOException;
    }

    /** Takes over a request when its handler has returned. */
    void start(Context context, ServletOutputStream stream, Body chunks) {
        context.future(() -> {
            context.req().getAsyncContext().addListener(this);
            stream.setWriteListener(this);
            synchronized (this) {
                out = stream;
                body = chunks;
            }
            wake();
            return done;
        });
    }

    void whenEnded(Runnable action) {
        var unused = done.whenComplete((nothing, failure) -> action.run());
    }

    /** From any thread; it does not block. */
    void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            WRITERS.execute(this::takeTurn);
        }
    }

    private void takeTurn() {
        int seen = wakeUps.get();
        try {
            if (write() || !wakeUps.compareAndSet(seen, 0)) {
                WRITERS.execute(this::takeTurn);
            }
        } catch (IOException e) {
            end(); // the body has ended, or the client has left
        } catch (RuntimeException | Error e) {
            end();
            LOG.warn("A stream has failed.", e);
        }
    }

    /** Whether there may be more to write at once. */
    private synchronized boolean write() throws IOException {
        for (int i = 0; i < WRITES_PER_TURN; i++) {
            ServletOutputStream stream = out;
            if (hasEnded || stream == null || !stream.isReady()) {
                return false;
            } else if (needsFlush) {
                needsFlush = false;
                stream.flush();
                continue;
            }
            byte[] chunk = body.next();
            if (chunk == null) {
                throw new EOFException();
            } else if (chunk.length == 0) {
                return false;
            }
            stream.write(chunk);
            needsFlush = true;
        }
        return true;
    }

    void end() {
        synchronized (this) {
            hasEnded = true;
        }
        done.complete(null);
    }

    @Override
    public void onWritePossible() {
        wake();
    }

    @Override
    public void onError(Throwable failure) {
        end();
    }

    @Override
    public void onError(AsyncEvent event) {
        end();
    }

    @Override
    public void onComplete(AsyncEvent event) {
        end();
    }

    @Override
    public void onTimeout(AsyncEvent event) {
        end();
    }

    @Override
    public void onStartAsync(AsyncEvent event) {}
}
