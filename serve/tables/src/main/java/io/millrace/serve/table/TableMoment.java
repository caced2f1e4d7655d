package io.millrace.serve.table;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A table as it was at one moment. It never changes, and shares its rows with the table. */
public final class TableMoment {
    private final ServedTable table;
    private final List<StoredRow> rows;
    private final long sequence;
    private final @Nullable Long epoch;
    private final TableState state;
    private final boolean isSettled;

    TableMoment(
            ServedTable table,
            List<StoredRow> rows,
            long sequence,
            @Nullable Long epoch,
            TableState state,
            boolean isSettled) {
        this.table = table;
        this.rows = rows;
        this.sequence = sequence;
        this.epoch = epoch;
        this.state = state;
        this.isSettled = isSettled;
    }

    public TableDescriptor descriptor() {
        return table.descriptor();
    }

    public List<StoredRow> rows() {
        return rows;
    }

    /** The number of the table's newest change. */
    public long sequence() {
        return sequence;
    }

    /** See {@link ServedTable#epoch}. */
    public @Nullable Long epoch() {
        return epoch;
    }

    public TableState state() {
        return state;
    }

    /** See {@link ServedTable#awaitSettled}. */
    public boolean isSettled() {
        return isSettled;
    }

    /** The row with these key values, given as text in the order of the primary key. */
    public @Nullable StoredRow get(List<String> keyParts) {
        StoredRow present = table.get(keyParts);
        if (present == null ? table.sequence() == sequence : present.sequence() <= sequence) {
            return present;
        }
        RowFields key = new RowFields(descriptor().primaryKey());
        try {
            for (StoredRow row : rows) {
                if (Arrays.asList(key.texts(row.json())).equals(keyParts)) {
                    return row;
                }
            }
            return null;
        } catch (IOException e) {
            throw new IllegalStateException("A stored row is no JSON object although it was checked when stored.", e);
        }
    }

    /** Rows by filter and order, see {@link TableQuery}. */
    public QueryResult query(TableQuery query) {
        return new TopRows(query).select(rows, sequence);
    }
}
