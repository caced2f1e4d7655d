package io.millrace.state;

import static io.millrace.state.IntPages.PAGE_BITS;
import static io.millrace.state.IntPages.PAGE_SLOTS;

import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Like {@link IntPages} filled with zeros, but a value takes two bytes until one needs more. Quantities, codes and small ids never do. */
final class NarrowIntPages {
    private static final int PAGE_MASK = PAGE_SLOTS - 1;

    /** Empty once the values are in {@link #wide}. */
    private short[][] pages = new short[1][0];

    private int capacity;
    private @Nullable IntPages wide;

    int get(int slot) {
        IntPages ints = wide;
        return ints != null ? ints.get(slot) : pages[slot >>> PAGE_BITS][slot & PAGE_MASK];
    }

    void set(int slot, int value) {
        if (wide == null && (short) value == value) {
            pages[slot >>> PAGE_BITS][slot & PAGE_MASK] = (short) value;
        } else {
            widened().set(slot, value);
        }
    }

    /** See {@link IntPages#set(int[], int[], int[], int)}. */
    void set(int[] slots, int[] values, int[] rows, int count) {
        if (wide != null) {
            wide.set(slots, values, rows, count);
            return;
        }
        int lostBits = 0;
        for (int i = 0; i < count; i++) {
            int value = values[rows[i]];
            lostBits |= value ^ (short) value;
            pages[slots[i] >>> PAGE_BITS][slots[i] & PAGE_MASK] = (short) value;
        }
        if (lostBits != 0) {
            widened().set(slots, values, rows, count);
        }
    }

    /** The same for longs. Returns false if any of them was truncated to an int. */
    boolean trySet(int[] slots, long[] values, int[] rows, int count) {
        if (wide != null) {
            return wide.trySet(slots, values, rows, count);
        }
        long lostBits = 0;
        for (int i = 0; i < count; i++) {
            long value = values[rows[i]];
            lostBits |= value ^ (short) value;
            pages[slots[i] >>> PAGE_BITS][slots[i] & PAGE_MASK] = (short) value;
        }
        return lostBits == 0 || widened().trySet(slots, values, rows, count);
    }

    private IntPages widened() {
        IntPages ints = wide;
        if (ints == null) {
            ints = new IntPages(0);
            ints.ensureCapacity(capacity);
            for (int slot = 0; slot < capacity; slot++) {
                ints.set(slot, get(slot));
            }
            wide = ints;
            pages = new short[0][];
        }
        return ints;
    }

    int capacity() {
        return wide != null ? wide.capacity() : capacity;
    }

    void ensureCapacity(int slots) {
        if (wide != null) {
            wide.ensureCapacity(slots);
            return;
        }
        if (capacity < Math.min(slots, PAGE_SLOTS)) {
            capacity = Math.min(PAGE_SLOTS, IntPages.roundUp(slots));
            pages[0] = Arrays.copyOf(pages[0], capacity);
        }
        for (; capacity < slots; capacity += PAGE_SLOTS) {
            pages = Arrays.copyOf(pages, pages.length + 1);
            pages[pages.length - 1] = new short[PAGE_SLOTS];
        }
    }

    int[] gather(int[] slots, int count) {
        if (wide != null) {
            return wide.gather(slots, count);
        }
        int[] gathered = new int[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = pages[slots[i] >>> PAGE_BITS][slots[i] & PAGE_MASK];
        }
        return gathered;
    }

    long[] gatherLongs(int[] slots, int count) {
        if (wide != null) {
            return wide.gatherLongs(slots, count);
        }
        long[] gathered = new long[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = pages[slots[i] >>> PAGE_BITS][slots[i] & PAGE_MASK];
        }
        return gathered;
    }

    /** Writes the first {@code slots} values as ints, with zeros for some of them. */
    void write(int slots, SlotBits zeros, DataOutput out) throws IOException {
        if (wide != null) {
            wide.write(slots, zeros, out);
            return;
        }
        int[] page = new int[Math.min(PAGE_SLOTS, slots)];
        for (int first = 0; first < slots; first += PAGE_SLOTS) {
            int count = Math.min(PAGE_SLOTS, slots - first);
            for (int i = 0; i < count; i++) {
                page[i] = zeros.get(first + i) ? 0 : get(first + i);
            }
            StateOutput.writeInts(page, 0, count, out);
        }
    }

    /** Writes the bytes that {@link LongPages#write} would. */
    void writeLongs(int slots, SlotBits zeros, DataOutput out) throws IOException {
        long[] page = new long[Math.min(PAGE_SLOTS, slots)];
        for (int first = 0; first < slots; first += PAGE_SLOTS) {
            int count = Math.min(PAGE_SLOTS, slots - first);
            for (int i = 0; i < count; i++) {
                page[i] = zeros.get(first + i) ? 0 : get(first + i);
            }
            StateOutput.writeLongs(page, 0, count, out);
        }
    }

    long sizeBytes() {
        return wide != null ? wide.sizeBytes() : (long) capacity * Short.BYTES;
    }

    /** See {@link StateColumn#checkEqual}. */
    void checkEqual(int[] slots, long[] wanted, int count) {
        if (wide != null) {
            wide.checkEqual(slots, wanted, count);
            return;
        }
        short[][] from = pages;
        for (int row = 0; row < count; row++) {
            int slot = slots[row];
            if (slot >= 0 && from[slot >>> PAGE_BITS][slot & PAGE_MASK] != wanted[row]) {
                slots[row] = -1;
            }
        }
    }
}
