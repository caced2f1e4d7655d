package io.millrace.serve.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One segment's part of an {@link Index}. It is derived from the rows, deleted ones included, so the table's writer never touches it. Thread-safe.
 *
 * <p>Its entries are a segment too, which follows the rows to disk. These are its vectors:
 *
 * <pre>
 * the numbers of the rows in the order of the terms; the words of a Bloom filter of the first term; for each term, its cells if it is computed
 * </pre>
 */
final class SegmentIndex {
    static final int ORDER = 0;
    static final int FILTER = 1;
    static final int FIRST_TERM = 2;

    private final Segment rows;
    private final Segment entries;
    private final int filterWords;
    private final @Nullable IndexWriter writer;

    /** Of the first term; null until they are needed. */
    private volatile @Nullable Domain bounds;

    /**
     * @param filterWords 0 if it has no filter
     * @param writer can extend it; null if the segment is sealed
     */
    SegmentIndex(Segment rows, Segment entries, int filterWords, @Nullable IndexWriter writer) {
        this.rows = rows;
        this.entries = entries;
        this.filterWords = filterWords;
        this.writer = writer;
    }

    Segment entries() {
        return entries;
    }

    int filterWords() {
        return filterWords;
    }

    @Nullable
    IndexWriter writer() {
        return writer;
    }

    /** Files store filters, so this and the next two methods must not change. */
    static long hash(@Nullable Object cell) {
        long hash = (cell instanceof byte[] bytes ? Arrays.hashCode(bytes) : cell instanceof Long number ? number : 0)
                * 0x9E37_79B9_7F4A_7C15L;
        return (hash ^ (hash >>> 32)) * 0xBF58_476D_1CE4_E5B9L;
    }

    static int filterWord(long hash, int words) {
        return (int) (((hash >>> 40) * words) >>> 24);
    }

    static long filterBits(long hash) {
        return 1L << (hash >>> 34) | 1L << (hash >>> 28) | 1L << (hash >>> 22) | 1L << (hash >>> 16);
    }

    /** False if the first term of no row is in a range. A point comes with its {@link #hash}. */
    boolean mayHave(Index index, Domain.Range range, long hash) {
        boolean hasFilter = range.isPoint() && filterWords > 0;
        if (hasFilter && entries.isResident()) {
            return passesFilter(hash);
        }
        return bounds(index).overlaps(range) && (!hasFilter || passesFilter(hash));
    }

    private boolean passesFilter(long hash) {
        return (filterBits(hash) & ~entries.number(FILTER, filterWord(hash, filterWords))) == 0;
    }

    private Domain bounds(Index index) {
        Domain known = bounds;
        if (known == null) {
            SortKey term = index.terms().get(0);
            ValueType type = term.attribute().type();
            Domain.Range[] values = {Domain.notNull(type).ranges().get(0)};
            int from = start(index, values);
            int to = end(index, values, from);
            Object first = from == to ? null : cell(index, 0, row(from));
            Object last = from == to ? null : cell(index, 0, row(to - 1));
            known = Domain.ofBounds(
                    type,
                    term.descending() ? last : first,
                    term.descending() ? first : last,
                    to - from < entries.size());
            bounds = known;
        }
        return known;
    }

    /** The number of the row at a position. An older view of an open segment may not have that row yet. */
    int row(int position) {
        return (int) entries.number(ORDER, position);
    }

    private @Nullable Object cell(Index index, int term, int row) {
        int column = index.terms().get(term).attribute().column();
        return column >= 0 ? rows.cell(column, row) : entries.cell(FIRST_TERM + term, row);
    }

    /**
     * The position of the first row whose leading terms are within some ranges, or where it would be.
     *
     * @param probe all but the last are points
     */
    int start(Index index, Domain.Range[] probe) {
        return locate(index, probe, 0) >= 0 ? 0 : firstAbove(index, probe, -1, 1, entries.size());
    }

    /** The position after the last such row. */
    int end(Index index, Domain.Range[] probe, int start) {
        int size = entries.size();
        if (start == size || locate(index, probe, size - 1) <= 0) {
            return size;
        }
        // Most ranges are short, so the search gallops.
        int low = start;
        int step = 1;
        for (; low + step < size && locate(index, probe, low + step - 1) <= 0; step *= 4) {
            low += step;
        }
        return firstAbove(index, probe, 0, low, Math.min(size, low + step) - 1);
    }

    private int firstAbove(Index index, Domain.Range[] probe, int side, int from, int to) {
        int low = from;
        int high = to;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (locate(index, probe, middle) > side) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Negative for a position before the rows of a probe, and positive for one after them. */
    private int locate(Index index, Domain.Range[] probe, int position) {
        int row = row(position);
        for (int i = 0; i < probe.length; i++) {
            SortKey term = index.terms().get(i);
            int side = probe[i].locate(cell(index, i, row), term.attribute().type());
            if (side != 0) {
                return term.descending() ? -side : side;
            }
        }
        return 0;
    }
}
