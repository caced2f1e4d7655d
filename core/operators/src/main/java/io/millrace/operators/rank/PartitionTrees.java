package io.millrace.operators.rank;

import io.millrace.data.Batch;
import io.millrace.operators.SortOrder;
import io.millrace.operators.SortedTrees;
import io.millrace.state.RowTable;

/** For partitions that keep all their rows, because any may be retracted. */
final class PartitionTrees implements PartitionLists {
    private final SortedTrees trees;

    PartitionTrees(RowTable rows, SortOrder order) {
        this.trees = new SortedTrees(rows, order, slot -> slot);
    }

    @Override
    public void ensureCapacity(int limit) {
        trees.ensurePartitions(limit);
    }

    @Override
    public int size(int partition) {
        return trees.size(partition);
    }

    @Override
    public int get(int partition, int index) {
        return trees.get(partition, index);
    }

    @Override
    public int[] head(int partition, long count) {
        return trees.nodes(partition, 0, count);
    }

    @Override
    public void insert(int partition, int slot, int row) {
        trees.add(partition, slot);
    }

    @Override
    public void set(int partition, int index, int slot) {
        trees.replace(partition, index, slot);
    }

    @Override
    public void remove(int partition, int index) {
        trees.remove(partition, index);
    }

    @Override
    public void fill(int partition, int[] slots) {
        trees.fill(partition, slots);
    }

    @Override
    public long sizeBytes() {
        return trees.sizeBytes();
    }

    /** See {@link SortedTrees#findEqual}. */
    int find(int partition, Batch batch, int row) {
        return trees.findEqual(partition, batch, row);
    }
}
