package io.millrace.expression;

import io.millrace.data.Batch;
import io.millrace.expression.runtime.GeneratedCode;

/** A condition over a generated loop. */
final class GeneratedFilter implements CompiledFilter {
    private final GeneratedCode code;
    private final FailingRows failing;

    GeneratedFilter(GeneratedCode code, FailingRows failing) {
        this.code = code;
        this.failing = failing;
    }

    @Override
    public int select(Batch input, int[] selected, EvaluationContext context) {
        try {
            return evaluate(input, selected, context);
        } catch (RuntimeException e) {
            int[] others = failing.reject(input, e, part -> evaluate(part, selected, context), context);
            int count = others.length == 0 ? 0 : evaluate(input.gather(others, others.length), selected, context);
            for (int i = 0; i < count; i++) {
                selected[i] = others[selected[i]];
            }
            return count;
        }
    }

    private int evaluate(Batch input, int[] selected, EvaluationContext context) {
        code.setContext(context.processingTimeMillis(), context.watermarkMillis(), context.random());
        code.bind(input);
        int count = code.select(selected, input.size());
        code.unbind();
        return count;
    }

    @Override
    public void close() {
        code.close();
    }
}
