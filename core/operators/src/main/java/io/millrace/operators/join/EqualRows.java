package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.operators.WholeRowHashes;
import io.millrace.state.IntPages;
import io.millrace.state.RowTable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * Finds the row that a retraction removes from a side without a unique key. It is a cache: a search reads the newest rows of a key one by one, and
 * hashes them if they are many. So the hashed rows of a key are always its oldest. Long lists are also {@linkplain #added hashed as they grow}.
 */
final class EqualRows {
    private static final int NONE = ChainHeads.NONE;
    private static final int NOT_HASHED = -2;
    private static final int MAX_READ_ROWS = 64;
    private static final int MAX_ROWS_PER_BUCKET = 3;
    private static final int BYTES_PER_TABLE = 96;

    /** One added row in 1,024 is sampled. */
    private static final int SAMPLE_BITS = 10;

    /** A shorter list is hashed by its first retraction. */
    private static final int MIN_SAMPLED_LIST = 256;

    private final RowTable rows;
    private final RowChains chains;
    private final int[] columns;
    private final WholeRowHashes hasher;
    private final Map<Integer, Table> tables = new HashMap<>();
    /** By row: the next older one in its bucket. */
    private final IntPages next = new IntPages(NOT_HASHED);

    private long bucketCount;
    /** Of the present batch; null until they are needed. */
    private int @Nullable [] batchHashes;

    private static final class Table {
        final int[] buckets;
        int size;

        Table(int rows) {
            buckets = new int[Integer.highestOneBit(rows)];
            Arrays.fill(buckets, NONE);
        }

        int bucket(int hash) {
            return hash & (buckets.length - 1);
        }
    }

    EqualRows(RowTable rows, RowChains chains) {
        this.rows = rows;
        this.chains = chains;
        this.columns = IntStream.range(0, rows.columnCount()).toArray();
        this.hasher = new WholeRowHashes(columns, rows.types());
    }

    /** Whether equal values of these types have equal hashes and equal bytes. */
    static boolean supports(List<LogicalType> types) {
        return types.stream()
                .noneMatch(type -> LogicalTypeChecks.hasNested(
                        type,
                        part -> part.isAnyOf(
                                LogicalTypeRoot.VARIANT,
                                LogicalTypeRoot.RAW,
                                LogicalTypeRoot.MAP,
                                LogicalTypeRoot.MULTISET)));
    }

    /** The newest row of a key that equals one of the batch, or {@link #NONE}. The caller has to remove it from its list. */
    int take(int key, Batch batch, int row) {
        int slot = chains.newest(key);
        for (int read = 0; slot != NONE && !isHashed(slot); slot = chains.older(slot)) {
            if (rows.rowEquals(slot, batch, columns, row)) {
                return slot;
            } else if (++read > MAX_READ_ROWS) {
                hashNewRows(key);
                break;
            }
        }
        return slot == NONE ? NONE : takeHashed(key, batch, row);
    }

    /**
     * Hashes the long lists among those of a sample of new rows, so that the first retraction after a load need not hash a whole table.
     *
     * @param keys by row of the batch
     * @param slots those of {@code batchRows[0, count)}, which have their values
     */
    void added(int[] keys, int[] batchRows, int[] slots, int count) {
        for (int i = 0; i < count; i++) {
            if ((slots[i] * 0x9E37_79B9) >>> (Integer.SIZE - SAMPLE_BITS) == 0) {
                int key = keys[batchRows[i]];
                if (tables.containsKey(key) || chains.count(key, MIN_SAMPLED_LIST) == MIN_SAMPLED_LIST) {
                    chains.linkBothWays();
                    hashNewRows(key);
                }
            }
        }
    }

    private boolean isHashed(int slot) {
        return slot < next.capacity() && next.get(slot) != NOT_HASHED;
    }

    private int takeHashed(int key, Batch batch, int row) {
        Table table = Objects.requireNonNull(tables.get(key));
        int[] hashes = batchHashes == null ? hashes(batch) : batchHashes;
        batchHashes = hashes;
        int bucket = table.bucket(hashes[row]);
        int newer = NONE;
        int slot = table.buckets[bucket];
        while (slot != NONE && !rows.rowEquals(slot, batch, columns, row)) {
            newer = slot;
            slot = next.get(slot);
        }

        if (slot == NONE) {
            return NONE;
        } else if (newer == NONE) {
            table.buckets[bucket] = next.get(slot);
        } else {
            next.set(newer, next.get(slot));
        }
        next.set(slot, NOT_HASHED);
        if (--table.size < table.buckets.length / 4) {
            forget(key);
        }
        return slot;
    }

    private void hashNewRows(int key) {
        int count = 0;
        for (int slot = chains.newest(key); slot != NONE && !isHashed(slot); slot = chains.older(slot)) {
            count++;
        }
        Table table = tables.get(key);
        if (table == null || table.size + count > (long) MAX_ROWS_PER_BUCKET * table.buckets.length) {
            count += table == null ? 0 : table.size;
            forget(key);
            table = new Table(count);
            tables.put(key, table);
            bucketCount += table.buckets.length;
        }

        int[] added = chains.newest(key, count);
        next.ensureCapacity(rows.slotLimit());
        for (int from = 0; from < count; from += Limits.BATCH_ROWS) {
            int[] slots = Arrays.copyOfRange(added, from, Math.min(count, from + Limits.BATCH_ROWS));
            int[] hashes = hashes(new Batch(rows.gather(slots, slots.length), null, slots.length));
            for (int i = 0; i < slots.length; i++) {
                int bucket = table.bucket(hashes[i]);
                next.set(slots[i], table.buckets[bucket]);
                table.buckets[bucket] = slots[i];
            }
        }
        table.size += count;
    }

    private int[] hashes(Batch batch) {
        return hasher.of(batch, columns);
    }

    void endBatch() {
        batchHashes = null;
    }

    /** Has to be called before a key gets rows that are older than its others. */
    void forget(int key) {
        Table table = tables.isEmpty() ? null : tables.remove(key);
        if (table != null) {
            bucketCount -= table.buckets.length;
            for (int slot = chains.newest(key); slot != NONE; slot = chains.older(slot)) {
                if (isHashed(slot)) {
                    next.set(slot, NOT_HASHED);
                }
            }
        }
    }

    long sizeBytes() {
        return next.sizeBytes() + bucketCount * Integer.BYTES + (long) tables.size() * BYTES_PER_TABLE;
    }
}
