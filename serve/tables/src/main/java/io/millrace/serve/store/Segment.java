package io.millrace.serve.store;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Some rows of a table, column by column. They never change; the vectors are in memory, in a file, or both. */
final class Segment {
    private static final int OBJECT_BYTES = 800;

    private final long id;
    private final int size;
    private final boolean isSealed;
    private final DerivedData derived;
    private volatile ColumnVector @Nullable [] vectors;
    private volatile @Nullable SegmentFile file;

    /**
     * @param id the same for all views of the segment that is being filled, and for the sealed segment that it becomes
     * @param vectors null if they are only in the file
     */
    Segment(long id, int size, boolean isSealed, ColumnVector @Nullable [] vectors, @Nullable SegmentFile file) {
        this(id, size, isSealed, vectors, file, new DerivedData());
    }

    private Segment(
            long id,
            int size,
            boolean isSealed,
            ColumnVector @Nullable [] vectors,
            @Nullable SegmentFile file,
            DerivedData derived) {
        this.derived = derived;
        this.id = id;
        this.size = size;
        this.isSealed = isSealed;
        this.vectors = vectors;
        this.file = file;
    }

    /** The rows that a segment which is being filled has now. */
    Segment view(int rows) {
        ColumnVector[] views = residentVectors().clone();
        Arrays.setAll(views, i -> views[i].view());
        return new Segment(id, rows, false, views, null, derived);
    }

    DerivedData derived() {
        return derived;
    }

    long id() {
        return id;
    }

    int size() {
        return size;
    }

    boolean isSealed() {
        return isSealed;
    }

    /** Reads it from the file if it is not in memory. */
    ColumnVector vector(int number) {
        ColumnVector[] resident = vectors;
        return resident != null
                ? resident[number]
                : Objects.requireNonNull(file).read(number);
    }

    /** Reads only that cell if it is not in memory. */
    @Nullable
    Object cell(int vector, int row) {
        ColumnVector[] resident = vectors;
        if (resident != null) {
            return resident[vector].cell(row);
        }
        SegmentFile stored = Objects.requireNonNull(file);
        return stored.hasPages()
                ? stored.readCell(vector, row).cell(0)
                : stored.read(vector).cell(row);
    }

    /** The same for a number that is not null. */
    long number(int vector, int row) {
        ColumnVector[] resident = vectors;
        return resident != null ? resident[vector].number(row) : (Long) Objects.requireNonNull(cell(vector, row));
    }

    int vectorCount() {
        ColumnVector[] resident = vectors;
        return resident != null ? resident.length : Objects.requireNonNull(file).vectorCount();
    }

    /** Not to be changed. */
    ColumnVector[] residentVectors() {
        return Objects.requireNonNull(vectors);
    }

    @Nullable
    SegmentFile file() {
        return file;
    }

    void setFile(SegmentFile written) {
        file = written;
    }

    boolean isResident() {
        return vectors != null;
    }

    /** Frees the memory of a segment that has a file. */
    void evict() {
        Objects.requireNonNull(file);
        vectors = null;
        derived.dropKeys();
    }

    long heapBytes() {
        ColumnVector[] resident = vectors;
        SegmentFile written = file;
        long bytes = OBJECT_BYTES + derived.heapBytes() + (written == null ? 0 : written.heapBytes());
        for (int i = 0; resident != null && i < resident.length; i++) {
            bytes += resident[i].heapBytes();
        }
        return bytes;
    }
}
