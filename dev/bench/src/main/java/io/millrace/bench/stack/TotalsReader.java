package io.millrace.bench.stack;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The client that reads the table, with the same driver and statements on both stacks. */
final class TotalsReader implements AutoCloseable {
    private final Connection connection;
    private final PreparedStatement lookUp;

    TotalsReader(Connection connection) throws SQLException {
        this.connection = connection;
        this.lookUp = connection.prepareStatement("SELECT payments FROM totals WHERE account = ?");
        lookUp.setLong(1, Payments.PROBE);
    }

    /** The probes that have arrived, by a look-up of their key. */
    long probes() throws SQLException {
        return number(lookUp);
    }

    /** The events that have arrived, by a scan of the table. */
    long events() throws SQLException {
        try (PreparedStatement sum = connection.prepareStatement("SELECT SUM(payments) FROM totals")) {
            return number(sum);
        }
    }

    List<long[]> rows() throws SQLException {
        List<long[]> rows = new ArrayList<>();
        try (PreparedStatement all = connection.prepareStatement("SELECT account, payments, total FROM totals");
                ResultSet result = all.executeQuery()) {
            while (result.next()) {
                rows.add(new long[] {result.getLong(1), result.getLong(2), result.getLong(3)});
            }
        }
        return rows;
    }

    private static long number(PreparedStatement query) throws SQLException {
        try (ResultSet result = query.executeQuery()) {
            return result.next() ? result.getLong(1) : 0;
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
