package io.millrace.connect.cdc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs small queries in auto-commit mode, so that it never holds a lock or a snapshot between two of them. */
final class CatalogConnection implements AutoCloseable {
    /** A database that does not answer for this long counts as unavailable. */
    static final int TIMEOUT_MILLIS = 30_000;

    /** It lasts until the end of the query's transaction, so nothing stays on a session that a pooler shares with an application. */
    private static final String WITHOUT_JIT = "SELECT set_config('jit', 'off', true)";

    private final Connection connection;
    private boolean avoidsJit;

    /** The values of a row as text, by their labels in lower case. */
    record Row(Map<String, String> values) {
        /** Empty for NULL. */
        String text(String label) {
            return values.getOrDefault(label, "");
        }

        boolean is(String label) {
            return text(label).equals("t") || text(label).equals("1");
        }

        long number(String label) {
            return Long.parseLong(values.getOrDefault(label, "0"));
        }

        boolean has(String label) {
            return values.containsKey(label);
        }
    }

    CatalogConnection(Connection connection) throws SQLException {
        this.connection = connection;
        try {
            connection.setAutoCommit(true);
            connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** For PostgreSQL, whose planner overestimates recursive queries of the catalog, and would compile them each time. */
    void avoidJit() {
        avoidsJit = true;
    }

    List<Row> rows(String sql, String... parameters) throws SQLException {
        return rowsWith(avoidsJit ? WITHOUT_JIT : null, sql, parameters);
    }

    /** @param settings a query that runs first, in the same transaction */
    private List<Row> rowsWith(@Nullable String settings, String sql, String... parameters) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(settings == null ? sql : settings + "; " + sql)) {
            for (int i = 0; i < parameters.length; i++) {
                query.setString(i + 1, parameters[i]);
            }
            if (!query.execute() || (settings != null && !query.getMoreResults())) {
                throw new SQLException("The statement has no rows: " + sql);
            }
            try (ResultSet result = query.getResultSet()) {
                List<Row> rows = new ArrayList<>();
                while (result.next()) {
                    rows.add(row(result));
                }
                return rows;
            }
        }
    }

    /** For a query of PostgreSQL that may take longer than {@link #TIMEOUT_MILLIS}, or than the role's {@code statement_timeout}. */
    List<Row> slowRows(Duration timeout, String sql, String... parameters) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
        try {
            return rowsWith(WITHOUT_JIT + ", set_config('statement_timeout', '0', true)", sql, parameters);
        } finally {
            if (!connection.isClosed()) {
                connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
            }
        }
    }

    /** The first row; null if there is none. */
    @Nullable
    Row first(String sql, String... parameters) throws SQLException {
        List<Row> rows = rows(sql, parameters);
        return rows.isEmpty() ? null : rows.get(0);
    }

    /** As {@link #first}, after a query that changes settings for the transaction. */
    @Nullable
    Row firstWith(String settings, String sql, String... parameters) throws SQLException {
        return rowsWith(settings, sql, parameters).stream().findFirst().orElse(null);
    }

    /** The row of a query that always has one. */
    Row only(String sql, String... parameters) throws SQLException {
        return rows(sql, parameters).get(0);
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static Row row(ResultSet result) throws SQLException {
        Map<String, String> values = new HashMap<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
            String value = result.getString(i);
            if (value != null) {
                values.put(result.getMetaData().getColumnLabel(i).toLowerCase(Locale.ROOT), value);
            }
        }
        return new Row(values);
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
