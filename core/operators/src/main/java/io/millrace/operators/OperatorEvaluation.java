package io.millrace.operators;

import io.millrace.data.FailedRow;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.EvaluationContext;
import java.util.random.RandomGenerator;

/** Time and chance in an operator's epoch, as compiled expressions ask for it. */
public record OperatorEvaluation(OperatorContext context) implements EvaluationContext {
    @Override
    public long processingTimeMillis() {
        return context.clock().processingTimeMillis();
    }

    @Override
    public long watermarkMillis() {
        return context.watermark();
    }

    @Override
    public RandomGenerator random() {
        return context.random();
    }

    @Override
    public void reject(FailedRow row) {
        context.reject(row);
    }
}
