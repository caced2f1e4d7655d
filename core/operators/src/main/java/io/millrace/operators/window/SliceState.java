package io.millrace.operators.window;

import io.millrace.operators.SlotArrays;
import io.millrace.operators.sort.SlotSort;
import io.millrace.state.ColdState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The keys of one slice and the cell of each, in which its accumulators lie: a small hash map from the slot of a key to a
 * cell that remembers the order in which keys came. Entry {@code i} is the key {@code keySlots[i]}; {@code table[bucket]}
 * is an entry plus one, or zero.
 */
final class SliceState {
    private static final int INITIAL_BUCKETS = 32;
    private static final int HASH_MULTIPLIER = 0x9E37_79B9;

    private static final long UNNUMBERED = Long.MAX_VALUE;

    /** End of the slice. */
    final long end;

    /** The next window that the slice is to be part of. */
    long nextWindowEnd;

    private int[] table = new int[INITIAL_BUCKETS];
    private int[] keySlots = new int[INITIAL_BUCKETS / 2];
    private int[] cells = new int[INITIAL_BUCKETS / 2];
    private int size;

    /**
     * By entry, once keys have spilled: a number that ascends in the order in which keys came, or {@link #UNNUMBERED} for a key that came
     * after all that have one. Keys that come back from disk are out of order until {@link #sort}.
     */
    private long[] arrivals = {};

    private boolean isSorted = true;

    SliceState(long end, long nextWindowEnd) {
        this.end = end;
        this.nextWindowEnd = nextWindowEnd;
    }

    int size() {
        return size;
    }

    /** Keys in the order in which they came; the first {@link #size} count. */
    int[] keySlots() {
        return keySlots;
    }

    /** Cells, beside {@link #keySlots}. */
    int[] cells() {
        return cells;
    }

    /** The cell of a key; -1 if it has none. */
    int cell(int keySlot) {
        int entry = entry(keySlot);
        return entry < 0 ? -1 : cells[entry];
    }

    /** -1 if it has none. */
    int entry(int keySlot) {
        int[] buckets = table;
        int mask = buckets.length - 1;
        int bucket = bucket(keySlot, mask);
        while (buckets[bucket] != 0) {
            int entry = buckets[bucket] - 1;
            if (keySlots[entry] == keySlot) {
                return entry;
            }
            bucket = (bucket + 1) & mask;
        }
        return -1;
    }

    /** Gives a key, which has none yet, a cell. */
    void add(int keySlot, int cell) {
        if (size == keySlots.length) {
            keySlots = Arrays.copyOf(keySlots, size * 2);
            cells = Arrays.copyOf(cells, size * 2);
            table = new int[table.length * 2];
            for (int entry = 0; entry < size; entry++) {
                place(entry);
            }
        }
        keySlots[size] = keySlot;
        cells[size] = cell;
        place(size++);
    }

    /** Numbers the keys that have no number yet. */
    void numberKeys(ColdState cold) {
        arrivals = SlotArrays.grow(arrivals, size, UNNUMBERED);
        for (int entry = 0; entry < size; entry++) {
            arrivals[entry] = arrivals[entry] == UNNUMBERED ? cold.newIds(1) : arrivals[entry];
        }
    }

    /** Of a key that has a cell here, after {@link #numberKeys}. */
    long arrival(int keySlot) {
        return arrivals[entry(keySlot)];
    }

    /** The key that was added last has come back from disk. */
    void setLastArrival(long arrival) {
        arrivals = SlotArrays.grow(arrivals, size, UNNUMBERED);
        arrivals[size - 1] = arrival;
        isSorted &= size == 1 || arrivals[size - 2] < arrival;
    }

    /** Puts the keys back into the order in which they came. */
    void sort() {
        if (isSorted) {
            return;
        }
        long[] numbers = SlotArrays.grow(arrivals, size, UNNUMBERED);
        int[] order = SlotSort.places(size, (left, right) -> Long.compare(numbers[left], numbers[right]));
        int[] oldKeys = keySlots.clone();
        int[] oldCells = cells.clone();
        arrivals = new long[size];
        Arrays.fill(table, 0);
        for (int entry = 0; entry < size; entry++) {
            keySlots[entry] = oldKeys[order[entry]];
            cells[entry] = oldCells[order[entry]];
            arrivals[entry] = numbers[order[entry]];
            place(entry);
        }
        isSorted = true;
    }

    private void place(int entry) {
        int mask = table.length - 1;
        int bucket = bucket(keySlots[entry], mask);
        while (table[bucket] != 0) {
            bucket = (bucket + 1) & mask;
        }
        table[bucket] = entry + 1;
    }

    private static int bucket(int keySlot, int mask) {
        int hash = keySlot * HASH_MULTIPLIER;
        return (hash ^ (hash >>> 16)) & mask;
    }

    long sizeBytes() {
        return (long) (table.length + keySlots.length + cells.length) * Integer.BYTES
                + (long) arrivals.length * Long.BYTES;
    }

    /** Bytes: end, next window, number of keys, and for each the slot of the key and the cell. */
    void snapshot(DataOutput out) throws IOException {
        out.writeLong(end);
        out.writeLong(nextWindowEnd);
        out.writeInt(size);
        for (int entry = 0; entry < size; entry++) {
            out.writeInt(keySlots[entry]);
            out.writeInt(cells[entry]);
        }
    }

    private static SliceState restore(DataInput in) throws IOException {
        SliceState slice = new SliceState(in.readLong(), in.readLong());
        int size = in.readInt();
        for (int entry = 0; entry < size; entry++) {
            slice.add(in.readInt(), in.readInt());
        }
        return slice;
    }

    /** Writes their number, then each. */
    static void snapshot(Collection<SliceState> slices, DataOutput out) throws IOException {
        out.writeInt(slices.size());
        for (SliceState slice : slices) {
            slice.snapshot(out);
        }
    }

    static List<SliceState> restoreAll(DataInput in) throws IOException {
        int count = in.readInt();
        List<SliceState> slices = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            slices.add(restore(in));
        }
        return slices;
    }
}
