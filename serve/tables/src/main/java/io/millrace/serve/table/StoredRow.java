package io.millrace.serve.table;

import org.jspecify.annotations.Nullable;

/**
 * A row as the table holds it: its JSON bytes, never parsed until a reader needs a column. The bytes are shared with
 * readers and must not be changed.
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

    StoredRow withSequence(long newSequence) {
        return new StoredRow(json, timestampMillis, partition, offset, newSequence, opaqueKey);
    }
}
