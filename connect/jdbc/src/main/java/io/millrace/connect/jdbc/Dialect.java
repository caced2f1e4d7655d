package io.millrace.connect.jdbc;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** What is different from one database to the other. */
interface Dialect {
    /** The one that speaks with the database of this address; null if none does. */
    static @Nullable Dialect of(String url) {
        if (url.startsWith("jdbc:postgresql:")) {
            return new PostgresDialect();
        }
        if (url.startsWith("jdbc:mariadb:")) {
            return new MariaDbDialect("MariaDB");
        }
        return url.startsWith("jdbc:mysql:") ? new MariaDbDialect("MySQL") : null;
    }

    /** Name of the database, for messages. */
    String product();

    /** Class of the driver that comes along. */
    String driver();

    /** A new connection through that driver, or through one that the user names. */
    @Nullable
    Connection connect(Driver driver, String url, Properties properties) throws SQLException;

    /** Makes a new connection ready for reading much at a leisurely pace. */
    void prepareToRead(Connection connection) throws SQLException;

    /** Starts a transaction in which values do not depend on the settings of the server or the user. */
    void beginRead(Connection connection) throws SQLException;

    /** Makes a new connection ready for writing; a value that does not fit must be refused, not cut. Returns the largest statement in bytes. */
    long prepareToWrite(Connection connection) throws SQLException;

    /** Has the database check deferrable constraints at the end of this transaction, or with each statement. */
    void deferConstraints(Connection connection, boolean isDeferred) throws SQLException;

    /** Finds the table that a name from {@link #table} refers to. */
    TableKeys.Name resolve(Connection connection, String table) throws SQLException;

    /** The catalog to pass to {@link java.sql.DatabaseMetaData} for a table. */
    @Nullable
    String catalog(TableKeys.Name table);

    /**
     * The most bytes that a value takes in a statement; 0 if statements have no limit.
     *
     * @throws SQLException if the value cannot be sent at all
     */
    long checkedSize(@Nullable Object value) throws SQLException;

    /** A name that means just this column. */
    String quote(String column);

    /** A table as users write it in {@code table-name}, perhaps with a schema before it. */
    String table(String name);

    /** What follows an INSERT so that a row with the same key is replaced, and never a row with another key. */
    String replace(List<String> columns, List<StoredTable.Column> key);

    /** Whether {@link #replace} failed because a row with another key has the same value in a unique index. */
    boolean hitsOtherRow(SQLException failure);

    /** The conditions that select exactly one value of a key column. Each has that value as its only parameter. */
    List<String> keyConditions(StoredTable.Column column);

    /** Whether the database takes two texts in this column for equal only if each letter is the same. */
    boolean isExactText(StoredTable.Column column);

    /** The type of a column for names of pipelines, which are compared letter by letter. */
    String nameType();

    /** The type of a column for long texts. */
    String textType();

    /** These, with commas between them. */
    default String list(List<String> columns) {
        return columns.stream().map(this::quote).collect(Collectors.joining(", "));
    }

    /** What a query selects to get the exact values of a column. */
    default String select(StoredTable.Column column, LogicalType declared) {
        return quote(column.name());
    }
}
