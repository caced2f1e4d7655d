package io.millrace.serve.store;

import org.jspecify.annotations.Nullable;

/** A copy of a row that has left its table. Its JSON is made on request. */
public final class DetachedRow {
    private final RowCodec codec;
    private final @Nullable Object[] cells;
    private final byte[] verbatim;
    private final int jsonLength;
    private final RowOrigin origin;

    /** @param verbatim its JSON if the cells would give other bytes; otherwise empty */
    DetachedRow(RowCodec codec, @Nullable Object[] cells, byte[] verbatim, int jsonLength, RowOrigin origin) {
        this.codec = codec;
        this.cells = cells;
        this.verbatim = verbatim;
        this.jsonLength = jsonLength;
        this.origin = origin;
    }

    public byte[] json() {
        return verbatim.length > 0 ? verbatim : codec.json(column -> cells[column], jsonLength);
    }

    int jsonLength() {
        return jsonLength;
    }

    public RowOrigin origin() {
        return origin;
    }
}
