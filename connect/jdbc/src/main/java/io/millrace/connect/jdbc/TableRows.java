package io.millrace.connect.jdbc;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.MillraceException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.StringJoiner;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.jspecify.annotations.Nullable;

/** The rows of a part of a table from a position on, as the database sends them. It stands at a row until that is taken. */
final class TableRows implements AutoCloseable {
    private static final BigDecimal LAST_POSITION = BigDecimal.valueOf(TableSplit.END - 1);

    private final Connection connection;
    private final ResultSet rows;
    private final TableQuery query;
    private final boolean countsRows;
    private long position;
    private long bytes;
    private boolean isAtRow;
    private boolean isAtEnd;

    TableRows(Database database, Connection connection, TableQuery query, TableSplit split, long from, int fetchRows)
            throws SQLException {
        this.connection = connection;
        this.query = query;
        this.countsRows = split.positionColumn() == null;
        this.position = from - 1;
        database.dialect().prepareToRead(connection);
        database.dialect().beginRead(connection);
        PreparedStatement statement = query.prepare(connection, split, from);
        statement.setFetchSize(fetchRows);
        this.rows = statement.executeQuery();
    }

    /** Whether there is one more row; it is the same one until it is taken. */
    boolean hasNext() throws SQLException {
        if (!isAtRow && !isAtEnd) {
            isAtRow = rows.next();
            isAtEnd = !isAtRow;
            if (isAtRow) {
                position = countsRows ? position + 1 : positionOfRow();
            }
        }
        return isAtRow;
    }

    /** Where the next row is; rows that cannot be told apart by it belong together. */
    long position() {
        return position;
    }

    /** Rows with numbers that are too large for a position belong together. */
    private long positionOfRow() throws SQLException {
        BigDecimal value = rows.getBigDecimal(query.columns().size() + 1);
        return value.setScale(0, RoundingMode.FLOOR).min(LAST_POSITION).longValue();
    }

    /** Of texts and the like that were taken so far. */
    long bytes() {
        return bytes;
    }

    /** Appends the next row. Returns what is wrong with it, if something is; nothing is appended then. */
    @Nullable
    String take(BatchBuilder into) throws SQLException {
        isAtRow = false;
        int before = into.size();
        int next = 0;
        for (int i = 0; i < query.readers().size(); i++) {
            ValueReader reader = query.readers().get(i);
            if (reader == null) {
                into.column(i).appendNull();
                continue;
            }
            next++;
            try {
                Object value = reader.read(rows, next);
                bytes += value instanceof BinaryStringData text
                        ? text.getSizeInBytes()
                        : value instanceof byte[] binary ? binary.length : 0;
                into.column(i).appendInternal(value);
            } catch (SQLException | MillraceException | ArithmeticException e) {
                if (e instanceof SQLException failure && FailureKind.of(failure) == FailureKind.AWAY) {
                    throw failure;
                }
                into.truncate(before);
                String reason = e instanceof SQLException failure ? Database.text(failure) : e.getMessage();
                return "'" + query.columns().get(next - 1) + "' cannot be read: " + reason;
            }
        }
        into.endRow(Batch.INSERT);
        return null;
    }

    /** The row that was taken last, as the database writes it. */
    byte[] text() {
        StringJoiner text = new StringJoiner(", ", "{", "}");
        for (int i = 0; i < query.columns().size(); i++) {
            String value;
            try {
                value = Objects.toString(rows.getString(i + 1), "NULL");
            } catch (SQLException e) {
                value = "?";
            }
            text.add(query.columns().get(i) + ": " + value);
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Drivers read on to the end when they are closed; so the connection is cut, unless that is reached. */
    @Override
    public void close() throws SQLException {
        if (isAtEnd) {
            connection.close();
        } else {
            connection.abort(Runnable::run);
        }
    }
}
