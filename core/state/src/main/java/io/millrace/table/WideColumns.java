package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.NullColumns;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;

/**
 * Keeps long values that no reader needs out of a {@link SharedTable}. Other columns cost little, and let a later reader use the same
 * table. A column that has lost a value is not stored again. Thread-safe.
 */
final class WideColumns {
    /** A column is wide if it has more than so many bytes for each row, besides {@link #FREE_BYTES}. */
    private static final long ROW_BYTES = 64;

    private static final long FREE_BYTES = 1 << 20;

    private final RowType type;
    private final long[] bytes;
    private final BitSet needed = new BitSet();
    private final BitSet dropped = new BitSet();
    private long rows;

    WideColumns(RowType type, int[] key) {
        IntStream.of(key).forEach(needed::set);
        this.type = type;
        this.bytes = new long[type.getFieldCount()];
    }

    /** Has all values of these columns stored. False if it is too late for that. */
    synchronized boolean tryKeep(BitSet columns) {
        if (columns.intersects(dropped)) {
            return false;
        }
        needed.or(columns);
        return true;
    }

    /** The rows to store, with NULL in the wide columns. */
    synchronized Batch trim(Batch batch) {
        rows += batch.size();
        Column[] columns = batch.columns().clone();
        for (int column = needed.nextClearBit(0); column < bytes.length; column = needed.nextClearBit(column + 1)) {
            bytes[column] += columns[column].sizeBytes();
            if (dropped.get(column) || bytes[column] > FREE_BYTES + ROW_BYTES * rows) {
                dropped.set(column);
                columns[column] = NullColumns.of(type.getTypeAt(column), batch.size());
            }
        }
        return batch.withColumns(columns);
    }

    /** Which columns are needed is not written: their readers say so again. */
    synchronized void write(DataOutput out) throws IOException {
        out.writeLong(rows);
        for (int column = 0; column < bytes.length; column++) {
            out.writeLong(bytes[column]);
            out.writeBoolean(dropped.get(column));
        }
    }

    synchronized void read(DataInput in) throws IOException {
        rows = in.readLong();
        for (int column = 0; column < bytes.length; column++) {
            bytes[column] = in.readLong();
            dropped.set(column, in.readBoolean());
        }
    }
}
