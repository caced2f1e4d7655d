package io.millrace.connect.jdbc;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HexFormat;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.FloatType;
import org.jspecify.annotations.Nullable;

/** A checksum of all rows of a table, in any order. */
final class TableDigest {
    private static final int FETCH_ROWS = 200;

    private TableDigest() {}

    static String of(Database database) throws InterruptedException {
        return database.ask(database.atStart(), connection -> read(connection, database));
    }

    private static String read(Connection connection, Database database) throws SQLException {
        Dialect dialect = database.dialect();
        StoredTable table = StoredTable.look(connection, database.options());
        String columns = table.columns().stream()
                .map(column -> dialect.select(column, new FloatType())) // with all digits
                .collect(Collectors.joining(", "));
        dialect.prepareToRead(connection);
        dialect.beginRead(connection);
        try (PreparedStatement select = connection.prepareStatement("SELECT " + columns + " FROM " + table.name())) {
            select.setFetchSize(FETCH_ROWS);
            long high = 0;
            long low = 0;
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    UUID hash = hash(rows, table);
                    high += hash.getMostSignificantBits();
                    low += hash.getLeastSignificantBits();
                }
            }
            return new UUID(high, low).toString();
        }
    }

    private static UUID hash(ResultSet row, StoredTable table) throws SQLException {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < table.columns().size(); i++) {
            String text = text(row, i + 1, table.columns().get(i));
            all.append(text == null ? "-" : text.length() + ":" + text);
        }
        return UUID.nameUUIDFromBytes(all.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable String text(ResultSet row, int position, StoredTable.Column column) throws SQLException {
        return switch (column.type()) {
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> {
                byte[] bytes = row.getBytes(position);
                yield bytes == null ? null : HexFormat.of().formatHex(bytes);
            }
            default -> row.getString(position);
        };
    }
}
