package io.millrace.table;

import io.millrace.data.Batch;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive events of a table's log, one for each row.
 *
 * @param rows upserts and deletions, with all columns of the table
 * @param offsets ascending
 * @param fingerprints of the events, for the digests of epochs
 * @param defect the same for all of them
 * @param failure why the single event could not be decoded, in a form that only its log knows; null if it could
 */
@SuppressWarnings("ArrayRecordComponent") // handed over, never compared
public record TableChange(Batch rows, long[] offsets, long[] fingerprints, Defect defect, byte @Nullable [] failure) {
    /**
     * What an event lacks. For a reader that needs one of these columns, it deletes its key.
     *
     * @param columns those that were not stored, or cannot be decoded; never changed
     * @param hasKey false if not even that can be decoded, so that it replaces no row
     */
    public record Defect(BitSet columns, boolean hasKey) {
        public static final Defect NONE = new Defect(new BitSet(), true);
    }
}
