package io.millrace.serve.store;

import io.millrace.serve.store.RowLayout.Field;
import org.jspecify.annotations.Nullable;

/** A stored row. Its JSON is made on request. */
public final class Row {
    private final SegmentReader reader;
    private final int row;

    Row(SegmentReader reader, int row) {
        this.reader = reader;
        this.row = row;
    }

    /** The visible columns, with the bytes that they have in the topic. */
    public byte[] json() {
        byte[] verbatim = reader.vector(Field.VERBATIM).bytes(row);
        return verbatim.length > 0 ? verbatim : reader.codec().json(this::cell, jsonLength());
    }

    public RowKey key() {
        byte[] verbatim = reader.vector(Field.KEY).bytes(row);
        return verbatim.length > 0 ? new RowKey(verbatim) : reader.codec().key(this::cell);
    }

    private @Nullable Object cell(int column) {
        return reader.vector(column).cell(row);
    }

    int jsonLength() {
        return (int) reader.vector(Field.JSON_LENGTH).number(row);
    }

    int keyHash() {
        return (int) reader.vector(Field.KEY_HASH).number(row);
    }

    public RowOrigin origin() {
        return new RowOrigin(
                reader.vector(Field.TIMESTAMP).number(row),
                (int) reader.vector(Field.PARTITION).number(row),
                reader.vector(Field.OFFSET).number(row),
                reader.vector(Field.SEQUENCE).number(row));
    }
}
