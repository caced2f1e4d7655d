package io.millrace.bench.stack;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Follows one row of a served table with {@code SUBSCRIBE}. */
final class Subscription implements Arrivals {
    private final Connection connection;
    private final Statement statement;
    private final Counter counter;
    private long seen;

    /** The column that counts the probes, in the row that has this key. */
    record Counter(String table, String keyColumn, long key, String column) {}

    /** @param connection is closed with this */
    Subscription(Connection connection, Counter counter) throws SQLException {
        this.connection = connection;
        this.counter = counter;
        try {
            connection.setNetworkTimeout(Runnable::run, (int) LIMIT.toMillis());
            connection.setAutoCommit(false);
            statement = connection.createStatement();
            statement.execute("DECLARE changes CURSOR FOR SUBSCRIBE " + counter.table());
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void await(long probes) throws SQLException {
        while (seen < probes) {
            try (ResultSet rows = statement.executeQuery("FETCH 10000 FROM changes")) {
                while (rows.next()) {
                    if (rows.getLong(counter.keyColumn()) == counter.key()) {
                        seen = Math.max(seen, rows.getLong(counter.column()));
                    }
                }
            }
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
