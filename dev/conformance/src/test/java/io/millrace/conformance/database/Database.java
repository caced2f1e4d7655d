package io.millrace.conformance.database;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * DuckDB in the process, set to mean by SQL what Flink means where the standard leaves it open: nulls are smaller than all
 * values, and whole numbers divide to whole numbers.
 */
final class Database implements AutoCloseable {
    /** What stands behind the name of a table with versions: all that its rows ever were. */
    static final String VERSIONS = "_versions";

    private static final int ROWS_OF_INSERT = 200;

    private final Connection connection;

    Database(Collection<InputTable> tables) throws SQLException {
        connection = connect();
        run("SET threads = 1");
        run("SET memory_limit = '1GB'");
        run("SET integer_division = true");
        run("SET default_null_order = 'nulls_first_on_asc_last_on_desc'");
        for (InputTable table : tables) {
            run(table.stored());
            if (table.hasWatermark()) {
                run("CREATE TABLE " + table.name() + VERSIONS + " AS SELECT * FROM " + table.name());
            }
        }
    }

    /** Skips the test where DuckDB has no library for the platform. */
    private static Connection connect() throws SQLException {
        try {
            return DriverManager.getConnection("jdbc:duckdb:");
        } catch (LinkageError | SQLException e) {
            assumeTrue(Boolean.parseBoolean(System.getenv("CI")), () -> "DuckDB does not run here: " + e);
            throw e;
        }
    }

    private void run(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Replaces the rows of a table by those that are left of its stream. */
    void load(TableData data) throws SQLException {
        InputTable table = data.table();
        fill(table.name(), table.fields().size(), data.finalRows());
        if (table.hasWatermark()) {
            fill(table.name() + VERSIONS, table.fields().size(), data.versions());
        }
    }

    private void fill(String name, int columns, List<List<@Nullable Object>> rows) throws SQLException {
        // After DELETE, DuckDB can skip the remaining rows for ORDER BY with LIMIT.
        run("CREATE OR REPLACE TABLE " + name + " AS SELECT * FROM " + name + " LIMIT 0");
        for (int from = 0; from < rows.size(); from += ROWS_OF_INSERT) {
            insert(name, columns, rows.subList(from, Math.min(rows.size(), from + ROWS_OF_INSERT)));
        }
    }

    private void insert(String name, int columns, List<List<@Nullable Object>> rows) throws SQLException {
        String marks = "(" + String.join(", ", Collections.nCopies(columns, "?")) + ")";
        String sql = "INSERT INTO " + name + " VALUES " + String.join(", ", Collections.nCopies(rows.size(), marks));
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            int parameter = 1;
            for (List<@Nullable Object> row : rows) {
                for (Object value : row) {
                    insert.setObject(parameter++, value);
                }
            }
            insert.execute();
        }
    }

    /** The rows of a query, sorted by their texts. */
    List<String> query(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            int columns = result.getMetaData().getColumnCount();
            while (result.next()) {
                List<@Nullable Object> values = new ArrayList<>();
                for (int i = 1; i <= columns; i++) {
                    values.add(result.getObject(i));
                }
                rows.add(Answer.row(values));
            }
        }
        rows.sort(null);
        return rows;
    }

    /** The same without DuckDB's optimizer, which has given wrong answers. It is too slow for large tables. */
    List<String> queryUnoptimized(String sql) throws SQLException {
        run("PRAGMA disable_optimizer");
        try {
            return query(sql);
        } finally {
            run("PRAGMA enable_optimizer");
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
