package io.millrace.serve.store;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which records of which topic the rows of a checkpoint include.
 *
 * @param lastRecords by partition, the last record that was applied
 * @param currentAtMillis a time at which the topic had no records that the checkpoint lacks
 * @param endOffsets by partition, the end of the topic at that time; empty if it is not known
 * @param sequence the number of the table's last change
 */
public record Checkpoint(
        String topicId,
        Map<Integer, LastRecord> lastRecords,
        long currentAtMillis,
        Map<Integer, Long> endOffsets,
        long sequence,
        long malformedRecords,
        @Nullable String lastMalformedRecord) {

    /** Recognizes a record, and so a log that was truncated and has grown again. */
    public record LastRecord(long offset, long timestampMillis, int keyChecksum, int valueChecksum) {
        public static LastRecord of(long offset, long timestampMillis, byte @Nullable [] key, byte @Nullable [] value) {
            return new LastRecord(
                    offset,
                    timestampMillis,
                    key == null ? 0 : SegmentFile.checksum(key),
                    value == null ? 0 : SegmentFile.checksum(value));
        }
    }
}
