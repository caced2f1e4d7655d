package io.millrace.operators;

import static java.util.Objects.requireNonNull;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.RowText;
import java.util.Arrays;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Takes out of batches the rows that break a constraint. Each operator instance has its own. */
final class ConstraintRows {
    private final RowText text;
    private final int[] upsertKey;
    private @Nullable OperatorContext context;
    /** The rows of the last batch that stayed; null: all. */
    private int @Nullable [] kept;

    /** What a constraint says of rows. */
    interface Check {
        /** Whether the row is to stay. */
        boolean keeps(Batch batch, int row);
    }

    /** @param upsertKey the sink's key if updates come without the row before; else empty */
    ConstraintRows(RowText text, int[] upsertKey) {
        this.text = text;
        this.upsertKey = upsertKey;
    }

    void open(OperatorContext newContext) {
        context = newContext;
    }

    RowType type() {
        return text.type();
    }

    Batch keepAll(Batch batch) {
        kept = null;
        return batch;
    }

    /** The rows that stay. */
    Batch keep(Batch batch, Check check) {
        int[] rows = new int[batch.size()];
        byte[] kinds = new byte[batch.size()];
        int count = 0;
        for (int row = 0; row < rows.length; row++) {
            boolean stays = check.keeps(batch, row);
            if (stays || deletesItsKey(batch, row)) {
                kinds[count] = stays ? batch.rowKind(row) : Batch.DELETE;
                rows[count++] = row;
            }
        }
        kept = rows;
        return new Batch(batch.gather(rows, count).columns(), batch.rowKinds() == null ? null : kinds, count);
    }

    /** Whether a row that breaks a constraint has to become a deletion, since the previous row of its key would stay otherwise. */
    boolean deletesItsKey(Batch batch, int row) {
        return upsertKey.length > 0
                && batch.rowKind(row) != Batch.INSERT
                && Arrays.stream(upsertKey)
                        .allMatch(column -> type().getTypeAt(column).isNullable()
                                || !batch.column(column).isNull(row));
    }

    /** Which row of the last batch a row is that stayed. */
    int inputRow(int row) {
        return kept == null ? row : kept[row];
    }

    /** Has a row become a dead letter, or ends the pipeline, as its settings say. */
    void reject(Batch batch, int row, MillraceException failure) {
        requireNonNull(context)
                .reject(new FailedRow(batch, row, String.valueOf(failure.getMessage()), text.of(batch, row), failure));
    }
}
