package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.RowText;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;

/** Rejects, or drops, rows with a null in a NOT NULL column of a sink. */
public final class NotNullEnforcerOperator implements StatelessOperator {
    private final ConstraintRows rows;
    private final int[] columns;
    private final boolean drop;

    private NotNullEnforcerOperator(ConstraintRows rows, int[] columns, boolean drop) {
        this.rows = rows;
        this.columns = columns;
        this.drop = drop;
    }

    /** @param drop whether such rows are dropped without a word */
    public static OperatorFactory factory(RowType type, int[] upsertKey, boolean drop, ExpressionCompiler compiler) {
        int[] columns = IntStream.range(0, type.getFieldCount())
                .filter(i -> !type.getTypeAt(i).isNullable())
                .toArray();
        RowText text = new RowText(type, compiler);
        return () -> new NotNullEnforcerOperator(new ConstraintRows(text, upsertKey), columns, drop);
    }

    @Override
    public void open(OperatorContext context) {
        rows.open(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        Batch kept = hasNull(batch) ? rows.keep(batch, this::keeps) : rows.keepAll(batch);
        if (kept.size() > 0) {
            output.emit(kept);
        }
    }

    private boolean hasNull(Batch batch) {
        for (int column : columns) {
            boolean[] nulls = batch.column(column).nulls();
            for (int row = 0; nulls != null && row < batch.size(); row++) {
                if (nulls[row]) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean keeps(Batch batch, int row) {
        for (int column : columns) {
            if (batch.column(column).isNull(row)) {
                if (!drop) {
                    rows.reject(batch, row, isNull(rows.type().getFieldNames().get(column)));
                }
                return false;
            }
        }
        return true;
    }

    private static MillraceException isNull(String column) {
        return new MillraceException(
                ErrorCode.DATA,
                "Column '" + column + "' is NOT NULL, however, a null value is being written into it.",
                "Set '" + SinkConstraints.NOT_NULL.key() + "'='DROP' to drop such records silently.",
                null);
    }
}
