package io.millrace.sql.duck;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.duckdb.DuckDBConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to DuckDB. One query at a time has it, until its last row is read. */
final class DuckConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DuckConnection.class);

    private final DuckDBConnection connection;

    private boolean hasSnapshot;

    DuckConnection(Connection database) throws SQLException {
        connection = ((DuckDBConnection) database).duplicate();
        // A result that is not streamed does not count against the limit of memory.
        execute(
                connection,
                Catalog.SEARCH_PATH + "; SET jdbc_stream_results = true; SET max_streaming_buffer_size = '1MB'");
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    Connection jdbc() {
        return connection;
    }

    /** DuckDB takes the snapshot of a transaction when that first uses the database. */
    void beginSnapshot() throws SQLException {
        endSnapshot();
        hasSnapshot = true;
        execute(connection, "BEGIN; SELECT count(*) FROM served_schemas");
    }

    void endSnapshot() throws SQLException {
        if (hasSnapshot) {
            hasSnapshot = false;
            execute(connection, "ROLLBACK");
        }
    }

    /**
     * From any thread, but not once it is being closed. The driver's {@code Statement.cancel} makes the same call, but only until the
     * first rows are there: a streamed query could not be stopped after that.
     */
    void interrupt() {
        try {
            Field handle = DuckDBConnection.class.getDeclaredField("connRef");
            Method interrupt = Class.forName("org.duckdb.DuckDBNative")
                    .getDeclaredMethod("duckdb_jdbc_interrupt", ByteBuffer.class);
            handle.setAccessible(true);
            interrupt.setAccessible(true);
            interrupt.invoke(null, handle.get(connection));
        } catch (ReflectiveOperationException e) {
            LOG.warn("A query could not be canceled", e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.warn("A connection to DuckDB could not be closed", e);
        }
    }
}
