package io.millrace.serve.store;

import io.millrace.serve.store.RowLayout.Field;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A table's side of one segment: it appends rows until the segment is sealed, and marks rows as deleted. */
final class SegmentWriter {
    private final RowCodec codec;
    private final RowLayout layout;
    private final long id;

    /** Null once it is sealed. */
    private ColumnVector @Nullable [] open;

    /** While it is open, one that shares the growing vectors and that no snapshot gets. */
    private Segment segment;

    private @Nullable SegmentReader reader;
    private BitSet deleted = new BitSet();
    private Map<Integer, Long> firstOffsets = new HashMap<>();
    private int size;
    private int rows;
    private long jsonBytes;
    private long appendedBytes;

    /** What snapshots have of it; it shares {@link #deleted} and {@link #firstOffsets}. Null after a change. */
    private @Nullable Part published;

    /** @param expectedRows spares the vectors growing in steps; 0 if it is not known */
    SegmentWriter(RowCodec codec, long id, int expectedRows) {
        this.codec = codec;
        this.layout = codec.layout();
        this.id = id;
        this.open = IntStream.range(0, layout.vectorCount())
                .mapToObj(i -> ColumnVector.ofCells(layout.hasBytes(i), expectedRows))
                .toArray(ColumnVector[]::new);
        this.segment = new Segment(id, 0, false, open, null);
    }

    /** Of a sealed segment from a checkpoint. */
    SegmentWriter(RowCodec codec, Part part) {
        this.codec = codec;
        this.layout = codec.layout();
        this.id = part.segment().id();
        this.segment = part.segment();
        this.deleted = part.deleted();
        this.firstOffsets = part.firstOffsets();
        this.size = segment.size();
        this.rows = part.rows();
        this.jsonBytes = part.jsonBytes();
        this.published = part;
    }

    long id() {
        return id;
    }

    /** Rows that were appended, deleted ones included. */
    int size() {
        return size;
    }

    int rows() {
        return rows;
    }

    long appendedBytes() {
        return appendedBytes;
    }

    long heapBytes() {
        return segment.heapBytes() + deleted.size() / Byte.SIZE;
    }

    boolean isOpen() {
        return open != null;
    }

    boolean isResident() {
        return segment.isResident();
    }

    /** Frees the memory of a sealed segment that has a file. */
    void evict() {
        segment.evict();
        reader = null;
    }

    boolean isDeleted(int row) {
        return deleted.get(row);
    }

    SegmentReader reader() {
        if (reader == null && (layout.isAppendOnly() || !isResident())) {
            return new SegmentReader(codec, segment); // a kept one would hold the vectors of an evicted segment
        }
        if (reader == null) {
            reader = new SegmentReader(codec, segment);
        }
        return reader;
    }

    /** Of a resident segment. */
    ColumnVector[] vectors() {
        return segment.residentVectors();
    }

    /** The first row at or after this one that is not deleted; -1 if there is none. */
    int nextRow(int from) {
        int row = deleted.nextClearBit(from);
        return row < size ? row : -1;
    }

    /** Returns the number of the new row. */
    int append(DecodedRow row, RowOrigin origin) {
        ColumnVector[] vectors = Objects.requireNonNull(open);
        for (int column = 0; column < row.cells().length; column++) {
            vectors[column].add(row.cells()[column]);
        }
        RowKey key = row.key();
        vectors[layout.vector(Field.TIMESTAMP)].addNumber(origin.timestampMillis());
        vectors[layout.vector(Field.PARTITION)].addNumber(origin.partition());
        vectors[layout.vector(Field.OFFSET)].addNumber(origin.offset());
        vectors[layout.vector(Field.SEQUENCE)].addNumber(origin.sequence());
        vectors[layout.vector(Field.JSON_LENGTH)].addNumber(row.json().length);
        vectors[layout.vector(Field.KEY_HASH)].addNumber(key == null ? 0 : key.hashCode());
        vectors[layout.vector(Field.VERBATIM)].add(row.isVerbatim() ? row.json() : new byte[0]);
        vectors[layout.vector(Field.KEY)].add(key != null && row.isKeyVerbatim() ? key.bytes() : new byte[0]);
        return finishRows(vectors, 1);
    }

    /** Copies {@code rows[0..count)} of another segment, and returns the new number of the first. */
    int append(SegmentReader source, int[] rows, int count, long[] scratch) {
        ColumnVector[] vectors = Objects.requireNonNull(open);
        for (int vector = 0; vector < vectors.length; vector++) {
            vectors[vector].addFrom(source.vector(vector), rows, count, scratch);
        }
        return finishRows(vectors, count);
    }

    /**
     * Appends {@code rows[0..count)} of a batch, and returns the number of the first. The caller has to add the {@link Field#SEQUENCE} of
     * each.
     */
    int append(CellBatch cells, int[] rows, int count, long[] scratch) {
        ColumnVector[] vectors = Objects.requireNonNull(open);
        int sequence = layout.vector(Field.SEQUENCE);
        int verbatim = layout.vector(Field.VERBATIM);
        for (int vector = 0; vector < verbatim; vector++) {
            if (vector != sequence) {
                cells.copyTo(vectors[vector], vector, rows, count, scratch);
            }
        }
        vectors[verbatim].addEmpty(count);
        vectors[layout.vector(Field.KEY)].addEmpty(count);
        return finishRows(vectors, count);
    }

    private int finishRows(ColumnVector[] vectors, int count) {
        unpublish();
        int first = size;
        size += count;
        rows += count;

        noteOffsets(vectors[layout.vector(Field.PARTITION)], vectors[layout.vector(Field.OFFSET)], first);
        ColumnVector lengths = vectors[layout.vector(Field.JSON_LENGTH)];
        long added = 0;
        for (int row = first; row < size; row++) {
            added += lengths.number(row);
        }
        jsonBytes += added;
        appendedBytes += added;
        return first;
    }

    private void noteOffsets(ColumnVector partitions, ColumnVector offsets, int from) {
        if (partitions.isConstant() && mayHaveRowsBefore((int) partitions.number(0), offsets.leastAdded() + 1)) {
            return;
        }
        for (int row = from; row < size; ) {
            int partition = (int) partitions.number(row);
            long least = Long.MAX_VALUE;
            for (; row < size && partitions.number(row) == partition; row++) {
                least = Math.min(least, offsets.number(row));
            }
            if (!mayHaveRowsBefore(partition, least)) {
                firstOffsets.put(partition, least);
            }
        }
    }

    void delete(int row, int jsonLength) {
        unpublish();
        deleted.set(row);
        rows--;
        jsonBytes -= jsonLength;
    }

    boolean mayHaveRowsBefore(int partition, long offset) {
        Long first = firstOffsets.get(partition);
        return first != null && first < offset;
    }

    /** @param offset {@link Long#MAX_VALUE} if no row of the partition is left */
    void setFirstOffset(int partition, long offset) {
        unpublish();
        firstOffsets.put(partition, offset);
    }

    void seal() {
        unpublish();
        ColumnVector[] packed = Stream.of(Objects.requireNonNull(open))
                .map(ColumnVector::packed)
                .toArray(ColumnVector[]::new);
        segment = new Segment(id, size, true, packed, null);
        open = null;
        reader = null;
    }

    Part publish() {
        if (published == null) {
            Segment frozen = open == null ? segment : segment.view(size);
            published = new Part(frozen, deleted, rows, jsonBytes, firstOffsets);
        }
        return published;
    }

    private void unpublish() {
        if (published != null) {
            BitSet copy = new BitSet(); // clone() would change the original, which readers use
            copy.or(deleted);
            deleted = copy;
            firstOffsets = new HashMap<>(firstOffsets);
            published = null;
        }
    }
}
