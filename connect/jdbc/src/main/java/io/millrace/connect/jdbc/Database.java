package io.millrace.connect.jdbc;

import io.millrace.base.Backoff;
import io.millrace.connect.Patience;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Connects to the database of a table, and says for people what went wrong there. */
final class Database {
    /** Between attempts of a statement that failed transiently, as in a deadlock. */
    static final Backoff RETRY_BACKOFF = Backoff.exponential(Duration.ofMillis(100), Duration.ofSeconds(5));

    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(10);

    /** The host in an address, behind what the driver wants there. */
    private static final Pattern HOST = Pattern.compile("jdbc:[a-z]+://(\\[[^]]*]|[^:/]*).*", Pattern.DOTALL);

    private final JdbcOptions options;
    private final Driver driver;

    /** What is done with a connection. */
    @FunctionalInterface
    interface Call<T> {
        T on(Connection connection) throws SQLException;
    }

    /** @param userClasses sees drivers in {@code lib/} */
    Database(JdbcOptions options, ClassLoader userClasses) {
        this.options = options;
        this.driver = driver(options, userClasses);
    }

    private static Driver driver(JdbcOptions options, ClassLoader userClasses) {
        String name = options.driver() == null ? options.dialect().driver() : options.driver();
        try {
            return Class.forName(name, true, userClasses)
                    .asSubclass(Driver.class)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ClassNotFoundException e) {
            if (name.startsWith("com.mysql.")) { // people name it out of habit; ours speaks with MySQL, too
                return driver(options.withoutDriver(), userClasses);
            }
            throw new MillraceException(
                            ErrorCode.OPTION,
                            "driver '" + name + "' is not installed",
                            "Put its jar into lib/, or leave 'driver' out: a driver for "
                                    + options.dialect().product() + " is included.",
                            null)
                    .with("table", options.table());
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new MillraceException(ErrorCode.OPTION, "'" + name + "' is not a JDBC driver: " + e, null, e)
                    .with("table", options.table());
        }
    }

    JdbcOptions options() {
        return options;
    }

    Dialect dialect() {
        return options.dialect();
    }

    /** A new connection. Whoever reads or writes much has it made ready by the dialect. */
    Connection connect() throws SQLException {
        return connect(ANSWER_TIMEOUT);
    }

    /** @param timeout how long the database may be silent while an answer is due, unless the URL has a {@code socketTimeout} */
    Connection connect(Duration timeout) throws SQLException {
        Properties properties = new Properties();
        if (options.user() != null && options.password() != null) {
            properties.setProperty("user", options.user());
            properties.setProperty("password", options.password());
        }
        Connection connection = dialect().connect(driver, options.url(), properties);
        if (connection == null) {
            throw new MillraceException(
                            ErrorCode.OPTION,
                            "driver " + driver.getClass().getName() + " does not accept the address in 'url'",
                            null,
                            null)
                    .with("table", options.table());
        }
        try {
            if (connection.getNetworkTimeout() == 0) {
                connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
            }
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    /** Before a pipeline runs: not for long, since somebody may wait who has mistyped the address. */
    Patience atStart() {
        Matcher address = HOST.matcher(options.url());
        Duration usual = Patience.atStart(address.matches() ? address.group(1) : "");
        return patience(options.patience() == null ? usual : options.patience());
    }

    /** While it runs: as long as it takes, unless the table says how long. */
    Patience whileRunning() {
        return patience(options.patience());
    }

    private Patience patience(@Nullable Duration limit) {
        return new Patience(options.server(), options.table(), limit, JdbcOptions.PATIENCE);
    }

    /** Looks at the table; waits for the database if it is away. */
    StoredTable look(Patience patience) throws InterruptedException {
        return ask(patience, connection -> StoredTable.look(connection, options));
    }

    /** Does something on a connection of its own; waits for the database if it is away. */
    <T> T ask(Patience patience, Call<T> call) throws InterruptedException {
        while (true) {
            try (Connection connection = connect()) {
                T result = call.on(connection);
                patience.answered();
                return result;
            } catch (SQLException e) {
                if (FailureKind.of(e) != FailureKind.AWAY) {
                    throw failure(e);
                }
                patience.noAnswer(e);
            }
        }
    }

    /** A refusal that waiting does not mend, for people. */
    MillraceException failure(SQLException cause) {
        return FailureKind.entry(cause)
                .failure(options.server() + " refuses: " + text(cause), cause)
                .with("table", options.table());
    }

    /** The database's words on one line. */
    static String text(SQLException cause) {
        String message = String.valueOf(cause.getMessage());
        return message.replaceFirst("^\\(conn=\\d+\\) ", "")
                .replaceAll("\\s*\\R\\s*", " ")
                .trim();
    }
}
