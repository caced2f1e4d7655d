package io.millrace.base;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Exponential back-off: how long to wait before the next attempt.
 *
 * <p>The nominal delay doubles with each consecutive failure, up to a maximum. Jitter then picks a delay between half and all of it,
 * so that clients that failed together do not retry together.
 *
 * <p>Instances are immutable. The caller counts the failures and does the waiting:
 *
 * <pre>{@code
 * private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(100), Duration.ofSeconds(5));
 * ...
 * Thread.sleep(BACKOFF.delay(++failures).toMillis());
 * }</pre>
 */
public final class Backoff {
    /** The longest {@code Retry-After} that is honored; a longer one counts as this. */
    public static final Duration MAX_RETRY_AFTER = Duration.ofDays(1);

    private final long initialNanos;
    private final long maxNanos;

    /** Gives the amount to take off a nominal delay: at least 0, and less than its argument. */
    private final LongUnaryOperator jitter;

    private Backoff(long initialNanos, long maxNanos, LongUnaryOperator jitter) {
        this.initialNanos = initialNanos;
        this.maxNanos = maxNanos;
        this.jitter = jitter;
    }

    /**
     * A back-off with jitter.
     *
     * @param initial the nominal delay after the first failure
     * @param max the limit for every delay, including the first
     */
    public static Backoff exponential(Duration initial, Duration max) {
        if (initial.isNegative() || max.isNegative()) {
            throw new IllegalArgumentException("Delays must not be negative: initial=" + initial + ", max=" + max);
        }
        return new Backoff(
                TimeUnit.NANOSECONDS.convert(initial),
                TimeUnit.NANOSECONDS.convert(max),
                bound -> ThreadLocalRandom.current().nextLong(bound));
    }

    /** The same back-off with exactly the nominal delays, for schedules that users configure or are promised. */
    public Backoff withoutJitter() {
        return new Backoff(initialNanos, maxNanos, bound -> 0);
    }

    /** The same back-off with jitter from the given generator; it is thread-safe only if the generator is. */
    public Backoff withRandom(RandomGenerator random) {
        return new Backoff(initialNanos, maxNanos, random::nextLong);
    }

    /**
     * The delay before the next attempt.
     *
     * @param failures the number of consecutive failures so far, at least 1
     */
    public Duration delay(long failures) {
        if (failures < 1) {
            throw new IllegalArgumentException("A delay follows a failure: failures=" + failures);
        }
        int doublings = (int) Math.min(failures - 1, Long.SIZE - 1);
        long nominal = initialNanos > maxNanos >> doublings ? maxNanos : initialNanos << doublings;
        return Duration.ofNanos(nominal - jitter.applyAsLong(nominal / 2 + 1));
    }

    /**
     * The delay before the next attempt, and no less than the server has asked for.
     *
     * @param retryAfter the result of {@link #retryAfter}; it may exceed the maximum of this back-off
     */
    public Duration delay(long failures, Duration retryAfter) {
        Duration delay = delay(failures);
        return delay.compareTo(retryAfter) >= 0 ? delay : retryAfter;
    }

    /**
     * Parses a {@code Retry-After} header (RFC 9110, section 10.2.3): a number of seconds, which some servers send with a fraction,
     * or an HTTP date.
     *
     * @return at most {@link #MAX_RETRY_AFTER}; zero if the header is absent, malformed or in the past
     */
    public static Duration retryAfter(@Nullable String header, Instant now) {
        if (header == null || header.isBlank()) {
            return Duration.ZERO;
        }
        String value = header.strip();
        long millis;
        if (value.matches("\\d+(\\.\\d+)?")) {
            millis = Math.round(Double.parseDouble(value) * 1_000);
        } else {
            try {
                Instant date = ZonedDateTime.parse(value, DateTimeFormatter.RFC_1123_DATE_TIME)
                        .toInstant();
                millis = Duration.between(now, date).toMillis();
            } catch (DateTimeParseException e) {
                return Duration.ZERO;
            }
        }
        return Duration.ofMillis(Math.max(0, Math.min(millis, MAX_RETRY_AFTER.toMillis())));
    }
}
