package io.millrace.operators;

import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * Sequences of rows as weight-balanced trees, in which a row is found by its position in logarithmic time. A node is the slot of its row,
 * and a tree is known by its root.
 */
public final class RowTrees {
    public static final int NONE = -1;

    /** Nothing may be cached about a subtree with fewer rows. */
    public static final int MIN_CACHED_ROWS = 16;

    /** The only integer parameters that keep such a tree balanced (Hirai and Yamamoto, 2011). */
    private static final int DELTA = 3;

    private static final int GAMMA = 2;

    private final IntConsumer invalidate;

    private int[] lefts = {};
    private int[] rights = {};
    private int[] sizes = {};

    /** Receives a range of rows in their order, in as few pieces as possible. */
    public interface Visitor {
        void row(int row);

        void subtree(int node);
    }

    /** @param invalidate is told each node with {@link #MIN_CACHED_ROWS} whose subtree changes */
    public RowTrees(IntConsumer invalidate) {
        this.invalidate = invalidate;
    }

    public void ensureCapacity(int slots) {
        lefts = SlotArrays.grow(lefts, slots, NONE);
        rights = SlotArrays.grow(rights, slots, NONE);
        sizes = SlotArrays.grow(sizes, slots, 0);
    }

    public int size(int node) {
        return node == NONE ? 0 : sizes[node];
    }

    public int rowAt(int root, int position) {
        int node = root;
        for (int left = position; left != size(lefts[node]); ) {
            if (left < size(lefts[node])) {
                node = lefts[node];
            } else {
                left -= size(lefts[node]) + 1;
                node = rights[node];
            }
        }
        return node;
    }

    /** How many rows meet a condition that holds for the first rows only. */
    public int countWhile(int root, IntPredicate condition) {
        int count = 0;
        for (int node = root; node != NONE; ) {
            if (condition.test(node)) {
                count += size(lefts[node]) + 1;
                node = rights[node];
            } else {
                node = lefts[node];
            }
        }
        return count;
    }

    /**
     * A row for which a comparison gives zero, or {@link #NONE}.
     *
     * @param comparison of the wanted row with a given one
     */
    public int find(int root, IntUnaryOperator comparison) {
        int node = root;
        while (node != NONE) {
            int order = comparison.applyAsInt(node);
            if (order == 0) {
                break;
            }
            node = order < 0 ? lefts[node] : rights[node];
        }
        return node;
    }

    /** The rows at the positions {@code [from, to)}. */
    public int[] rows(int root, int from, int to) {
        int[] rows = new int[to - from];
        collect(root, -from, rows);
        return rows;
    }

    /** @param start the index in {@code rows} of the subtree's first row; may be outside */
    private void collect(int node, int start, int[] rows) {
        if (node == NONE || start >= rows.length || start + sizes[node] <= 0) {
            return;
        }
        int index = start + size(lefts[node]);
        collect(lefts[node], start, rows);
        if (index >= 0 && index < rows.length) {
            rows[index] = node;
        }
        collect(rights[node], index + 1, rows);
    }

    /** Visits the positions {@code [from, to)} of a subtree; whole subtrees of {@code minRows} or more are not entered. */
    public void visit(int node, int from, int to, int minRows, Visitor visitor) {
        if (node == NONE || to <= 0 || from >= sizes[node]) {
            return;
        }
        if (from <= 0 && to >= sizes[node] && sizes[node] >= minRows) {
            visitor.subtree(node);
        } else {
            visitParts(node, from, to, minRows, visitor);
        }
    }

    /** Visits a whole subtree, but not in one piece. */
    public void visitParts(int node, int minRows, Visitor visitor) {
        visitParts(node, 0, sizes[node], minRows, visitor);
    }

    private void visitParts(int node, int from, int to, int minRows, Visitor visitor) {
        int position = size(lefts[node]);
        visit(lefts[node], from, to, minRows, visitor);
        if (from <= position && position < to) {
            visitor.row(node);
        }
        visit(rights[node], from - position - 1, to - position - 1, minRows, visitor);
    }

    /** Returns the root of a new tree of {@code rows[from..to)}. */
    public int build(int[] rows, int from, int to) {
        if (from == to) {
            return NONE;
        }
        int middle = (from + to) >>> 1;
        return link(rows[middle], build(rows, from, middle), build(rows, middle + 1, to));
    }

    /** Inserts a row after those that meet a condition, as in {@link #countWhile}. Returns the new root. */
    public int insert(int node, int row, IntPredicate isBefore) {
        if (node == NONE) {
            return link(row, NONE, NONE);
        }
        return isBefore.test(node)
                ? balance(node, lefts[node], insert(rights[node], row, isBefore))
                : balance(node, insert(lefts[node], row, isBefore), rights[node]);
    }

    /** Returns the new root. */
    public int remove(int node, int position) {
        int left = lefts[node];
        int right = rights[node];
        if (position < size(left)) {
            return balance(node, remove(left, position), right);
        } else if (position > size(left)) {
            return balance(node, left, remove(right, position - size(left) - 1));
        }
        detach(node);
        if (left == NONE || right == NONE) {
            return left == NONE ? right : left;
        }
        int next = rowAt(right, 0);
        return balance(next, left, remove(right, 0));
    }

    /** Makes a node a tree of its own. Its parent must no longer be used as it is. */
    public void detach(int node) {
        link(node, NONE, NONE);
    }

    private int balance(int node, int left, int right) {
        if (weight(right) > DELTA * weight(left)) {
            int inner = lefts[right];
            int outer = rights[right];
            if (weight(inner) < GAMMA * weight(outer)) {
                return link(right, link(node, left, inner), outer);
            }
            return link(inner, link(node, left, lefts[inner]), link(right, rights[inner], outer));
        } else if (weight(left) > DELTA * weight(right)) {
            int inner = rights[left];
            int outer = lefts[left];
            if (weight(inner) < GAMMA * weight(outer)) {
                return link(left, outer, link(node, inner, right));
            }
            return link(inner, link(left, outer, lefts[inner]), link(node, rights[inner], right));
        }
        return link(node, left, right);
    }

    private long weight(int node) {
        return size(node) + 1L;
    }

    private int link(int node, int left, int right) {
        if (sizes[node] >= MIN_CACHED_ROWS) {
            invalidate.accept(node);
        }
        lefts[node] = left;
        rights[node] = right;
        sizes[node] = size(left) + size(right) + 1;
        return node;
    }

    public long sizeBytes() {
        return 3L * Integer.BYTES * sizes.length;
    }
}
