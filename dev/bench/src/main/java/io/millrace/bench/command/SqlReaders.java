package io.millrace.bench.command;

import io.millrace.base.Threads;
import io.millrace.sql.text.SqlState;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The load of {@code millrace bench sql}: one client looks rows up at a steady rate, another groups the whole table again and again. */
final class SqlReaders {
    private static final String LOOK_UP = "SELECT * FROM accounts WHERE account = ?";
    private static final String HEAVY =
            "SELECT payments, count(*), avg(total), max(total) FROM accounts GROUP BY 1 ORDER BY 2 DESC";

    /** For look-ups that a pause has held up: a turn with fewer than were asked for would look cheaper. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String url;
    private final int keys;

    /** How long each answer took. A heavy query that is not done when the turn ends is canceled, and not among them. */
    record Turn(int seconds, List<Long> lookUpNanos, List<Long> heavyNanos) {
        String text() {
            return String.format(
                    Locale.ROOT,
                    "%,d look-ups/s, p50 %s, p99 %s; grouping all rows %s",
                    lookUpNanos.size() / seconds,
                    millis(lookUpNanos, 0.5),
                    millis(lookUpNanos, 0.99),
                    millis(heavyNanos, 0.5));
        }
    }

    SqlReaders(String url, int keys) {
        this.url = "jdbc:" + url;
        this.keys = keys;
    }

    Turn run(int lookUpsPerSecond, int seconds) throws SQLException, InterruptedException, ExecutionException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        ExecutorService thread = Executors.newSingleThreadExecutor(Threads.daemonFactory("heavy-reader"));
        try {
            Future<List<Long>> heavy = thread.submit(() -> groupUntil(end));
            return new Turn(seconds, lookUpUntil(end, TimeUnit.SECONDS.toNanos(1) / lookUpsPerSecond), heavy.get());
        } finally {
            thread.shutdown();
        }
    }

    private List<Long> lookUpUntil(long end, long intervalNanos) throws SQLException {
        List<Long> times = new ArrayList<>();
        SplittableRandom random = new SplittableRandom();
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement statement = connection.prepareStatement(LOOK_UP)) {
            for (long due = System.nanoTime();
                    due < end && System.nanoTime() < end + CATCH_UP_NANOS;
                    due += intervalNanos) {
                LockSupport.parkNanos(due - System.nanoTime());
                statement.setInt(1, 1 + random.nextInt(keys));
                long begun = System.nanoTime();
                statement.executeQuery().close();
                times.add(System.nanoTime() - begun);
            }
        }
        return times;
    }

    private List<Long> groupUntil(long end) throws SQLException {
        List<Long> times = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (long begun = System.nanoTime(); begun < end; begun = System.nanoTime()) {
                statement.execute(
                        "SET statement_timeout = " + (1 + TimeUnit.NANOSECONDS.toMillis(end - begun)) + ";" + HEAVY);
                times.add(System.nanoTime() - begun);
            }
        } catch (SQLException e) {
            if (!SqlState.CANCELED.code().equals(e.getSQLState())) {
                throw e;
            }
        }
        return times;
    }

    private static String millis(List<Long> nanos, double quantile) {
        List<Long> sortedNanos = nanos.stream().sorted().toList();
        return sortedNanos.isEmpty()
                ? "longer than a turn"
                : String.format(Locale.ROOT, "%,.2f ms", sortedNanos.get((int) (quantile * sortedNanos.size())) / 1e6);
    }
}
