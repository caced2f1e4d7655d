package io.millrace.operators.over;

import io.millrace.data.Batch;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.SortOrder;
import io.millrace.operators.SortedTrees;
import io.millrace.spill.RecordWriter;
import io.millrace.state.Members;
import io.millrace.state.RowTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The rows of partitions in the order of the sort key, and what an epoch changes among them. Rows that share their results
 * are a group: all of one sort key in a RANGE frame, each row alone in a ROWS frame, where equal keys are in the order they
 * came.
 *
 * <p>A partition is a tree of groups, a group a linked list of rows. A group is dirty when it, or a group right before it,
 * has changed in the epoch.
 */
final class SortedFrames {
    static final int NONE = -1;

    // When searches within a group are worth a PeerIndex.
    private static final int LONG_SEARCH_ROWS = 64;
    private static final int LONG_SEARCHES_PER_INDEX = 8;

    private final RowTable rows;
    private final SortOrder order;
    private final boolean isRows;
    private final int[] allColumns;

    /** By row: the next one of its group, or {@link #NONE}. */
    private int[] nexts = {};

    // By group.
    private int[] firstRows = {};
    private int[] lastRows = {};
    private final SortedTrees trees;
    private int[] freeGroups = {};
    private int freeGroupCount;
    private int groupLimit;

    // What the present epoch did: empty between epochs.
    private final Map<Integer, PeerIndex> peerIndexes = new TreeMap<>();
    private int longSearches;

    /** By partition: the head of a list of its dirty groups, which may also have emptied ones. */
    private int[] firstDirty = {};

    private int[] nextDirty = {};
    private boolean[] isDirty = {};
    private boolean[] isNewGroup = {};
    /** By row: its kind plus one if it has come in this epoch, else zero. */
    private byte[] births = {};

    SortedFrames(OverPlan plan) {
        this.rows = new RowTable(plan.rowTypes());
        this.order = new SortOrder(plan.order(), rows);
        this.isRows = plan.isRows();
        this.trees = new SortedTrees(rows, order, group -> firstRows[group]);
        this.allColumns = IntStream.range(0, plan.rowTypes().size()).toArray();
    }

    RowTable rows() {
        return rows;
    }

    /** All groups ever given out are below. */
    int groupLimit() {
        return groupLimit;
    }

    /** Makes partitions below {@code limit} usable. */
    void ensureCapacity(int limit) {
        trees.ensurePartitions(limit);
        firstDirty = SlotArrays.grow(firstDirty, limit, NONE);
    }

    /** The rows that are added and removed from now on. */
    void use(Batch batch) {
        order.use(batch);
    }

    int size(int partition) {
        return trees.size(partition);
    }

    int group(int partition, int index) {
        return trees.get(partition, index);
    }

    int[] groups(int partition) {
        return groups(partition, 0, Integer.MAX_VALUE);
    }

    int[] groups(int partition, int from, int maxCount) {
        return trees.nodes(partition, from, maxCount);
    }

    int firstRow(int group) {
        return firstRows[group];
    }

    int next(int row) {
        return nexts[row];
    }

    /** The indexes of the dirty groups, ascending. They are no longer dirty afterwards. */
    int[] takeDirty(int partition) {
        int count = 0;
        for (int group = firstDirty[partition]; group != NONE; group = nextDirty[group]) {
            count += firstRows[group] == NONE ? 0 : 1;
        }
        int[] indexes = new int[count];
        boolean isAll = count == size(partition);
        for (int group = firstDirty[partition]; group != NONE; group = nextDirty[group]) {
            isDirty[group] = false;
            if (firstRows[group] != NONE) {
                count--;
                indexes[count] = isAll ? count : trees.position(partition, group);
            }
        }
        firstDirty[partition] = NONE;
        Arrays.sort(indexes);
        return indexes;
    }

    boolean isNewGroup(int group) {
        return isNewGroup[group];
    }

    boolean isNewRow(int row) {
        return births[row] != 0;
    }

    /** The kind with which a row of this epoch came. */
    byte birthKind(int row) {
        return (byte) (births[row] - 1);
    }

    /** Adds a copy of a row behind those that it does not come before. */
    void add(int partition, Batch batch, int row) {
        int slot = rows.allocate();
        rows.set(slot, batch, row);
        if (slot >= nexts.length) {
            nexts = SlotArrays.grow(nexts, slot + 1, NONE);
            births = Arrays.copyOf(births, nexts.length);
        }
        births[slot] = (byte) (batch.rowKind(row) + 1);
        nexts[slot] = NONE;
        int group = isRows ? NONE : trees.findTie(partition, row);
        if (group == NONE) {
            group = newGroup();
            firstRows[group] = slot;
            isNewGroup[group] = true;
            trees.add(partition, group);
        } else {
            nexts[lastRows[group]] = slot;
        }
        lastRows[group] = slot;
        markDirty(partition, group);
    }

    private int newGroup() {
        int group = freeGroupCount > 0 ? freeGroups[--freeGroupCount] : groupLimit++;
        ensureGroupCapacity();
        return group;
    }

    private void ensureGroupCapacity() {
        firstRows = SlotArrays.grow(firstRows, groupLimit, NONE);
        lastRows = SlotArrays.grow(lastRows, groupLimit, NONE);
        if (isDirty.length < firstRows.length) {
            isDirty = Arrays.copyOf(isDirty, firstRows.length);
            isNewGroup = Arrays.copyOf(isNewGroup, firstRows.length);
            nextDirty = Arrays.copyOf(nextDirty, firstRows.length);
        }
    }

    private void markDirty(int partition, int group) {
        if (!isDirty[group]) {
            isDirty[group] = true;
            nextDirty[group] = firstDirty[partition];
            firstDirty[partition] = group;
        }
    }

    /** Takes out the first row that equals a row of a batch; tells which by {@code removed}, or gives it no row. */
    void remove(int partition, Batch batch, int row, Removed removed) {
        removed.row = NONE;
        if (isRows) {
            int index = trees.findEqual(partition, batch, row);
            if (index >= 0) {
                int group = group(partition, index);
                unlink(partition, group, NONE, firstRows[group], removed);
            }
        } else {
            int group = trees.findTie(partition, row);
            if (group != NONE) {
                removePeer(partition, group, batch, row, removed);
            }
        }
    }

    private void removePeer(int partition, int group, Batch batch, int row, Removed removed) {
        PeerIndex peers = peerIndexes.isEmpty() ? null : peerIndexes.get(group);
        int slot = peers == null ? NONE : peers.take(batch, row);
        int previous = peers == null || slot == NONE ? NONE : peers.previous();
        int passed = 0;
        if (slot == NONE) {
            for (slot = firstRows[group];
                    slot != NONE && !rows.rowEquals(slot, batch, allColumns, row);
                    slot = nexts[slot]) {
                previous = slot;
                passed++;
            }
        }
        if (slot != NONE) {
            unlink(partition, group, previous, slot, removed);
            if (passed > LONG_SEARCH_ROWS && ++longSearches % LONG_SEARCHES_PER_INDEX == 0) {
                peerIndexes.put(
                        group,
                        new PeerIndex(
                                rows,
                                IntStream.iterate(firstRows[group], each -> each != NONE, this::next)
                                        .toArray()));
            }
        }
    }

    /** All rows of the epoch have been added and removed. */
    void dropIndexes() {
        peerIndexes.clear();
        longSearches = 0;
    }

    /** A row that was taken out, the group it was in, and whether this has no rows now. */
    static final class Removed {
        int row;
        int group;
        boolean isGroupEmpty;
    }

    private void unlink(int partition, int group, int previous, int slot, Removed removed) {
        removed.row = slot;
        removed.group = group;
        removed.isGroupEmpty = previous == NONE && nexts[slot] == NONE;
        if (removed.isGroupEmpty) {
            int index = trees.position(partition, group);
            trees.remove(partition, index);
            if (index < size(partition)) {
                markDirty(partition, group(partition, index));
            }
        } else {
            markDirty(partition, group);
        }
        if (previous != NONE) {
            nexts[previous] = nexts[slot];
        } else {
            firstRows[group] = nexts[slot];
        }
        if (lastRows[group] == slot) {
            lastRows[group] = previous;
        }
    }

    void freeRow(int row) {
        births[row] = 0;
        rows.free(row);
    }

    void freeGroup(int group) {
        isNewGroup[group] = false;
        freeGroups = SlotArrays.grow(freeGroups, freeGroupCount + 1, 0);
        freeGroups[freeGroupCount++] = group;
    }

    /** Forgets the rows and groups of a partition that has no changes. */
    void clear(int partition) {
        for (int group : groups(partition)) {
            for (int row = firstRows[group]; row != NONE; row = nexts[row]) {
                rows.free(row);
            }
            freeGroup(group);
        }
        trees.fill(partition, new int[0]);
    }

    /** The rows of a group are not new any more. */
    void settle(int group) {
        isNewGroup[group] = false;
        for (int row = firstRows[group]; row != NONE; row = nexts[row]) {
            births[row] = 0;
        }
    }

    /** Writes the groups of partitions with their rows, and returns the groups for what else they have. */
    Members.Out write(int[] partitions, int count, RecordWriter[] records) {
        Members.Out groups = new Members.Out();
        for (int i = 0; i < count; i++) {
            groups.addList(groups(partitions[i]), 0, size(partitions[i]), records[i]);
        }
        Members.Out members = new Members.Out();
        for (int i = 0; i < groups.count(); i++) {
            int before = members.count();
            for (int row = firstRows[groups.slots()[i]]; row != NONE; row = nexts[row]) {
                members.add(row, groups.records()[i]);
            }
            groups.records()[i].writeCount(members.count() - before);
        }
        rows.write(members.slots(), members.count(), members.records());
        return groups;
    }

    /** Adds the groups that {@link #write} wrote, and returns their numbers. */
    int[] read(Members.In groups) {
        int[] added = new int[groups.count()];
        for (int i = 0; i < added.length; i++) {
            int partition = groups.owners()[i];
            added[i] = newGroup();
            firstRows[added[i]] = NONE;
            trees.append(partition, added[i]);
        }
        Members.In members = Members.In.ofLists(added, added.length, groups.records());
        int[] read = rows.read(members.records(), members.count());
        nexts = SlotArrays.grow(nexts, rows.slotLimit(), NONE);
        births = births.length < nexts.length ? Arrays.copyOf(births, nexts.length) : births;
        for (int i = read.length - 1; i >= 0; i--) {
            int group = members.owners()[i];
            lastRows[group] = firstRows[group] == NONE ? read[i] : lastRows[group];
            nexts[read[i]] = firstRows[group];
            firstRows[group] = read[i];
        }
        return added;
    }

    long sizeBytes() {
        long bytes = rows.sizeBytes() + (long) nexts.length * Integer.BYTES;
        bytes += (long) firstRows.length * (3 * Integer.BYTES + 2);
        return bytes + trees.sizeBytes() + (long) Integer.BYTES * firstDirty.length;
    }

    /** Bytes: rows with their links; groups: limit, ends of each, those free; partitions: number of groups and which. */
    void snapshot(int partitions, DataOutput out) throws IOException {
        rows.snapshot(out);
        SlotArrays.write(nexts, rows.slotLimit(), out);
        out.writeInt(groupLimit);
        SlotArrays.write(firstRows, groupLimit, out);
        SlotArrays.write(lastRows, groupLimit, out);
        out.writeInt(freeGroupCount);
        SlotArrays.write(freeGroups, freeGroupCount, out);
        for (int partition = 0; partition < partitions; partition++) {
            out.writeInt(size(partition));
            SlotArrays.write(groups(partition), size(partition), out);
        }
    }

    void restore(int partitions, DataInput in) throws IOException {
        rows.restore(in);
        nexts = SlotArrays.read(rows.slotLimit(), NONE, in);
        births = new byte[nexts.length];
        groupLimit = in.readInt();
        firstRows = SlotArrays.read(groupLimit, NONE, in);
        lastRows = SlotArrays.read(groupLimit, NONE, in);
        ensureGroupCapacity();
        freeGroupCount = in.readInt();
        freeGroups = SlotArrays.read(freeGroupCount, 0, in);
        ensureCapacity(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            int[] list = new int[in.readInt()];
            for (int i = 0; i < list.length; i++) {
                list[i] = in.readInt();
            }
            trees.fill(partition, list);
        }
    }
}
