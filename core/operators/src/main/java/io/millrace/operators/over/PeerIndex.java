package io.millrace.operators.over;

import io.millrace.data.Batch;
import io.millrace.data.Hashing;
import io.millrace.data.Limits;
import io.millrace.data.PhysicalType;
import io.millrace.state.RowTable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds rows by their values among many with the same sort key. It knows the rows that their group had when it was made, and lasts for one epoch. */
final class PeerIndex {
    private static final int NONE = SortedFrames.NONE;

    private final RowTable rows;
    private final int[] allColumns;

    /** The columns in which equal values are sure to have equal hashes. */
    private final int[] hashed;

    // By position in the group.
    private final int[] slots;
    private final int[] nextInBucket;
    private final BitSet taken = new BitSet();

    private final int[] buckets;
    private int lastTaken = NONE;
    private @Nullable Batch hashedBatch;
    private int[] hashes = {};

    /** @param slots the rows of the group, in their order */
    PeerIndex(RowTable rows, int[] slots) {
        this.rows = rows;
        this.slots = slots;
        this.allColumns = IntStream.range(0, rows.columnCount()).toArray();
        Set<PhysicalType> exact = EnumSet.of(PhysicalType.INT, PhysicalType.LONG, PhysicalType.BYTES);
        this.hashed = IntStream.of(allColumns)
                .filter(column -> exact.contains(PhysicalType.of(rows.types().get(column))))
                .toArray();
        this.nextInBucket = new int[slots.length];
        this.buckets = new int[2 * Integer.highestOneBit(slots.length)];
        Arrays.fill(buckets, NONE);
        for (int to = slots.length; to > 0; to -= Limits.BATCH_ROWS) {
            int from = Math.max(0, to - Limits.BATCH_ROWS);
            Batch some = new Batch(rows.gather(Arrays.copyOfRange(slots, from, to), to - from), null, to - from);
            for (int position = to - 1; position >= from; position--) {
                int bucket = bucketOf(some, position - from);
                nextInBucket[position] = buckets[bucket];
                buckets[bucket] = position;
            }
        }
    }

    private int bucketOf(Batch batch, int row) {
        if (batch != hashedBatch) {
            hashedBatch = batch;
            hashes = new int[batch.size()];
            Hashing.hash(batch, hashed, hashes);
        }
        return hashes[row] & (buckets.length - 1);
    }

    /** Removes the first equal row, and returns its slot or {@link SortedFrames#NONE}. */
    int take(Batch batch, int row) {
        int bucket = bucketOf(batch, row);
        int before = NONE;
        for (int position = buckets[bucket]; position != NONE; position = nextInBucket[position]) {
            if (rows.rowEquals(slots[position], batch, allColumns, row)) {
                if (before == NONE) {
                    buckets[bucket] = nextInBucket[position];
                } else {
                    nextInBucket[before] = nextInBucket[position];
                }
                taken.set(position);
                lastTaken = position;
                return slots[position];
            }
            before = position;
        }
        return NONE;
    }

    /** The slot of the remaining row before the one that was taken last, or {@link SortedFrames#NONE}. */
    int previous() {
        int position = taken.previousClearBit(lastTaken);
        return position < 0 ? NONE : slots[position];
    }
}
