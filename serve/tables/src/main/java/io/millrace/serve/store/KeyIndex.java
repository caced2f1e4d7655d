package io.millrace.serve.store;

import java.lang.invoke.VarHandle;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash table from key hashes to row locations, with linear probing. It holds no keys: the caller compares the rows.
 *
 * <p>One thread changes it, and others may {@link #findOptimistically} meanwhile, as under a sequence lock.
 */
final class KeyIndex {
    private static final int MIN_CAPACITY = 16;

    /** The hash in the upper half, the location plus one in the lower; 0 where there is no entry. */
    private long[] entries = new long[MIN_CAPACITY];

    private int size;
    private volatile Object version = new Object();

    @SuppressWarnings("UnusedVariable") // see consume
    private long prefetched;

    /** The first location with this hash that the caller accepts; -1 if there is none. */
    int find(int hash, IntPredicate isKey) {
        int slot = firstSlot(hash);
        while (slot >= 0 && !isKey.test(location(slot))) {
            slot = nextSlot(hash, slot);
        }
        return slot < 0 ? -1 : location(slot);
    }

    Object version() {
        return version;
    }

    /** To be called before the first change after {@link #version} was read. */
    void beginChanges() {
        version = new Object();
        VarHandle.storeStoreFence();
    }

    /**
     * The first row that a location with this hash gives. During a change, it may miss an entry or offer any location. So the caller has to check
     * each row, and can trust a miss only if the index {@link #isStillAt} its version.
     */
    @Nullable
    Row findOptimistically(int hash, IntFunction<@Nullable Row> rowAt) {
        long[] table = entries;
        for (int probe = 0; probe < table.length; probe++) {
            long entry = table[(hash + probe) & (table.length - 1)];
            Row row = entry != 0 && hash(entry) == hash ? rowAt.apply((int) entry - 1) : null;
            if (entry == 0 || row != null) {
                return row;
            }
        }
        return null;
    }

    boolean isStillAt(Object earlier) {
        VarHandle.acquireFence();
        return version == earlier;
    }

    /** The first slot with this hash; -1 if there is none. A slot is valid until a key is added or removed. */
    int firstSlot(int hash) {
        return nextSlot(hash, hash - 1);
    }

    int nextSlot(int hash, int after) {
        int mask = entries.length - 1;
        for (int at = (after + 1) & mask; entries[at] != 0; at = (at + 1) & mask) {
            if (hash(entries[at]) == hash) {
                return at;
            }
        }
        return -1;
    }

    int location(int slot) {
        return (int) entries[slot] - 1;
    }

    void setLocation(int slot, int location) {
        entries[slot] = entry(hash(entries[slot]), location);
    }

    /**
     * Loads the slots of these hashes into the processor's cache. No read depends on another, so their cache misses overlap; in a loop
     * that also probes, they do not.
     */
    void prefetch(long[] hashes, int from, int to) {
        long[] table = entries;
        int mask = table.length - 1;
        long sum = 0;
        for (int i = from; i < to; i++) {
            sum += table[(int) hashes[i] & mask];
        }
        consume(sum);
    }

    /** Keeps the compiler from removing reads that are made only to fill the cache. */
    void consume(long value) {
        prefetched += value;
    }

    void add(int hash, int location) {
        if (++size > entries.length / 4 * 3) {
            resize(2 * entries.length);
        }
        place(entry(hash, location));
    }

    void move(int hash, int from, int to) {
        entries[position(hash, from)] = entry(hash, to);
    }

    void remove(int hash, int location) {
        int mask = entries.length - 1;
        int gap = position(hash, location);
        // Entries behind the gap move into it unless that would put them before their home position.
        for (int at = (gap + 1) & mask; entries[at] != 0; at = (at + 1) & mask) {
            if (((at - hash(entries[at])) & mask) >= ((at - gap) & mask)) {
                entries[gap] = entries[at];
                gap = at;
            }
        }
        entries[gap] = 0;
        if (--size < entries.length / 8 && entries.length > MIN_CAPACITY) {
            resize(entries.length / 2);
        }
    }

    long heapBytes() {
        return size == 0 ? 0 : (long) Long.BYTES * entries.length;
    }

    private int position(int hash, int location) {
        int mask = entries.length - 1;
        int at = hash & mask;
        while (entries[at] != entry(hash, location)) {
            if (entries[at] == 0) {
                throw new IllegalStateException("A stored row is missing from the key index: location=" + location);
            }
            at = (at + 1) & mask;
        }
        return at;
    }

    private void resize(int capacity) {
        long[] old = entries;
        entries = new long[capacity];
        for (long entry : old) {
            if (entry != 0) {
                place(entry);
            }
        }
    }

    private void place(long entry) {
        int mask = entries.length - 1;
        int at = hash(entry) & mask;
        while (entries[at] != 0) {
            at = (at + 1) & mask;
        }
        entries[at] = entry;
    }

    private static long entry(int hash, int location) {
        return (long) hash << 32 | (location + 1L);
    }

    private static int hash(long entry) {
        return (int) (entry >>> 32);
    }
}
