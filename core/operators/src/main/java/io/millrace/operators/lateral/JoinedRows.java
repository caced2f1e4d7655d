package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.Output;

/** Emits rows with what was found for them, and answers {@link Operator#inputRow} meanwhile. */
final class JoinedRows {
    private final boolean isLeftJoin;
    private int[] leftRows = {};

    JoinedRows(boolean isLeftJoin) {
        this.isLeftJoin = isLeftJoin;
    }

    void emit(Batch left, FoundRows found, Output output) {
        FoundRows rows = isLeftJoin ? found.padded(left.size()) : found;
        leftRows = rows.leftRows();
        if (rows.size() > 0) {
            output.emit(rows.joined(left, false));
        }
    }

    int inputRow(int row) {
        return leftRows[row];
    }
}
