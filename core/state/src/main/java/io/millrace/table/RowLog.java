package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.spill.PageFile;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;

/**
 * The versions of a table's rows, numbered in the order of their events. Nothing is overwritten: a version links to the one that it replaces.
 * So the table can be read as of any event, and the order of rows does not depend on which earlier versions are still there.
 *
 * <p>The number of a key's first version is its <em>slot</em>. Links are stored as distances, which are 0 for a row that never changes, so
 * they take no room then. One thread writes; others read under the {@link #lock}.
 */
final class RowLog {
    static final int NONE = HashHeads.NONE;

    /** As the successor of the newest version of a key. */
    static final int ALIVE = Integer.MAX_VALUE;

    /** The state of a complete row, and of a deletion. Other states name a defect. */
    static final int COMPLETE = 0;

    static final int DELETED = 1;

    /** Readers hold it for one batch at a time. */
    final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    private final PageFile file;
    private final int[] key;
    private final StoredColumn[] columns;
    private final Defects defects;
    /** Less the number of the row, so a topic without gaps takes no room. */
    private final Pages offsets;

    private final Pages fingerprints;

    /** Less the {@link #usualState}. */
    private final Pages states;

    private final ByteStrings failures;
    private final Pages toPrevious;
    private final Pages toNext;
    private final Pages toSlot;

    /** By row, the {@link #mask} of the columns that equal those of the previous version. */
    private final Pages unchanged;

    /** By slot. */
    private final Pages toNewest;

    /** By slot, the next one with the same hash, plus one. */
    private final Pages collisions;

    private final HashHeads slots;
    private final List<RowSum> sums = new ArrayList<>(List.of(RowSum.EMPTY));
    private int size;
    private int liveRows;

    /** That of the first row. */
    private int usualState;

    RowLog(RowType type, int[] key, Defects defects, PageFile file) {
        this.file = file;
        this.key = key;
        this.defects = defects;
        this.columns = type.getChildren().stream()
                .map(column -> new StoredColumn(column, file))
                .toArray(StoredColumn[]::new);
        this.offsets = new Pages(file);
        this.fingerprints = new Pages(file);
        this.states = new Pages(file);
        this.failures = new ByteStrings(file);
        this.toPrevious = new Pages(file);
        this.toNext = new Pages(file);
        this.toSlot = new Pages(file);
        this.unchanged = new Pages(file);
        this.toNewest = new Pages(file);
        this.collisions = new Pages(file);
        this.slots = new HashHeads(file);
    }

    /** A bit for each of some columns. Those beyond the 63rd share one. */
    static long mask(IntStream columns) {
        return columns.mapToLong(RowLog::bit).reduce(0, (one, other) -> one | other);
    }

    private static long bit(int column) {
        return 1L << Math.min(column, Long.SIZE - 1);
    }

    void append(TableChange change) {
        Batch rows = change.rows();
        int state = defects.stateOf(change.defect());
        int[] rowStates = new int[rows.size()];
        for (int i = 0; i < rowStates.length; i++) {
            rowStates[i] = Batch.isAddition(rows.rowKind(i)) ? state : DELETED;
        }
        byte[] failure = change.failure();
        if (failure != null) {
            failures.put(size, failure, 0, failure.length);
        }
        append(rows.columns(), change.offsets(), change.fingerprints(), rowStates);
    }

    /** Appends rows of another log of the same table. */
    void copy(RowLog from, RowNumbers rows) {
        for (int i = 0; i < rows.count(); i++) {
            if (from.hasFailure(rows.get(i))) {
                byte[] failure = from.failure(rows.get(i));
                failures.put(size + i, failure, 0, failure.length);
            }
        }
        append(
                Stream.of(from.columns).map(column -> column.gather(rows)).toArray(Column[]::new),
                from.offsets(rows),
                from.fingerprints(rows),
                IntStream.of(from.states.gatherInts(rows))
                        .map(state -> state + from.usualState)
                        .toArray());
    }

    private void append(Column[] values, long[] rowOffsets, long[] rowFingerprints, int[] rowStates) {
        int count = rowStates.length;
        if (count >= ALIVE - size) {
            throw new MillraceException(
                    ErrorCode.EXHAUSTED,
                    "a table has more than 2 billion rows",
                    "Read it through several 'log.partitions'.",
                    null);
        }
        for (int column = 0; column < columns.length; column++) {
            columns[column].put(size, values[column]);
        }
        Column[] keys = new Column[key.length];
        Arrays.setAll(keys, i -> values[key[i]]);
        int[] hashes = HashHeads.hashes(keys, count);
        var unused = slots.prefetch(hashes);
        fingerprints.putLongs(size, rowFingerprints, count);
        usualState = size == 0 && count > 0 ? rowStates[0] : usualState;
        for (int i = 0; i < count; i++) {
            offsets.putLong(size, rowOffsets[i] - size);
            states.putInt(size, rowStates[i] - usualState);
            if (defects.of(rowStates[i]).hasKey()) {
                link(size, hashes[i]);
            }
            liveRows += rowStates[i] == DELETED ? 0 : 1;
            size++;
        }
        for (int step = sums.size(); step <= size / RowSum.STEP_ROWS; step++) {
            sums.add(sumBefore(step - 1).afterEach(this, (step - 1) * RowSum.STEP_ROWS, step * RowSum.STEP_ROWS, 0));
        }
    }

    /** That of the table after so many times {@link RowSum#STEP_ROWS} versions. */
    RowSum sumBefore(int step) {
        return sums.get(step);
    }

    private void link(int row, int hash) {
        int first = slots.get(hash);
        int slot = first;
        while (slot != NONE && !hasSameKey(row, slot)) {
            slot = nextSlot(slot);
        }
        if (slot == NONE) {
            collisions.putInt(row, slots.put(hash, row) + 1);
            return;
        }
        int previous = slot + toNewest.getInt(slot);
        toNewest.putInt(slot, row - slot);
        toSlot.putInt(row, row - slot);
        toPrevious.putInt(row, row - previous);
        toNext.putInt(previous, row - previous);
        unchanged.putLong(row, equalColumns(row, previous));
        liveRows -= state(previous) == DELETED ? 0 : 1;
    }

    private boolean hasSameKey(int row, int other) {
        for (int column : key) {
            if (!columns[column].areEqual(row, other)) {
                return false;
            }
        }
        return true;
    }

    private long equalColumns(int row, int previous) {
        if (state(row) == DELETED || state(previous) == DELETED || hasFailure(row) || hasFailure(previous)) {
            return 0;
        }
        BitSet lacks = defects.of(state(row)).columns();
        BitSet lacked = defects.of(state(previous)).columns();
        long equal = -1;
        for (int column = 0; column < columns.length; column++) {
            if (lacks.get(column) != lacked.get(column) || !columns[column].areEqual(row, previous)) {
                equal &= ~bit(column);
            }
        }
        return equal;
    }

    PageFile file() {
        return file;
    }

    StoredColumn column(int column) {
        return columns[column];
    }

    int size() {
        return size;
    }

    /** The rows that are no deletions, and have no successor. */
    int liveRows() {
        return liveRows;
    }

    /** The first row whose offset is not before this one; the size if there is none. */
    int rowAt(long offset) {
        // Most readers are near the end.
        int high = size;
        int low = size;
        for (long step = 1; low > 0 && offset(low - 1) >= offset; step *= 4) {
            high = low - 1;
            low = (int) Math.max(0, high - step);
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (offset(middle) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    long offset(int row) {
        return row + offsets.getLong(row);
    }

    long[] offsets(RowNumbers rows) {
        long[] found = offsets.gatherLongs(rows);
        for (int i = 0; i < found.length; i++) {
            found[i] += rows.get(i);
        }
        return found;
    }

    long[] fingerprints(RowNumbers rows) {
        return fingerprints.gatherLongs(rows);
    }

    int state(int row) {
        return usualState + states.getInt(row);
    }

    boolean hasFailure(int row) {
        return failures.length(row) > 0;
    }

    byte[] failure(int row) {
        return failures.get(row);
    }

    int previous(int row) {
        int distance = toPrevious.getInt(row);
        return distance == 0 ? NONE : row - distance;
    }

    int[] previous(RowNumbers rows) {
        int[] found = toPrevious.gatherInts(rows);
        for (int i = 0; i < found.length; i++) {
            found[i] = found[i] == 0 ? NONE : rows.get(i) - found[i];
        }
        return found;
    }

    int next(int row) {
        int distance = toNext.getInt(row);
        return distance == 0 ? ALIVE : row + distance;
    }

    /** Whether any key has had more than one version. */
    boolean hasReplacedRows() {
        return !toNext.isEmpty();
    }

    int slot(int row) {
        return row - toSlot.getInt(row);
    }

    /** Whether a row replaces one with the same values in the columns of a {@link #mask}. */
    boolean isUnchanged(int row, long columnMask) {
        return includes(unchanged.getLong(row), columnMask);
    }

    /** Whether one {@link #mask} has all columns of another. */
    static boolean includes(long mask, long other) {
        return (mask & other) == other;
    }

    /** By row, the {@link #mask} of the columns that it has not changed. */
    long[] unchangedColumns(RowNumbers rows) {
        return unchanged.gatherLongs(rows);
    }

    /** For each hash, the first slot of the keys that have it. */
    int[] firstSlots(int[] hashes) {
        return slots.getAll(hashes);
    }

    int nextSlot(int slot) {
        return collisions.getInt(slot) - 1;
    }

    int newest(int slot) {
        return slot + toNewest.getInt(slot);
    }

    /** This version or the newest of its predecessors that is before a row. */
    int versionBefore(int version, int end) {
        int row = version;
        while (row >= end) {
            row = previous(row);
        }
        return row;
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(size);
        out.writeInt(liveRows);
        out.writeInt(usualState);
        for (RowSum sum : sums.subList(1, sums.size())) {
            out.writeLong(sum.rows());
            out.writeLong(sum.checksum());
        }
        for (StoredColumn column : columns) {
            column.write(out);
        }
        for (Pages array : arrays()) {
            array.write(out);
        }
        failures.write(out);
        slots.write(out);
    }

    /** It has to be empty. */
    void read(DataInput in) throws IOException {
        size = in.readInt();
        liveRows = in.readInt();
        usualState = in.readInt();
        while (sums.size() <= size / RowSum.STEP_ROWS) {
            sums.add(new RowSum(in.readLong(), in.readLong()));
        }
        for (StoredColumn column : columns) {
            column.read(in);
        }
        for (Pages array : arrays()) {
            array.read(in);
        }
        failures.read(in);
        slots.read(in);
    }

    private List<Pages> arrays() {
        return List.of(offsets, fingerprints, states, toPrevious, toNext, toSlot, unchanged, toNewest, collisions);
    }
}
