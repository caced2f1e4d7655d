package io.millrace.state;

import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * Longs by slot, in pages of {@link IntPages#PAGE_SLOTS}: growing adds a page and copies nothing. Only the first page begins small,
 * and is doubled up to its size.
 */
public final class LongPages {
    private static final int PAGE_BITS = IntPages.PAGE_BITS;
    private static final int PAGE_SLOTS = IntPages.PAGE_SLOTS;
    private static final int PAGE_MASK = PAGE_SLOTS - 1;

    private final long fill;
    private long[][] pages = new long[1][0];
    private int capacity;

    /** @param fill what slots hold that were never set */
    public LongPages(long fill) {
        this.fill = fill;
    }

    public long get(int slot) {
        return pages[slot >>> PAGE_BITS][slot & PAGE_MASK];
    }

    public void set(int slot, long value) {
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
            long[] page = new long[PAGE_SLOTS];
            if (fill != 0) {
                Arrays.fill(page, fill);
            }
            pages = Arrays.copyOf(pages, pages.length + 1);
            pages[pages.length - 1] = page;
            capacity += PAGE_SLOTS;
        }
    }

    private void growFirst(int slots) {
        long[] page = Arrays.copyOf(pages[0], slots);
        if (fill != 0) {
            Arrays.fill(page, capacity, slots, fill);
        }
        pages[0] = page;
        capacity = slots;
    }

    /** The values of {@code slots[0..count)}. */
    public long[] gather(int[] slots, int count) {
        long[][] from = pages;
        long[] gathered = new long[count];
        for (int i = 0; i < count; i++) {
            int slot = slots[i];
            gathered[i] = from[slot >>> PAGE_BITS][slot & PAGE_MASK];
        }
        return gathered;
    }

    /** Sets {@code slots[0..count)} to the values of the rows at the same positions; of a slot named twice, the last holds. */
    void set(int[] slots, long[] values, int[] rows, int count) {
        long[][] to = pages;
        for (int i = 0; i < count; i++) {
            int slot = slots[i];
            to[slot >>> PAGE_BITS][slot & PAGE_MASK] = values[rows[i]];
        }
    }

    /** Writes the first {@code slots} values, with zeros for some of them. */
    void write(int slots, SlotBits zeros, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot += PAGE_SLOTS) {
            int count = Math.min(PAGE_SLOTS, slots - slot);
            long[] page = pages[slot >>> PAGE_BITS];
            int zero = zeros.next(slot);
            if (zero < slot + count) {
                page = Arrays.copyOf(page, count);
                for (; zero < slot + count; zero = zeros.next(zero + 1)) {
                    page[zero - slot] = 0;
                }
            }
            StateOutput.writeLongs(page, 0, count, out);
        }
    }

    /** Bytes held. */
    public long sizeBytes() {
        return (long) capacity * Long.BYTES;
    }

    /** See {@link StateColumn#checkEqual}. */
    void checkEqual(int[] slots, long[] wanted, int count) {
        long[][] from = pages;
        for (int row = 0; row < count; row++) {
            int slot = slots[row];
            if (slot >= 0 && from[slot >>> PAGE_BITS][slot & PAGE_MASK] != wanted[row]) {
                slots[row] = -1;
            }
        }
    }
}
