package io.millrace.operators.frame;

import io.millrace.operators.RowTrees;
import io.millrace.operators.SlotArrays;

/**
 * {@code MIN}, {@code MAX}, {@code FIRST_VALUE} and {@code LAST_VALUE}: the value of one row of the frame, among those that are not NULL.
 * The best row of each large subtree is cached, so that a frame of any length takes logarithmic time.
 */
final class BestValue extends WindowFunction {
    private static final int UNKNOWN = -2;

    interface Preference {
        boolean prefersLater(int earlier, int later);
    }

    private final Frame frame;
    private final Argument value;
    private final Preference preference;

    private int[] bestOfSubtrees = {};

    BestValue(Frame frame, Argument value, Preference preference) {
        this.frame = frame;
        this.value = value;
        this.preference = preference;
    }

    @Override
    void addAffected(Partition partition, int row, int position, Spans spans) {
        frame.addAffected(partition, row, position, spans);
    }

    @Override
    boolean isBackward() {
        return frame.isBackward();
    }

    @Override
    Results evaluate(Partition partition, int from, int[] rows) {
        RowTrees trees = partition.trees();
        Search search = new Search(trees);
        int[] found = new int[rows.length];
        int searchedFrom = -1;
        int searchedTo = -1;
        for (int i = 0; i < rows.length; i++) {
            if (frame instanceof ExcludingFrame excluding) {
                search.best = RowTrees.NONE;
                partition.visit(excluding.ranges(partition, rows[i], from + i), RowTrees.MIN_CACHED_ROWS, search);
                found[i] = search.best;
                continue;
            }
            int start = frame.start(partition, rows[i], from + i);
            int end = frame.end(partition, rows[i], from + i);
            if (start != searchedFrom || end < searchedTo) {
                search.best = RowTrees.NONE;
                searchedFrom = start;
                searchedTo = start;
            }
            if (end > searchedTo) {
                trees.visit(partition.root(), searchedTo, end, RowTrees.MIN_CACHED_ROWS, search);
                searchedTo = end;
            }
            found[i] = search.best;
        }
        return new Results(value.gather(found, found.length));
    }

    private final class Search implements RowTrees.Visitor {
        private final RowTrees trees;
        private int best = RowTrees.NONE;

        Search(RowTrees trees) {
            this.trees = trees;
        }

        @Override
        public void row(int row) {
            if (row != RowTrees.NONE
                    && !value.isNull(row)
                    && (best == RowTrees.NONE || preference.prefersLater(best, row))) {
                best = row;
            }
        }

        @Override
        public void subtree(int node) {
            bestOfSubtrees = SlotArrays.grow(bestOfSubtrees, node + 1, UNKNOWN);
            if (bestOfSubtrees[node] == UNKNOWN) {
                Search inner = new Search(trees);
                trees.visitParts(node, RowTrees.MIN_CACHED_ROWS, inner);
                bestOfSubtrees[node] = inner.best;
            }
            row(bestOfSubtrees[node]);
        }
    }

    @Override
    void invalidate(int node) {
        if (node < bestOfSubtrees.length) {
            bestOfSubtrees[node] = UNKNOWN;
        }
    }

    @Override
    long sizeBytes() {
        return (long) Integer.BYTES * bestOfSubtrees.length;
    }
}
