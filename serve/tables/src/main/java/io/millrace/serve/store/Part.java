package io.millrace.serve.store;

import java.util.BitSet;
import java.util.Map;

/**
 * A segment as a snapshot sees it. Nobody changes its bit set or its map.
 *
 * @param deleted the rows that were replaced or deleted by then
 * @param rows how many others there are
 * @param jsonBytes the length of their JSON
 * @param firstOffsets by partition, an offset that none of their records precedes
 */
record Part(Segment segment, BitSet deleted, int rows, long jsonBytes, Map<Integer, Long> firstOffsets) {

    boolean has(int row) {
        return row < segment.size() && !deleted.get(row);
    }

    /** The first row at or after this one that is not deleted; -1 if there is none. */
    int nextRow(int from) {
        int row = deleted.nextClearBit(from);
        return row < segment.size() ? row : -1;
    }

    /** The last row at or before this one that is not deleted; -1 if there is none. */
    int previousRow(int from) {
        return deleted.previousClearBit(from);
    }

    /** With no other rows than these. */
    Part only(BitSet kept) {
        BitSet others = new BitSet();
        others.set(0, segment.size());
        others.andNot(kept);
        return new Part(segment, others, kept.cardinality(), jsonBytes, firstOffsets);
    }
}
