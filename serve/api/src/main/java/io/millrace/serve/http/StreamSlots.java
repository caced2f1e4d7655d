package io.millrace.serve.http;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/**
 * Bounds how many clients hold a stream open: each holds one server thread. A client that goes away ends its stream
 * quietly.
 */
final class StreamSlots {

    private final Semaphore free;
    private final int limit;
    private volatile boolean closed;

    StreamSlots(int limit) {
        this.limit = limit;
        this.free = new Semaphore(limit);
    }

    /** Understands what a request asks for, or throws an {@link ApiException}. */
    interface Opener {
        Body open(Context context);
    }

    /** Writes a stream until the client leaves or the server closes. */
    interface Body {
        void write(EventStream events) throws IOException, InterruptedException;
    }

    Handler handler(Opener opener) {
        return context -> {
            Body body = opener.open(context);
            if (closed || !free.tryAcquire()) {
                throw allTaken(limit);
            }
            try {
                EventStream events = new EventStream(EventStream.open(context));
                if (!context.method().equals(HandlerType.HEAD)) {
                    body.write(events);
                }
            } catch (IOException e) {
                // The client has closed the connection, or reads no more: a stream's usual end.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                free.release();
            }
        };
    }

    static ApiException allTaken(int limit) {
        return new ApiException(
                503,
                "too_many_streams",
                "All " + limit + " streams are taken.",
                "Close a stream, or read the table instead.");
    }

    boolean open() {
        return !closed;
    }

    void close() {
        closed = true;
    }
}
