package io.millrace.serve.store;

/** Adds the newest rows of an open segment to one of its secondary indexes. Rows that are equal in it stay in the order of their numbers. */
final class IndexWriter {
    private final SortKey[] terms;

    /** By term. */
    private final ValueType[] types;

    private final ColumnVector[] columns;
    private final ColumnVector index;

    IndexWriter(RowLayout layout, int index, ColumnVector[] vectors) {
        this.terms = layout.indexes().get(index).toArray(new SortKey[0]);
        this.types = new ValueType[terms.length];
        this.columns = new ColumnVector[terms.length];
        for (int i = 0; i < terms.length; i++) {
            types[i] = layout.types().get(terms[i].column());
            columns[i] = vectors[terms[i].column()];
        }
        this.index = vectors[layout.indexVector(index)];
    }

    /** The index has the rows before {@code from}. Its entries move once, however many rows are added. */
    void add(int from, int to) {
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
            order = columns[i].compareRows(left, right, types[i], terms[i]);
        }
        return order;
    }
}
