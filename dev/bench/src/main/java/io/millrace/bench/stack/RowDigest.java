package io.millrace.bench.stack;

import io.millrace.plan.type.Type;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Compares tables of any size: the number of their rows, and the sum of the rows' hashes, which does not depend on their order. */
record RowDigest(long rows, long sum) {
    static final RowDigest EMPTY = new RowDigest(0, 0);

    private static final int FETCH_ROWS = 10_000;

    static RowDigest of(Connection connection, String table) throws SQLException {
        RowDigest digest = EMPTY;
        connection.setAutoCommit(false); // otherwise the driver fetches all rows at once
        try (Statement statement = connection.createStatement()) {
            statement.setFetchSize(FETCH_ROWS);
            statement.execute("SET TIME ZONE 'UTC'");
            try (ResultSet result = statement.executeQuery("SELECT * FROM " + table)) {
                ResultSetMetaData columns = result.getMetaData();
                while (result.next()) {
                    List<@Nullable Object> row = new ArrayList<>();
                    for (int i = 1; i <= columns.getColumnCount(); i++) {
                        row.add(
                                columns.getColumnType(i) == Types.NUMERIC
                                        ? result.getBigDecimal(i)
                                        : result.getString(i));
                    }
                    digest = digest.with(row);
                }
            }
        }
        connection.setAutoCommit(true);
        return digest;
    }

    /** The trailing zeros of a number do not count, nor the digits of a quotient that PostgreSQL has beyond Millrace's. */
    RowDigest with(List<? extends @Nullable Object> row) {
        StringBuilder encoded = new StringBuilder();
        for (Object value : row) {
            String text = value instanceof BigDecimal number
                    ? number.setScale(Type.FREE_SCALE, RoundingMode.HALF_UP)
                            .stripTrailingZeros()
                            .toPlainString()
                    : String.valueOf(value);
            encoded.append(value == null ? -1 : text.length()).append(':').append(text);
        }
        UUID hash = UUID.nameUUIDFromBytes(encoded.toString().getBytes(StandardCharsets.UTF_8));
        return new RowDigest(rows + 1, sum + (hash.getMostSignificantBits() ^ hash.getLeastSignificantBits()));
    }
}
