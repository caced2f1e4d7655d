package io.millrace.connect.jdbc;

import org.jspecify.annotations.Nullable;

/**
 * One of the tables that are written in a transaction.
 *
 * @param epochs null if the pipeline keeps no state
 * @param retries how often a transaction is retried after a deadlock
 */
record SinkTable(
        Database database,
        TableWriter writer,
        @Nullable EpochTable epochs,
        Refusals refusals,
        TableWatch watch,
        int retries) {
    boolean references(SinkTable other) {
        return writer.keys().references(other.writer.keys());
    }
}
