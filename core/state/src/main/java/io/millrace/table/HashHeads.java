package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Hashing;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.spill.PageFile;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A hash table from the hashes of keys to the first entries of their lists. Consecutive integer keys get neighboring buckets, so a table that
 * is probed in the order of its keys rarely misses the processor's cache. Nothing is ever removed.
 */
final class HashHeads {
    static final int NONE = -1;

    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;
    private static final int LINE_BITS = 3;
    private static final int BUCKETS_PER_PAGE = PageFile.PAGE_BYTES / Long.BYTES;

    /** A probe continues in the next cache line, where the key's neighbors go too. It is odd, so it reaches every bucket. */
    private static final int STEP = (1 << LINE_BITS) + 1;

    private final PageFile file;

    /** The hash, and below it the entry plus one. */
    private Pages buckets;

    private int bits = 11;
    private long size;

    HashHeads(PageFile file) {
        this.file = file;
        this.buckets = new Pages(file);
    }

    /** Equal values have equal hashes, if their columns have the same physical type. So have nulls, which the key of a view may contain. */
    static int[] hashes(Column[] keys, int count) {
        int[] hashes = new int[count];
        for (int i = 0; i < keys.length; i++) {
            for (int row = 0; i > 0 && row < count; row++) {
                hashes[row] = (int) ((hashes[row] * MULTIPLIER) >>> Integer.SIZE);
            }
            add(keys[i], hashes);
        }
        return hashes;
    }

    private static void add(Column key, int[] hashes) {
        if (key instanceof LongColumn longs) {
            for (int row = 0; row < hashes.length; row++) {
                long value = longs.isNull(row) ? 0 : longs.get(row);
                hashes[row] += (int) value + (int) (((value >>> Integer.SIZE) * MULTIPLIER) >>> Integer.SIZE);
            }
            return;
        }
        int[] values = key instanceof IntColumn ints ? ints.values() : new int[hashes.length];
        if (!(key instanceof IntColumn)) {
            Hashing.hash(Batch.of(hashes.length, key), new int[] {0}, values);
        }
        boolean[] nulls = key.nulls();
        for (int row = 0; row < hashes.length; row++) {
            hashes[row] += nulls != null && nulls[row] ? 0 : values[row];
        }
    }

    int get(int hash) {
        return (int) buckets.getLong(find(hash)) - 1;
    }

    /** {@link #get} for each. */
    int[] getAll(int[] hashes) {
        long[] found = prefetch(hashes);
        int[] entries = new int[hashes.length];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = found[i] == 0 || (int) (found[i] >>> Integer.SIZE) == hashes[i]
                    ? (int) found[i] - 1
                    : get(hashes[i]);
        }
        return entries;
    }

    /** Reads the first buckets of some hashes together, so that the processor does not wait for each in turn. */
    long[] prefetch(int[] hashes) {
        long[] homes = new long[hashes.length];
        for (int i = 0; i < homes.length; i++) {
            homes[i] = home(hashes[i]);
        }
        buckets.getLongs(homes);
        return homes;
    }

    /** Returns the entry that was first before. */
    int put(int hash, int entry) {
        long bucket = find(hash);
        int before = (int) buckets.getLong(bucket) - 1;
        buckets.putLong(bucket, ((long) hash << Integer.SIZE) | (entry + 1));
        if (before == NONE && ++size > (5L << bits) / 8) {
            grow();
        }
        return before;
    }

    /** The bucket of a hash, or else the empty one that it would take. */
    private long find(int hash) {
        long bucket = home(hash);
        for (long found = buckets.getLong(bucket);
                found != 0 && (int) (found >>> Integer.SIZE) != hash;
                found = buckets.getLong(bucket)) {
            bucket = (bucket + STEP) & ((1L << bits) - 1);
        }
        return bucket;
    }

    private long home(int hash) {
        long mixed = (hash >>> LINE_BITS) * MULTIPLIER;
        int lane = (hash + (int) (mixed >>> 24)) & ((1 << LINE_BITS) - 1);
        return ((mixed >>> (Long.SIZE - bits + LINE_BITS)) << LINE_BITS) | lane;
    }

    /** Hashes keep their order, so the new buckets can take the pages of the old ones as those are emptied. */
    private void grow() {
        Pages old = buckets;
        long count = 1L << bits++;
        buckets = new Pages(file);
        for (long bucket = 0; bucket < count; bucket++) {
            long found = old.getLong(bucket);
            if (found != 0) {
                buckets.putLong(find((int) (found >>> Integer.SIZE)), found);
            }
            if ((bucket + 1) % BUCKETS_PER_PAGE == 0) {
                old.clearPageOfLong(bucket);
            }
        }
    }

    void clear() {
        buckets.clear();
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(bits);
        out.writeLong(size);
        buckets.write(out);
    }

    void read(DataInput in) throws IOException {
        bits = in.readInt();
        size = in.readLong();
        buckets.read(in);
    }
}
