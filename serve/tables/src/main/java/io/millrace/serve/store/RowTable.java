package io.millrace.serve.store;

import io.millrace.serve.store.RowLayout.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table. One thread at a time may use it; its {@linkplain #snapshot snapshots} are read without a lock.
 *
 * <p>Rows are only ever appended to the last segment. Replacing or deleting a row sets a bit in its segment, and a segment of a keyed
 * table that is half deleted has its other rows moved to the end. So a snapshot needs no copy of any row, and a sealed segment is
 * written to disk once. Indexes are {@linkplain SegmentIndex derived} from the segments.
 *
 * <p>The oldest segments may be on disk only; their keys are then in {@link ColdKeys}. An update appends, so the keys that change often
 * stay in memory. Any method that reads a row may throw an {@link UnreadableRowsException}.
 */
public final class RowTable {
    private static final int ROW_BITS = 14;
    public static final int SEGMENT_ROWS = 1 << ROW_BITS;

    /** Rows are written and moved in passes over at most so many, whose data stays in the processor's cache. */
    static final int PASS_ROWS = 1024;

    private static final long SEGMENT_JSON_BYTES = 8 << 20;

    private final RowCodec codec;
    private final boolean isKeyed;
    private final int segmentRows;
    private final List<SegmentWriter> segments = new ArrayList<>();
    private final KeyIndex keys = new KeyIndex();

    /** The resident segments of a keyed table by the number that the key index knows them by. Numbers are reused. */
    private final List<@Nullable SegmentWriter> numbered = new ArrayList<>();

    /** The segments on disk that {@link #compactOnDisk} has yet to rewrite. */
    private final Set<SegmentWriter> sparse = new LinkedHashSet<>();

    private ColdKeys coldKeys = ColdKeys.NONE;
    private @Nullable UnreadableRowsException failure;
    private @Nullable SegmentWriter open;
    private int openNumber;
    private long nextId;
    private long rows;
    private long deletions;
    private long publishedEndId;
    private long retainedBytes;
    private @Nullable RowSnapshot snapshot;

    /** @param pinnedBytes what spilling cannot free */
    record Memory(long bytes, long pinnedBytes) {}

    /** The oldest resident segments of a snapshot, on their way to disk. */
    record Spill(RowSnapshot rows, List<Part> parts) {}

    public RowTable(RowCodec codec) {
        this(codec, SEGMENT_ROWS);
    }

    /** @param segmentRows at most {@link #SEGMENT_ROWS} */
    public RowTable(RowCodec codec, int segmentRows) {
        this.codec = codec;
        this.isKeyed = !codec.layout().isAppendOnly();
        this.segmentRows = segmentRows;
    }

    /** Starts from a checkpoint, before its segments are added. */
    void restore(ColdKeys restored) {
        coldKeys = restored;
        nextId = restored.endId();
    }

    /** Adds the next segment of a checkpoint. */
    void restore(Part part) {
        beginChange();
        nextId = Math.max(nextId, part.segment().id() + 1);
        rows += part.rows();
        SegmentWriter segment = new SegmentWriter(codec, part);
        if (!segment.isResident()) {
            segments.add(segment);
            compactIfSparse(segment);
            return;
        }
        if (!part.segment().isSealed()) {
            moveRows(segment, -1);
            return;
        }
        int number = add(segment);
        ColumnVector hashes = segment.reader().vector(Field.KEY_HASH);
        for (int row = part.nextRow(0); isKeyed && row >= 0; row = part.nextRow(row + 1)) {
            keys.add((int) hashes.number(row), location(number, row));
        }
    }

    /**
     * Applies the regular rows {@code from..to} of a batch in order, like {@link #put} and {@link #remove}, and notes in the batch what each
     * has changed. If it throws, the batch still says which rows were applied.
     *
     * @param sequence the number of the table's last change
     * @param keepsRemoved whether the batch gets a copy of each row that is deleted
     */
    public void apply(CellBatch cells, int from, int to, long sequence, boolean keepsRemoved) {
        beginChange();
        new BatchWriter(this, keys, cells, sequence, keepsRemoved).write(from, to);
    }

    /** Appends a row, or replaces the one with its key; whether it replaced one. */
    public boolean put(DecodedRow row, RowOrigin origin) {
        beginChange();
        RowKey key = row.key();
        int old = key == null ? -1 : find(key, row);
        boolean wasCold = key != null && old < 0 && removeCold(key);
        int number = writable().append(row, origin);
        rows++;
        if (key != null && old < 0) {
            keys.add(key.hashCode(), location(openNumber, number));
        } else if (key != null) {
            keys.move(key.hashCode(), old, location(openNumber, number));
            delete(old);
        }
        return old >= 0 || wasCold;
    }

    /** Whether there was a row with this key. */
    public boolean remove(RowKey key) {
        int location = find(key);
        if (location >= 0) {
            beginChange();
            keys.remove(key.hashCode(), location);
            delete(location);
        }
        return location >= 0 || removeCold(key);
    }

    private boolean removeCold(RowKey key) {
        Row row = findCold(key);
        if (row == null) {
            return false;
        }
        beginChange();
        delete(Objects.requireNonNull(segmentWithId(row.segmentId())), row);
        return true;
    }

    /** The row may only be read until the table changes. */
    public @Nullable Row get(RowKey key) {
        int location = find(key);
        return location < 0 ? findCold(key) : rowAt(location);
    }

    private void beginChange() {
        if (snapshot != null) {
            snapshot = null;
            keys.beginChanges();
        }
    }

    /**
     * Removes the rows of a partition whose records precede an offset.
     *
     * @param removed is told of each before it goes
     * @return how many there were
     */
    public long removeBefore(int partition, long firstOffset, Consumer<Row> removed) {
        long before = rows;
        for (SegmentWriter segment : segments) {
            if (segment.mayHaveRowsBefore(partition, firstOffset)) {
                beginChange();
                removeBefore(segment, partition, firstOffset, removed);
            }
        }
        if (rows < before) {
            List.copyOf(segments).forEach(this::compactIfSparse);
        }
        return before - rows;
    }

    private void removeBefore(SegmentWriter segment, int partition, long firstOffset, Consumer<Row> removed) {
        SegmentReader reader = segment.reader();
        ColumnVector partitions = reader.vector(Field.PARTITION);
        ColumnVector offsets = reader.vector(Field.OFFSET);
        int number = numbered.indexOf(segment);
        long firstKept = Long.MAX_VALUE;
        for (int row = segment.nextRow(0); row >= 0; row = segment.nextRow(row + 1)) {
            if (partitions.number(row) != partition) {
                continue;
            }
            if (offsets.number(row) >= firstOffset) {
                firstKept = Math.min(firstKept, offsets.number(row));
                continue;
            }
            Row stored = reader.row(row);
            removed.accept(stored);
            if (number >= 0) {
                keys.remove(stored.keyHash(), location(number, row));
            }
            markDeleted(segment, row, stored.jsonLength());
        }
        segment.setFirstOffset(partition, firstKept);
    }

    /** Chooses segments that take at least so much memory, or all. It seals the last one if that is among them. */
    Spill planSpill(long bytes) {
        List<Part> parts = new ArrayList<>();
        long left = bytes;
        for (int i = 0; i < segments.size() && left > 0; i++) {
            SegmentWriter segment = segments.get(i);
            if (segment.isResident()) {
                left -= segment.heapBytes();
                if (segment.isOpen()) {
                    seal(segment);
                }
                parts.add(segment.publish());
            }
        }
        return new Spill(snapshot(), parts);
    }

    /** Frees the memory of segments that were written, unless another spill was finished since this one was planned. */
    void finishSpill(Spill spill, ColdKeys written) {
        if (!spill.rows().coldKeys().equals(coldKeys)) {
            return;
        }
        beginChange();
        coldKeys = written;
        for (Part part : spill.parts()) {
            SegmentWriter segment = segmentWithId(part.segment().id());
            if (segment == null) {
                continue;
            }
            if (isKeyed) {
                int number = numbered.indexOf(segment);
                ColumnVector hashes = segment.reader().vector(Field.KEY_HASH);
                for (int row = segment.nextRow(0); row >= 0; row = segment.nextRow(row + 1)) {
                    keys.remove((int) hashes.number(row), location(number, row));
                }
                numbered.set(number, null);
            }
            segment.evict();
        }
    }

    /**
     * Moves the remaining rows of one half-deleted segment on disk to the end. Updates do not do that themselves, because evenly
     * spread ones make all segments sparse at about the same time, and these would not fit into memory together.
     */
    public void compactOnDisk() {
        if (!sparse.isEmpty() && failure == null) {
            beginChange();
            compact(sparse.iterator().next());
        }
    }

    /** A change could not be applied: from now on, reading any row fails. */
    public void fail(UnreadableRowsException cause) {
        failure = cause;
        beginChange();
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** The rows as they are now. It takes time in proportion to the number of segments, and none if nothing has changed. */
    public RowSnapshot snapshot() {
        if (snapshot == null) {
            List<Part> parts = new ArrayList<>(segments.size());
            segments.forEach(segment -> parts.add(segment.publish()));
            long[] ids = new long[numbered.size()];
            for (int number = 0; number < ids.length; number++) {
                SegmentWriter segment = numbered.get(number);
                ids[number] = segment == null ? -1 : segment.id();
            }
            snapshot = new RowSnapshot(
                    codec, parts, rows, new RowSnapshot.Keys(keys, keys.version(), ids, coldKeys), failure);
        }
        return snapshot;
    }

    /** A snapshot that readers get until the next one is published. The segments that only it keeps count as the table's memory. */
    public RowSnapshot publish() {
        publishedEndId = nextId;
        retainedBytes = 0;
        return snapshot();
    }

    public long size() {
        return rows;
    }

    public long heapBytes() {
        return memory().bytes();
    }

    Memory memory() {
        long bytes = keys.heapBytes()
                + retainedBytes
                + coldKeys.runs().stream().mapToLong(KeyRun::filterBytes).sum();
        long pinned = retainedBytes;
        for (SegmentWriter segment : segments) {
            long own = segment.heapBytes();
            bytes += own;
            pinned += segment.isResident() ? 0 : own;
        }
        return new Memory(bytes, pinned);
    }

    /** The location of a key that is in memory; -1 if there is none. */
    private int find(RowKey key) {
        return keys.find(key.hashCode(), location -> rowAt(location).key().equals(key));
    }

    /** The same for the key of a row, which spares writing out the stored key. */
    private int find(RowKey key, DecodedRow row) {
        return keys.find(key.hashCode(), location -> {
            Row stored = rowAt(location);
            return stored.hasKeyCellsOf(row) || stored.key().equals(key);
        });
    }

    boolean hasColdKeys() {
        return !coldKeys.runs().isEmpty();
    }

    @Nullable
    Row findCold(RowKey key) {
        if (!hasColdKeys()) {
            return null;
        }
        return coldKeys.find(key, (segmentId, row) -> {
            SegmentWriter segment = segmentWithId(segmentId);
            Row candidate = segment == null || segment.isDeleted(row)
                    ? null
                    : segment.reader().row(row);
            return candidate != null && candidate.key().equals(key) ? candidate : null;
        });
    }

    @Nullable
    SegmentWriter segmentWithId(long id) {
        int low = 0;
        int high = segments.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (segments.get(middle).id() < id) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < segments.size() && segments.get(low).id() == id ? segments.get(low) : null;
    }

    private static int location(int segmentNumber, int row) {
        return segmentNumber << ROW_BITS | row;
    }

    SegmentWriter segmentAt(int location) {
        return Objects.requireNonNull(numbered.get(location >>> ROW_BITS));
    }

    Row rowAt(int location) {
        return segmentAt(location).reader().row(location & (SEGMENT_ROWS - 1));
    }

    private void delete(int location) {
        delete(segmentAt(location), rowAt(location));
    }

    private void delete(SegmentWriter segment, Row row) {
        markDeleted(segment, row.number(), row.jsonLength());
        compactIfSparse(segment);
    }

    /** The caller has to {@link #compactIfSparse} afterwards. */
    void markDeleted(SegmentWriter segment, int row, int jsonLength) {
        segment.delete(row, jsonLength);
        rows--;
        deletions++;
    }

    /** How many rows were deleted or replaced so far. */
    long deletions() {
        return deletions;
    }

    void compactIfSparse(SegmentWriter segment) {
        int deleted = segment.size() - segment.rows();
        // A small table that changes often must not start a new segment with every change.
        boolean isSparse = isKeyed && deleted >= segment.rows() && (!segment.isOpen() || deleted >= segmentRows / 32);
        if (segment.rows() == 0 || (isSparse && segment.isResident())) {
            compact(segment);
        } else if (isSparse) {
            sparse.add(segment);
        }
    }

    private void compact(SegmentWriter segment) {
        if (segment.isOpen()) {
            open = null;
        }
        int number = numbered.indexOf(segment);
        moveRows(segment, number);
        retainedBytes += segment.id() < publishedEndId ? segment.heapBytes() : 0;
        segments.remove(segment);
        sparse.remove(segment);
        if (number >= 0) {
            numbered.set(number, null);
        }
    }

    /**
     * Copies the rows of a segment to the end of the table, and points their keys there.
     *
     * @param number what the key index knows the segment by; -1 if it does not have its keys
     */
    private void moveRows(SegmentWriter source, int number) {
        SegmentReader reader = source.reader();
        int[] moved = new int[Math.min(PASS_ROWS, source.rows())];
        long[] scratch = new long[moved.length];
        for (int row = source.nextRow(0); row >= 0; ) {
            ColumnVector lengths = reader.vector(Field.JSON_LENGTH);
            SegmentWriter target = writable();
            int count = 0;
            for (long bytes = 0; row >= 0 && count < moved.length && hasRoom(target, count, bytes); count++) {
                moved[count] = row;
                bytes += lengths.number(row);
                row = source.nextRow(row + 1);
            }
            int first = location(openNumber, target.append(reader, moved, count, scratch));
            if (isKeyed) {
                reader.vector(Field.KEY_HASH).gather(moved, count, scratch);
                keys.prefetch(scratch, 0, count);
                for (int i = 0; i < count; i++) {
                    if (number < 0) {
                        keys.add((int) scratch[i], first + i);
                    } else {
                        keys.move((int) scratch[i], location(number, moved[i]), first + i);
                    }
                }
            }
        }
    }

    /** Appends rows of a batch to the {@link #writable} segment, without their keys, and returns the location of the first. */
    int append(SegmentWriter target, CellBatch cells, int[] added, int count, long[] scratch) {
        rows += count;
        return location(openNumber, target.append(cells, added, count, scratch));
    }

    /** Whether the open segment takes another row after so many more, with so much JSON. */
    boolean hasRoom(SegmentWriter target, int moreRows, long moreBytes) {
        return target.size() + moreRows < segmentRows && target.appendedBytes() + moreBytes < SEGMENT_JSON_BYTES;
    }

    /** The open segment, which has room for a row. */
    SegmentWriter writable() {
        int expectedRows = 0;
        if (open != null && !hasRoom(open, 0, 0)) {
            expectedRows = open.size();
            seal(open);
        }
        if (open == null) {
            open = new SegmentWriter(codec, nextId++, expectedRows);
            openNumber = add(open);
        }
        return open;
    }

    private void seal(SegmentWriter last) {
        last.seal();
        open = null;
        beginChange();
    }

    /** Returns its number. */
    private int add(SegmentWriter segment) {
        segments.add(segment);
        if (!isKeyed) {
            return 0;
        }
        int free = numbered.indexOf(null);
        if (free < 0) {
            numbered.add(segment);
            return numbered.size() - 1;
        }
        numbered.set(free, segment);
        return free;
    }
}
