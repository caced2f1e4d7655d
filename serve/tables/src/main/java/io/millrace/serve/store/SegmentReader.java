package io.millrace.serve.store;

import org.jspecify.annotations.Nullable;

/** One reader's access to a segment. It keeps the vectors that it has loaded, so it should not outlive the read. */
final class SegmentReader {
    /** A reader that wants more cells than this from a file is scanning, and loads whole vectors. */
    private static final int MAX_CELL_READS_PER_VECTOR = 8;

    private final RowCodec codec;
    private final Segment segment;
    private final @Nullable ColumnVector[] vectors;
    private long cellReadsLeft;

    /** Loads whole vectors from the first read on. */
    static SegmentReader scanning(RowCodec codec, Segment segment) {
        return new SegmentReader(codec, segment, 0);
    }

    /** Reads only cells, so that one can be open for each segment of a table on disk. */
    static SegmentReader ofCells(RowCodec codec, Segment segment) {
        return new SegmentReader(codec, segment, Long.MAX_VALUE);
    }

    SegmentReader(RowCodec codec, Segment segment) {
        this(codec, segment, (long) MAX_CELL_READS_PER_VECTOR * codec.layout().vectorCount());
    }

    private SegmentReader(RowCodec codec, Segment segment, long cellReads) {
        this.cellReadsLeft = cellReads;
        this.codec = codec;
        this.segment = segment;
        this.vectors = new ColumnVector[codec.layout().vectorCount()];
    }

    RowCodec codec() {
        return codec;
    }

    long segmentId() {
        return segment.id();
    }

    ColumnVector vector(int number) {
        ColumnVector vector = vectors[number];
        if (vector == null) {
            vector = segment.vector(number);
            vectors[number] = vector;
        }
        return vector;
    }

    ColumnVector vector(RowLayout.Field field) {
        return vector(codec.layout().vector(field));
    }

    long number(RowLayout.Field field, int row) {
        int number = codec.layout().vector(field);
        ColumnVector alone = readCell(number, row);
        return alone != null ? alone.number(0) : vector(number).number(row);
    }

    byte[] bytes(RowLayout.Field field, int row) {
        int number = codec.layout().vector(field);
        ColumnVector alone = readCell(number, row);
        return alone != null ? alone.bytes(0) : vector(number).bytes(row);
    }

    @Nullable
    Object cell(int column, int row) {
        ColumnVector alone = readCell(column, row);
        return alone != null ? alone.cell(0) : vector(column).cell(row);
    }

    boolean isInvalid(int column, int row) {
        ColumnVector alone = readCell(column, row);
        return alone != null ? alone.isInvalid(0) : vector(column).isInvalid(row);
    }

    /** Null if the whole vector is at hand, or worth loading. */
    private @Nullable ColumnVector readCell(int number, int row) {
        if (vectors[number] != null || segment.isResident()) {
            return null;
        }
        SegmentFile file = segment.file();
        return file != null && file.hasPages() && cellReadsLeft-- > 0 ? file.readCell(number, row) : null;
    }

    Row row(int row) {
        return new Row(this, row);
    }
}
