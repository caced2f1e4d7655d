package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.plan.spec.SortField;
import io.millrace.state.RowTable;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * For each partition, a tree of nodes in the sort order of their rows, and then by arrival. A partition in which a search has met many ties also gets a
 * tree in the order of all columns. That one is a cache.
 */
public final class SortedTrees {
    private static final int MAX_READ_TIES = 32;
    private static final int TOO_MANY_TIES = -2;

    private final RowTable rows;
    private final IntUnaryOperator rowOf;
    private final int[] columns;
    private final Forest ranked;
    private final Forest byValues;
    private final BitSet hasTreeByValues = new BitSet();

    /** By node. Only their order within a partition matters, so they are not stored. */
    private long[] arrivals = {};

    private long nextArrival;

    private final class Forest {
        final RowTrees trees = new RowTrees(node -> {});
        final SortOrder order;
        int[] roots = {};

        Forest(SortOrder order) {
            this.order = order;
        }

        IntPredicate isBefore(int node) {
            int slot = rowOf.applyAsInt(node);
            return other -> {
                int comparison = order.compareSlots(rowOf.applyAsInt(other), slot);
                return comparison < 0 || (comparison == 0 && arrivals[other] < arrivals[node]);
            };
        }

        int position(int partition, int node) {
            return trees.countWhile(roots[partition], isBefore(node));
        }

        void add(int partition, int node, IntPredicate isBefore) {
            trees.ensureCapacity(node + 1);
            roots[partition] = trees.insert(roots[partition], node, isBefore);
        }

        /** The position of the first equal row among at most so many ties; -1 if there is none, or {@link #TOO_MANY_TIES}. */
        int find(int partition, Batch batch, int row, int maxTies) {
            int root = roots[partition];
            int first = trees.countWhile(root, other -> order.compare(row, rowOf.applyAsInt(other)) > 0);
            for (int position = first; position < trees.size(root); position++) {
                int slot = rowOf.applyAsInt(trees.rowAt(root, position));
                if (order.compare(row, slot) != 0) {
                    break;
                } else if (rows.rowEquals(slot, batch, columns, row)) {
                    return position;
                } else if (position - first == maxTies) {
                    return TOO_MANY_TIES;
                }
            }
            return -1;
        }

        long sizeBytes() {
            return trees.sizeBytes() + (long) Integer.BYTES * roots.length;
        }
    }

    /** @param rowOf the slot of a node's row, which it needs until it has been removed */
    public SortedTrees(RowTable rows, SortOrder order, IntUnaryOperator rowOf) {
        this.rows = rows;
        this.rowOf = rowOf;
        this.columns = IntStream.range(0, rows.columnCount()).toArray();
        this.ranked = new Forest(order);
        List<SortField> all = IntStream.of(columns)
                .filter(column -> SortOrder.canSort(rows.types().get(column)))
                .mapToObj(column -> new SortField(column, true, false))
                .toList();
        this.byValues = new Forest(new SortOrder(all, rows));
    }

    public void ensurePartitions(int limit) {
        ranked.roots = SlotArrays.grow(ranked.roots, limit, RowTrees.NONE);
    }

    public int size(int partition) {
        return ranked.trees.size(ranked.roots[partition]);
    }

    public int get(int partition, int position) {
        return ranked.trees.rowAt(ranked.roots[partition], position);
    }

    public int[] nodes(int partition, int from, long maxCount) {
        return ranked.trees.rows(
                ranked.roots[partition], from, from + (int) Math.min(maxCount, size(partition) - from));
    }

    public int position(int partition, int node) {
        return ranked.position(partition, node);
    }

    /** Adds a node behind its ties. */
    public void add(int partition, int node) {
        setArrival(node, nextArrival++);
        link(partition, node);
    }

    /** Puts a node in the place of one with the same sort key. */
    public void replace(int partition, int position, int node) {
        long arrival = arrivals[get(partition, position)];
        remove(partition, position);
        setArrival(node, arrival);
        link(partition, node);
    }

    private void setArrival(int node, long arrival) {
        arrivals = SlotArrays.grow(arrivals, node + 1, 0);
        arrivals[node] = arrival;
    }

    private void link(int partition, int node) {
        ranked.add(partition, node, ranked.isBefore(node));
        if (hasTreeByValues.get(partition)) {
            byValues.add(partition, node, byValues.isBefore(node));
        }
    }

    /** Adds the last node so far of a partition that is being loaded. Its row is not read. */
    public void append(int partition, int node) {
        setArrival(node, nextArrival++);
        ranked.add(partition, node, other -> true);
    }

    /** Replaces a partition by nodes that are in order. */
    public void fill(int partition, int[] nodes) {
        for (int node : nodes) {
            setArrival(node, nextArrival++);
            ranked.trees.ensureCapacity(node + 1);
        }
        ranked.roots[partition] = ranked.trees.build(nodes, 0, nodes.length);
        hasTreeByValues.clear(partition);
    }

    public void remove(int partition, int position) {
        if (hasTreeByValues.get(partition)) {
            int byValue = byValues.position(partition, get(partition, position));
            byValues.roots[partition] = byValues.trees.remove(byValues.roots[partition], byValue);
            hasTreeByValues.set(partition, byValues.roots[partition] != RowTrees.NONE);
        }
        ranked.roots[partition] = ranked.trees.remove(ranked.roots[partition], position);
    }

    /** A node with the sort key of a row of the batch that the sort order uses, or {@link RowTrees#NONE}. */
    public int findTie(int partition, int row) {
        return ranked.trees.find(ranked.roots[partition], other -> ranked.order.compare(row, rowOf.applyAsInt(other)));
    }

    /** The position of the first node whose row equals one of that batch; -1 if there is none. */
    public int findEqual(int partition, Batch batch, int row) {
        if (!hasTreeByValues.get(partition)) {
            int position = ranked.find(partition, batch, row, MAX_READ_TIES);
            if (position != TOO_MANY_TIES) {
                return position;
            }
            byValues.roots = SlotArrays.grow(byValues.roots, partition + 1, RowTrees.NONE);
            byValues.roots[partition] = RowTrees.NONE;
            for (int node : nodes(partition, 0, Long.MAX_VALUE)) {
                byValues.add(partition, node, byValues.isBefore(node));
            }
            hasTreeByValues.set(partition);
        }
        byValues.order.use(batch);
        int byValue = byValues.find(partition, batch, row, Integer.MAX_VALUE);
        return byValue < 0 ? -1 : position(partition, byValues.trees.rowAt(byValues.roots[partition], byValue));
    }

    public long sizeBytes() {
        return ranked.sizeBytes() + byValues.sizeBytes() + (long) Long.BYTES * arrivals.length;
    }
}
