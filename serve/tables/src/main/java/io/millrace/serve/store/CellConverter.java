package io.millrace.serve.store;

import io.millrace.data.Batch;
import io.millrace.serve.store.RowLayout.Field;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Turns the engine's batches of one row type into {@link CellBatch}es. Cells, lengths and key hashes are those that {@link RowCodec#decode}
 * finds in the JSON that the {@code served} connector writes for the same rows. Thread-safe.
 */
public final class CellConverter {
    /** Bounds the bytes of a batch of cells, so that it stays in the cache and a few of them fit into the recent changes. */
    private static final long PASS_BYTES = 128 << 10;

    private final RowCodec codec;
    private final RowLayout layout;
    private final int frameLength;

    /** By stored column, its position in the batches. */
    private final int[] fields;

    private final ColumnConverter[] columns;

    private CellConverter(RowCodec codec, int[] fields, ColumnConverter[] columns) {
        this.codec = codec;
        this.layout = codec.layout();
        this.frameLength = codec.frameLength();
        this.fields = fields;
        this.columns = columns;
    }

    /** Null if such rows have to be applied as JSON: a type is nested or not the table's, or the columns differ in name or order. */
    public static @Nullable CellConverter of(RowCodec codec, RowType type) {
        RowLayout layout = codec.layout();
        List<String> names = type.getFieldNames();
        if (names.size() != layout.names().size()) {
            return null;
        }
        int[] fields = layout.names().stream().mapToInt(names::indexOf).toArray();
        ColumnConverter[] columns = new ColumnConverter[fields.length];
        for (int i = 0; i < fields.length; i++) {
            if (fields[i] < 0 || (i > 0 && i < layout.visibleColumns() && fields[i] < fields[i - 1])) {
                return null;
            }
            ColumnConverter column = ColumnConverter.of(type.getTypeAt(fields[i]), layout, i);
            if (column == null) {
                return null;
            }
            columns[i] = column;
        }
        return new CellConverter(codec, fields, columns);
    }

    /** Converts as many rows as suit one pass, and at least one. */
    public CellBatch convert(Batch batch, int from) {
        int count = Math.min(batch.size() - from, RowTable.PASS_ROWS);
        if (count > 1) {
            count = (int) Math.max(1, Math.min(count, PASS_BYTES * batch.size() / (batch.sizeBytes() + 1)));
        }
        CellBatch cells = new CellBatch(codec, count);
        int lengths = cells.start(Field.JSON_LENGTH);
        Arrays.fill(cells.numbers(), lengths, lengths + count, frameLength);
        int expectedBytes = 0;
        for (int i = 0; i < columns.length; i++) {
            expectedBytes += columns[i].expectedBytes(batch.column(fields[i]), from, count);
        }
        JsonOutput data = new JsonOutput(expectedBytes);
        for (int i = 0; i < columns.length; i++) {
            columns[i].convert(batch.column(fields[i]), from, cells, data);
        }
        cells.setData(data.bytes());
        markDeletions(batch.rowKinds(), from, cells);
        if (!layout.isAppendOnly()) {
            hashKeys(cells);
        }
        return cells;
    }

    private void markDeletions(byte @Nullable [] kinds, int from, CellBatch cells) {
        for (int row = 0; kinds != null && row < cells.size(); row++) {
            if (Batch.isAddition(kinds[from + row])) {
                continue;
            }
            if (layout.isAppendOnly()) {
                cells.setIrregular(row);
            } else {
                cells.setDeletion(row);
            }
        }
    }

    /** The vector of hashes holds the state of each until the last column is done. */
    private void hashKeys(CellBatch cells) {
        long[] numbers = cells.numbers();
        int hashes = cells.start(Field.KEY_HASH);
        Arrays.fill(numbers, hashes, hashes + cells.size(), RowKey.NO_PARTS);
        for (int i = 0; i < layout.key().size(); i++) {
            int column = layout.key().get(i);
            ValueType type = layout.types().get(column);
            if (type.hasBytes()) {
                hashBytes(cells, column, type, hashes);
            } else {
                hashNumbers(cells, column, type, hashes);
            }
        }
        for (int at = hashes; at < hashes + cells.size(); at++) {
            numbers[at] = RowKey.finish(numbers[at]);
        }
    }

    private static void hashNumbers(CellBatch cells, int column, ValueType type, int hashes) {
        long[] numbers = cells.numbers();
        int start = cells.start(column);
        JsonOutput text = new JsonOutput(32);
        long written = 0;
        for (int row = 0; row < cells.size(); row++) {
            if (cells.isNull(column, row)) {
                numbers[hashes + row] = RowKey.hashNull(numbers[hashes + row]);
            } else if (!cells.isIrregular(row)) {
                // The rows of a window share its start and end, which are slow to format.
                if (text.size() == 0 || numbers[start + row] != written) {
                    written = numbers[start + row];
                    type.writeNumber(written, text.clear());
                }
                numbers[hashes + row] = RowKey.hashPart(numbers[hashes + row], text.bytes(), 0, text.size());
            }
        }
    }

    private static void hashBytes(CellBatch cells, int column, ValueType type, int hashes) {
        long[] numbers = cells.numbers();
        int start = cells.start(column);
        for (int row = 0; row < cells.size(); row++) {
            long state = numbers[hashes + row];
            int from = ColumnVector.sliceStart(numbers[start + row]);
            int to = ColumnVector.sliceEnd(numbers[start + row]);
            if (cells.isNull(column, row)) {
                numbers[hashes + row] = RowKey.hashNull(state);
            } else if (type.kind() == ValueType.Kind.TEXT) {
                numbers[hashes + row] = RowKey.hashPart(state, cells.data(), from, to);
            } else if (!cells.isIrregular(row)) {
                byte[] text = type.utf8(Arrays.copyOfRange(cells.data(), from, to));
                numbers[hashes + row] = RowKey.hashPart(state, text, 0, text.length);
            }
        }
    }
}
