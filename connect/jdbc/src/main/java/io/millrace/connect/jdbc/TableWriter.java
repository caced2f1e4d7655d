package io.millrace.connect.jdbc;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.data.Batch;
import io.millrace.dataflow.DeadLetter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Writes changes to a table, within the transaction of whoever calls. Without a key, rows are inserted; with one, a row that is there
 * is replaced.
 */
final class TableWriter {
    private final Database database;
    private final TableKeys keys;
    private final RowType type;
    private final int[] keyColumns;
    private final int batchRows;
    private final boolean ownsRows;
    private final Encoder encoder;
    private final SelfReferences selfReferences;
    private final Statement insertion;
    private final Statement addition;
    private final Statement deletion;

    /** @param columns of the batches whose values are its parameters */
    private record Statement(String text, int[] columns, ValueWriter[] writers) {}

    /** @param encoder writes rows that the database refuses */
    TableWriter(
            Database database,
            StoredTable table,
            TableKeys keys,
            RowType type,
            List<String> primaryKey,
            int batchRows,
            Encoder encoder) {
        this.database = database;
        this.keys = keys;
        this.type = type;
        this.keyColumns = primaryKey.stream().mapToInt(type::getFieldIndex).toArray();
        this.batchRows = batchRows;
        this.ownsRows = !primaryKey.isEmpty()
                && !keys.isView()
                && !keys.isReferenced()
                && table.columns().size() == type.getFieldCount();
        this.encoder = encoder;
        Dialect dialect = database.dialect();
        List<String> columns = table.names(type.getFieldNames());
        List<StoredTable.Column> key = primaryKey.stream().map(table::column).toList();
        this.selfReferences = new SelfReferences(keys, columns, type);
        String marks = columns.stream().map(column -> "?").collect(Collectors.joining(", "));
        String insert = "INSERT INTO " + table.name() + " (" + dialect.list(columns) + ") VALUES (" + marks + ")";
        int[] all = IntStream.range(0, columns.size()).toArray();
        this.insertion = statement(insert, table, all);
        this.addition = key.isEmpty() ? insertion : statement(insert + dialect.replace(columns, key), table, all);
        List<String> conditions = new ArrayList<>();
        IntStream.Builder parameters = IntStream.builder();
        for (int i = 0; i < key.size(); i++) {
            for (String condition : dialect.keyConditions(key.get(i))) {
                conditions.add(condition);
                parameters.add(keyColumns[i]);
            }
        }
        this.deletion = statement(
                "DELETE FROM " + table.name() + " WHERE " + String.join(" AND ", conditions),
                table,
                parameters.build().toArray());
    }

    private Statement statement(String text, StoredTable table, int[] columns) {
        ValueWriter[] writers = Arrays.stream(columns)
                .mapToObj(column -> new ValueWriter(
                        type.getTypeAt(column),
                        table.column(type.getFieldNames().get(column))))
                .toArray(ValueWriter[]::new);
        return new Statement(text, columns, writers);
    }

    TableKeys keys() {
        return keys;
    }

    boolean hasKey() {
        return keyColumns.length > 0;
    }

    /** Whether a row holds nothing but what this writes, so that its deletion costs no data of others. */
    boolean ownsRows() {
        return ownsRows;
    }

    void delete(WriteSession session, Changes.Change row) throws SQLException {
        execute(session, deletion, List.of(row));
    }

    /** The net changes of these batches, in an order that references within the table allow. */
    Changes changes(List<Batch> batches) {
        Changes changes = Changes.of(batches, type, keyColumns);
        List<Changes.Change> deletions = new ArrayList<>(selfReferences.parentsFirst(changes.deletions()));
        Collections.reverse(deletions);
        return new Changes(deletions, selfReferences.parentsFirst(changes.additions()));
    }

    /** Divides rows into the portions that are sent together. */
    List<List<Changes.Change>> parts(List<Changes.Change> rows) {
        List<List<Changes.Change>> parts = new ArrayList<>();
        for (int start = 0; start < rows.size(); start += batchRows) {
            parts.add(rows.subList(start, Math.min(rows.size(), start + batchRows)));
        }
        return parts;
    }

    /** Writes rows that are all additions or all deletions, or fails at the first that the database refuses. */
    void write(WriteSession session, List<Changes.Change> rows) throws SQLException {
        try {
            execute(session, hasKey() && !rows.get(0).isAddition() ? deletion : addition, rows);
        } catch (SQLException e) {
            if (rows.size() > 1 || !database.dialect().hitsOtherRow(e)) {
                throw e;
            }
            execute(session, insertion, rows); // fails with the database's own message, which names the unique index
        }
    }

    private void execute(WriteSession session, Statement statement, List<Changes.Change> rows) throws SQLException {
        Connection connection = session.connection();
        long room = session.maxStatementBytes() - 3L * statement.text().length();
        try (PreparedStatement prepared = connection.prepareStatement(statement.text())) {
            long batchBytes = 0;
            @Nullable Object[] values = new @Nullable Object[statement.columns().length];
            for (Changes.Change row : rows) {
                long rowBytes = 0;
                for (int i = 0; i < values.length; i++) {
                    values[i] = row.value(statement.columns()[i], type);
                    rowBytes += database.dialect().checkedSize(values[i]);
                }
                if (rowBytes > room) {
                    throw new SQLDataException(
                            "it takes about " + rowBytes
                                    + " bytes in a statement, and the server's max_allowed_packet is "
                                    + session.maxStatementBytes(),
                            "22001");
                }
                if (batchBytes + rowBytes > room) {
                    int[] unused = prepared.executeBatch();
                    batchBytes = 0;
                }
                batchBytes += rowBytes;
                for (int i = 0; i < values.length; i++) {
                    statement.writers()[i].write(prepared, i + 1, values[i]);
                }
                prepared.addBatch();
            }
            int[] unused = prepared.executeBatch();
        }
    }

    DeadLetter letter(Changes.Change row, SQLException refusal) {
        ByteSink text = new ByteSink();
        encoder.encode(row.batch(), row.row(), text);
        JdbcOptions options = database.options();
        // The error of a batch repeats the whole statement before the reason.
        SQLException cause = refusal.getNextException() == null ? refusal : refusal.getNextException();
        String reason = options.dialect().product() + " refuses the row: " + Database.text(cause);
        return DeadLetter.refused(null, text.toByteArray(), options.name(), reason);
    }
}
