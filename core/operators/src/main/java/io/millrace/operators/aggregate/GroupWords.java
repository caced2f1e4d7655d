package io.millrace.operators.aggregate;

import java.util.Arrays;

/**
 * Numbers of groups, in pages. Those of one group lie side by side, so that a group that is in no cache costs the memory one
 * access or two, however many aggregates it has: word {@code w} of a slot is {@code page(slot)[start(slot) + w]}. Growing adds
 * a page and copies nothing; only the first page begins small, and is doubled up to its size.
 */
final class GroupWords {
    private static final int PAGE_BITS = 12;
    private static final int PAGE_SLOTS = 1 << PAGE_BITS;
    private static final int FIRST_SLOTS = 16;

    private int width;
    private long[][] pages = {};
    private int capacity;

    /** Adds words to every group, all zero at first; called before there is any group. */
    int reserve(int count) {
        int word = width;
        width += count;
        return word;
    }

    /** The page of a slot; valid until the next {@link #ensureCapacity}. */
    long[] page(int slot) {
        return pages[slot >>> PAGE_BITS];
    }

    /** Where the words of a slot begin in its page. */
    int start(int slot) {
        return (slot & (PAGE_SLOTS - 1)) * width;
    }

    /** Makes the slots {@code [0, slots)} usable. */
    void ensureCapacity(int slots) {
        if (slots <= capacity) {
            return;
        }
        if (capacity < PAGE_SLOTS) {
            capacity = Math.min(PAGE_SLOTS, Math.max(slots, Math.max(FIRST_SLOTS, capacity * 2)));
            pages = new long[][] {
                pages.length == 0 ? new long[capacity * width] : Arrays.copyOf(pages[0], capacity * width)
            };
        }
        int first = pages.length;
        int count = (slots + PAGE_SLOTS - 1) >>> PAGE_BITS;
        if (count > first) {
            pages = Arrays.copyOf(pages, count);
            for (int page = first; page < count; page++) {
                pages[page] = new long[PAGE_SLOTS * width];
            }
            capacity = count << PAGE_BITS;
        }
    }

    long get(int slot, int word) {
        return page(slot)[start(slot) + word];
    }

    void set(int slot, int word, long value) {
        page(slot)[start(slot) + word] = value;
    }

    void add(int slot, int word, long value) {
        page(slot)[start(slot) + word] += value;
    }

    /** One word of each of the groups. */
    long[] gather(int[] slots, int word, int count) {
        long[] gathered = new long[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = get(slots[i], word);
        }
        return gathered;
    }

    long sizeBytes() {
        return (long) capacity * width * Long.BYTES;
    }
}
