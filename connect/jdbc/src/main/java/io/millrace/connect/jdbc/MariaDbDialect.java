package io.millrace.connect.jdbc;

import io.millrace.connect.OutputSettings;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** MariaDB and MySQL, both through MariaDB's driver. */
final class MariaDbDialect implements Dialect {
    /** ER_DATA_OUT_OF_RANGE, which {@link #replace} provokes. */
    private static final int OUT_OF_RANGE = 1690;

    /** The longest literal of a number or a time, or the quotes and prefix of a string, with its comma. */
    private static final int LITERAL_BYTES = 48;

    private static final Set<String> TEXT_TYPES =
            Set.of("CHAR", "VARCHAR", "TINYTEXT", "TEXT", "MEDIUMTEXT", "LONGTEXT");

    /** MySQL's default mode, which MariaDB's driver does not know. */
    private static final Pattern PREFERS_TLS = Pattern.compile("(?i)(?<=[?&])sslMode=PREFERRED(&|$)");

    private static final Pattern SAYS_ABOUT_TLS = Pattern.compile("(?i)[?&](sslMode|useSsl)=");
    private static final Pattern WITHOUT_TLS = Pattern.compile("(?i)[?&]useSsl=false");
    private static final Pattern DOT = Pattern.compile("\\.");

    private final String product;

    MariaDbDialect(String product) {
        this.product = product;
    }

    @Override
    public String product() {
        return product;
    }

    @Override
    public String driver() {
        return "org.mariadb.jdbc.Driver";
    }

    @Override
    public @Nullable Connection connect(Driver driver, String url, Properties properties) throws SQLException {
        properties.setProperty("rewriteBatchedStatements", "true");
        if (!driver.getClass().getName().equals(driver())) {
            return driver.connect(url, properties);
        }
        String address = PREFERS_TLS
                .matcher(url.replaceFirst("^jdbc:mysql:", "jdbc:mariadb:"))
                .replaceAll("")
                .replaceFirst("[?&]$", "");
        if (SAYS_ABOUT_TLS.matcher(address).find()) {
            if (WITHOUT_TLS.matcher(url).find()) { // the driver forgets about MySQL's name for it
                properties.setProperty("sslMode", "disable");
            }
            return driver.connect(address, properties);
        }
        // Encrypted where the server offers it, which is what MySQL's driver does.
        properties.setProperty("sslMode", "trust");
        try {
            return driver.connect(address, properties);
        } catch (SQLException e) {
            if (!String.valueOf(e.getMessage()).contains("ssl not enabled in the server")) {
                throw e;
            }
            properties.setProperty("sslMode", "disable");
            return driver.connect(address, properties);
        }
    }

    /** The server hangs up on whoever takes no rows for a minute, and a pipeline may well be busy for as long. */
    @Override
    public void prepareToRead(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET SESSION net_write_timeout = 3600, " + OutputSettings.MYSQL);
        }
        connection.setReadOnly(true);
    }

    @Override
    public void beginRead(Connection connection) {
        // Its session has the settings, and one query needs no transaction.
    }

    @Override
    public long prepareToWrite(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // A padded CHAR does not equal its key in MySQL's collations, so a deletion would find no row.
            statement.execute(
                    "SET SESSION sql_mode = REPLACE(CONCAT_WS(',', NULLIF(@@sql_mode, ''), 'STRICT_ALL_TABLES'),"
                            + " 'PAD_CHAR_TO_FULL_LENGTH', 'STRICT_ALL_TABLES')");
            try (ResultSet limit = statement.executeQuery("SELECT @@max_allowed_packet")) {
                return limit.next() ? limit.getLong(1) : Long.MAX_VALUE;
            }
        }
    }

    @Override
    public void deferConstraints(Connection connection, boolean isDeferred) {
        // It has no deferrable constraints.
    }

    @Override
    public TableKeys.Name resolve(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM " + table + " WHERE 1 = 0")) {
            ResultSetMetaData found = none.getMetaData();
            String schema =
                    found.getSchemaName(1); // a parameter of the driver decides which of the two is the database
            return new TableKeys.Name(
                    schema == null || schema.isEmpty() ? found.getCatalogName(1) : schema, found.getTableName(1));
        }
    }

    @Override
    public String catalog(TableKeys.Name table) {
        return table.schema();
    }

    @Override
    public long checkedSize(@Nullable Object value) throws SQLException {
        if ((value instanceof Double || value instanceof Float) && !Double.isFinite(((Number) value).doubleValue())) {
            // The server would take the word for the name of a column.
            throw new SQLDataException(value + " cannot be stored", "22003");
        } else if (value instanceof StringData text) {
            return escapedSize(text.toBytes());
        } else if (value instanceof byte[] bytes) {
            return escapedSize(bytes);
        }
        return LITERAL_BYTES;
    }

    private static long escapedSize(byte[] bytes) {
        long size = (long) LITERAL_BYTES + bytes.length;
        for (byte each : bytes) {
            if (each == 0 || each == '\'' || each == '"' || each == '\\') {
                size++;
            }
        }
        return size;
    }

    @Override
    public String quote(String column) {
        return '`' + column.replace("`", "``") + '`';
    }

    /** The server prints a FLOAT with six digits only. */
    @Override
    public String select(StoredTable.Column column, LogicalType declared) {
        return quote(column.name()) + (column.isMysqlFloat() && declared.is(LogicalTypeRoot.FLOAT) ? " + 0e0" : "");
    }

    @Override
    public String table(String name) {
        return name.contains("`")
                ? name
                : DOT.splitAsStream(name).map(part -> quote(part.trim())).collect(Collectors.joining("."));
    }

    /**
     * {@code ON DUPLICATE KEY UPDATE} updates whichever row collides in any unique index, and has no {@code WHERE}. So the first
     * assignment changes nothing, but overflows the largest integer if that row has another key.
     */
    @Override
    public String replace(List<String> columns, List<StoredTable.Column> key) {
        List<String> keys = key.stream().map(StoredTable.Column::name).toList();
        String isSameKey = key.stream()
                .map(column -> exact(column, quote(column.name())) + " <=> "
                        + exact(column, "VALUES(" + quote(column.name()) + ")"))
                .collect(Collectors.joining(" AND "));
        String first = quote(keys.get(0));
        return " ON DUPLICATE KEY UPDATE " + first + " = IF(~0 + (NOT (" + isSameKey + ")) > 0, " + first + ", " + first
                + ")"
                + columns.stream()
                        .filter(column -> !keys.contains(column))
                        .map(column -> ", " + quote(column) + " = VALUES(" + quote(column) + ")")
                        .collect(Collectors.joining());
    }

    @Override
    public boolean hitsOtherRow(SQLException failure) {
        return failure.getErrorCode() == OUT_OF_RANGE;
    }

    /** The first condition uses the index. */
    @Override
    public List<String> keyConditions(StoredTable.Column column) {
        String name = quote(column.name());
        return TEXT_TYPES.contains(column.typeName())
                ? List.of(name + " = ?", exact(column, name) + " = " + exact(column, "?"))
                : List.of(name + " = ?");
    }

    /** Makes a value of a column compare byte by byte: 'a' and 'A' are different keys to a pipeline, whatever the collation. */
    private static String exact(StoredTable.Column column, String value) {
        if (!TEXT_TYPES.contains(column.typeName())) {
            return value;
        }
        String stored = column.typeName().equals("CHAR") ? "RTRIM(" + value + ")" : value;
        return "CAST(CONVERT(" + stored + " USING utf8mb4) AS BINARY)";
    }

    /** Most collations take small and capital letters for the same. */
    @Override
    public boolean isExactText(StoredTable.Column column) {
        return false;
    }

    @Override
    public String nameType() {
        return "varchar(500) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";
    }

    @Override
    public String textType() {
        return "longtext CHARACTER SET utf8mb4";
    }
}
