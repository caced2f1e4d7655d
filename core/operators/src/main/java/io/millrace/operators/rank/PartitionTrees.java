package io.millrace.operators.rank;

import io.millrace.data.Batch;
import io.millrace.operators.RowTrees;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.SortOrder;
import io.millrace.plan.spec.SortField;
import io.millrace.state.RowTable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * For partitions that keep all their rows, because any may be retracted. A partition in which a retraction has met many ties also gets a tree in the order
 * of all columns. That one is a cache.
 */
final class PartitionTrees implements PartitionLists {
    private static final int MAX_READ_TIES = 32;
    private static final int TOO_MANY_TIES = -2;

    private final RowTable rows;
    private final int[] columns;
    private final Forest ranked;
    private final Forest byValues;
    private final BitSet hasTreeByValues = new BitSet();

    /** By row. Only their order within a partition matters, so they are not stored. */
    private long[] arrivals = {};

    private long nextArrival;

    /** A tree for each partition, in a sort order and then by arrival. */
    private final class Forest {
        final RowTrees trees = new RowTrees(node -> {});
        final SortOrder order;
        int[] roots = {};

        Forest(SortOrder order) {
            this.order = order;
        }

        IntPredicate isBefore(int slot) {
            return other -> {
                int comparison = order.compareSlots(other, slot);
                return comparison < 0 || (comparison == 0 && arrivals[other] < arrivals[slot]);
            };
        }

        int position(int partition, int slot) {
            return trees.countWhile(roots[partition], isBefore(slot));
        }

        void add(int partition, int slot) {
            trees.ensureCapacity(rows.slotLimit());
            roots[partition] = trees.insert(roots[partition], slot, isBefore(slot));
        }

        /** The position of the first equal row among at most so many ties; -1 if there is none, or {@link #TOO_MANY_TIES}. */
        int find(int partition, Batch batch, int row, int maxTies) {
            int root = roots[partition];
            int first = trees.countWhile(root, other -> order.compare(row, other) > 0);
            for (int position = first; position < trees.size(root); position++) {
                int slot = trees.rowAt(root, position);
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

    PartitionTrees(RowTable rows, SortOrder order) {
        this.rows = rows;
        this.columns = IntStream.range(0, rows.columnCount()).toArray();
        this.ranked = new Forest(order);
        List<SortField> all = IntStream.of(columns)
                .filter(column -> SortOrder.canSort(rows.types().get(column)))
                .mapToObj(column -> new SortField(column, true, false))
                .toList();
        this.byValues = new Forest(new SortOrder(all, rows));
    }

    @Override
    public void ensureCapacity(int limit) {
        ranked.roots = SlotArrays.grow(ranked.roots, limit, RowTrees.NONE);
    }

    @Override
    public int size(int partition) {
        return ranked.trees.size(ranked.roots[partition]);
    }

    @Override
    public int get(int partition, int index) {
        return ranked.trees.rowAt(ranked.roots[partition], index);
    }

    @Override
    public int[] head(int partition, long count) {
        return ranked.trees.rows(ranked.roots[partition], 0, (int) Math.min(count, size(partition)));
    }

    @Override
    public void insert(int partition, int slot, int row) {
        add(partition, slot, nextArrival++);
    }

    @Override
    public void set(int partition, int index, int slot) {
        long arrival = arrivals[get(partition, index)];
        remove(partition, index);
        add(partition, slot, arrival);
    }

    private void add(int partition, int slot, long arrival) {
        arrivals = SlotArrays.grow(arrivals, rows.slotLimit(), 0);
        arrivals[slot] = arrival;
        ranked.add(partition, slot);
        if (hasTreeByValues.get(partition)) {
            byValues.add(partition, slot);
        }
    }

    @Override
    public void remove(int partition, int index) {
        if (hasTreeByValues.get(partition)) {
            int position = byValues.position(partition, get(partition, index));
            byValues.roots[partition] = byValues.trees.remove(byValues.roots[partition], position);
            hasTreeByValues.set(partition, byValues.roots[partition] != RowTrees.NONE);
        }
        ranked.roots[partition] = ranked.trees.remove(ranked.roots[partition], index);
    }

    /** The index of the first row that equals one of the batch that the sort order uses; -1 if there is none. */
    int find(int partition, Batch batch, int row) {
        if (!hasTreeByValues.get(partition)) {
            int index = ranked.find(partition, batch, row, MAX_READ_TIES);
            if (index != TOO_MANY_TIES) {
                return index;
            }
            byValues.roots = SlotArrays.grow(byValues.roots, partition + 1, RowTrees.NONE);
            Arrays.stream(head(partition, Long.MAX_VALUE)).forEach(slot -> byValues.add(partition, slot));
            hasTreeByValues.set(partition);
        }
        byValues.order.use(batch);
        int position = byValues.find(partition, batch, row, Integer.MAX_VALUE);
        return position < 0
                ? -1
                : ranked.position(partition, byValues.trees.rowAt(byValues.roots[partition], position));
    }

    @Override
    public void fill(int partition, int[] slots) {
        arrivals = SlotArrays.grow(arrivals, rows.slotLimit(), 0);
        for (int slot : slots) {
            arrivals[slot] = nextArrival++;
        }
        ranked.trees.ensureCapacity(rows.slotLimit());
        ranked.roots[partition] = ranked.trees.build(slots, 0, slots.length);
    }

    @Override
    public long sizeBytes() {
        return ranked.sizeBytes() + byValues.sizeBytes() + (long) Long.BYTES * arrivals.length;
    }
}
