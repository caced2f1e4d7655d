package io.millrace.serve.store;

import java.util.Arrays;

/** Builds a {@link SegmentIndex}, and extends that of an open segment. Rows that are equal in it stay in the order of their numbers. For one thread at a time. */
final class IndexWriter {
    /** About one search in fifty for an absent value passes the filter. */
    private static final int VALUES_PER_FILTER_WORD = 6;

    private final SortKey[] terms;

    /** By term. */
    private final ColumnVector[] columns;

    private final ColumnVector index = ColumnVector.ofRowNumbers();

    IndexWriter(Index definition) {
        this.terms = definition.terms().toArray(new SortKey[0]);
        this.columns = new ColumnVector[terms.length];
        Arrays.setAll(
                columns, i -> ColumnVector.ofCells(terms[i].attribute().type().hasBytes(), 0));
    }

    /** @param segment has at least one row more than at the last call */
    SegmentIndex extendTo(RowCodec codec, Segment segment) {
        SegmentReader reader = SegmentReader.scanning(codec, segment);
        ColumnVector[] vectors = new ColumnVector[SegmentIndex.FIRST_TERM + terms.length];
        Arrays.fill(vectors, ColumnVector.ofCells(false, 0));
        for (int i = 0; i < terms.length; i++) {
            Attribute attribute = terms[i].attribute();
            if (attribute.column() >= 0) {
                columns[i] = reader.vector(attribute.column());
                continue;
            }
            for (int row = columns[i].size(); row < segment.size(); row++) {
                columns[i].add(attribute.of(reader.row(row)));
            }
            vectors[SegmentIndex.FIRST_TERM + i] = segment.isSealed() ? columns[i].packed() : columns[i].view();
        }
        add(index.size(), segment.size());
        vectors[SegmentIndex.ORDER] = index.view();
        // Zero and negative zero are equal, but have different hashes.
        if (segment.isSealed() && !terms[0].attribute().type().isFloatingPoint()) {
            vectors[SegmentIndex.FILTER] = filter();
        }
        return new SegmentIndex(
                segment,
                new Segment(segment.id(), segment.size(), true, vectors, null),
                vectors[SegmentIndex.FILTER].size(),
                segment.isSealed() ? null : this);
    }

    private ColumnVector filter() {
        long[] hashes = new long[index.size()];
        int count = 0;
        for (int position = 0; position < hashes.length; position++) {
            long hash = SegmentIndex.hash(columns[0].cell((int) index.number(position)));
            if (count == 0 || hash != hashes[count - 1]) {
                hashes[count++] = hash;
            }
        }
        long[] words = new long[1 + count / VALUES_PER_FILTER_WORD];
        for (int i = 0; i < count; i++) {
            words[SegmentIndex.filterWord(hashes[i], words.length)] |= SegmentIndex.filterBits(hashes[i]);
        }
        ColumnVector filter = ColumnVector.ofCells(false, 0);
        filter.addNumbers(words, words.length);
        return filter.packed();
    }

    /** The index has the rows before {@code from}. Its entries move once, however many rows are added. */
    private void add(int from, int to) {
        int[] rows = new int[to - from];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = from + i;
        }
        int[] positions = rows.clone();
        sort(positions, rows, 0, rows.length);
        locate(rows, 0, rows.length, 0, from, positions);
        index.insert(positions, rows);
    }

    /** A stable merge sort into {@code target}; both arrays start with the same content. */
    private void sort(int[] source, int[] target, int from, int to) {
        if (to - from < 2) {
            return;
        }
        int middle = (from + to) >>> 1;
        sort(target, source, from, middle);
        sort(target, source, middle, to);
        int left = from;
        int right = middle;
        for (int at = from; at < to; at++) {
            boolean takesLeft = right == to || (left < middle && compare(source[left], source[right]) <= 0);
            target[at] = takesLeft ? source[left++] : source[right++];
        }
    }

    /** Finds the positions of sorted rows, which lie between two positions. The middle row narrows the search for both halves. */
    private void locate(int[] rows, int from, int to, int firstPosition, int lastPosition, int[] positions) {
        if (from == to) {
            return;
        }
        int middle = (from + to) >>> 1;
        int low = firstPosition;
        int high = lastPosition;
        while (low < high) {
            int probe = (low + high) >>> 1;
            if (compare((int) index.number(probe), rows[middle]) <= 0) {
                low = probe + 1;
            } else {
                high = probe;
            }
        }
        positions[middle] = low;
        locate(rows, from, middle, firstPosition, low, positions);
        locate(rows, middle + 1, to, low, lastPosition, positions);
    }

    private int compare(int left, int right) {
        int order = 0;
        for (int i = 0; order == 0 && i < terms.length; i++) {
            order = columns[i].compareRows(left, right, terms[i]);
        }
        return order;
    }
}
