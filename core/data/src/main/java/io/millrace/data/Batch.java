package io.millrace.data;

import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Rows that move together, column by column. Immutable; columns may be shared with other batches. The unit in which
 * everything in the engine works: a batch has at least one row and usually a few thousand.
 */
public final class Batch {
    /** {@link RowKind#toByteValue()} of the four kinds, for kernels. */
    public static final byte INSERT = 0;

    public static final byte UPDATE_BEFORE = 1;
    public static final byte UPDATE_AFTER = 2;
    public static final byte DELETE = 3;

    /** Not a row: all earlier rows of the table are deleted. Only between a source that was asked for it and the operator that has these rows. */
    public static final byte TRUNCATE = 4;

    private final Column[] columns;
    private final byte @Nullable [] rowKinds;
    private final int size;
    private final @Nullable KeyHashes keyHashes;

    /** Added up when asked for the first time; -1 before. */
    private volatile long sizeBytes = -1;

    /**
     * What {@link Hashing#hash} gives for the key columns; computed once and taken along.
     *
     * @param hashes one a row, at least; not written to as long as the batch is in use
     */
    record KeyHashes(int[] keyColumns, int[] hashes) {}

    /** @param rowKinds a kind a row, or null if all rows are inserts */
    public Batch(Column[] columns, byte @Nullable [] rowKinds, int size) {
        this(columns, rowKinds, size, null);
    }

    Batch(Column[] columns, byte @Nullable [] rowKinds, int size, @Nullable KeyHashes keyHashes) {
        for (int i = 0; i < columns.length; i++) {
            if (columns[i].size() != size) {
                throw new IllegalArgumentException(
                        "column " + i + " has " + columns[i].size() + " rows in a batch of " + size);
            }
        }
        if (rowKinds != null && rowKinds.length < size) {
            throw new IllegalArgumentException(rowKinds.length + " row kinds for " + size + " rows");
        }
        this.columns = columns;
        this.rowKinds = rowKinds;
        this.size = size;
        this.keyHashes = keyHashes;
    }

    /** A batch of inserts. */
    public static Batch of(int size, Column... columns) {
        return new Batch(columns, null, size);
    }

    /** Number of rows. */
    public int size() {
        return size;
    }

    public int columnCount() {
        return columns.length;
    }

    public Column column(int index) {
        return columns[index];
    }

    /** The columns; not to be written to. */
    public Column[] columns() {
        return columns;
    }

    /** A kind a row (see {@link #INSERT} and its siblings); null if all rows are inserts. Not to be written to. */
    public byte @Nullable [] rowKinds() {
        return rowKinds;
    }

    public byte rowKind(int row) {
        return rowKinds == null ? INSERT : rowKinds[row];
    }

    /** The first row from {@code from} on whose kind is {@link #TRUNCATE}; -1 if there is none. */
    public int nextTruncation(int from) {
        byte[] kinds = rowKinds;
        for (int row = from; kinds != null && row < size; row++) {
            if (kinds[row] == TRUNCATE) {
                return row;
            }
        }
        return -1;
    }

    /** Whether a kind adds a row (+I, +U) rather than takes one away (-U, -D). */
    public static boolean isAddition(byte rowKind) {
        return rowKind == INSERT || rowKind == UPDATE_AFTER;
    }

    /** A batch of the rows {@code rows[0..count)}, in that order; this one if they are all of its rows as they are. */
    public Batch gather(int[] rows, int count) {
        if (isAll(rows, count)) {
            return this;
        }
        Column[] gathered = new Column[columns.length];
        for (int i = 0; i < columns.length; i++) {
            gathered[i] = columns[i].gather(rows, count);
        }
        byte[] kinds = null;
        if (rowKinds != null) {
            kinds = new byte[count];
            for (int i = 0; i < count; i++) {
                kinds[i] = rowKinds[rows[i]];
            }
        }
        return new Batch(gathered, kinds, count);
    }

    /** Whether {@code rows[0..count)} are all rows of this batch, each once and in order. */
    public boolean isAll(int[] rows, int count) {
        int row = 0;
        while (row < count && rows[row] == row) {
            row++;
        }
        return row == size && count == size;
    }

    /** The same rows with other columns, for instance a projection. */
    public Batch withColumns(Column... newColumns) {
        return new Batch(newColumns, rowKinds, size);
    }

    /** The same rows with other kinds. */
    public Batch withRowKinds(byte @Nullable [] newKinds) {
        return new Batch(columns, newKinds, size);
    }

    /**
     * The same rows with the hashes of their keys, which the next that asks for them finds.
     *
     * @param hashes what {@link Hashing#hash} gave for these columns; not to be written to as long as the batch is in use
     */
    public Batch withKeyHashes(int[] keyColumns, int[] hashes) {
        return new Batch(columns, rowKinds, size, new KeyHashes(keyColumns, hashes));
    }

    @Nullable
    KeyHashes keyHashes() {
        return keyHashes;
    }

    /** Bytes of all columns; a sum over their rows, when asked for the first time. */
    public long sizeBytes() {
        long bytes = sizeBytes;
        if (bytes < 0) {
            bytes = rowKinds == null ? 0 : size;
            for (Column column : columns) {
                bytes += column.sizeBytes();
            }
            sizeBytes = bytes;
        }
        return bytes;
    }
}
