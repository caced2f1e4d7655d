package io.millrace.base;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for the results of futures. */
public final class Futures {
    private Futures() {}

    /** Throws the future's own exception, without the {@link ExecutionException} around it. */
    public static <T extends @Nullable Object> T get(Future<T> future) throws Exception {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Null if the future fails, or is not done in time. */
    public static <T> @Nullable T tryGet(Future<T> future, Duration timeout) throws InterruptedException {
        try {
            return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    /** The same for a caller that cannot throw. An interrupt ends the wait too, and remains set. */
    public static <T> @Nullable T tryGetQuietly(Future<T> future, Duration timeout) {
        try {
            return tryGet(future, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
