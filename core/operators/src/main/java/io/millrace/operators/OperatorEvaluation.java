package io.millrace.operators;

import io.millrace.data.FailedRow;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.EvaluationContext;
import java.util.random.RandomGenerator;

/** Time and chance in an operator's epoch, as compiled expressions ask for it. */
public record OperatorEvaluation(OperatorContext context) implements EvaluationContext {
    /** For immutable expressions over rows that they have seen before: a row for which one fails is left out, and not reported twice. */
    public static EvaluationContext again() {
        return silent(EvaluationContext.of(0, NO_WATERMARK));
    }

    /** The same for any expression, at the time of another context. */
    public static EvaluationContext silent(EvaluationContext other) {
        record Again(long processingTimeMillis, long watermarkMillis, RandomGenerator random)
                implements EvaluationContext {
            @Override
            public void reject(FailedRow row) {}
        }
        return new Again(other.processingTimeMillis(), other.watermarkMillis(), other.random());
    }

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

    @Override
    public void checkCanceled() {
        context.checkCanceled();
    }
}
