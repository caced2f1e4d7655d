package io.millrace.table;

import java.util.Arrays;

/** A growing list of the numbers of rows, which knows whether they are consecutive. */
final class RowNumbers {
    /** Fewer are not worth a bulk copy. */
    private static final int MIN_RANGE = 16;

    private int[] rows;
    private int count;
    private boolean hasGaps;

    RowNumbers(int capacity) {
        this.rows = new int[Math.max(1, capacity)];
    }

    static RowNumbers range(int from, int to) {
        RowNumbers range = new RowNumbers(to - from);
        for (int row = from; row < to; row++) {
            range.rows[row - from] = row;
        }
        range.count = to - from;
        return range;
    }

    void add(int row) {
        if (count == rows.length) {
            rows = Arrays.copyOf(rows, 2 * count);
        }
        hasGaps |= count > 0 && rows[count - 1] + 1 != row;
        rows[count++] = row;
    }

    int get(int index) {
        return rows[index];
    }

    int count() {
        return count;
    }

    /** It may be longer than the list. */
    int[] array() {
        return rows;
    }

    boolean isRange() {
        return !hasGaps && count >= MIN_RANGE;
    }

    /** Sorts those from an index on, and removes their duplicates. */
    void sortDistinct(int from) {
        if (count - from > 1) {
            Arrays.sort(rows, from, count);
            int end = from + 1;
            for (int i = from + 1; i < count; i++) {
                if (rows[i] != rows[end - 1]) {
                    rows[end++] = rows[i];
                }
            }
            count = end;
            hasGaps = true;
        }
    }
}
