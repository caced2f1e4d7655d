package io.millrace.data;

import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Collects rows into a {@link Batch}: append a value to every column, then call {@link #endRow}. Usable again after
 * {@link #build}. Not thread-safe.
 */
public final class BatchBuilder {
    private final ColumnBuilder[] columns;
    private final RowData.FieldGetter[] getters;
    private final List<LogicalType> types;

    /** By column: whether it is all null in this batch, whatever its builder has. */
    private final boolean[] isOmitted;

    private byte @Nullable [] rowKinds;
    private int size;

    /** Of all rows so far, if the batches that they are from have them for the same columns. */
    private Batch.@Nullable KeyHashes keyHashes;

    /** Collects rows of other batches that have the columns of this one. */
    public static BatchBuilder like(Batch batch) {
        ColumnBuilder[] columns = new ColumnBuilder[batch.columnCount()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = ColumnBuilder.like(batch.column(i));
        }
        return new BatchBuilder(columns, new RowData.FieldGetter[0]);
    }

    private BatchBuilder(ColumnBuilder[] columns, RowData.FieldGetter[] getters) {
        this.columns = columns;
        this.getters = getters;
        this.types = List.of();
        this.isOmitted = new boolean[0];
    }

    public BatchBuilder(RowType type) {
        this(type.getChildren());
    }

    public BatchBuilder(List<LogicalType> types) {
        this.types = types;
        isOmitted = new boolean[types.size()];
        columns = new ColumnBuilder[types.size()];
        getters = new RowData.FieldGetter[types.size()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = ColumnBuilder.of(types.get(i));
            getters[i] = RowData.createFieldGetter(types.get(i).copy(true), i);
        }
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public int columnCount() {
        return columns.length;
    }

    public ColumnBuilder column(int index) {
        return columns[index];
    }

    /** Makes a column null in all rows of this batch, so that it needs no values and takes no memory. Not for a builder from {@link #like}. */
    public void omit(int column) {
        isOmitted[column] = true;
    }

    /** Ends a row of which a value has been appended to every column. */
    public void endRow(byte rowKind) {
        if (rowKind != Batch.INSERT || rowKinds != null) {
            if (rowKinds == null) {
                rowKinds = new byte[Math.max(16, size + 1)];
            } else if (size == rowKinds.length) {
                rowKinds = Arrays.copyOf(rowKinds, size * 2);
            }
            rowKinds[size] = rowKind;
        }
        keyHashes = null;
        size++;
    }

    /** Appends a row of a batch with the same types. */
    public void append(Batch from, int row, byte rowKind) {
        for (int i = 0; i < columns.length; i++) {
            columns[i].append(from.column(i), row);
        }
        endRow(rowKind);
    }

    /** Appends the rows {@code rows[start..end)} of a batch with the same types, with their kinds. */
    public void appendAll(Batch from, int[] rows, int start, int end) {
        for (int i = 0; i < columns.length; i++) {
            columns[i].appendAll(from.column(i), rows, start, end);
        }
        int newSize = size + end - start;
        byte[] fromKinds = from.rowKinds();
        if (fromKinds != null || rowKinds != null) {
            byte[] kinds = rowKinds == null ? new byte[Math.max(16, newSize)] : rowKinds;
            kinds = newSize > kinds.length ? Arrays.copyOf(kinds, Math.max(newSize, kinds.length * 2)) : kinds;
            for (int i = start; fromKinds != null && i < end; i++) {
                kinds[size + i - start] = fromKinds[rows[i]];
            }
            rowKinds = kinds;
        }
        keyHashes = hashesWith(from.keyHashes(), rows, start, end);
        size = newSize;
    }

    private Batch.@Nullable KeyHashes hashesWith(Batch.@Nullable KeyHashes from, int[] rows, int start, int end) {
        Batch.KeyHashes before = keyHashes;
        if (from == null || (before == null ? size > 0 : !Arrays.equals(before.keyColumns(), from.keyColumns()))) {
            return null;
        }
        int newSize = size + end - start;
        int[] hashes = before == null ? new int[Math.max(16, newSize)] : before.hashes();
        hashes = newSize > hashes.length ? Arrays.copyOf(hashes, Math.max(newSize, hashes.length * 2)) : hashes;
        for (int i = start; i < end; i++) {
            hashes[size + i - start] = from.hashes()[rows[i]];
        }
        return before != null && before.hashes() == hashes ? before : new Batch.KeyHashes(from.keyColumns(), hashes);
    }

    /** Whether {@link #appendAll} copies no string, neither of the rows that are here nor of these, but only where they lie. */
    public boolean shares(Batch from) {
        for (int i = 0; i < columns.length; i++) {
            if (!columns[i].shares(from.column(i))) {
                return false;
            }
        }
        return true;
    }

    /** Appends a row given as Flink's {@link RowData}, with its kind. */
    public void append(RowData row) {
        append(row, row.getRowKind().toByteValue());
    }

    /** Appends a row given as Flink's {@link RowData}, with another kind. */
    public void append(RowData row, byte rowKind) {
        for (int i = 0; i < columns.length; i++) {
            columns[i].appendInternal(getters[i].getFieldOrNull(row));
        }
        endRow(rowKind);
    }

    /** Takes back all that was appended after the first {@code rows} rows, an unfinished row included. */
    public void truncate(int rows) {
        for (ColumnBuilder column : columns) {
            column.truncate(rows);
        }
        size = rows;
        if (rows == 0) {
            Arrays.fill(isOmitted, false); // an empty batch is not built
        }
    }

    /** The batch of all rows ended; the builder is empty afterwards. */
    public Batch build() {
        Column[] built = new Column[columns.length];
        for (int i = 0; i < columns.length; i++) {
            built[i] = columns[i].build();
            if (i < isOmitted.length && isOmitted[i]) {
                built[i] = NullColumns.of(types.get(i), size);
                isOmitted[i] = false;
            }
        }
        Batch batch = new Batch(built, rowKinds, size, keyHashes);
        rowKinds = null;
        keyHashes = null;
        size = 0;
        return batch;
    }
}
