package io.millrace.connect.cdc;

import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillingMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The large rows of one topic by key, for the values that PostgreSQL leaves out of an update and {@link RecentRows} does not have. Building it
 * reads the whole topic while the stream waits, so that happens only once queries have cost about as much. Used by the stream's thread.
 *
 * <p>A copied row may be ahead of the log. The log then still has the change that wrote its value, before the table's next boundary.
 */
final class LargeRows implements AutoCloseable {
    /** Reading this many records of a topic is taken to cost as much as one query. */
    private static final int RECORDS_PER_QUERY = 100;

    private static final byte[] NONE = {};

    private final StreamTable table;
    private @Nullable SpillingMap rows;
    private long queries;

    LargeRows(StreamTable table) {
        this.table = table;
    }

    /** The newest row of a key; null if the database has to be asked. */
    byte @Nullable [] get(byte[] key, StreamState state) throws InterruptedException {
        boolean hasAllRows = table.selection.copies()
                && (table.phase() == StreamTable.Phase.CURRENT || table.phase() == StreamTable.Phase.CATCHING_UP);
        if (!hasAllRows || table.mayShareKeys()) {
            return null;
        }
        if (rows == null && ++queries * RECORDS_PER_QUERY > state.log.size(table.topic)) {
            rows = new SpillingMap(
                    MemoryBudget.ofProcess(),
                    new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, table.name(), "large rows"));
            state.write(false);
            state.log.forEachRecord(table.topic, this::put);
            table.openEvents().forEach(event -> put(Objects.requireNonNull(event.key()), event.value()));
        }
        byte[] row = rows == null ? null : rows.get(key);
        return row == null || row.length == 0 ? null : row;
    }

    /** Takes every change of the table; a null row is a deletion. */
    void put(byte[] key, byte @Nullable [] row) {
        if (rows != null && row != null && row.length >= RecentRows.MIN_ROW_BYTES) {
            rows.put(key, row);
        } else if (rows != null && rows.get(key) != null) {
            rows.put(key, NONE);
        }
    }

    /** Forgets everything. It can be used again. */
    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
        rows = null;
        queries = 0;
    }
}
