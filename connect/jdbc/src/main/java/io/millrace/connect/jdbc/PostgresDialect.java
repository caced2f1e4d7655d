package io.millrace.connect.jdbc;

import io.millrace.connect.OutputSettings;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** PostgreSQL, and what speaks its protocol. */
final class PostgresDialect implements Dialect {
    /** A name between quotes, or one without. */
    private static final Pattern NAME_PART = Pattern.compile("\"(?:[^\"]|\"\")+\"|[^.\"]+");

    @Override
    public String product() {
        return "PostgreSQL";
    }

    @Override
    public String driver() {
        return "org.postgresql.Driver";
    }

    @Override
    public @Nullable Connection connect(Driver driver, String url, Properties properties) throws SQLException {
        properties.setProperty("ApplicationName", "millrace");
        properties.setProperty("reWriteBatchedInserts", "true");
        // The column says what a text is: a uuid, a value of an enum, json.
        properties.setProperty("stringtype", "unspecified");
        properties.setProperty("tcpKeepAlive", "true");
        // No named statements: behind a pooler in transaction mode, the name may be missing or belong to another
        // client.
        properties.setProperty("prepareThreshold", "0");
        return driver.connect(url, properties);
    }

    @Override
    public void prepareToRead(Connection connection) throws SQLException {
        connection.setReadOnly(true);
    }

    @Override
    public void beginRead(Connection connection) throws SQLException {
        connection.setAutoCommit(false); // this also lets the driver fetch the rows in parts
        try (Statement statement = connection.createStatement()) {
            statement.execute(OutputSettings.postgres(true));
        }
    }

    @Override
    public long prepareToWrite(Connection connection) {
        return Long.MAX_VALUE;
    }

    @Override
    public void deferConstraints(Connection connection, boolean isDeferred) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET CONSTRAINTS ALL " + (isDeferred ? "DEFERRED" : "IMMEDIATE"));
        }
    }

    @Override
    public TableKeys.Name resolve(Connection connection, String table) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT n.nspname, c.relname FROM pg_catalog.pg_class c"
                        + " JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = CAST(? AS regclass)")) {
            select.setString(1, table);
            try (ResultSet found = select.executeQuery()) {
                if (!found.next()) {
                    throw new SQLException("relation " + table + " does not exist", "42P01");
                }
                return new TableKeys.Name(found.getString(1), found.getString(2));
            }
        }
    }

    @Override
    public @Nullable String catalog(TableKeys.Name table) {
        return null;
    }

    @Override
    public long checkedSize(@Nullable Object value) {
        return 0;
    }

    @Override
    public String quote(String column) {
        return '"' + column.replace("\"", "\"\"") + '"';
    }

    /** Without quotes, letters are small, as in all SQL of this database. */
    @Override
    public String table(String name) {
        Matcher parts = NAME_PART.matcher(name);
        return parts.results()
                .map(part -> part.group().startsWith("\"")
                        ? part.group()
                        : quote(part.group().trim().toLowerCase(Locale.ROOT)))
                .collect(Collectors.joining("."));
    }

    @Override
    public String replace(List<String> columns, List<StoredTable.Column> key) {
        List<String> keys = key.stream().map(StoredTable.Column::name).toList();
        String others = columns.stream()
                .filter(column -> !keys.contains(column))
                .map(column -> quote(column) + " = EXCLUDED." + quote(column))
                .collect(Collectors.joining(", "));
        return " ON CONFLICT (" + list(keys) + ") DO " + (others.isEmpty() ? "NOTHING" : "UPDATE SET " + others);
    }

    @Override
    public boolean hitsOtherRow(SQLException failure) {
        return false; // ON CONFLICT names the key, so other indexes raise their usual error
    }

    @Override
    public List<String> keyConditions(StoredTable.Column column) {
        return List.of(quote(column.name()) + " = ?");
    }

    @Override
    public boolean isExactText(StoredTable.Column column) {
        return Set.of("text", "varchar").contains(column.typeName());
    }

    @Override
    public String nameType() {
        return "varchar(500)";
    }

    @Override
    public String textType() {
        return "text";
    }
}
