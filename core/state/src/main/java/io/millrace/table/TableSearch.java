package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One search for some keys in a table as of an offset. It finds rows by their hashes, so the caller has to compare the keys. */
final class TableSearch implements AutoCloseable {
    private static final int GROWTH = 8;

    private final Generation generation;
    private final RowLog log;

    /** Null for the primary key. */
    private final @Nullable TableIndex index;

    private final TableColumns columns;
    private final Probes probes;
    private final RejectedRows rejected;
    private final BitSet skipped;

    /** By probe, its next entry or slot. */
    private int[] entries = {};

    /** A version is visible if it is before the end, and its successor is not before this row. */
    private int versionEnd;

    private int end;
    private boolean[] isVisible = {};

    /** @param generation it is closed with the search */
    TableSearch(
            Generation generation,
            @Nullable IndexKey index,
            TableColumns columns,
            Probes probes,
            RejectedRows rejected) {
        this.generation = generation;
        this.log = generation.log;
        this.index = index == null ? null : generation.index(index);
        this.columns = columns;
        this.probes = probes;
        this.rejected = rejected;
        this.skipped = rejected.of(log);
    }

    void begin(long offset, long base) {
        log.lock.readLock().lock();
        try {
            end = log.rowAt(offset);
            versionEnd = base > offset ? log.rowAt(base) : end;
            isVisible = columns.visibleStates();
            findFirstEntries();
        } finally {
            log.lock.readLock().unlock();
        }
    }

    /** The receiver is called without the lock of the log. */
    void run(BitSet wanted, Consumer<Matches> receiver) {
        boolean[] satisfied = probes.satisfied();
        if (satisfied == null) {
            for (int probe = 0; probe < entries.length; ) {
                probe = search(probe, Integer.MAX_VALUE, wanted, receiver);
            }
            return;
        }
        for (int maxRows = 1; hasOpenProbes(satisfied); maxRows = Math.min(Limits.BATCH_ROWS, maxRows * GROWTH)) {
            for (int probe = 0; probe < entries.length; ) {
                probe = search(probe, maxRows, wanted, receiver);
            }
        }
    }

    private void findFirstEntries() {
        Column[] keys = probes.keys();
        boolean hasNulls = false;
        for (Column key : keys) {
            hasNulls |= key.nulls() != null;
        }
        int[] hashes = HashHeads.hashes(keys, probes.count());
        entries = index == null ? log.firstSlots(hashes) : index.firstEntries(hashes);
        for (int probe = 0; hasNulls && probe < entries.length; probe++) {
            entries[probe] = TableIndex.hasNull(keys, probe) ? RowLog.NONE : entries[probe];
        }
    }

    private boolean hasOpenProbes(boolean[] satisfied) {
        boolean hasAny = false;
        for (int probe = 0; probe < entries.length; probe++) {
            entries[probe] = satisfied[probe] ? RowLog.NONE : entries[probe];
            hasAny |= entries[probe] != RowLog.NONE;
        }
        return hasAny;
    }

    /** Hands over about a batch of matches, of the probes from one on, and returns the next probe. */
    private int search(int firstProbe, int maxRows, BitSet wanted, Consumer<Matches> receiver) {
        RowNumbers rows = new RowNumbers(Math.min(Limits.BATCH_ROWS, entries.length - firstProbe));
        RowNumbers probesOfRows = new RowNumbers(rows.array().length);
        int probe = firstProbe;
        log.lock.readLock().lock();
        try {
            int lastEntry = RowLog.NONE;
            int lastFirst = 0;
            for (; probe < entries.length && rows.count() < Limits.BATCH_ROWS; probe++) {
                int entry = entries[probe];
                int first = rows.count();
                if (entry == lastEntry && entry != RowLog.NONE) { // the rows of one parent usually follow each other
                    for (int i = lastFirst; i < first; i++) {
                        rows.add(rows.get(i));
                    }
                    entries[probe] = entries[probe - 1];
                } else {
                    addVersions(probe, maxRows, rows);
                }
                lastEntry = entry;
                lastFirst = first;
                while (probesOfRows.count() < rows.count()) {
                    probesOfRows.add(probe);
                }
            }
        } finally {
            log.lock.readLock().unlock();
        }
        for (int from = 0; from < rows.count(); from += Limits.BATCH_ROWS) {
            receiver.accept(gather(rows, probesOfRows, from, Math.min(rows.count(), from + Limits.BATCH_ROWS), wanted));
        }
        return probe;
    }

    private void addVersions(int probe, int maxRows, RowNumbers rows) {
        int first = rows.count();
        int entry = entries[probe];
        while (entry != RowLog.NONE && rows.count() - first < maxRows) {
            int row = log.versionBefore(log.newest(index == null ? entry : index.slot(entry)), versionEnd);
            if (row != RowLog.NONE && row < end && isVisible[log.state(row)] && !skipped.get(row)) {
                rows.add(row);
            }
            entry = index == null ? log.nextSlot(entry) : index.nextEntry(entry);
        }
        entries[probe] = entry;
        rows.sortDistinct(first);
    }

    /** Reads a row once, however many probes have found it. */
    private Matches gather(RowNumbers rows, RowNumbers probesOfRows, int from, int to, BitSet wanted) {
        int[] matched = new int[to - from];
        RowNumbers distinct = distinct(rows.array(), from, matched);
        rejected.offer(distinct);
        return new Matches(
                gather(distinct, wanted), Arrays.copyOfRange(probesOfRows.array(), from, to), matched, to - from);
    }

    /** Adds all rows of a probe. */
    void addRows(int probe, RowNumbers rows) {
        if (entries[probe] != RowLog.NONE) {
            log.lock.readLock().lock();
            try {
                addVersions(probe, Integer.MAX_VALUE, rows);
            } finally {
                log.lock.readLock().unlock();
            }
        }
    }

    Batch gather(RowNumbers rows, BitSet wanted) {
        log.lock.readLock().lock();
        try {
            return Batch.of(rows.count(), columns.gather(log, rows, wanted));
        } finally {
            log.lock.readLock().unlock();
        }
    }

    /** @param positions gets the position in the result of each row from an index on */
    private static RowNumbers distinct(int[] rows, int from, int[] positions) {
        RowNumbers distinct = new RowNumbers(positions.length);
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(positions.length) + 1;
        int[] buckets = new int[1 << bits];
        for (int i = 0; i < positions.length; i++) {
            int row = rows[from + i];
            int bucket = (row * 0x9E37_79B9) >>> (Integer.SIZE - bits);
            while (buckets[bucket] != 0 && distinct.get(buckets[bucket] - 1) != row) {
                bucket = (bucket + 1) & (buckets.length - 1);
            }
            if (buckets[bucket] == 0) {
                distinct.add(row);
                buckets[bucket] = distinct.count();
            }
            positions[i] = buckets[bucket] - 1;
        }
        return distinct;
    }

    @Override
    public void close() {
        generation.close();
    }
}
