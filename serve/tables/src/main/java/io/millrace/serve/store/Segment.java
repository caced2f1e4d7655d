package io.millrace.serve.store;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Some rows of a table, column by column. They never change; the vectors are in memory, in a file, or both. */
final class Segment {
    private static final int OBJECT_BYTES = 800;

    private final long id;
    private final int size;
    private final boolean isSealed;
    private volatile ColumnVector @Nullable [] vectors;
    private volatile @Nullable SegmentFile file;

    /**
     * @param id the same for all views of the segment that is being filled, and for the sealed segment that it becomes
     * @param vectors null if they are only in the file
     */
    Segment(long id, int size, boolean isSealed, ColumnVector @Nullable [] vectors, @Nullable SegmentFile file) {
        this.id = id;
        this.size = size;
        this.isSealed = isSealed;
        this.vectors = vectors;
        this.file = file;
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
    }

    long heapBytes() {
        ColumnVector[] resident = vectors;
        SegmentFile written = file;
        long bytes = OBJECT_BYTES + (written == null ? 0 : written.heapBytes());
        for (int i = 0; resident != null && i < resident.length; i++) {
            bytes += resident[i].heapBytes();
        }
        return bytes;
    }
}
