package io.millrace.connect;

import io.millrace.base.Backoff;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is done while a server does not answer: say so, less and less often, pause for longer and longer, and give up after a time if
 * there is one. Used by one thread; {@link #waitingFor} by any.
 */
public final class Patience {
    private static final Logger LOG = LoggerFactory.getLogger(Patience.class);
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(200), Duration.ofSeconds(5));
    private static final OutageReports REPORTS = new OutageReports();

    private static final Duration AT_THE_START = Duration.ofSeconds(60);

    /** Where nobody listens on this machine, somebody has to start a server first. */
    private static final Duration ON_THIS_MACHINE = Duration.ofSeconds(5);

    private static final Set<String> THIS_MACHINE = Set.of("localhost", "127.0.0.1", "::1", "[::1]");

    private final String server;
    private final @Nullable String table;
    private final @Nullable Duration limit;
    private final String limitOption;
    private long awaySinceNanos;
    private long pauses;
    private volatile @Nullable String waitingFor;

    /**
     * @param server what is waited for, with its address and without its secrets: {@code PostgreSQL at db:5432}
     * @param table name of the table, for messages; null for none
     * @param limit null: as long as it takes
     * @param limitOption the option that says how long; empty if there is none
     */
    public Patience(String server, @Nullable String table, @Nullable Duration limit, String limitOption) {
        this.server = server;
        this.table = table;
        this.limit = limit;
        this.limitOption = limitOption;
    }

    /** How long to wait for a server before a pipeline runs: not for long, since somebody may wait who has mistyped the address. */
    public static Duration atStart(String host) {
        return atStart(THIS_MACHINE.contains(host));
    }

    /** The same for a server of which it is known where it is. */
    public static Duration atStart(boolean isOnThisMachine) {
        return isOnThisMachine ? ON_THIS_MACHINE : AT_THE_START;
    }

    /** The server has answered. */
    public void answered() {
        if (waitingFor != null) {
            waitingFor = null;
            if (REPORTS.ended(server, this, System.nanoTime())) {
                LOG.info("{} answers again.", server);
            }
        }
    }

    /** What is waited for, and since when; null while nothing is. */
    public @Nullable String waitingFor() {
        return waitingFor;
    }

    /**
     * The server has not answered: pauses before the next attempt.
     *
     * @throws MillraceException when it has been too long
     */
    public void noAnswer(Throwable cause) throws InterruptedException {
        report(cause);
        long pauseNanos = BACKOFF.delay(++pauses).toNanos();
        if (limit != null) { // the last attempt is made at the limit, not a whole pause after it
            long awayNanos = System.nanoTime() - awaySinceNanos;
            pauseNanos = Math.min(pauseNanos, TimeUnit.NANOSECONDS.convert(limit) - awayNanos);
        }
        TimeUnit.NANOSECONDS.sleep(pauseNanos);
    }

    /** The same with another pause. */
    public void noAnswer(Throwable cause, Duration pause) throws InterruptedException {
        report(cause);
        TimeUnit.MILLISECONDS.sleep(pause.toMillis());
    }

    /** The same for who pauses by other means. */
    public void report(@Nullable Throwable cause) {
        long now = System.nanoTime();
        String reason = cause == null
                ? "."
                : ": " + (cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage());
        if (waitingFor == null) {
            waitingFor = server + ", since " + Instant.now().truncatedTo(ChronoUnit.SECONDS);
            awaySinceNanos = now;
            pauses = 0;
        }
        long awayMillis = TimeUnit.NANOSECONDS.toMillis(now - awaySinceNanos);
        if (limit != null && awayMillis >= limit.toMillis()) {
            var unused = REPORTS.ended(server, this, now);
            MillraceException tooLong = new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    server + " has not answered for "
                            + (awayMillis < 1_000 ? awayMillis + " ms" : awayMillis / 1_000 + " s")
                            + (cause == null ? "" : reason),
                    "Check the address and that the server is running"
                            + (limitOption.isEmpty() ? "." : "; '" + limitOption + "' sets how long to wait."),
                    cause);
            throw table == null ? tooLong : tooLong.with("table", table);
        }
        if (REPORTS.failed(server, table, this, now)) {
            LOG.warn(
                    "Waiting for {} (table={}, waited {} s{}){}",
                    server,
                    table,
                    awayMillis / 1_000,
                    limit == null ? "" : ", giving up after " + limit.toSeconds() + " s",
                    reason);
        }
    }
}
