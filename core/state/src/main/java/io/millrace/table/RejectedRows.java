package io.millrace.table;

import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a table's rows that one filter has dropped, so that later searches do not read them again. A version never changes, so this
 * is a cache that affects no result. It takes a bit for each row, until the heap is needed.
 */
public final class RejectedRows {
    /** Later rows are not noted: searches seldom meet a row of so large a table twice. */
    private static final int MAX_ROWS = 1 << 21;

    private WeakReference<@Nullable RowLog> log = new WeakReference<>(null);
    private SoftReference<@Nullable BitSet> rows = new SoftReference<>(null);
    private @Nullable RowNumbers offered;

    /** The rows that a search may leave out. A compaction gives them other numbers. */
    BitSet of(RowLog searched) {
        BitSet known = log.refersTo(searched) ? rows.get() : null;
        if (known == null) {
            known = new BitSet(0);
            log = new WeakReference<>(searched);
            rows = new SoftReference<>(known);
        }
        return known;
    }

    /** The next {@link Matches} have these rows. */
    void offer(RowNumbers found) {
        offered = found;
    }

    /** Of the rows of the last {@link Matches}, so many have passed the filter, at these ascending positions. */
    public void rejectAllBut(int count, IntUnaryOperator positions) {
        RowNumbers found = offered;
        BitSet known = rows.get();
        if (found == null || known == null || count == found.count()) {
            return;
        }
        for (int position = 0, passed = 0; position < found.count(); position++) {
            if (passed < count && positions.applyAsInt(passed) == position) {
                passed++;
            } else if (found.get(position) < MAX_ROWS) {
                known.set(found.get(position));
            }
        }
    }
}
