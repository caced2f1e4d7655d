package io.millrace.connect.jdbc;

import io.millrace.data.Batch;
import io.millrace.dataflow.DeadLetter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of several tables in an order that their foreign keys allow:
 *
 * <ol>
 *   <li>deletions from tables that no other refers to, which free their unique values;
 *   <li>inserts and updates, parents before children;
 *   <li>the other deletions, children before parents. They come last, so that a child has moved to its new parent before the old one
 *       is deleted, and {@code ON DELETE CASCADE} does not take it.
 * </ol>
 *
 * <p>That order can fail where another would pass: with cycles, or when a unique value moves between rows. {@link #writeCarefully}
 * therefore retries such rows for as long as others make progress.
 */
final class TransactionWriter {
    /** How many superseded versions of a row are tried to break a cycle. */
    private static final int MAX_EARLIER_VERSIONS = 8;

    private final List<SinkTable> tables;
    private final List<Step> steps = new ArrayList<>();
    private List<Refused> refused = List.of();
    private @Nullable SinkTable current;

    /** Rows of one table that are all additions or all deletions. */
    private record Step(SinkTable table, List<Changes.Change> rows) {}

    private record Refused(SinkTable table, Changes.Change row, SQLException reason) {}

    /** @param tables all that share the transaction, {@linkplain #parentsFirst parents first} */
    TransactionWriter(List<SinkTable> tables, Map<SinkTable, List<Batch>> batches) {
        this.tables = tables;
        List<Step> additions = new ArrayList<>();
        List<Step> lastDeletions = new ArrayList<>();
        for (SinkTable table : tables) {
            Changes changes = table.writer().changes(batches.getOrDefault(table, List.of()));
            additions.add(new Step(table, changes.additions()));
            boolean isReferenced = tables.stream().anyMatch(other -> other.references(table));
            (isReferenced ? lastDeletions : steps).add(new Step(table, changes.deletions()));
        }
        Collections.reverse(lastDeletions);
        steps.addAll(additions);
        steps.addAll(lastDeletions);
    }

    /** The same tables, each after those it refers to. */
    static List<SinkTable> parentsFirst(List<SinkTable> tables) {
        return SelfReferences.sort(
                tables,
                tables.stream()
                        .map(table -> IntStream.range(0, tables.size())
                                .filter(other -> table.references(tables.get(other)))
                                .boxed()
                                .toList())
                        .toList());
    }

    /** The table that was being written when a call failed; null if none was. */
    @Nullable
    SinkTable current() {
        return current;
    }

    /** Writes all, or fails at the first row that the database refuses. */
    void write(WriteSession session) throws SQLException {
        for (Step step : steps) {
            current = step.table();
            for (List<Changes.Change> rows : step.table().writer().parts(step.rows())) {
                step.table().writer().write(session, rows);
            }
        }
        current = null;
    }

    /** Writes all that the database takes; {@link #letters} has the rest. */
    void writeCarefully(WriteSession session) throws SQLException {
        List<Refused> left = new ArrayList<>();
        for (Step step : steps) {
            for (List<Changes.Change> rows : step.table().writer().parts(step.rows())) {
                bisect(session, step.table(), rows, left);
            }
        }
        left = retry(session, left);
        boolean hasChanged = false;
        for (Refused row : left) {
            hasChanged |= FailureKind.dependsOnOtherRows(row.reason()) && writeEarlierVersion(session, row);
        }
        refused = hasChanged ? retry(session, left) : left;
        current = null;
    }

    /** After {@link #writeCarefully}: deletes the old rows of refused updates, so that they do not pass for current. */
    void deleteOutdated(WriteSession session) throws SQLException {
        Connection connection = session.connection();
        for (Refused row : refused) {
            if (row.row().isAddition() && row.table().writer().ownsRows()) {
                current = row.table();
                Savepoint before = connection.setSavepoint();
                try {
                    row.table().writer().delete(session, row.row());
                } catch (SQLException e) {
                    FailureKind kind = FailureKind.of(e);
                    if (kind == FailureKind.AWAY || kind == FailureKind.AGAIN) {
                        throw e;
                    }
                    connection.rollback(before); // the key itself is invalid, or the user may not delete
                }
                connection.releaseSavepoint(before);
            }
        }
        refused = retry(session, refused); // the deletions may have freed unique values
        current = null;
    }

    boolean mayHaveDeleted() {
        return !refused.isEmpty()
                || steps.stream()
                        .anyMatch(step ->
                                !step.rows().isEmpty() && !step.rows().get(0).isAddition());
    }

    /** Retries rows that conflict with other rows until a pass writes none of them. Returns the rows that are left. */
    private List<Refused> retry(WriteSession session, List<Refused> rows) throws SQLException {
        List<Refused> left = new ArrayList<>();
        for (List<Refused> pass = rows; ; pass = left, left = new ArrayList<>()) {
            for (Refused row : pass) {
                if (FailureKind.dependsOnOtherRows(row.reason())) {
                    bisect(session, row.table(), List.of(row.row()), left);
                } else {
                    left.add(row);
                }
            }
            if (left.size() == pass.size()) {
                return left;
            }
        }
    }

    /**
     * Two rows that refer to each other, or swap a unique value, got there through an intermediate version. Only the newest version of
     * a row is normally written, so this writes the newest earlier one that passes.
     */
    private boolean writeEarlierVersion(WriteSession session, Refused row) throws SQLException {
        Changes.Change earlier = row.row().previous();
        for (int tried = 0; earlier != null && tried < MAX_EARLIER_VERSIONS; tried++) {
            if (earlier.isAddition() && attempt(session, row.table(), List.of(earlier)) == null) {
                return true;
            }
            earlier = earlier.previous();
        }
        return false;
    }

    /** Halves what is refused until the rows are found that are to blame. */
    private void bisect(WriteSession session, SinkTable table, List<Changes.Change> rows, List<Refused> left)
            throws SQLException {
        SQLException refusal = attempt(session, table, rows);
        if (refusal != null && rows.size() == 1) {
            left.add(new Refused(table, rows.get(0), refusal));
        } else if (refusal != null) {
            int half = rows.size() / 2;
            bisect(session, table, rows.subList(0, half), left);
            bisect(session, table, rows.subList(half, rows.size()), left);
        }
    }

    /** Writes all of the rows and returns null, or writes none and returns why one is refused. */
    private @Nullable SQLException attempt(WriteSession session, SinkTable table, List<Changes.Change> rows)
            throws SQLException {
        current = table;
        Connection connection = session.connection();
        Savepoint before = connection.setSavepoint();
        SQLException refusal = null;
        try {
            table.writer().write(session, rows);
        } catch (SQLException e) {
            if (FailureKind.of(e) != FailureKind.ROW) {
                throw e;
            }
            connection.rollback(before);
            refusal = e;
        }
        connection.releaseSavepoint(before);
        return refusal;
    }

    /** Whether a row was refused for a foreign key that later changes of these tables may satisfy. */
    boolean needsLaterRows() {
        return refused.stream()
                .filter(row -> FailureKind.violatesForeignKey(row.reason()))
                .anyMatch(row -> tables.stream()
                        .anyMatch(other -> row.table().references(other) || other.references(row.table())));
    }

    /** The rows of a table that were refused. */
    List<DeadLetter> letters(SinkTable table) {
        return refused.stream()
                .filter(row -> row.table().equals(table))
                .map(row -> table.writer().letter(row.row(), row.reason()))
                .toList();
    }
}
