package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What synchronous replication means for a stream of PostgreSQL. The server takes any reader of its log for a standby if {@code
 * synchronous_standby_names} matches it. And a commit is in the log while it still waits for the standby, before any query sees it.
 */
final class SynchronousCommits {
    /** The {@code application_name} of the connection that reads the log. */
    private static final String READER = "Debezium Streaming";

    /** A standby has no synchronous standbys of its own. */
    private static final String STANDBYS =
            "SELECT CASE WHEN NOT pg_is_in_recovery() THEN current_setting('synchronous_standby_names') END AS names";

    private static final String SNAPSHOT = """
            SELECT txid_snapshot_xmax(s) AS next, (SELECT string_agg(x::text, chr(1)) FROM txid_snapshot_xip(s) x) AS running
            FROM txid_current_snapshot() s""";

    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*)\"|[^\\s,()]+");
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);
    private static final long LONGEST_PAUSE_MILLIS = 100;

    private final CatalogConnection connection;
    private final Map<String, String> config;
    private boolean hasStandbys;

    SynchronousCommits(CatalogConnection connection, Map<String, String> config) {
        this.connection = connection;
        this.config = config;
    }

    /** Reads the setting; a finding if commits would wait for the stream. */
    List<Finding> check() throws SQLException {
        String names = connection.only(STANDBYS).text("names");
        hasStandbys = !names.isBlank();
        List<String> own = Stream.of(
                        "*",
                        READER,
                        config.getOrDefault("database.ApplicationName", READER),
                        config.getOrDefault("driver.ApplicationName", READER))
                .toList();
        boolean matches = NAME.matcher(names)
                .results()
                .map(name ->
                        name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
                .anyMatch(name -> own.stream().anyMatch(name::equalsIgnoreCase));
        return matches
                ? List.of(new Finding(
                        ErrorCode.UNAVAILABLE,
                        "synchronous_standby_names is '" + names
                                + "', so the database's commits would wait for Millrace",
                        "List the standbys by their application_name instead. "
                                + PostgresHost.of(connection).reload("synchronous_standby_names = 'NAME'")))
                : List.of();
    }

    /** Fails if commits would wait for the stream. */
    void requireAsynchronous() throws SQLException {
        for (Finding finding : check()) {
            throw new MillraceException(finding.code(), finding.problem(), finding.fix(), null);
        }
    }

    /** As of the last {@link #check}. */
    boolean hasStandbys() {
        return hasStandbys;
    }

    /** Waits until queries see some transactions whose commits are in the log. */
    void awaitVisible(Collection<Long> transactions) throws SQLException, InterruptedException {
        long deadlineNanos = System.nanoTime() + LONGEST_WAIT.toNanos();
        for (long pauseMillis = 1; !areVisible(transactions); ) {
            requireAsynchronous(); // or each would wait for the other
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "a commit has waited " + LONGEST_WAIT.toSeconds()
                                + " s for the database's synchronous standby");
            }
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
            pauseMillis = Math.min(LONGEST_PAUSE_MILLIS, 2 * pauseMillis);
        }
    }

    /** The log has only the lower 32 bits of an id, which wrap around. */
    private boolean areVisible(Collection<Long> transactions) throws SQLException {
        Row snapshot = connection.only(SNAPSHOT);
        int next = (int) snapshot.number("next");
        List<Integer> running = PostgresTables.names(snapshot.text("running")).stream()
                .map(id -> (int) Long.parseLong(id))
                .toList();
        return transactions.stream().map(Long::intValue).allMatch(id -> id - next < 0 && !running.contains(id));
    }
}
