package io.millrace.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * Ints by slot, in pages of {@link #PAGE_SLOTS}: growing adds a page and copies nothing. Only the first page begins small,
 * and is doubled up to its size.
 */
public final class IntPages {
    static final int PAGE_BITS = 13;
    static final int PAGE_SLOTS = 1 << PAGE_BITS;
    private static final int PAGE_MASK = PAGE_SLOTS - 1;
    private static final int FIRST_SLOTS = 16;

    private final int fill;
    private int[][] pages = new int[1][0];
    private int capacity;

    /** @param fill what slots hold that were never set */
    public IntPages(int fill) {
        this.fill = fill;
    }

    public int get(int slot) {
        return pages[slot >>> PAGE_BITS][slot & PAGE_MASK];
    }

    public void set(int slot, int value) {
        pages[slot >>> PAGE_BITS][slot & PAGE_MASK] = value;
    }

    /** Number of usable slots. */
    public int capacity() {
        return capacity;
    }

    /** Makes the slots {@code [0, slots)} usable. */
    public void ensureCapacity(int slots) {
        if (slots > capacity) {
            grow(slots);
        }
    }

    /** Apart from the check, so that the compiler inlines that. */
    private void grow(int slots) {
        if (capacity < PAGE_SLOTS) {
            growFirst(Math.min(PAGE_SLOTS, IntPages.roundUp(slots)));
        }
        while (capacity < slots) {
            int[] page = new int[PAGE_SLOTS];
            if (fill != 0) {
                Arrays.fill(page, fill);
            }
            pages = Arrays.copyOf(pages, pages.length + 1);
            pages[pages.length - 1] = page;
            capacity += PAGE_SLOTS;
        }
    }

    /** As many slots as are usable when so many have to be. */
    static int roundUp(int slots) {
        return slots > PAGE_SLOTS
                ? (slots + PAGE_MASK) & -PAGE_SLOTS
                : Math.max(FIRST_SLOTS, Integer.highestOneBit(Math.max(1, slots - 1)) * 2);
    }

    private void growFirst(int slots) {
        int[] page = Arrays.copyOf(pages[0], slots);
        if (fill != 0) {
            Arrays.fill(page, capacity, slots, fill);
        }
        pages[0] = page;
        capacity = slots;
    }

    /** The values of {@code slots[0..count)}. */
    public int[] gather(int[] slots, int count) {
        int[][] from = pages;
        int[] gathered = new int[count];
        for (int i = 0; i < count; i++) {
            int slot = slots[i];
            gathered[i] = from[slot >>> PAGE_BITS][slot & PAGE_MASK];
        }
        return gathered;
    }

    /** Sets {@code slots[0..count)} to the values of the rows at the same positions; of a slot named twice, the last holds. */
    void set(int[] slots, int[] values, int[] rows, int count) {
        int[][] to = pages;
        for (int i = 0; i < count; i++) {
            int slot = slots[i];
            to[slot >>> PAGE_BITS][slot & PAGE_MASK] = values[rows[i]];
        }
    }

    /** The same for longs. Returns false if any of them was truncated. */
    boolean trySet(int[] slots, long[] values, int[] rows, int count) {
        int[][] to = pages;
        long lostBits = 0;
        for (int i = 0; i < count; i++) {
            long value = values[rows[i]];
            lostBits |= value ^ (int) value;
            to[slots[i] >>> PAGE_BITS][slots[i] & PAGE_MASK] = (int) value;
        }
        return lostBits == 0;
    }

    long[] gatherLongs(int[] slots, int count) {
        int[][] from = pages;
        long[] gathered = new long[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = from[slots[i] >>> PAGE_BITS][slots[i] & PAGE_MASK];
        }
        return gathered;
    }

    /** Writes the first {@code slots} values; the number of them is known to who reads. */
    public void write(int slots, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot += PAGE_SLOTS) {
            StateOutput.writeInts(pages[slot >>> PAGE_BITS], 0, Math.min(PAGE_SLOTS, slots - slot), out);
        }
    }

    /** Like {@link #write}, with zeros for some of them. */
    void write(int slots, SlotBits zeros, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot += PAGE_SLOTS) {
            int count = Math.min(PAGE_SLOTS, slots - slot);
            int[] page = pages[slot >>> PAGE_BITS];
            int zero = zeros.next(slot);
            if (zero < slot + count) {
                page = Arrays.copyOf(page, count);
                for (; zero < slot + count; zero = zeros.next(zero + 1)) {
                    page[zero - slot] = 0;
                }
            }
            StateOutput.writeInts(page, 0, count, out);
        }
    }

    /** Reads what {@link #write} wrote. */
    public void read(int slots, DataInput in) throws IOException {
        ensureCapacity(slots);
        for (int slot = 0; slot < slots; slot++) {
            set(slot, in.readInt());
        }
    }

    /** Bytes held. */
    public long sizeBytes() {
        return (long) capacity * Integer.BYTES;
    }

    /** See {@link StateColumn#checkEqual}. */
    void checkEqual(int[] slots, long[] wanted, int count) {
        int[][] from = pages;
        for (int row = 0; row < count; row++) {
            int slot = slots[row];
            if (slot >= 0 && from[slot >>> PAGE_BITS][slot & PAGE_MASK] != wanted[row]) {
                slots[row] = -1;
            }
        }
    }
}
