package io.millrace.operators.recursion;

import io.millrace.operators.SlotArrays;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * For each distinct row of a recursive table, by its slot: how often each iteration derives it, and how many copies of it are in the
 * working table of that iteration. A row has one array, with these three numbers for each such iteration in ascending order.
 */
final class Derivations {
    static final int NONE = -1;

    private static final int WIDTH = 3;
    private static final int DERIVED = 1;
    private static final int COPIES = 2;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final long[] EMPTY = {};

    private long[][] bySlot = {};
    private long bytes;

    void ensureCapacity(int slots) {
        int before = bySlot.length;
        if (slots > before) {
            bySlot = Arrays.copyOf(bySlot, Math.max(slots, before + (before >> 1)));
            Arrays.fill(bySlot, before, bySlot.length, EMPTY);
        }
    }

    boolean isEmpty(int slot) {
        return bySlot[slot].length == 0;
    }

    long derived(int slot, int iteration) {
        return get(slot, iteration, DERIVED);
    }

    long copies(int slot, int iteration) {
        return get(slot, iteration, COPIES);
    }

    void addDerived(int slot, int iteration, long count) {
        add(slot, iteration, DERIVED, count);
    }

    void addCopies(int slot, int iteration, long count) {
        add(slot, iteration, COPIES, count);
    }

    /** The first iteration after a given one that derives the row; {@link #NONE} if there is none. */
    int nextDeriving(int slot, int after) {
        return next(slot, after, DERIVED);
    }

    /** The same for one that has a copy. */
    int nextWithCopies(int slot, int after) {
        return next(slot, after, COPIES);
    }

    private int next(int slot, int after, int field) {
        long[] entries = bySlot[slot];
        for (int at = position(entries, after + 1); at < entries.length; at += WIDTH) {
            if (entries[at + field] > 0) {
                return (int) entries[at];
            }
        }
        return NONE;
    }

    private long get(int slot, int iteration, int field) {
        long[] entries = bySlot[slot];
        int at = position(entries, iteration);
        return at < entries.length && entries[at] == iteration ? entries[at + field] : 0;
    }

    private void add(int slot, int iteration, int field, long count) {
        long[] entries = bySlot[slot];
        int at = position(entries, iteration);
        if (at == entries.length || entries[at] != iteration) {
            long[] longer = new long[entries.length + WIDTH];
            System.arraycopy(entries, 0, longer, 0, at);
            System.arraycopy(entries, at, longer, at + WIDTH, entries.length - at);
            longer[at] = iteration;
            entries = set(slot, longer);
        }
        entries[at + field] += count;
        if (entries[at + DERIVED] == 0 && entries[at + COPIES] == 0) {
            long[] shorter = entries.length == WIDTH ? EMPTY : Arrays.copyOf(entries, entries.length - WIDTH);
            System.arraycopy(entries, at + WIDTH, shorter, at, shorter.length - at);
            set(slot, shorter);
        }
    }

    private long[] set(int slot, long[] entries) {
        bytes += bytesOf(entries) - bytesOf(bySlot[slot]);
        bySlot[slot] = entries;
        return entries;
    }

    private static long bytesOf(long[] entries) {
        return entries.length == 0 ? 0 : ARRAY_HEADER_BYTES + (long) entries.length * Long.BYTES;
    }

    /** Where the entry of an iteration is, or would be inserted. */
    private static int position(long[] entries, int iteration) {
        int low = 0;
        int high = entries.length / WIDTH;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries[middle * WIDTH] < iteration) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * WIDTH;
    }

    long sizeBytes() {
        return bytes + (long) bySlot.length * Integer.BYTES;
    }

    /** Bytes: by slot, the length of its array (int) and its values. */
    void snapshot(int slots, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot++) {
            out.writeInt(bySlot[slot].length);
            SlotArrays.write(bySlot[slot], bySlot[slot].length, out);
        }
    }

    void restore(int slots, DataInput in) throws IOException {
        ensureCapacity(slots);
        for (int slot = 0; slot < slots; slot++) {
            long[] entries = set(slot, new long[in.readInt()]);
            for (int i = 0; i < entries.length; i++) {
                entries[i] = in.readLong();
            }
        }
    }
}
