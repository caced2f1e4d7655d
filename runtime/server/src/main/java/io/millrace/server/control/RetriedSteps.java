package io.millrace.server.control;

import io.millrace.base.Backoff;
import io.millrace.data.MillraceException;
import io.millrace.server.project.Notices;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of a loop so that one that fails neither ends the loop nor holds up the others. A failure is reported once, and is a
 * {@link #problem} until the step succeeds. For one thread, except {@link #problem}.
 */
final class RetriedSteps {
    private static final Logger LOG = LoggerFactory.getLogger(RetriedSteps.class);
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(500), Duration.ofSeconds(10));

    private final Notices notices;
    private final LongSupplier nanoTime;
    private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();

    private record Failure(String message, long count, long retryNanos) {}

    RetriedSteps(Notices notices, LongSupplier nanoTime) {
        this.notices = notices;
        this.nanoTime = nanoTime;
    }

    /**
     * Runs a step, unless it has failed too recently; returns whether it has succeeded.
     *
     * @param what identifies the step, and completes "Cannot"
     */
    boolean attempt(String what, Runnable step) {
        Failure before = failures.get(what);
        return (before == null || nanoTime.getAsLong() - before.retryNanos() >= 0) && attemptNow(what, step);
    }

    /** The same without a pause after a failure. */
    boolean attemptNow(String what, Runnable step) {
        Failure before = failures.get(what);
        try {
            step.run();
            failures.remove(what);
            return true;
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            String message = "Cannot " + what + ": " + reason(e);
            long count = before == null ? 1 : before.count() + 1;
            failures.put(
                    what,
                    new Failure(
                            message,
                            count,
                            nanoTime.getAsLong() + BACKOFF.delay(count).toNanos()));
            if (before == null) {
                LOG.debug("Cannot {}.", what, e);
                notices.say(null, "error: " + message);
            }
            return false;
        }
    }

    private static String reason(Throwable failure) {
        return failure instanceof MillraceException known
                ? known.getMessage() + ". " + Objects.requireNonNullElse(known.hint(), "The server keeps trying.")
                : failure + ". The server keeps trying.";
    }

    /** Why a step fails; null if none does. */
    @Nullable
    String problem() {
        return failures.values().stream().map(Failure::message).findFirst().orElse(null);
    }
}
