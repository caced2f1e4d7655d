package io.millrace.bench.stack;

import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;

/** Follows the probe's row in PostgreSQL, with a trigger and {@code LISTEN}. */
final class Notifications implements Arrivals {
    private static final String SETUP = """
            CREATE FUNCTION arrived() RETURNS trigger LANGUAGE plpgsql
            AS $$ BEGIN PERFORM pg_notify('probes', NEW.payments::text); RETURN NULL; END $$;
            CREATE TRIGGER arrived AFTER INSERT OR UPDATE ON totals FOR EACH ROW WHEN (NEW.account = %d) EXECUTE FUNCTION arrived();
            LISTEN probes""".formatted(Payments.PROBE);

    private final Connection connection;
    private long seen;

    /** @param connection is closed with this */
    Notifications(Connection connection) throws SQLException {
        this.connection = connection;
        try (Statement statement = connection.createStatement()) {
            statement.execute(SETUP);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** JDBC has no notifications, and this module is compiled without the driver. */
    @Override
    public void await(long probes) throws SQLException {
        try {
            while (seen < probes) {
                Object[] received = (Object[]) connection
                        .getClass()
                        .getMethod("getNotifications", int.class)
                        .invoke(connection, (int) LIMIT.toMillis());
                if (received == null || received.length == 0) {
                    throw new SQLTimeoutException(
                            "No event has reached the table for " + LIMIT.toMinutes() + " minutes");
                }
                Object last = received[received.length - 1];
                seen = Long.parseLong(
                        (String) last.getClass().getMethod("getParameter").invoke(last));
            }
        } catch (InvocationTargetException e) {
            throw new SQLException("PostgreSQL's notifications cannot be read", e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The driver is not PostgreSQL's", e);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
