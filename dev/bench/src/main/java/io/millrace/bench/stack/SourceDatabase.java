package io.millrace.bench.stack;

import io.millrace.base.Resources;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The tables and views of a {@link DatabaseWorkload} in PostgreSQL, and the transactions that change them. */
abstract class SourceDatabase {
    final Connection connection;
    private long transactions;

    SourceDatabase(Connection connection) {
        this.connection = connection;
    }

    /** Creates the tables, their rows and the views. */
    abstract void fill() throws SQLException, IOException;

    /** Those that the views read. */
    abstract List<String> readTables();

    /** How many there are at first. */
    abstract long orders();

    /** The statements that add the next order with its items. */
    abstract String purchase();

    /** The statements that change or remove an old order. */
    abstract String correction();

    final void create() throws SQLException, IOException {
        execute("SET TIME ZONE 'UTC'"); // the driver has set that of this JVM
        fill();
        execute("VACUUM ANALYZE");
        execute("CHECKPOINT");
    }

    static String script(String path) {
        return Resources.text(SourceDatabase.class, path);
    }

    final List<String> views() throws SQLException {
        return column("SELECT viewname FROM pg_views WHERE schemaname = 'public' ORDER BY 1");
    }

    final long bytes() throws SQLException {
        return Long.parseLong(
                column("SELECT pg_database_size(current_database())").get(0));
    }

    /** Exports the tables that the views read. With {@link #materialize}, that is the work of a first load. */
    final void copy() throws SQLException {
        for (String table : readTables()) {
            execute("COPY " + table + " TO '/dev/null'");
        }
    }

    /** Stores the rows of each view, as a refresh does. */
    final void materialize() throws SQLException {
        for (String view : views()) {
            execute("CREATE MATERIALIZED VIEW stored AS TABLE " + view + "; DROP MATERIALIZED VIEW stored");
        }
    }

    /** Commits a purchase and a correction in turn. */
    final void commitNext() throws SQLException {
        commit(transactions++ % 2 == 0 ? purchase() : correction());
    }

    final void commitPurchase() throws SQLException {
        commit(purchase());
    }

    private void commit(String statements) throws SQLException {
        execute("BEGIN; " + statements + "; COMMIT");
    }

    final RowDigest rowsOf(String view) throws SQLException {
        return RowDigest.of(connection, view);
    }

    final void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> column(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }
}
