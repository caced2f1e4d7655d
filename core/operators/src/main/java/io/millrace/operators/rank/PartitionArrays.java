package io.millrace.operators.rank;

import io.millrace.operators.SlotArrays;
import io.millrace.operators.SortOrder;
import io.millrace.state.RowTable;
import java.util.Arrays;

/** For partitions that keep only their first rows. */
final class PartitionArrays implements PartitionLists {
    private static final int[] NO_ROWS = {};

    private final RowTable rows;
    private final SortOrder order;
    private int[][] lists = {};
    private int[] sizes = {};

    PartitionArrays(RowTable rows, SortOrder order) {
        this.rows = rows;
        this.order = order;
    }

    @Override
    public void ensureCapacity(int limit) {
        if (limit > lists.length) {
            lists = SlotArrays.grow(lists, limit, NO_ROWS);
            sizes = Arrays.copyOf(sizes, lists.length);
        }
    }

    @Override
    public int size(int partition) {
        return sizes[partition];
    }

    @Override
    public int get(int partition, int index) {
        return lists[partition][index];
    }

    @Override
    public int[] head(int partition, long count) {
        return Arrays.copyOf(lists[partition], (int) Math.min(count, sizes[partition]));
    }

    @Override
    public void insert(int partition, int slot, int row) {
        int[] list = lists[partition];
        int low = 0;
        int high = sizes[partition];
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (order.compare(row, list[middle]) < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        lists[partition] = SlotArrays.insert(list, sizes[partition]++, low, slot);
    }

    @Override
    public void set(int partition, int index, int slot) {
        lists[partition][index] = slot;
    }

    @Override
    public void remove(int partition, int index) {
        int[] list = lists[partition];
        int size = --sizes[partition];
        System.arraycopy(list, index + 1, list, index, size - index);
        if (size == 0) {
            lists[partition] = NO_ROWS;
        } else if (size < list.length / 4) {
            lists[partition] = Arrays.copyOf(list, list.length / 2);
        }
    }

    @Override
    public void fill(int partition, int[] slots) {
        lists[partition] = slots.length == 0 ? NO_ROWS : slots;
        sizes[partition] = slots.length;
    }

    @Override
    public long sizeBytes() {
        return SlotArrays.listBytes(lists, rows.size());
    }
}
