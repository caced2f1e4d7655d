package io.millrace.operators.join;

import java.util.Arrays;

/** The points of a {@link RangeCondition} between two corners, both included. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Box(long[] minima, long[] maxima) {
    /** The points of the other side that may match a row. */
    static Box matching(long[] points, int row, int dimensions) {
        Box box = new Box(new long[dimensions], new long[dimensions]);
        Arrays.setAll(box.minima, dimension -> ~points[row * dimensions + dimension]);
        Arrays.fill(box.maxima, Long.MAX_VALUE);
        return box;
    }

    /** The least box that has both. */
    Box union(Box other) {
        Box both = new Box(new long[minima.length], new long[minima.length]);
        Arrays.setAll(both.minima, i -> Math.min(minima[i], other.minima[i]));
        Arrays.setAll(both.maxima, i -> Math.max(maxima[i], other.maxima[i]));
        return both;
    }

    Box with(int dimension, long minimum, long maximum) {
        Box other = new Box(minima.clone(), maxima.clone());
        other.minima[dimension] = minimum;
        other.maxima[dimension] = maximum;
        return other;
    }

    boolean intersects(Box other) {
        for (int i = 0; i < minima.length; i++) {
            if (minima[i] > other.maxima[i] || maxima[i] < other.minima[i]) {
                return false;
            }
        }
        return true;
    }
}
