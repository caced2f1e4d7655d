package io.millrace.expression;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.FailedRow;
import io.millrace.data.MillraceException;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.ExpressionText;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts out the rows of a batch for which an expression fails, when it has failed for one of them. Nothing is spent on it
 * before: generated code does not know which row it is at.
 */
final class FailingRows {
    private final RowText text;
    private final FailurePlaces places;

    /** @param text of the rows that come in */
    FailingRows(RowText text, FailurePlaces places) {
        this.text = text;
        this.places = places;
    }

    /**
     * Finds the rows that fail by halving the batch, and has them rejected.
     *
     * @param failure what the computation threw for the whole batch
     * @return the numbers of the others, ascending
     */
    int[] reject(Batch batch, RuntimeException failure, Consumer<Batch> computation, EvaluationContext context) {
        if (failure instanceof MillraceException known && known.code() != ErrorCode.DATA) {
            throw failure;
        }
        @Nullable RuntimeException[] failures = new RuntimeException[batch.size()];
        halve(batch, 0, batch.size(), failure, computation, failures);
        int[] others = IntStream.range(0, batch.size())
                .filter(row -> failures[row] == null)
                .toArray();
        if (others.length == batch.size()) {
            throw failure; // no single row is to blame
        }
        for (int row = 0; row < failures.length; row++) {
            RuntimeException ofRow = failures[row];
            if (ofRow != null) {
                context.reject(failedRow(batch, row, ofRow));
            }
        }
        return others;
    }

    /** Finds those among the rows {@code [from, to)}, for which together the computation has failed. */
    private void halve(
            Batch batch,
            int from,
            int to,
            RuntimeException failure,
            Consumer<Batch> computation,
            @Nullable RuntimeException[] failures) {
        if (to - from == 1) {
            failures[from] = failure;
            return;
        }
        int middle = (from + to) >>> 1;
        compute(batch, from, middle, computation, failures);
        compute(batch, middle, to, computation, failures);
    }

    private void compute(
            Batch batch, int from, int to, Consumer<Batch> computation, @Nullable RuntimeException[] failures) {
        try {
            computation.accept(batch.gather(IntStream.range(from, to).toArray(), to - from));
        } catch (RuntimeException e) {
            halve(batch, from, to, e, computation, failures);
        }
    }

    private FailedRow failedRow(Batch batch, int row, RuntimeException failure) {
        Expression expression = places.of(failure);
        String cause = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        String reason =
                (expression == null
                                ? "An expression"
                                : ExpressionText.brief(expression, text.type().getFieldNames())) + " failed: " + cause;
        return new FailedRow(batch, row, reason, text.of(batch, row), failure);
    }
}
