package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * For each hash of a key, the slots of a {@link RowLog} that have or once had such a key. An update that keeps the key adds no entry, and no
 * entry is removed, so the index serves readers at any position. They check the key of the version that they find.
 */
final class TableIndex {
    private final RowLog log;
    private final Defects defects;
    private final int[] columns;
    private final BitSet columnSet = new BitSet();
    private final long columnMask;
    private final Function<Batch, IndexKey.Keys> keys;
    private final HashHeads heads;

    /** By entry, the slot and below it the next entry plus one. */
    private final Pages entries;

    private int entryCount;
    private int indexedRows;
    private volatile boolean isReady;

    TableIndex(RowLog log, Defects defects, int[] columns, IndexKey.@Nullable Computation computation) {
        this.log = log;
        this.defects = defects;
        this.columns = columns;
        IntStream.of(columns).forEach(columnSet::set);
        this.columnMask = RowLog.mask(IntStream.of(columns));
        this.keys = computation == null ? rows -> new IndexKey.Keys(rows, row -> row) : computation.open();
        this.heads = new HashHeads(log.file());
        this.entries = new Pages(log.file());
    }

    /** Whether it has all rows. From then on it has to be extended together with the log. */
    boolean isReady() {
        return isReady;
    }

    /** Adds some of the rows that it lacks. */
    void extend(int maxRows) {
        int end = (int) Math.min(log.size(), (long) indexedRows + maxRows);
        boolean[] hasColumns = defects.having(columnSet);
        while (indexedRows < end) {
            RowNumbers rows = new RowNumbers(Math.min(Limits.BATCH_ROWS, end - indexedRows));
            for (; indexedRows < end && rows.count() < Limits.BATCH_ROWS; indexedRows++) {
                if (hasColumns[log.state(indexedRows)] && !log.isUnchanged(indexedRows, columnMask)) {
                    rows.add(indexedRows);
                }
            }
            if (rows.count() > 0) {
                add(rows);
            }
        }
        isReady = indexedRows == log.size();
    }

    private void add(RowNumbers rows) {
        Column[] values = new Column[columns.length];
        Arrays.setAll(values, i -> log.column(columns[i]).gather(rows));
        IndexKey.Keys found = keys.apply(Batch.of(rows.count(), values));
        Column[] key = found.values().columns();
        int[] hashes = HashHeads.hashes(key, found.values().size());
        var unused = heads.prefetch(hashes);
        for (int i = 0; i < hashes.length; i++) {
            if (!hasNull(key, i)) {
                int slot = log.slot(rows.get(found.rows().applyAsInt(i)));
                entries.putLong(entryCount, ((long) slot << Integer.SIZE) | (heads.put(hashes[i], entryCount) + 1));
                entryCount++;
            }
        }
    }

    static boolean hasNull(Column[] key, int row) {
        for (Column column : key) {
            if (column.isNull(row)) {
                return true;
            }
        }
        return false;
    }

    int[] firstEntries(int[] hashes) {
        return heads.getAll(hashes);
    }

    int nextEntry(int entry) {
        return (int) entries.getLong(entry) - 1;
    }

    int slot(int entry) {
        return (int) (entries.getLong(entry) >>> Integer.SIZE);
    }

    void clear() {
        heads.clear();
        entries.clear();
    }

    /** It has to be ready. */
    void write(DataOutput out) throws IOException {
        out.writeInt(entryCount);
        heads.write(out);
        entries.write(out);
    }

    /** Called after the log was read. */
    void read(DataInput in) throws IOException {
        entryCount = in.readInt();
        heads.read(in);
        entries.read(in);
        indexedRows = log.size();
        isReady = true;
    }
}
