package io.millrace.serve.log;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for what the log was asked, but not for ever. */
public final class LogAnswers {
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private LogAnswers() {}

    /**
     * @param what was asked for, such as {@code list its topics}
     * @throws LogUnavailableException with the reason as its cause
     */
    public static <T> T await(Future<T> answer, String what) {
        return await(answer, what, PATIENCE);
    }

    static <T> T await(Future<T> answer, String what, Duration timeout) {
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new LogUnavailableException(
                    "The Kafka log did not " + what + ": " + e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new LogUnavailableException("The Kafka log did not " + what + " in time.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LogUnavailableException("Interrupted while waiting for the Kafka log to " + what + ".", e);
        }
    }
}
