package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.operators.SlotArrays;
import io.millrace.state.IntPages;
import io.millrace.state.LongPages;
import io.millrace.state.RowTable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of one side of a join that may meet a {@link RangeCondition}. It is a cache over the rows in memory: a key gets a {@link KdTree} when its
 * list has been scanned a few times, and loses it when the list changes much between two searches. So it is not stored, and changes no result.
 */
final class RangeIndex {
    /** Building a tree costs about as much as so many scans. */
    private static final int SCANS_BEFORE_TREE = 4;

    private static final int MIN_ALLOWED_CHANGES = 16;
    private static final int BYTES_PER_KEY = 96;
    /** In place of an arrival. */
    private static final int IGNORED = -1;

    private final RangeCondition condition;
    private final RowTable rows;
    private final RowChains chains;
    private final Function<Batch, long[]> mapper;
    private final Map<Integer, Key> keys = new HashMap<>();

    // By slot, for the rows that are in a tree.
    private final LongPages[] coordinates;
    private final IntPages arrivals = new IntPages(0);

    private long indexedRows;

    /** The points of the batch that this side is processing; null until they are needed. */
    private long @Nullable [] points;

    /** Arrivals and slots of one search. */
    private long[] found = {};

    private int foundCount;

    private static final class Key {
        @Nullable
        KdTree tree;

        int scans;
        int nextArrival;

        /** How many more changes may come before the next search. */
        int allowedChanges;
    }

    RangeIndex(RangeCondition condition, int input, RowTable rows, RowChains chains) {
        this.condition = condition;
        this.rows = rows;
        this.chains = chains;
        this.mapper = condition.newMapper(input);
        this.coordinates = new LongPages[condition.dimensions()];
        Arrays.setAll(coordinates, dimension -> new LongPages(0));
    }

    /** The same for all calls until {@link #endBatch}. */
    long[] pointsOf(Batch batch) {
        if (points == null) {
            points = mapper.apply(batch);
        }
        return points;
    }

    long[] pointsOf(int[] slots) {
        return mapper.apply(new Batch(rows.gather(slots, slots.length), null, slots.length));
    }

    RangeCondition condition() {
        return condition;
    }

    /** A row is in its list only for this batch, and stays out of the tree. */
    void ignore(int slot) {
        arrivals.ensureCapacity(slot + 1);
        arrivals.set(slot, IGNORED);
    }

    void endBatch() {
        points = null;
    }

    /** Whether it follows no key. */
    boolean isEmpty() {
        return keys.isEmpty();
    }

    boolean covers(int key) {
        Key known = keys.isEmpty() ? null : keys.get(key);
        return known != null && known.tree != null;
    }

    /** The list of a key that it does not cover was scanned, and is long enough for a tree. The only key of a join is sure to be searched again. */
    void scanned(int key, int length, boolean isOnlyKey) {
        Key known = keys.computeIfAbsent(key, added -> new Key());
        known.allowedChanges = allowedChanges(length);
        if (++known.scans < SCANS_BEFORE_TREE && !isOnlyKey) {
            return;
        }
        int[] list = chains.list(key);
        for (int from = 0; from < list.length; from += Limits.BATCH_ROWS) {
            int[] slots = Arrays.copyOfRange(list, from, Math.min(list.length, from + Limits.BATCH_ROWS));
            long[] stored = pointsOf(slots);
            for (int row = 0; row < slots.length; row++) {
                setPoint(slots[row], stored, row, known.nextArrival++);
            }
        }
        known.tree = new KdTree(coordinates, list);
        indexedRows += list.length;
    }

    private static int allowedChanges(int length) {
        return MIN_ALLOWED_CHANGES + length / SCANS_BEFORE_TREE;
    }

    private void setPoint(int slot, long[] from, int row, int arrival) {
        for (int dimension = 0; dimension < coordinates.length; dimension++) {
            coordinates[dimension].ensureCapacity(slot + 1);
            coordinates[dimension].set(slot, from[row * coordinates.length + dimension]);
        }
        arrivals.ensureCapacity(slot + 1);
        arrivals.set(slot, arrival);
    }

    /** The rows of a key that it covers whose points are in any of some boxes, the oldest first. */
    int[] find(int key, List<Box> boxes) {
        Key known = Objects.requireNonNull(keys.get(key));
        KdTree tree = Objects.requireNonNull(known.tree);
        known.allowedChanges = allowedChanges(tree.size());
        foundCount = 0;
        for (Box box : boxes) {
            tree.find(box, this::addFound);
        }
        Arrays.sort(found, 0, foundCount);
        int[] slots = new int[foundCount];
        int count = 0;
        for (int i = 0; i < foundCount; i++) {
            if (i == 0 || found[i] != found[i - 1]) {
                slots[count++] = (int) found[i];
            }
        }
        return count == slots.length ? slots : Arrays.copyOf(slots, count);
    }

    private void addFound(int slot) {
        found = SlotArrays.grow(found, foundCount + 1, 0);
        found[foundCount++] = (long) arrivals.get(slot) << Integer.SIZE | slot;
    }

    /** A slot gets a row of the batch: as the newest of its key, or in place of another. */
    void put(int key, int slot, boolean replaces, Batch batch, int row) {
        KdTree tree = treeToChange(key);
        if (tree == null || (replaces && arrivals.get(slot) == IGNORED)) {
            return;
        } else if (replaces) {
            tree.remove(slot);
        } else {
            indexedRows++;
        }
        setPoint(
                slot,
                pointsOf(batch),
                row,
                replaces ? arrivals.get(slot) : Objects.requireNonNull(keys.get(key)).nextArrival++);
        tree.add(slot);
    }

    /** Follows the removal of a slot from its list. */
    void remove(int key, int slot) {
        KdTree tree = treeToChange(key);
        if (chains.newest(key) == JoinSide.NONE) {
            forget(key);
        } else if (tree != null && arrivals.get(slot) != IGNORED) {
            tree.remove(slot);
            indexedRows--;
        }
    }

    /** Null if the key has no tree, or scans have become cheaper than its upkeep. */
    private @Nullable KdTree treeToChange(int key) {
        Key known = keys.isEmpty() ? null : keys.get(key);
        if (known == null) {
            return null;
        } else if (--known.allowedChanges < 0 || known.nextArrival == Integer.MAX_VALUE) {
            forget(key);
            return null;
        }
        return known.tree;
    }

    /** Has to be called if the list of a key changes in any other way. */
    void forget(int key) {
        Key known = keys.isEmpty() ? null : keys.remove(key);
        indexedRows -= known == null || known.tree == null ? 0 : known.tree.size();
    }

    long sizeBytes() {
        return coordinates.length * coordinates[0].sizeBytes()
                + arrivals.sizeBytes()
                + (long) found.length * Long.BYTES
                + indexedRows * KdTree.bytesPerSlot(coordinates.length)
                + (long) keys.size() * BYTES_PER_KEY;
    }
}
