package io.millrace.serve.store;

import io.millrace.serve.store.RowLayout.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * One call of {@link RowTable#apply}. It appends as many additions as fit into the open segment, column by column, and then goes through
 * the rows in order to point each key at its new row and delete the old one. Sparse segments are compacted only after that, because
 * rows cannot move before the index has their keys.
 */
final class BatchWriter {
    /** For fewer rows, separate passes that fill the cache cost more than they save. */
    private static final int MIN_PREFETCHED_ROWS = 8;

    /** In place of the sequence number that a key keeps. */
    private static final long CHANGED = -1;

    private static final int ROW_MASK = RowTable.SEGMENT_ROWS - 1;

    private final RowTable table;
    private final KeyIndex keys;
    private final CellBatch cells;
    private final boolean keepsRemoved;
    private final int[] keyColumns;
    private final int sequenceVector;
    private final int lengthVector;
    private final int verbatimVector;
    private final int verbatimKeyVector;

    private final List<SegmentWriter> halfDeleted = new ArrayList<>();
    private long sequence;

    /** The locations of the rows that were appended and whose keys do not point at them yet. */
    private int nextLocation;

    private int endLocation;

    BatchWriter(RowTable table, KeyIndex keys, CellBatch cells, long sequence, boolean keepsRemoved) {
        this.table = table;
        this.keys = keys;
        this.cells = cells;
        this.sequence = sequence;
        this.keepsRemoved = keepsRemoved;
        RowLayout layout = cells.layout();
        this.keyColumns = cells.keyColumns();
        this.sequenceVector = layout.vector(Field.SEQUENCE);
        this.lengthVector = layout.vector(Field.JSON_LENGTH);
        this.verbatimVector = layout.vector(Field.VERBATIM);
        this.verbatimKeyVector = layout.vector(Field.KEY);
    }

    void write(int from, int to) {
        int[] selected = new int[to - from];
        long[] scratch = new long[to - from];
        for (int first = from; first < to; ) {
            int end = first;
            while (end < to && cells.isDeletion(end)) {
                end++;
            }
            if (end == to) {
                changeKeys(first, end, selected);
            } else {
                SegmentWriter target = table.writable();
                end = append(target, end, to, selected, scratch);
                if (keyColumns.length == 0) {
                    number(target, first, end, scratch);
                } else {
                    changeKeys(first, end, selected);
                }
            }
            first = end;
        }
    }

    /** Appends the additions from a row on, and returns the first row for which the segment has no room. */
    private int append(SegmentWriter target, int from, int to, int[] added, long[] scratch) {
        int count = 0;
        int row = from;
        for (long bytes = 0; row < to && table.hasRoom(target, count, bytes); row++) {
            if (!cells.isDeletion(row)) {
                added[count++] = row;
                bytes += cells.jsonLength(row);
            }
        }
        nextLocation = table.append(target, cells, added, count, scratch);
        endLocation = nextLocation + count;
        return row;
    }

    /** In a table without a key, each row is an insertion. */
    private void number(SegmentWriter target, int from, int to, long[] scratch) {
        for (int row = from; row < to; row++) {
            scratch[row - from] = ++sequence;
            cells.setChanged(row, sequence, false);
        }
        target.vectors()[sequenceVector].addNumbers(scratch, to - from);
    }

    private void changeKeys(int from, int to, int[] scratch) {
        if (to - from >= MIN_PREFETCHED_ROWS) {
            prefetch(from, to, scratch);
        }
        try {
            for (int row = from; row < to; row++) {
                changeKey(row);
            }
        } catch (UnreadableRowsException e) {
            discardAppended();
            throw e;
        }
        for (SegmentWriter segment : halfDeleted) {
            table.compactIfSparse(segment);
        }
        halfDeleted.clear();
    }

    /** Most of the time of a large table goes into cache misses: for a key's slot, and for the row that it points to. */
    private void prefetch(int from, int to, int[] locations) {
        int hashes = cells.start(Field.KEY_HASH);
        keys.prefetch(cells.numbers(), hashes + from, hashes + to);
        int count = 0;
        for (int row = from; row < to; row++) {
            int slot = keys.firstSlot(cells.keyHash(row));
            if (slot >= 0) {
                locations[count++] = keys.location(slot);
            }
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            ColumnVector[] vectors = table.segmentAt(locations[i]).vectors();
            int stored = locations[i] & ROW_MASK;
            sum += vectors[lengthVector].touch(stored);
            for (int column : keyColumns) {
                sum += vectors[column].touch(stored);
            }
        }
        int last = cells.layout().visibleColumns() - 1; // which sequenceIfSame compares first
        for (int i = 0; last >= 0 && i < count; i++) {
            sum += table.segmentAt(locations[i]).vectors()[last].touch(locations[i] & ROW_MASK);
        }
        keys.consume(sum);
    }

    private void changeKey(int row) {
        int hash = cells.keyHash(row);
        int slot = keys.firstSlot(hash);
        while (slot >= 0 && !hasKey(keys.location(slot), row)) {
            slot = keys.nextSlot(hash, slot);
        }
        boolean isDeletion = cells.isDeletion(row);
        Row cold = slot < 0 && table.hasColdKeys() ? table.findCold(cells.key(row)) : null;
        boolean hadRow = slot >= 0 || cold != null;
        long keptSequence = cold == null ? CHANGED : deleteCold(cold, row);
        if (slot >= 0) {
            int old = keys.location(slot);
            keptSequence = isDeletion ? CHANGED : sequenceIfSame(old, row);
            if (isDeletion && keepsRemoved) {
                cells.setRemoved(row, table.rowAt(old).detach());
            }
            SegmentWriter segment = table.segmentAt(old);
            delete(segment, old & ROW_MASK, (int) segment.vectors()[lengthVector].number(old & ROW_MASK));
            if (isDeletion) {
                keys.remove(hash, old);
            } else {
                keys.setLocation(slot, nextLocation);
            }
        } else if (!isDeletion) {
            keys.add(hash, nextLocation);
        }
        if (keptSequence == CHANGED && (hadRow || !isDeletion)) {
            cells.setChanged(row, ++sequence, hadRow);
        }
        if (!isDeletion) {
            table.segmentAt(nextLocation++)
                    .vectors()[sequenceVector]
                    .addNumber(keptSequence == CHANGED ? sequence : keptSequence);
        }
    }

    /** A row that has the values of the stored one gets its new origin, but is no change. Values that change tend to come last. */
    private long sequenceIfSame(int location, int row) {
        ColumnVector[] vectors = table.segmentAt(location).vectors();
        int stored = location & ROW_MASK;
        boolean isSame = vectors[lengthVector].number(stored) == cells.jsonLength(row);
        for (int column = cells.layout().visibleColumns() - 1; isSame && column >= 0; column--) {
            isSame = cells.hasCellOf(column, row, vectors[column], stored);
        }
        return isSame && vectors[verbatimVector].isEmpty(stored) ? vectors[sequenceVector].number(stored) : CHANGED;
    }

    /** Equal cells imply equal keys, unless the stored key is verbatim; keys may be equal without them. */
    private boolean hasKey(int location, int row) {
        ColumnVector[] vectors = table.segmentAt(location).vectors();
        int stored = location & ROW_MASK;
        boolean hasCells = vectors[verbatimKeyVector].isEmpty(stored);
        for (int i = 0; hasCells && i < keyColumns.length; i++) {
            hasCells = cells.hasCellOf(keyColumns[i], row, vectors[keyColumns[i]], stored);
        }
        return hasCells || table.rowAt(location).key().equals(cells.key(row));
    }

    /** Returns the sequence number that the key keeps. */
    private long deleteCold(Row old, int row) {
        if (keepsRemoved && cells.isDeletion(row)) {
            cells.setRemoved(row, old.detach());
        }
        boolean isSame = !cells.isDeletion(row)
                && old.jsonLength() == cells.jsonLength(row)
                && Arrays.equals(old.json(), cells.json(row));
        long kept = isSame ? old.sequence() : CHANGED;
        delete(Objects.requireNonNull(table.segmentWithId(old.segmentId())), old.number(), old.jsonLength());
        return kept;
    }

    private void delete(SegmentWriter segment, int row, int jsonLength) {
        table.markDeleted(segment, row, jsonLength);
        if (2 * segment.rows() <= segment.size() && !halfDeleted.contains(segment)) {
            halfDeleted.add(segment);
        }
    }

    /** Leaves no row in the segment whose key the index lacks. */
    private void discardAppended() {
        for (; nextLocation != endLocation; nextLocation++) {
            SegmentWriter segment = table.segmentAt(nextLocation);
            int row = nextLocation & ROW_MASK;
            segment.vectors()[sequenceVector].addNumber(sequence);
            table.markDeleted(segment, row, (int) segment.vectors()[lengthVector].number(row));
        }
    }
}
