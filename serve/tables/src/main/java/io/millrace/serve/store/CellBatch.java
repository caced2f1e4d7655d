package io.millrace.serve.store;

import io.millrace.serve.store.RowLayout.Field;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Some rows on their way into a table, as the cells that it stores. A {@link CellConverter} fills it, and {@link RowTable#apply} notes
 * what each row has changed. It shares no array with the batch that it was made from, so it can be kept to make JSON later. Not
 * thread-safe.
 *
 * <p>All vectors share one array, so that a batch of one row takes few objects. They are numbered as in {@link RowLayout}, and end
 * before {@link Field#VERBATIM}: a row that would need it is <i>irregular</i>, has no valid cells here, and must be applied as JSON.
 */
public final class CellBatch {
    private static final byte DELETION = 1;
    private static final byte IRREGULAR = 2;
    private static final byte HAD_ROW = 4;

    private final RowCodec codec;
    private final RowLayout layout;
    private final int size;

    /** Vector after vector. Where cells are bytes, they are {@linkplain ColumnVector#slice slices} of {@link #data}. */
    private final long[] numbers;

    private final byte[] flags;
    private final int sequences;
    private final int jsonLengths;
    private final int keyHashes;
    private byte[] data = {};

    /** For each cell, in the order of {@link #numbers}, and then for each column whether it has any. Null if no cell is null. */
    private boolean @Nullable [] nulls;

    private @Nullable DetachedRow @Nullable [] removed;

    CellBatch(RowCodec codec, int size) {
        this.codec = codec;
        this.layout = codec.layout();
        this.size = size;
        this.numbers = new long[start(Field.VERBATIM)];
        this.flags = new byte[size];
        this.sequences = start(Field.SEQUENCE);
        this.jsonLengths = start(Field.JSON_LENGTH);
        this.keyHashes = start(Field.KEY_HASH);
    }

    public int size() {
        return size;
    }

    RowLayout layout() {
        return layout;
    }

    int[] keyColumns() {
        return codec.keyColumns();
    }

    long[] numbers() {
        return numbers;
    }

    /** Where a vector starts in {@link #numbers}. */
    int start(int vector) {
        return vector * size;
    }

    int start(Field field) {
        return start(layout.vector(field));
    }

    byte[] data() {
        return data;
    }

    /** The memory that cells of bytes take. */
    public int dataBytes() {
        return data.length;
    }

    void setData(byte[] bytes) {
        data = bytes;
    }

    void setNull(int column, int row) {
        int columns = layout.names().size();
        if (nulls == null) {
            nulls = new boolean[start(columns) + columns];
        }
        nulls[start(columns) + column] = true;
        nulls[start(column) + row] = true;
    }

    boolean isNull(int column, int row) {
        return nulls != null && nulls[start(column) + row];
    }

    void setDeletion(int row) {
        flags[row] |= DELETION;
    }

    public boolean isDeletion(int row) {
        return (flags[row] & DELETION) != 0;
    }

    void setIrregular(int row) {
        flags[row] |= IRREGULAR;
    }

    boolean isIrregular(int row) {
        return (flags[row] & IRREGULAR) != 0;
    }

    /** The first irregular row at or after this one; {@link #size} if there is none. */
    public int nextIrregular(int from) {
        int row = from;
        while (row < size && !isIrregular(row)) {
            row++;
        }
        return row;
    }

    /** @param offsets by row of the original batch, in which this one starts at {@code first} */
    public void setOrigins(long timestampMillis, int @Nullable [] partitions, long[] offsets, int first) {
        int timestamps = start(Field.TIMESTAMP);
        Arrays.fill(numbers, timestamps, timestamps + size, timestampMillis);
        System.arraycopy(offsets, first, numbers, start(Field.OFFSET), size);
        if (partitions != null) {
            int at = start(Field.PARTITION);
            for (int row = 0; row < size; row++) {
                numbers[at + row] = partitions[first + row];
            }
        }
    }

    /** @param hadRow whether the table had a row with its key */
    void setChanged(int row, long sequence, boolean hadRow) {
        numbers[sequences + row] = sequence;
        if (hadRow) {
            flags[row] |= HAD_ROW;
        }
    }

    /** The number of the change that a row has made; 0 if it has made none. */
    public long sequence(int row) {
        return numbers[sequences + row];
    }

    /** Whether it has replaced or deleted a row. */
    public boolean hadRow(int row) {
        return (flags[row] & HAD_ROW) != 0;
    }

    void setRemoved(int row, DetachedRow old) {
        if (removed == null) {
            removed = new DetachedRow[size];
        }
        removed[row] = old;
        numbers[jsonLengths + row] = Math.max(jsonLength(row), old.jsonLength());
    }

    /** The row that a deletion has removed, if {@link RowTable#apply} was asked to keep it. */
    public DetachedRow removed(int row) {
        return Objects.requireNonNull(Objects.requireNonNull(removed)[row]);
    }

    /** The length of {@link #json}. For a deletion it is only a measure of what this batch keeps for it. */
    public int jsonLength(int row) {
        return (int) numbers[jsonLengths + row];
    }

    int keyHash(int row) {
        return (int) numbers[keyHashes + row];
    }

    /** The visible columns. */
    public byte[] json(int row) {
        return codec.json(column -> cell(column, row), jsonLength(row));
    }

    /** The key of the row's record. */
    public byte[] keyJson(int row) {
        return codec.keyJson(column -> cell(column, row));
    }

    public RowKey key(int row) {
        return codec.key(column -> cell(column, row));
    }

    public RowOrigin origin(int row) {
        return new RowOrigin(
                numbers[start(Field.TIMESTAMP) + row],
                (int) numbers[start(Field.PARTITION) + row],
                numbers[start(Field.OFFSET) + row],
                sequence(row));
    }

    @Nullable
    Object cell(int column, int row) {
        if (isNull(column, row)) {
            return null;
        }
        long number = numbers[start(column) + row];
        return layout.hasBytes(column)
                ? Arrays.copyOfRange(data, ColumnVector.sliceStart(number), ColumnVector.sliceEnd(number))
                : (Object) number;
    }

    /** Whether a row of a stored column has the same cell as one of this batch. */
    boolean hasCellOf(int column, int row, ColumnVector stored, int storedRow) {
        boolean isNull = isNull(column, row);
        if (isNull || stored.isNull(storedRow)) {
            return isNull == stored.isNull(storedRow);
        }
        long number = numbers[start(column) + row];
        return stored.hasBytes()
                ? stored.has(storedRow, data, ColumnVector.sliceStart(number), ColumnVector.sliceEnd(number))
                : stored.number(storedRow) == number;
    }

    /** Appends {@code rows[0..count)} of one vector to a stored one. */
    void copyTo(ColumnVector target, int vector, int[] rows, int count, long[] scratch) {
        long[] source = numbers;
        int start = start(vector);
        for (int i = 0; i < count; i++) {
            scratch[i] = source[start + rows[i]];
        }
        if (hasNulls(vector)) {
            for (int i = 0; i < count; i++) {
                if (isNull(vector, rows[i])) {
                    target.setNullAhead(i);
                }
            }
        }
        target.addAll(scratch, count, data);
    }

    private boolean hasNulls(int vector) {
        int columns = layout.names().size();
        return nulls != null && vector < columns && nulls[start(columns) + vector];
    }
}
