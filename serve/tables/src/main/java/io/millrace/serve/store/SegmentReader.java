package io.millrace.serve.store;

import org.jspecify.annotations.Nullable;

/** One reader's access to a segment. It keeps the vectors that it has loaded, so it should not outlive the read. */
final class SegmentReader {
    private final RowCodec codec;
    private final Segment segment;
    private final @Nullable ColumnVector[] vectors;

    SegmentReader(RowCodec codec, Segment segment) {
        this.codec = codec;
        this.segment = segment;
        this.vectors = new ColumnVector[codec.layout().vectorCount()];
    }

    RowCodec codec() {
        return codec;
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

    Row row(int row) {
        return new Row(this, row);
    }
}
