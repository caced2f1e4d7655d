package io.millrace.serve.store;

import io.millrace.serve.store.RowLayout.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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
        byte[] verbatim = reader.bytes(Field.VERBATIM, row);
        return verbatim.length > 0 ? verbatim : reader.codec().json(this::cell, jsonLength());
    }

    public RowKey key() {
        byte[] verbatim = reader.bytes(Field.KEY, row);
        return verbatim.length > 0 ? new RowKey(verbatim) : reader.codec().key(this::cell);
    }

    /** A copy that does not keep the row's segment in memory. */
    DetachedRow detach() {
        @Nullable Object[] cells = new Object[reader.codec().layout().visibleColumns()];
        for (int column = 0; column < cells.length; column++) {
            cells[column] = cell(column);
        }
        return new DetachedRow(reader.codec(), cells, reader.bytes(Field.VERBATIM, row), jsonLength(), origin());
    }

    /** A quick test that implies equal keys; they may be equal without it. */
    boolean hasKeyCellsOf(DecodedRow other) {
        if (other.isKeyVerbatim() || reader.vector(Field.KEY).bytes(row).length > 0) {
            return false;
        }
        List<Integer> columns = reader.codec().layout().key();
        for (int i = 0; i < columns.size(); i++) {
            int column = columns.get(i);
            if (!reader.vector(column).has(row, other.cells()[column])) {
                return false;
            }
        }
        return true;
    }

    /** Whether readers get the same from both. */
    public boolean hasValuesOf(DecodedRow other) {
        if (jsonLength() != other.json().length) {
            return false;
        }
        boolean hasCells = !other.isVerbatim() && reader.bytes(Field.VERBATIM, row).length == 0;
        for (int column = reader.codec().layout().visibleColumns() - 1; hasCells && column >= 0; column--) {
            if (!Objects.deepEquals(cell(column), other.cells()[column])) {
                return false;
            }
        }
        return hasCells || Arrays.equals(json(), other.json());
    }

    long segmentId() {
        return reader.segmentId();
    }

    /** Its position in its segment. */
    int number() {
        return row;
    }

    /** Whether the row's JSON has a value that does not fit the column's type. */
    public boolean isInvalid(int column) {
        return reader.isInvalid(column, row);
    }

    long sequence() {
        return reader.number(Field.SEQUENCE, row);
    }

    /** See {@link ValueType}. Null for NULL, and for an {@linkplain #isInvalid invalid} value. */
    public @Nullable Object cell(int column) {
        return reader.cell(column, row);
    }

    int jsonLength() {
        return (int) reader.number(Field.JSON_LENGTH, row);
    }

    int keyHash() {
        return (int) reader.number(Field.KEY_HASH, row);
    }

    public RowOrigin origin() {
        return new RowOrigin(
                reader.number(Field.TIMESTAMP, row),
                (int) reader.number(Field.PARTITION, row),
                reader.number(Field.OFFSET, row),
                reader.number(Field.SEQUENCE, row));
    }
}
