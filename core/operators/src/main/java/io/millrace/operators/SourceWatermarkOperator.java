package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;

/** {@code WATERMARK FOR c AS SOURCE_WATERMARK()}: rows and the source's own watermark pass unchanged. */
public final class SourceWatermarkOperator implements StatelessOperator {
    private SourceWatermarkOperator() {}

    public static boolean isFor(Expression watermark) {
        return watermark instanceof Call call && call.calls("SOURCE_WATERMARK");
    }

    public static OperatorFactory factory() {
        return SourceWatermarkOperator::new;
    }

    @Override
    public void open(OperatorContext context) {}

    @Override
    public int inputRow(int row) {
        return row;
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        output.emit(batch);
    }
}
