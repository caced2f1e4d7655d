package io.millrace.operators.window;

import io.millrace.data.Batch;
import io.millrace.dataflow.Output;
import io.millrace.operators.RowChanges;
import io.millrace.operators.SlotArrays;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.state.RowTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;

/**
 * The rows that were put out for windows that fire more than once, by cells that the owner gives out; and what changes when
 * they fire again. Equal results change nothing, though they always fire at another time.
 */
final class WindowResults {
    private static final int NONE = -1;

    private final RowTable rows;
    private final int[] comparedColumns;

    /** By cell: its row in {@link #rows}, or {@link #NONE}. */
    private int[] rowOfCell = {};

    private final RowChanges changes = new RowChanges();

    /** Rows that {@link #changes} takes back. */
    private int[] replaced = {};

    private int replacedCount;

    /** @param properties the last columns */
    WindowResults(RowType outputType, List<WindowProperty> properties) {
        int others = outputType.getFieldCount() - properties.size();
        this.rows = new RowTable(outputType.getChildren());
        this.comparedColumns = IntStream.range(0, outputType.getFieldCount())
                .map(column ->
                        column >= others && properties.get(column - others).kind() == WindowProperty.Kind.PROCTIME
                                ? -1
                                : column)
                .toArray();
    }

    void ensureCapacity(int cells) {
        rowOfCell = SlotArrays.grow(rowOfCell, cells, NONE);
    }

    /** The result of a cell is now a row of a batch. */
    void put(int cell, Batch results, int row) {
        int before = rowOfCell[cell];
        if (before == NONE || !rows.rowEquals(before, results, comparedColumns, row)) {
            int after = rows.allocate();
            rows.set(after, results, row);
            takeBack(before, Batch.UPDATE_BEFORE);
            changes.add(after, before == NONE ? Batch.INSERT : Batch.UPDATE_AFTER);
            rowOfCell[cell] = after;
        }
    }

    /** A cell has no result any more. */
    void delete(int cell) {
        takeBack(rowOfCell[cell], Batch.DELETE);
        rowOfCell[cell] = NONE;
    }

    private void takeBack(int row, byte rowKind) {
        if (row != NONE) {
            changes.add(row, rowKind);
            replaced = SlotArrays.grow(replaced, replacedCount + 1, 0);
            replaced[replacedCount++] = row;
        }
    }

    /** Emits what has changed since the last call. */
    void emit(Output output) {
        changes.emit(rows, output);
        for (int i = 0; i < replacedCount; i++) {
            rows.free(replaced[i]);
        }
        replacedCount = 0;
    }

    /** The cell is given back; what was put out for it stands. */
    void forget(int cell) {
        if (rowOfCell[cell] != NONE) {
            rows.free(rowOfCell[cell]);
            rowOfCell[cell] = NONE;
        }
    }

    long sizeBytes() {
        return rows.sizeBytes() + (long) rowOfCell.length * Integer.BYTES;
    }

    /** Bytes: the rows, then for each cell its row. */
    void snapshot(int cells, DataOutput out) throws IOException {
        rows.snapshot(out);
        SlotArrays.write(rowOfCell, cells, out);
    }

    void restore(int cells, DataInput in) throws IOException {
        rows.restore(in);
        rowOfCell = SlotArrays.read(cells, NONE, in);
    }
}
