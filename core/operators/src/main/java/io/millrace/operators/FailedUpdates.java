package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.FailedRow;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.Calc;
import io.millrace.plan.expression.Expression;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * A calc over updates that come without the row before. Leaving out an update or a deletion whose expression fails would leave the previous
 * row of its key in the result, so it becomes a deletion. That has the columns which can be computed, the key among them, and NULL in the others.
 */
final class FailedUpdates implements CompiledCalc {
    private final CompiledCalc calc;
    private final Calc node;
    private final RowType inputType;
    private final ExpressionCompiler compiler;

    /** One calc for each column, compiled at the first failure. */
    private final @Nullable CompiledCalc[] columns;

    /** The rows of the last input that became deletions. */
    private final BitSet failed = new BitSet();

    /** By row of the last result, if any row failed. */
    private int[] inputRows = {};

    FailedUpdates(CompiledCalc calc, Calc node, RowType inputType, ExpressionCompiler compiler) {
        this.calc = calc;
        this.node = node;
        this.inputType = inputType;
        this.compiler = compiler;
        this.columns = new CompiledCalc[node.projection().size()];
    }

    @Override
    public @Nullable Batch apply(Batch input, EvaluationContext context) {
        failed.clear();
        Batch computed = calc.apply(input, new Noting(context, failed));
        if (failed.isEmpty()) {
            return computed;
        }
        int computedCount = computed == null ? 0 : computed.size();
        inputRows = new int[computedCount + failed.cardinality()];
        BatchBuilder result = new BatchBuilder(node.outputType());
        int next = 0;
        for (int row = 0; row < input.size(); row++) {
            if (failed.get(row)) {
                inputRows[result.size()] = row;
                appendDeletion(input.gather(new int[] {row}, 1), result);
            } else if (computed != null && next < computedCount && calc.inputRow(next) == row) {
                inputRows[result.size()] = row;
                result.append(computed, next, computed.rowKind(next));
                next++;
            }
        }
        return result.build();
    }

    private void appendDeletion(Batch row, BatchBuilder result) {
        for (int i = 0; i < columns.length; i++) {
            Batch value = column(i, row);
            if (value == null) {
                result.column(i).appendNull();
            } else {
                result.column(i).append(value.column(0), 0);
            }
        }
        result.endRow(Batch.DELETE);
    }

    private @Nullable Batch column(int index, Batch row) {
        Expression expression = node.projection().get(index);
        if (!Volatility.isImmutable(expression)) {
            return null;
        }
        CompiledCalc column = columns[index];
        if (column == null) {
            column = compiler.compileCalc(inputType, List.of(expression), null).newInstance();
            columns[index] = column;
        }
        return column.apply(row, OperatorEvaluation.again());
    }

    @Override
    public int inputRow(int row) {
        return failed.isEmpty() ? calc.inputRow(row) : inputRows[row];
    }

    @Override
    public void close() {
        calc.close();
    }

    /** Notes the rejected rows that replace or delete another. */
    private record Noting(EvaluationContext context, BitSet failed) implements EvaluationContext {
        @Override
        public long processingTimeMillis() {
            return context.processingTimeMillis();
        }

        @Override
        public long watermarkMillis() {
            return context.watermarkMillis();
        }

        @Override
        public RandomGenerator random() {
            return context.random();
        }

        @Override
        public void reject(FailedRow row) {
            context.reject(row);
            failed.set(row.row(), row.batch().rowKind(row.row()) != Batch.INSERT);
        }
    }
}
