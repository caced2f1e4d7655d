package io.millrace.serve.store;

import io.millrace.serve.store.RowLayout.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table. One thread at a time may use it; its {@linkplain #snapshot snapshots} are read without a lock.
 *
 * <p>Rows are only ever appended to the last segment. Replacing or deleting a row sets a bit in its segment, and a segment of a keyed
 * table that is half deleted has its other rows moved to the end. So a snapshot needs no copy of any row, and a sealed segment is
 * written to disk once. Each segment has its own part of every index, which changes together with its rows.
 */
public final class RowTable {
    private static final int ROW_BITS = 14;
    public static final int SEGMENT_ROWS = 1 << ROW_BITS;

    private static final long SEGMENT_JSON_BYTES = 8 << 20;

    private final RowCodec codec;
    private final boolean isKeyed;
    private final int segmentRows;
    private final List<SegmentWriter> segments = new ArrayList<>();
    private final KeyIndex keys = new KeyIndex();

    /** The segments of a keyed table by the number that the key index knows them by. Numbers are reused. */
    private final List<@Nullable SegmentWriter> numbered = new ArrayList<>();

    private @Nullable SegmentWriter open;
    private int openNumber;
    private long nextId;
    private long rows;
    private @Nullable RowSnapshot snapshot;

    public RowTable(RowCodec codec) {
        this(codec, SEGMENT_ROWS);
    }

    RowTable(RowCodec codec, int segmentRows) {
        this.codec = codec;
        this.isKeyed = !codec.layout().isAppendOnly();
        this.segmentRows = segmentRows;
    }

    /** Adds a segment of a checkpoint, whose id is its position there. */
    void restore(Part part) {
        nextId = Math.max(nextId, part.segment().id() + 1);
        rows += part.rows();
        SegmentWriter segment = new SegmentWriter(codec, part);
        SegmentReader reader = segment.reader();
        int number = part.segment().isSealed() ? add(segment) : -1;
        for (int row = part.nextRow(0); row >= 0 && (isKeyed || number < 0); row = part.nextRow(row + 1)) {
            int location = number < 0 ? copy(reader, row) : location(number, row);
            if (isKeyed) {
                keys.add(reader.row(row).keyHash(), location);
            }
        }
    }

    /** Appends a row, or replaces the one with its key; whether it replaced one. */
    public boolean put(DecodedRow row, RowOrigin origin) {
        snapshot = null;
        RowKey key = row.key();
        int old = key == null ? -1 : find(key);
        int number = writable().append(row, origin);
        rows++;
        if (key != null && old < 0) {
            keys.add(key.hashCode(), location(openNumber, number));
        } else if (key != null) {
            keys.move(key.hashCode(), old, location(openNumber, number));
            delete(old);
        }
        return old >= 0;
    }

    /** Whether there was a row with this key. */
    public boolean remove(RowKey key) {
        int location = find(key);
        if (location >= 0) {
            snapshot = null;
            keys.remove(key.hashCode(), location);
            delete(location);
        }
        return location >= 0;
    }

    /** The row may only be read until the table changes. */
    public @Nullable Row get(RowKey key) {
        int location = find(key);
        return location < 0 ? null : rowAt(location);
    }

    /**
     * Finds a key in an earlier snapshot of this table. Only this call needs the table's lock; the search that it returns does not.
     */
    public Supplier<Optional<Row>> lookUp(RowKey key, RowSnapshot earlier) {
        RowSnapshot present = snapshot();
        int location = find(key);
        long segmentId =
                location < 0 ? -1 : segmentAt(location).publish().segment().id();
        return () -> Optional.ofNullable(earlier.find(key, segmentId, location & (SEGMENT_ROWS - 1), present));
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
                snapshot = null;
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
            if (isKeyed) {
                keys.remove(stored.keyHash(), location(number, row));
            }
            segment.delete(row, stored.jsonLength());
            rows--;
        }
        segment.setFirstOffset(partition, firstKept);
    }

    /**
     * Removes the oldest sealed segments of an append-only table until the rest fits into so much memory.
     *
     * @param minRows how many rows stay whatever they take
     * @return the partitions that lost rows
     */
    public Set<Integer> trim(long maxHeapBytes, long minRows) {
        Set<Integer> partitions = new HashSet<>();
        int removable = 0;
        for (int i = 0; i < segments.size(); i++) {
            removable = !segments.get(i).isOpen() && segments.get(i).isResident() ? i + 1 : removable;
        }
        int count = 0;
        for (long bytes = heapBytes(); bytes > maxHeapBytes && count < removable; count++) {
            SegmentWriter oldest = segments.get(count);
            if (rows - oldest.rows() < minRows) {
                break;
            }
            partitions.addAll(oldest.partitions());
            bytes -= oldest.heapBytes();
            rows -= oldest.rows();
            snapshot = null;
        }
        segments.subList(0, count).clear();
        return partitions;
    }

    /** The rows as they are now. It takes time in proportion to the number of segments, and none if nothing has changed. */
    public RowSnapshot snapshot() {
        if (snapshot == null) {
            List<Part> parts = new ArrayList<>(segments.size());
            segments.forEach(segment -> parts.add(segment.publish()));
            snapshot = new RowSnapshot(codec, parts, rows);
        }
        return snapshot;
    }

    public long size() {
        return rows;
    }

    /** The length of all rows as JSON. */
    public long jsonBytes() {
        return segments.stream().mapToLong(SegmentWriter::jsonBytes).sum();
    }

    public long heapBytes() {
        return keys.heapBytes()
                + segments.stream().mapToLong(SegmentWriter::heapBytes).sum();
    }

    private int find(RowKey key) {
        return keys.find(key.hashCode(), location -> rowAt(location).key().equals(key));
    }

    private static int location(int segmentNumber, int row) {
        return segmentNumber << ROW_BITS | row;
    }

    private SegmentWriter segmentAt(int location) {
        return Objects.requireNonNull(numbered.get(location >>> ROW_BITS));
    }

    private Row rowAt(int location) {
        return segmentAt(location).reader().row(location & (SEGMENT_ROWS - 1));
    }

    private void delete(int location) {
        SegmentWriter segment = segmentAt(location);
        segment.delete(location & (SEGMENT_ROWS - 1), rowAt(location).jsonLength());
        rows--;
        compactIfSparse(segment);
    }

    private void compactIfSparse(SegmentWriter segment) {
        int deleted = segment.size() - segment.rows();
        // A small table that changes often must not start a new segment with every change.
        boolean isSparse = isKeyed && deleted >= segment.rows() && (!segment.isOpen() || deleted >= segmentRows / 32);
        if (!isSparse && segment.rows() > 0) {
            return;
        }
        if (segment.isOpen()) {
            open = null;
        }
        int number = numbered.indexOf(segment);
        SegmentReader reader = segment.reader();
        for (int row = segment.nextRow(0); row >= 0; row = segment.nextRow(row + 1)) {
            keys.move(reader.row(row).keyHash(), location(number, row), copy(reader, row));
        }
        segments.remove(segment);
        if (isKeyed) {
            numbered.set(number, null);
        }
    }

    /** Returns the location of the copy. */
    private int copy(SegmentReader source, int row) {
        int number = writable().append(source, row);
        return location(openNumber, number);
    }

    private SegmentWriter writable() {
        if (open != null && (open.size() >= segmentRows || open.appendedBytes() >= SEGMENT_JSON_BYTES)) {
            open.seal();
            open = null;
        }
        if (open == null) {
            open = new SegmentWriter(codec, nextId++);
            openNumber = add(open);
        }
        return open;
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
