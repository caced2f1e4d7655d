package io.millrace.operators.frame;

import io.millrace.operators.RowTrees;
import io.millrace.operators.SortOrder;
import java.util.function.IntPredicate;

/**
 * The rows of one partition in their order, after the changes of an epoch.
 *
 * @param changes how many rows the epoch has added or removed
 * @param isResized whether the number of rows differs from that before the epoch
 */
record Partition(RowTrees trees, int root, int changes, boolean isResized) {
    int size() {
        return trees.size(root);
    }

    int rowAt(int position) {
        return trees.rowAt(root, position);
    }

    int[] rows(int from, int to) {
        return trees.rows(root, from, to);
    }

    int countWhile(IntPredicate condition) {
        return trees.countWhile(root, condition);
    }

    int firstPeer(SortOrder order, int row) {
        return countWhile(other -> order.compareSlots(other, row) < 0);
    }

    int afterPeers(SortOrder order, int row) {
        return countWhile(other -> order.compareSlots(other, row) <= 0);
    }

    /** @param ranges the start and the end of each */
    void visit(int[] ranges, int minRows, RowTrees.Visitor visitor) {
        for (int i = 0; i < ranges.length; i += 2) {
            trees.visit(root, ranges[i], ranges[i + 1], minRows, visitor);
        }
    }

    /** The nearest position from 0 to {@link #size}. */
    int clamp(long position) {
        return (int) Math.max(0, Math.min(size(), position));
    }
}
