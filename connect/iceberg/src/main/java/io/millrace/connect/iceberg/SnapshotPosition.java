package io.millrace.connect.iceberg;

import io.millrace.dataflow.ChangedInputException;
import org.apache.iceberg.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Where reading is. The split is called by the snapshot that it begins with; a position says which snapshot after that one it is in, by
 * the sequence numbers that Iceberg gives them, and how many rows of it have been read. A snapshot that is finished counts as the
 * beginning of the next number, so that it is not needed any more and may expire.
 *
 * @param snapshot the id of the first one; -1: the table had none
 * @param sequence its number
 */
record SnapshotPosition(long snapshot, long sequence) {
    private static final int ROW_BITS = 36;

    static String split(@Nullable Snapshot first) {
        return first == null ? "snapshot -1 0" : "snapshot " + first.snapshotId() + " " + first.sequenceNumber();
    }

    static SnapshotPosition of(String split) {
        String[] words = split.split(" ", -1);
        if (words.length != 3) {
            throw new ChangedInputException("'" + split + "' is not a snapshot of an Iceberg table");
        }
        return new SnapshotPosition(Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    /** The position before the first row of a snapshot. */
    long begin(long sequenceNumber) {
        return (sequenceNumber - sequence) << ROW_BITS;
    }

    long sequenceAt(long position) {
        return sequence + (position >> ROW_BITS);
    }

    static long rowsAt(long position) {
        return position & ((1L << ROW_BITS) - 1);
    }
}
