package io.millrace.operators.frame;

import io.millrace.data.Batch;
import io.millrace.operators.RowTrees;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.SortOrder;
import io.millrace.state.RowTable;

/**
 * The rows of all partitions in their order. Rows that no column with an order tells apart are in the order of their arrival, which
 * makes the order total: a row that was removed still has a position.
 */
final class SortedRows {
    private final RowTable rows;
    private final int inputColumns;
    private final SortOrder order;
    private final RowTrees trees;

    /** By partition. */
    private int[] roots = {};

    /** By row. Only their order within a partition matters, so they are not stored. */
    private long[] arrivals = {};

    private long nextArrival;

    SortedRows(RowTable rows, WindowCalls calls, RowTrees trees) {
        this.rows = rows;
        this.inputColumns = calls.inputColumns();
        this.order = new SortOrder(calls.rowOrder(), rows);
        this.trees = trees;
    }

    void ensurePartitions(int limit) {
        roots = SlotArrays.grow(roots, limit, RowTrees.NONE);
    }

    int root(int partition) {
        return roots[partition];
    }

    int size(int partition) {
        return trees.size(roots[partition]);
    }

    int[] rowsOf(int partition) {
        return trees.rows(roots[partition], 0, size(partition));
    }

    /** The batch that rows are added and removed from. */
    void use(Batch batch) {
        order.use(batch);
    }

    /** Returns the slot of the copy. Its result columns are not set. */
    int add(int partition, Batch batch, int row) {
        int slot = rows.allocate();
        for (int column = 0; column < inputColumns; column++) {
            rows.column(column).set(slot, batch.column(column), row);
        }
        ensureRows();
        arrivals[slot] = nextArrival++;
        roots[partition] = trees.insert(roots[partition], slot, other -> order.compare(row, other) >= 0);
        return slot;
    }

    private void ensureRows() {
        trees.ensureCapacity(rows.slotLimit());
        arrivals = SlotArrays.grow(arrivals, rows.slotLimit(), 0);
    }

    /** Takes an equal row out of its partition, and returns its slot, which stays in use; {@link RowTrees#NONE} if there is none. */
    int remove(int partition, Batch batch, int row) {
        int root = roots[partition];
        for (int position = trees.countWhile(root, other -> order.compare(row, other) >= 0) - 1;
                position >= 0;
                position--) {
            int slot = trees.rowAt(root, position);
            if (order.compare(row, slot) != 0) {
                break;
            } else if (isEqual(slot, batch, row)) {
                roots[partition] = trees.remove(root, position);
                return slot;
            }
        }
        return RowTrees.NONE;
    }

    private boolean isEqual(int slot, Batch batch, int row) {
        for (int column = 0; column < inputColumns; column++) {
            if (!rows.column(column).valueEquals(slot, batch.column(column), row)) {
                return false;
            }
        }
        return true;
    }

    /** Where a row is in its partition, or would be if it had not been removed. */
    int position(int partition, int row) {
        return trees.countWhile(roots[partition], other -> {
            int comparison = order.compareSlots(other, row);
            return comparison < 0 || (comparison == 0 && arrivals[other] < arrivals[row]);
        });
    }

    /** Frees all rows of a partition. */
    void clear(int partition) {
        for (int row : rowsOf(partition)) {
            trees.detach(row);
            rows.free(row);
        }
        roots[partition] = RowTrees.NONE;
    }

    /** Gives an empty partition the stored rows {@code slots[from..to)}, which are in order. */
    void fill(int partition, int[] slots, int from, int to) {
        ensureRows();
        for (int i = from; i < to; i++) {
            arrivals[slots[i]] = nextArrival++;
        }
        roots[partition] = trees.build(slots, from, to);
    }

    long sizeBytes() {
        return rows.sizeBytes()
                + trees.sizeBytes()
                + (long) Integer.BYTES * roots.length
                + (long) Long.BYTES * arrivals.length;
    }
}
