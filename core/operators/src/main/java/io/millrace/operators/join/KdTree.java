package io.millrace.operators.join;

import io.millrace.state.LongPages;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A k-d tree of slots, which finds those whose points are in a box. Each node has the maxima of its points. A subtree that has become
 * lopsided is built again, so a change takes amortized polylogarithmic time.
 */
final class KdTree {
    private static final int LEAF_SLOTS = 24;

    /** By dimension and slot. A slot's coordinates must not change while it is in the tree. */
    private final LongPages[] coordinates;

    private final Node root;

    private static final class Node {
        final long[] maxima;
        final int dimension;
        int size;

        /** Of a leaf. */
        int[] slots = {};

        @Nullable
        Split split;

        Node(int dimensions, int dimension) {
            this.maxima = new long[dimensions];
            this.dimension = dimension;
        }
    }

    /** The first point of the upper child. Slots order the points with equal coordinates. */
    private record Split(long coordinate, int slot, Node lower, Node upper) {}

    /** It reorders the slots. */
    KdTree(LongPages[] coordinates, int[] slots) {
        this.coordinates = coordinates;
        this.root = new Node(coordinates.length, 0);
        build(root, slots, 0, slots.length);
    }

    int size() {
        return root.size;
    }

    /** What each slot takes in a tree, about. */
    static int bytesPerSlot(int dimensions) {
        return 20 + dimensions;
    }

    void add(int slot) {
        change(root, slot, true);
    }

    void remove(int slot) {
        change(root, slot, false);
    }

    private void change(Node node, int slot, boolean adds) {
        Split split = node.split;
        if (split != null) {
            change(
                    compare(slot, node.dimension, split.coordinate, split.slot) < 0 ? split.lower : split.upper,
                    slot,
                    adds);
        } else if (adds) {
            node.slots[node.size] = slot;
        } else {
            int position = 0;
            while (node.slots[position] != slot) {
                position++;
            }
            node.slots[position] = node.slots[node.size - 1];
        }
        node.size += adds ? 1 : -1;
        boolean isUnfit = split == null
                ? node.size == LEAF_SLOTS
                : node.size < LEAF_SLOTS / 2 || Math.min(split.lower.size, split.upper.size) < node.size / 5;
        if (isUnfit) {
            int[] slots = new int[node.size];
            build(node, slots, 0, collect(node, slots, 0));
        } else {
            updateMaxima(node);
        }
    }

    private static int collect(Node node, int[] into, int start) {
        Split split = node.split;
        if (split != null) {
            return collect(split.upper, into, collect(split.lower, into, start));
        }
        System.arraycopy(node.slots, 0, into, start, node.size);
        return start + node.size;
    }

    private void build(Node node, int[] slots, int from, int to) {
        node.size = to - from;
        if (node.size < LEAF_SLOTS) {
            node.split = null;
            node.slots = Arrays.copyOfRange(slots, from, from + LEAF_SLOTS);
        } else {
            int middle = (from + to) >>> 1;
            select(slots, from, to - 1, middle, node.dimension);
            int next = (node.dimension + 1) % coordinates.length;
            Split split = new Split(
                    coordinates[node.dimension].get(slots[middle]),
                    slots[middle],
                    new Node(coordinates.length, next),
                    new Node(coordinates.length, next));
            build(split.lower, slots, from, middle);
            build(split.upper, slots, middle, to);
            node.split = split;
            node.slots = new int[0];
        }
        updateMaxima(node);
    }

    /** Quickselect: partitions the slots around the one that belongs at a position. */
    private void select(int[] slots, int first, int last, int wanted, int dimension) {
        for (int low = first, high = last; low < high; ) {
            // A scattered pivot keeps ordered and V-shaped input from taking quadratic time.
            int pivot = slots[low + Math.floorMod((low + 31 * high) * 0x9E37_79B9, high - low + 1)];
            long coordinate = coordinates[dimension].get(pivot);
            int up = low;
            int down = high;
            while (up <= down) {
                while (compare(slots[up], dimension, coordinate, pivot) < 0) {
                    up++;
                }
                while (compare(slots[down], dimension, coordinate, pivot) > 0) {
                    down--;
                }
                if (up <= down) {
                    int moved = slots[up];
                    slots[up++] = slots[down];
                    slots[down--] = moved;
                }
            }
            low = wanted > down ? up : low;
            high = wanted < up ? down : high;
        }
    }

    private int compare(int slot, int dimension, long otherCoordinate, int otherSlot) {
        int order = Long.compare(coordinates[dimension].get(slot), otherCoordinate);
        return order != 0 ? order : Integer.compare(slot, otherSlot);
    }

    private void updateMaxima(Node node) {
        Split split = node.split;
        for (int dimension = 0; dimension < coordinates.length; dimension++) {
            long maximum = split == null
                    ? Long.MIN_VALUE
                    : Math.max(split.lower.maxima[dimension], split.upper.maxima[dimension]);
            for (int i = 0; split == null && i < node.size; i++) {
                maximum = Math.max(maximum, coordinates[dimension].get(node.slots[i]));
            }
            node.maxima[dimension] = maximum;
        }
    }

    /** Gives the slots in no particular order, and returns how many nodes it has visited. */
    int find(Box box, IntConsumer found) {
        return find(root, box, found);
    }

    private int find(Node node, Box box, IntConsumer found) {
        for (int dimension = 0; dimension < coordinates.length; dimension++) {
            if (node.maxima[dimension] < box.minima()[dimension]) {
                return 1;
            }
        }
        Split split = node.split;
        if (split != null) {
            return 1
                    + find(split.lower, box, found)
                    + (split.coordinate > box.maxima()[node.dimension] ? 0 : find(split.upper, box, found));
        }
        for (int i = 0; i < node.size; i++) {
            if (isIn(node.slots[i], box)) {
                found.accept(node.slots[i]);
            }
        }
        return 1;
    }

    private boolean isIn(int slot, Box box) {
        for (int dimension = 0; dimension < coordinates.length; dimension++) {
            long value = coordinates[dimension].get(slot);
            if (value < box.minima()[dimension] || value > box.maxima()[dimension]) {
                return false;
            }
        }
        return true;
    }
}
