package io.millrace.operators.rank;

import io.millrace.data.Batch;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.SortOrder;
import io.millrace.plan.spec.SortField;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.IntPages;
import io.millrace.state.Members;
import io.millrace.state.RowTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * Rows by partition, each partition a list of slots in the order of the sort keys; rows that no key tells apart in the order
 * they came. A row taken out stays in its slot until {@link #freeRemoved}, so that what an epoch changes can be emitted at its
 * end.
 */
final class SortedPartitions {

    private static final int NONE = -1;

    private final RowTable rows;
    private final SortOrder order;
    private final PartitionLists lists;

    /** Whether nobody reads more than sort keys before {@link #copyRows}, so that other columns are copied only then. */
    private final boolean copiesLater;
    // Rows of the batch whose other columns are still to be copied, and their slots; NONE where the row is out again.
    private int[] newRows = {};
    private int[] newSlots = {};
    private int newCount;
    /** By slot: where it stands in {@link #newSlots}, if it does. */
    private final IntPages newIndexes = new IntPages(0);

    private int[] removed = new int[16];
    private int removedCount;

    /**
     * @param copiesLater whether {@link #copyRows} is called when a batch is done; until then only the sort keys of its rows
     *     can be read, and rows that do not stay are never copied
     */
    SortedPartitions(List<LogicalType> types, List<SortField> orderBy, boolean copiesLater) {
        this(types, orderBy, copiesLater, PartitionArrays::new);
    }

    private SortedPartitions(
            List<LogicalType> types,
            List<SortField> orderBy,
            boolean copiesLater,
            BiFunction<RowTable, SortOrder, PartitionLists> lists) {
        this.copiesLater = copiesLater;
        this.rows = new RowTable(types);
        this.order = new SortOrder(orderBy, rows);
        this.lists = lists.apply(rows, order);
    }

    /** For partitions of any size, in which rows can be {@linkplain #find found}. */
    static SortedPartitions ofAllRows(List<LogicalType> types, List<SortField> orderBy) {
        return new SortedPartitions(types, orderBy, false, PartitionTrees::new);
    }

    RowTable rows() {
        return rows;
    }

    /** Makes partitions below {@code limit} usable. */
    void ensureCapacity(int limit) {
        lists.ensureCapacity(limit);
    }

    /** The rows that are compared and inserted from now on. */
    void use(Batch batch) {
        order.use(batch);
    }

    int size(int partition) {
        return lists.size(partition);
    }

    /** The row at an index of the partition's order. */
    int get(int partition, int index) {
        return lists.get(partition, index);
    }

    /** The first {@code count} rows, or all if there are fewer. */
    int[] head(int partition, long count) {
        return lists.head(partition, count);
    }

    int compare(int row, int slot) {
        return order.compare(row, slot);
    }

    /** Whether a row comes before the last one of a partition that has rows. */
    boolean isBeforeLast(int partition, int row) {
        return order.compare(row, get(partition, size(partition) - 1)) < 0;
    }

    /** Puts a copy of a row behind those that it does not come before; returns its slot. */
    int insert(int partition, Batch batch, int row) {
        int slot = newRow(batch, row);
        lists.insert(partition, slot, row);
        return slot;
    }

    /** Puts a copy of a row in the place of another; returns its slot. */
    int replace(int partition, int index, Batch batch, int row) {
        int slot = newRow(batch, row);
        remember(get(partition, index));
        lists.set(partition, index, slot);
        return slot;
    }

    private int newRow(Batch batch, int row) {
        int slot = rows.allocate();
        if (copiesLater) {
            order.copyKeys(row, slot);
            copyLater(slot, row);
        } else {
            rows.set(slot, batch, row);
        }
        return slot;
    }

    private void copyLater(int slot, int row) {
        newIndexes.ensureCapacity(slot + 1);
        newRows = SlotArrays.grow(newRows, newCount + 1, 0);
        newSlots = SlotArrays.grow(newSlots, newCount + 1, 0);
        newIndexes.set(slot, newCount);
        newRows[newCount] = row;
        newSlots[newCount++] = slot;
    }

    /** Whether a row came with this batch and has not been copied; it is not copied any more then. */
    private boolean isForgotten(int slot) {
        int index = copiesLater && slot < newIndexes.capacity() ? newIndexes.get(slot) : newCount;
        if (index >= newCount || newSlots[index] != slot) {
            return false;
        }
        newSlots[index] = NONE;
        return true;
    }

    /** Copies the rows of the batch that are still there, column by column. */
    void copyRows(Batch batch) {
        int count = 0;
        for (int i = 0; i < newCount; i++) {
            if (newSlots[i] != NONE) {
                newSlots[count] = newSlots[i];
                newRows[count++] = newRows[i];
            }
        }
        rows.set(newSlots, batch, newRows, count);
        newCount = 0;
    }

    /** Takes a row out. */
    void remove(int partition, int index) {
        remember(get(partition, index));
        lists.remove(partition, index);
    }

    /** Nobody has seen a row that comes and goes with the same batch: its slot is free at once. */
    private void remember(int slot) {
        if (isForgotten(slot)) {
            rows.free(slot);
            return;
        }
        if (removedCount == removed.length) {
            removed = Arrays.copyOf(removed, removedCount * 2);
        }
        removed[removedCount++] = slot;
    }

    /** Index of the first row that equals a row of a batch in all columns; -1 if there is none. Only for those {@link #ofAllRows}. */
    int find(int partition, Batch batch, int row) {
        return ((PartitionTrees) lists).find(partition, batch, row);
    }

    /** Gives back the slots of all rows taken out so far. */
    void freeRemoved() {
        for (int i = 0; i < removedCount; i++) {
            rows.free(removed[i]);
        }
        removedCount = 0;
    }

    /** A record has the rows of its partition, in order. */
    void write(int[] partitions, int count, RecordWriter[] records) {
        Members.Out members = new Members.Out();
        for (int i = 0; i < count; i++) {
            members.addList(head(partitions[i], Long.MAX_VALUE), 0, size(partitions[i]), records[i]);
        }
        rows.write(members.slots(), members.count(), members.records());
    }

    /** Returns the slots of all rows that were read. */
    int[] read(int[] partitions, int count, RecordReader[] records) {
        Members.In members = new Members.In();
        int[] sizes = new int[count];
        for (int i = 0; i < count; i++) {
            sizes[i] = records[i].readSize();
            members.add(partitions[i], records[i], sizes[i]);
        }
        int[] read = rows.read(members.records(), members.count());
        for (int i = 0, from = 0; i < count; from += sizes[i++]) {
            lists.fill(partitions[i], Arrays.copyOfRange(read, from, from + sizes[i]));
        }
        return read;
    }

    long sizeBytes() {
        return rows.sizeBytes() + newIndexes.sizeBytes() + lists.sizeBytes();
    }

    /** Bytes: rows, then for each partition below {@code limit} the number of its rows and their slots in order. */
    void snapshot(int limit, DataOutput out) throws IOException {
        rows.snapshot(out);
        for (int partition = 0; partition < limit; partition++) {
            out.writeInt(size(partition));
            for (int slot : head(partition, Long.MAX_VALUE)) {
                out.writeInt(slot);
            }
        }
    }

    void restore(int limit, DataInput in) throws IOException {
        rows.restore(in);
        ensureCapacity(limit);
        for (int partition = 0; partition < limit; partition++) {
            int[] list = new int[in.readInt()];
            for (int i = 0; i < list.length; i++) {
                list[i] = in.readInt();
            }
            lists.fill(partition, list);
        }
    }
}
