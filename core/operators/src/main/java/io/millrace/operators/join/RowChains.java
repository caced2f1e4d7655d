package io.millrace.operators.join;

import io.millrace.state.IntPages;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The rows of each join key on one side, from the newest to the oldest: a row is linked to the one that came before it. So a
 * row that comes changes what is said of its key, and no row that came long ago and lies in no cache. Once a row is taken
 * out from far down its list, they are linked the other way, too.
 */
public final class RowChains {
    private static final int NONE = ChainHeads.NONE;

    /** A removal walks past at most so many rows. */
    private static final int MAX_WALKED_ROWS = 64;

    private final ChainHeads newest;
    private final int side;
    /** By row: the one that came before it. */
    private final IntPages older = new IntPages(NONE);
    /** By row: the one that came after it. Empty unless {@link #isTwoWay}. */
    private final IntPages newer = new IntPages(NONE);

    private boolean isTwoWay;

    public RowChains(ChainHeads newest, int side) {
        this.newest = newest;
        this.side = side;
    }

    /** The newest row of a key, or {@link ChainHeads#NONE}; less than that if the key has been removed. */
    int newest(int key) {
        return newest.get(key, side);
    }

    /** The row of the same key that came before another, or {@link ChainHeads#NONE}. */
    int older(int row) {
        return older.get(row);
    }

    void add(int key, int row) {
        int before = newest.get(key, side);
        older.ensureCapacity(row + 1);
        older.set(row, before);
        newest.set(key, side, row);
        if (isTwoWay) {
            newer.ensureCapacity(row + 1);
            newer.set(row, NONE);
            if (before != NONE) {
                newer.set(before, row);
            }
        }
    }

    /**
     * Adds rows in order.
     *
     * @param keys by row of a batch
     * @param batchRows the rows of the batch, {@code [0, count)}
     * @param rows what they are called here
     */
    void add(int[] keys, int[] batchRows, int[] rows, int count) {
        for (int i = 0; i < count; i++) {
            add(keys[batchRows[i]], rows[i]);
        }
    }

    /** Puts rows, the oldest first, before all that a key has. */
    void addOlder(int key, int[] rows) {
        int oldest = NONE;
        for (int row = newest(key); row != NONE; row = older(row)) {
            oldest = row;
        }
        int newestRow = newest(key);
        newest.set(key, side, NONE);
        for (int row : rows) {
            add(key, row);
        }
        if (oldest != NONE) {
            older.set(oldest, newest(key));
            if (isTwoWay && newest(key) != NONE) {
                newer.set(newest(key), oldest);
            }
            newest.set(key, side, newestRow);
        }
    }

    /** How many rows a key has, but no more than a limit. */
    int count(int key, int limit) {
        int count = 0;
        for (int row = newest(key); row >= 0 && count < limit; row = older(row)) {
            count++;
        }
        return count;
    }

    /** The rows of a key, the oldest first. */
    int[] list(int key) {
        return newest(key, count(key, Integer.MAX_VALUE));
    }

    /** The last rows of that list. */
    int[] newest(int key, int count) {
        int[] list = new int[count];
        for (int i = list.length - 1, row = newest(key); i >= 0; i--, row = older(row)) {
            list[i] = row;
        }
        return list;
    }

    void remove(int key, int row) {
        int before = older.get(row);
        int after = successor(key, row);
        if (after == NONE) {
            newest.set(key, side, before);
        } else {
            older.set(after, before);
        }
        if (isTwoWay && before != NONE) {
            newer.set(before, after);
        }
        older.set(row, NONE);
    }

    private int successor(int key, int row) {
        if (!isTwoWay) {
            int after = NONE;
            for (int walked = 0, at = newest(key); walked <= MAX_WALKED_ROWS && at >= 0; walked++) {
                if (at == row) {
                    return after;
                }
                after = at;
                at = older(at);
            }
            linkBothWays();
        }
        return newer.get(row);
    }

    /** Prepares for removals from long lists. */
    void linkBothWays() {
        if (isTwoWay) {
            return;
        }
        isTwoWay = true;
        newer.ensureCapacity(older.capacity());
        for (int row = 0; row < older.capacity(); row++) {
            if (older.get(row) != NONE) {
                newer.set(older.get(row), row);
            }
        }
    }

    long sizeBytes() {
        return older.sizeBytes() + newer.sizeBytes();
    }

    /** Bytes: by row, the one that came before it. */
    void snapshot(int rowLimit, DataOutput out) throws IOException {
        older.ensureCapacity(rowLimit);
        older.write(rowLimit, out);
    }

    void restore(int rowLimit, DataInput in) throws IOException {
        older.read(rowLimit, in);
    }
}
