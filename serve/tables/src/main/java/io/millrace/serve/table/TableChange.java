package io.millrace.serve.table;

import org.jspecify.annotations.Nullable;

/**
 * One change of a served table.
 *
 * @param sequence rises by one with each change of the table, also over restarts of the process
 * @param key the key columns as a JSON object, or {@code {"_key": …}} if the key is hidden; null in an append-only table
 * @param row the row after the change; null after a delete
 * @param affected if the key is hidden, the row that was written or deleted; null in other tables
 */
@SuppressWarnings("ArrayRecordComponent") // bytes on their way to a socket; nobody compares two changes
public record TableChange(
        long sequence,
        Operation operation,
        byte @Nullable [] key,
        byte @Nullable [] row,
        long timestampMillis,
        @Nullable StoredRow affected) {

    /** What happened to the row. */
    public enum Operation {
        INSERT("insert"),
        UPDATE("update"),
        DELETE("delete");

        private final String word;

        Operation(String word) {
            this.word = word;
        }

        /** The word used on the wire. */
        public String word() {
            return word;
        }
    }

    /** Told of every change, on the follower's or a pipeline's commit thread, under the table's lock: it must not block. */
    @FunctionalInterface
    public interface Listener {
        void changed(TableChange change);
    }
}
