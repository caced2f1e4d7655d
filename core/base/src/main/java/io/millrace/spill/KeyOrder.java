package io.millrace.spill;

import java.util.Arrays;

/** Sorts keys by their unsigned bytes. It sorts numbers that hold a few bytes of each key, which is several times faster than comparing. */
public final class KeyOrder {
    private static final int MIN_KEYS_FOR_NUMBERS = 8;

    private final byte[][] keys;
    private final int indexBits;
    private final int digitBytes;

    /** Some bytes of a key above its index. */
    private final long[] items;

    private KeyOrder(byte[][] keys) {
        this.keys = keys;
        this.indexBits = Integer.SIZE - Integer.numberOfLeadingZeros(keys.length);
        this.digitBytes = (Long.SIZE - 1 - indexBits) / Byte.SIZE;
        this.items = new long[keys.length];
        Arrays.setAll(items, index -> index);
    }

    /** The indexes of the keys in ascending order. */
    public static int[] of(byte[][] keys) {
        int[] indexes = new int[keys.length];
        int sorted = 1;
        for (; sorted < keys.length && Arrays.compareUnsigned(keys[sorted - 1], keys[sorted]) <= 0; sorted++) {
            indexes[sorted] = sorted;
        }
        if (sorted < keys.length) {
            KeyOrder order = new KeyOrder(keys);
            order.sort(0, keys.length, 0);
            Arrays.setAll(indexes, order::index);
        }
        return indexes;
    }

    private int index(int position) {
        return (int) (items[position] & ((1L << indexBits) - 1));
    }

    /** @param depth how many rounds came before; keys that need many are compared instead */
    private void sort(int from, int to, int depth) {
        if (to - from < MIN_KEYS_FOR_NUMBERS || depth > Integer.SIZE) {
            compare(from, to);
            return;
        }
        int shared = sharedBytes(from, to);
        for (int position = from; position < to; position++) {
            int index = index(position);
            items[position] = digit(keys[index], shared) << indexBits | index;
        }
        Arrays.sort(items, from, to);
        for (int start = from, end = from; start < to; start = end) {
            while (end < to && items[end] >>> indexBits == items[start] >>> indexBits) {
                end++;
            }
            if (end - start == to - from) {
                compare(from, to); // they are equal, or differ in trailing zeros
            } else if (end - start > 1) {
                sort(start, end, depth + 1);
            }
        }
    }

    private int sharedBytes(int from, int to) {
        byte[] first = keys[index(from)];
        int shared = first.length;
        for (int position = from + 1; position < to && shared > 0; position++) {
            byte[] other = keys[index(position)];
            int differs = Arrays.mismatch(first, 0, shared, other, 0, Math.min(shared, other.length));
            shared = differs < 0 ? shared : differs;
        }
        return shared;
    }

    private long digit(byte[] key, int start) {
        long digit = 0;
        for (int at = start; at < start + digitBytes; at++) {
            digit = digit << Byte.SIZE | (at < key.length ? key[at] & 0xFF : 0);
        }
        return digit;
    }

    private void compare(int from, int to) {
        Integer[] indexes = new Integer[to - from];
        Arrays.setAll(indexes, i -> index(from + i));
        Arrays.sort(indexes, (left, right) -> Arrays.compareUnsigned(keys[left], keys[right]));
        for (int i = 0; i < indexes.length; i++) {
            items[from + i] = indexes[i];
        }
    }
}
