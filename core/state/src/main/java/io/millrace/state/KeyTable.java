package io.millrace.state;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Hashing;
import io.millrace.spill.RecordWriter;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * Gives every distinct key a slot: a small int under which an operator keeps, in {@link StateColumn}s or arrays of its own,
 * what it knows of the key. A batch is looked up at a time.
 *
 * <p>Open addressing with linear probing. An entry of {@code table} is zero or a slot plus one, which is below the number of
 * buckets; the bits above are those of the key's hash. So keys that are not the wanted one are nearly always told apart
 * without reading them, and a lookup in a large table waits for memory twice: for the bucket and for the key. The hash of
 * each slot is kept as well, for growing and removing. Removal shifts the run behind it back, so there are no tombstones.
 */
public final class KeyTable {
    private static final int INITIAL_BUCKETS = 64;

    private final RowTable keys;
    private int[] table = new int[INITIAL_BUCKETS];
    private final IntPages slotHashes = new IntPages(0);
    private int[] hashes = {};
    private int[] newSlots = new int[16];
    /** Of each new slot the row that it was given to. */
    private int[] newRows = new int[16];

    private int newSlotCount;

    public KeyTable(List<LogicalType> keyTypes) {
        keys = new RowTable(keyTypes);
    }

    /** Number of keys. */
    public int size() {
        return keys.size();
    }

    /** All slots ever given out are below; for sizing arrays that are indexed by slot. */
    public int slotLimit() {
        return keys.slotLimit();
    }

    /**
     * Finds the slots of a batch's keys, giving new keys a slot. Which slots are new tell {@link #newSlots} and
     * {@link #newSlotCount} until the next call; their state is whatever the slot was last used for, so reset it.
     *
     * @param slots gets a slot for each row of the batch
     */
    public void findOrInsert(Batch batch, int[] keyColumns, int[] slots) {
        newSlotCount = 0;
        reserve(batch.size());
        findByHash(batch, keyColumns, slots, true);
        if (newSlotCount > 0) {
            keys.set(newSlots, batch, keyColumns, newRows, newSlotCount);
        }
        checkKeys(batch, keyColumns, slots);
        for (int row = 0; row < batch.size(); row++) {
            if (slots[row] < 0) {
                int bucket = bucketOf(batch, keyColumns, row);
                if (table[bucket] == 0) {
                    keys.set(insert(bucket, row), batch, keyColumns, row);
                }
                slots[row] = slotAt(bucket);
            }
        }
    }

    /** Finds the slots of a batch's keys; -1 where a key is not there. */
    public void find(Batch batch, int[] keyColumns, int[] slots) {
        findByHash(batch, keyColumns, slots, false);
        checkKeys(batch, keyColumns, slots);
        for (int row = 0; row < batch.size(); row++) {
            if (slots[row] < 0) {
                slots[row] = slotAt(bucketOf(batch, keyColumns, row));
            }
        }
    }

    /**
     * Finds for each row the first slot with the bits of its key's hash, as if that were enough. The buckets of all rows are
     * read before any key is, so that the processor waits for many of them at once.
     *
     * @param inserts whether a row without one gets a new slot, whose key is still to be set, rather than -1
     */
    private void findByHash(Batch batch, int[] keyColumns, int[] slots, boolean inserts) {
        int size = batch.size();
        int[] wanted = hash(batch, keyColumns);
        int[] buckets = table;
        int mask = buckets.length - 1;
        for (int row = 0; row < size; row++) {
            slots[row] = buckets[wanted[row] & mask]; // into the caches: rows before may still change what is there
        }
        for (int row = 0; row < size; row++) {
            int hash = wanted[row];
            int bucket = hash & mask;
            int entry = buckets[bucket];
            while (entry != 0 && ((entry ^ hash) & ~mask) != 0) {
                bucket = (bucket + 1) & mask;
                entry = buckets[bucket];
            }
            slots[row] = entry == 0 && inserts ? insert(bucket, row) : (entry & mask) - 1;
        }
    }

    /** Puts -1 in place of slots that have another key, column by column. */
    private void checkKeys(Batch batch, int[] keyColumns, int[] slots) {
        for (int i = 0; i < keyColumns.length; i++) {
            keys.column(i).checkEqual(slots, batch.column(keyColumns[i]), batch.size());
        }
    }

    /** The bucket of a row's key, or the empty one where it would go. */
    private int bucketOf(Batch batch, int[] keyColumns, int row) {
        int mask = table.length - 1;
        int hash = hashes[row];
        int bucket = hash & mask;
        int entry = table[bucket];
        while (entry != 0
                && (((entry ^ hash) & ~mask) != 0 || !keys.rowEquals((entry & mask) - 1, batch, keyColumns, row))) {
            bucket = (bucket + 1) & mask;
            entry = table[bucket];
        }
        return bucket;
    }

    /** The slot in a bucket; -1 if it is empty. */
    private int slotAt(int bucket) {
        return (table[bucket] & (table.length - 1)) - 1;
    }

    private static int entry(int slot, int hash, int buckets) {
        return (hash & -buckets) | (slot + 1);
    }

    /** Slots that the last {@link #findOrInsert} gave to new keys, in the order of their rows. */
    public int[] newSlots() {
        return newSlots;
    }

    public int newSlotCount() {
        return newSlotCount;
    }

    /** Forgets a key; its slot will be given to another. */
    public void remove(int slot) {
        int mask = table.length - 1;
        int hole = slotHashes.get(slot) & mask;
        while (slotAt(hole) != slot) {
            hole = (hole + 1) & mask;
        }
        int bucket = hole;
        while (true) {
            bucket = (bucket + 1) & mask;
            if (table[bucket] == 0) {
                break;
            }
            int home = slotHashes.get(slotAt(bucket)) & mask;
            boolean reachesHole = ((bucket - home) & mask) >= ((bucket - hole) & mask);
            if (reachesHole) {
                table[hole] = table[bucket];
                hole = bucket;
            }
        }
        table[hole] = 0;
        keys.free(slot);
    }

    /** Forgets all keys. */
    public void clear() {
        for (int bucket = 0; bucket < table.length; bucket++) {
            if (table[bucket] != 0) {
                keys.free(slotAt(bucket));
                table[bucket] = 0;
            }
        }
    }

    /** The keys of {@code slots[0..count)} as columns, in the order of the key types. */
    public Column[] gatherKeys(int[] slots, int count) {
        return keys.gather(slots, count);
    }

    /** One column of the keys. */
    public StateColumn keyColumn(int index) {
        return keys.column(index);
    }

    public List<LogicalType> types() {
        return keys.types();
    }

    public RowCodec codec() {
        return keys.codec();
    }

    /** The slots of all keys, ascending. */
    public int[] slots() {
        return keys.usedSlots();
    }

    public int hash(int slot) {
        return slotHashes.get(slot);
    }

    /**
     * Sorts slots by the {@link #hash} and then the {@linkplain #codec bytes} of their keys, and drops repeated ones. That order does not
     * depend on slot numbers, which change with evictions.
     *
     * @return how many are left
     */
    int sortDistinct(int[] slots, int count) {
        long[] items = new long[count];
        Arrays.setAll(items, i -> (long) hash(slots[i]) << Integer.SIZE | slots[i]);
        Arrays.sort(items);
        int left = 0;
        for (int i = 0; i < count; i++) {
            if (i > 0 && items[i] == items[i - 1]) {
                continue;
            }
            int slot = (int) items[i];
            int place = left++;
            for (; place > 0 && hash(slots[place - 1]) == hash(slot) && isAfter(slots[place - 1], slot); place--) {
                slots[place] = slots[place - 1];
            }
            slots[place] = slot;
        }
        return left;
    }

    private boolean isAfter(int slot, int other) {
        RecordWriter[] bytes = {new RecordWriter(), new RecordWriter()};
        keys.write(new int[] {slot, other}, 2, bytes);
        return Arrays.compareUnsigned(bytes[0].finish(), bytes[1].finish()) > 0;
    }

    private int[] hash(Batch batch, int[] keyColumns) {
        if (hashes.length < batch.size()) {
            hashes = new int[Math.max(batch.size(), 64)];
        }
        Hashing.hash(batch, keyColumns, hashes);
        return hashes;
    }

    /** Gives a row a new slot in an empty bucket; its key is to be set. */
    private int insert(int bucket, int row) {
        int slot = keys.allocate();
        int hash = hashes[row];
        slotHashes.ensureCapacity(slot + 1);
        slotHashes.set(slot, hash);
        table[bucket] = entry(slot, hash, table.length);
        if (newSlotCount == newSlots.length) {
            newSlots = Arrays.copyOf(newSlots, newSlotCount * 2);
            newRows = Arrays.copyOf(newRows, newSlotCount * 2);
        }
        int position = newSlotCount++;
        for (; position > 0 && newRows[position - 1] > row; position--) {
            newSlots[position] = newSlots[position - 1];
            newRows[position] = newRows[position - 1];
        }
        newSlots[position] = slot;
        newRows[position] = row;
        return slot;
    }

    /** Grows so that {@code more} keys leave the table at most two thirds full. */
    private void reserve(int more) {
        long wanted = (keys.size() + (long) more) * 3 / 2;
        if (wanted < table.length) {
            return;
        }
        int buckets = Math.max(INITIAL_BUCKETS, Integer.highestOneBit((int) Math.min(wanted, 1 << 29)) << 1);
        int[] grown = new int[buckets];
        for (int bucket = 0; bucket < table.length; bucket++) {
            if (table[bucket] != 0) {
                place(grown, slotAt(bucket));
            }
        }
        table = grown;
    }

    private void place(int[] buckets, int slot) {
        int mask = buckets.length - 1;
        int hash = slotHashes.get(slot);
        int bucket = hash & mask;
        while (buckets[bucket] != 0) {
            bucket = (bucket + 1) & mask;
        }
        buckets[bucket] = entry(slot, hash, buckets.length);
    }

    public long sizeBytes() {
        return keys.sizeBytes() + slotHashes.sizeBytes() + (long) table.length * Integer.BYTES;
    }

    /**
     * Bytes: the key rows (see {@link RowTable#snapshot}), then number of buckets, then for each its slot plus one or zero,
     * then slots' hashes.
     */
    public void snapshot(DataOutput out) throws IOException {
        keys.snapshot(out);
        out.writeInt(table.length);
        int[] slots = new int[Math.min(table.length, IntPages.PAGE_SLOTS)];
        int mask = table.length - 1;
        for (int first = 0; first < table.length; first += slots.length) {
            for (int i = 0; i < slots.length; i++) {
                slots[i] = table[first + i] & mask;
            }
            StateOutput.writeInts(slots, 0, slots.length, out);
        }
        slotHashes.write(keys.slotLimit(), out);
    }

    /** Reads what {@link #snapshot} wrote, into a table without keys. */
    public void restore(DataInput in) throws IOException {
        keys.restore(in);
        readBuckets(in);
        slotHashes.read(keys.slotLimit(), in);
        addHashesToBuckets();
    }

    /** Each loop has its own method, or the JIT compiles all that {@link #restore} calls along with it. */
    private void readBuckets(DataInput in) throws IOException {
        table = new int[in.readInt()];
        for (int i = 0; i < table.length; i++) {
            table[i] = in.readInt();
        }
    }

    private void addHashesToBuckets() {
        // Without a branch on empty buckets, the processor overlaps the cache misses.
        for (int bucket = 0; bucket < table.length && keys.slotLimit() > 0; bucket++) {
            int isUsed = -table[bucket] >> (Integer.SIZE - 1);
            int slot = (table[bucket] - 1) & isUsed;
            table[bucket] = entry(slot, slotHashes.get(slot), table.length) & isUsed;
        }
    }
}
