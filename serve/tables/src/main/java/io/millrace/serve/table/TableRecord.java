package io.millrace.serve.table;

import org.jspecify.annotations.Nullable;

/**
 * A record of a table's topic. The table owns the bytes from now on.
 *
 * @param key the JSON object of the key columns; ignored by an append-only table
 * @param value the JSON object of the row; null deletes
 * @param changeSize of how many records it is one that take effect together, since another version of the pipeline has taken
 *     over the table; 0 for a record that is on its own
 */
@SuppressWarnings("ArrayRecordComponent") // bytes on their way into the table; nobody compares two records
public record TableRecord(
        byte @Nullable [] key,
        byte @Nullable [] value,
        long timestampMillis,
        int partition,
        long offset,
        long changeSize) {}
