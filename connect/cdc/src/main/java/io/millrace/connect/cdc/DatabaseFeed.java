package io.millrace.connect.cdc;

import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedOrigin;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The feed of all tables that share a database's log: it runs a {@link DatabaseStream}, and starts it over when that log is lost. */
final class DatabaseFeed implements Feed {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseFeed.class);

    /** SQL's classes of states: not let in, no such database. */
    private static final String NOT_LET_IN = "28";

    private static final String NO_DATABASE = "3D";

    /** A stream that loses its log again this soon is reported, and waits before its next attempt. */
    private static final long MIN_RUN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final DebeziumConnector connector;
    private final SqlDialect dialect;
    private final Map<String, String> config;
    private final Function<TableDefinition, Map<String, String>> configs;
    private final StreamRequests requests = new StreamRequests();
    private volatile boolean isConnected;

    /**
     * @param config Debezium's settings for the oldest reader
     * @param configs the same for any table
     */
    DatabaseFeed(
            DebeziumConnector connector,
            SqlDialect dialect,
            Map<String, String> config,
            Function<TableDefinition, Map<String, String>> configs) {
        this.connector = connector;
        this.dialect = dialect;
        this.config = Map.copyOf(config);
        this.configs = configs;
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    @Override
    public boolean checksReaders() {
        return true;
    }

    @Override
    public void run(@Nullable String position, FeedOutput output) throws Exception {
        StreamState state = new StreamState(output.stream(), Database.checkIntervalNanos(config));
        Membership membership = new Membership(output, state, configs);
        List<StreamTable> departed = membership.update();
        state.publish(); // what the topics have can be read even if the database is unavailable
        try {
            Database database = new Database(connector.find(config), config, dialect);
            try (Catalog catalog = database.connector().catalog().call()) {
                follow(database, catalog, state, new TableChecks(database, catalog, state, membership, departed));
            }
        } catch (MillraceException | InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw explained(e, state.names != null);
        } finally {
            state.tables().forEach(StreamTable::release);
        }
    }

    private void follow(Database database, Catalog catalog, StreamState state, TableChecks checks) throws Exception {
        long lostNanos = System.nanoTime() - MIN_RUN_NANOS;
        while (true) {
            try (DatabaseStream stream =
                    new DatabaseStream(database, catalog, state, checks, requests, () -> isConnected = true)) {
                stream.run();
            } catch (LogLostException e) {
                isConnected = false;
                checks.startOver(e.reason());
                if (System.nanoTime() - lostNanos < MIN_RUN_NANOS) {
                    throw new MillraceException(
                            ErrorCode.UNAVAILABLE, "its stream had to start over again, because " + e.reason());
                }
                lostNanos = System.nanoTime();
            }
        }
    }

    @Override
    public void removeResources(FeedOutput output) throws Exception {
        Map<String, String> names = StreamState.tablesOf(output.stream().read()).names();
        if (names != null) {
            try (Catalog catalog = new Database(connector.find(config), config, dialect).connect(names)) {
                var unused = catalog.refresh();
                if (catalog.removeResources()) {
                    Optional.ofNullable(catalog.resources())
                            .ifPresent(removed -> LOG.warn("No table needs {} any more, so it was removed.", removed));
                }
            }
        }
    }

    /**
     * A wrong password or a missing database is a mistake in the options, which trying again does not fix.
     *
     * @param hasWorked whether the stream has ever been let in. Then the database has changed, and its slot retains the log meanwhile
     */
    private static Exception explained(Exception e, boolean hasWorked) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException refusal && isRefusal(refusal.getSQLState())) {
                return new MillraceException(
                        hasWorked ? ErrorCode.UNAVAILABLE : ErrorCode.OPTION,
                        "the database refuses: " + refusal.getMessage(),
                        "Check 'username', 'password' and 'database-name' of the table.",
                        e);
            }
        }
        return e;
    }

    private static boolean isRefusal(@Nullable String state) {
        return state != null && (state.startsWith(NOT_LET_IN) || state.startsWith(NO_DATABASE));
    }

    @Override
    public FeedOrigin origin() {
        return new DatabaseOrigin(requests);
    }

    @Override
    public void close() {
        requests.close();
    }
}
