package io.millrace.serve.table;

import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowOrigin;
import org.jspecify.annotations.Nullable;

/**
 * A row as readers get it. Its JSON has the visible columns, and must not be changed.
 *
 * @param timestampMillis the record's timestamp in the log
 * @param partition where the record stands in the table's topic
 * @param sequence the number of the table's change that wrote this row
 * @param opaqueKey identifies the row in a table with a {@linkplain TableDescriptor#hasHiddenKey hidden key}; null in others
 */
@SuppressWarnings("ArrayRecordComponent") // identity is the row itself; nobody compares two rows by equals
public record StoredRow(
        byte[] json,
        long timestampMillis,
        int partition,
        long offset,
        long sequence,
        @Nullable String opaqueKey) {

    static StoredRow of(Row row, TableDescriptor table) {
        return of(row.json(), row.origin(), table.hasHiddenKey() ? row.key().opaque() : null);
    }

    static StoredRow of(byte[] json, RowOrigin origin, @Nullable String opaqueKey) {
        return new StoredRow(
                json, origin.timestampMillis(), origin.partition(), origin.offset(), origin.sequence(), opaqueKey);
    }
}
