package io.millrace.operators;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/** Ints and longs by slot of a table: links between rows, first row of a key, times, and the like. */
public final class SlotArrays {
    /** The largest scratch array that is kept from one epoch to the next. */
    public static final int RETAINED_SCRATCH = 256;

    private SlotArrays() {}

    /** The array, or a longer copy so that slots below {@code slots} exist; new entries hold {@code fill}. */
    public static int[] grow(int[] array, int slots, int fill) {
        if (slots <= array.length) {
            return array;
        }
        int[] grown = Arrays.copyOf(array, Math.max(slots, Math.max(16, array.length + (array.length >> 1))));
        if (fill != 0) {
            Arrays.fill(grown, array.length, grown.length, fill);
        }
        return grown;
    }

    /** The array, or a longer copy so that slots below {@code slots} exist; new entries hold {@code fill}. */
    public static long[] grow(long[] array, int slots, long fill) {
        if (slots <= array.length) {
            return array;
        }
        long[] grown = Arrays.copyOf(array, Math.max(slots, Math.max(16, array.length + (array.length >> 1))));
        if (fill != 0) {
            Arrays.fill(grown, array.length, grown.length, fill);
        }
        return grown;
    }

    /** The lists, or a longer copy so that those below {@code slots} exist; new ones are {@code fill}. */
    public static int[][] grow(int[][] lists, int slots, int[] fill) {
        if (slots <= lists.length) {
            return lists;
        }
        int[][] grown = Arrays.copyOf(lists, Math.max(slots, Math.max(16, lists.length + (lists.length >> 1))));
        Arrays.fill(grown, lists.length, grown.length, fill);
        return grown;
    }

    /** Puts a value into a list of {@code size} values, before that at {@code index}; returns the list, or a longer copy. */
    public static int[] insert(int[] list, int size, int index, int value) {
        int[] roomy = size < list.length ? list : Arrays.copyOf(list, Math.max(4, size + (size >> 1)));
        System.arraycopy(roomy, index, roomy, index + 1, size - index);
        roomy[index] = value;
        return roomy;
    }

    /** About the heap that lists with so many values take, with their headers, their sizes and their spare room. */
    public static long listBytes(int[][] lists, int values) {
        return (2L * lists.length + 6L * Math.min(lists.length, values) + 3L * values / 2) * Integer.BYTES;
    }

    /** Scratch space for the time between epochs. */
    public static int[] trimmed(int[] scratch) {
        return scratch.length > RETAINED_SCRATCH ? new int[0] : scratch;
    }

    /** Room for {@code size} values whose content does not matter. */
    public static int[] scratch(int[] array, int size) {
        return size <= array.length ? array : new int[Math.max(size, Math.max(64, array.length * 2))];
    }

    /** Writes the first {@code slots} entries; the number of them is known from the table. */
    public static void write(int[] array, int slots, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot++) {
            out.writeInt(array[slot]);
        }
    }

    /** Reads what {@link #write} wrote; entries behind hold {@code fill}. */
    public static int[] read(int slots, int fill, DataInput in) throws IOException {
        int[] array = grow(new int[0], Math.max(1, slots), fill);
        for (int slot = 0; slot < slots; slot++) {
            array[slot] = in.readInt();
        }
        return array;
    }

    /** Writes the first {@code slots} entries; the number of them is known from the table. */
    public static void write(long[] array, int slots, DataOutput out) throws IOException {
        for (int slot = 0; slot < slots; slot++) {
            out.writeLong(array[slot]);
        }
    }

    /** Reads what was written of longs; entries behind hold {@code fill}. */
    public static long[] readLongs(int slots, long fill, DataInput in) throws IOException {
        long[] array = grow(new long[0], Math.max(1, slots), fill);
        for (int slot = 0; slot < slots; slot++) {
            array[slot] = in.readLong();
        }
        return array;
    }
}
