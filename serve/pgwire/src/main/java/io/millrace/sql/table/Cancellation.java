package io.millrace.sql.table;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Whether what a session is doing has to stop. Any thread may cancel and ask. */
public final class Cancellation {
    private final Runnable checkClient;
    private volatile boolean isCanceled;
    private volatile long begunNanos;
    private volatile long timeoutMillis;

    /** @param checkClient throws if the client has gone, or may no longer read */
    public Cancellation(Runnable checkClient) {
        this.checkClient = checkClient;
    }

    /** The client has sent something new, which an earlier cancel was not meant for. */
    public void reset() {
        isCanceled = false;
    }

    /** A statement begins or goes on, and may take so long; 0 for ever. */
    public void allow(long millis) {
        begunNanos = System.nanoTime();
        timeoutMillis = millis;
    }

    public void cancel() {
        isCanceled = true;
    }

    public boolean isDue() {
        return isCanceled
                || (timeoutMillis > 0
                        && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) >= timeoutMillis);
    }

    public void check() {
        SqlFailure failure = failure();
        if (failure != null) {
            throw failure;
        }
    }

    /** What {@link #check} throws; null if the statement may continue. */
    public @Nullable SqlFailure failure() {
        if (!isDue()) {
            return null;
        }
        return isCanceled
                ? new SqlFailure(SqlState.CANCELED, "canceling statement due to user request")
                : new SqlFailure(
                        SqlState.CANCELED,
                        "canceling statement due to statement timeout",
                        "It had " + timeoutMillis + " ms. On the PostgreSQL port, SET statement_timeout changes that.");
    }

    /** For a statement that waits for something else than its client. On the session's thread. */
    public void checkWaiting() {
        check();
        checkClient.run();
    }

    /** For a statement without an end, which has no timeout. On the session's thread. */
    void checkEndless() {
        if (isCanceled) {
            check();
        }
        checkClient.run();
    }
}
