package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Takes the rows of kind {@link Batch#TRUNCATE} out of the input of an operator that does not know them, and acts on each in its place. */
public final class TruncationOperator extends WrappedOperator {
    private final boolean applies;

    /** Where the rows that are being processed begin in the batch. */
    private int offset;

    private boolean isPassing;

    private TruncationOperator(Operator operator, boolean applies) {
        super(operator);
        this.applies = applies;
    }

    /** For an operator that holds no rows back: a truncation goes around it. */
    public static OperatorFactory passing(OperatorFactory factory) {
        return factory.wrapped(operator -> new TruncationOperator(operator, false));
    }

    /** For a {@linkplain OperatorFactory#spilling spilling} operator whose state is its result: a truncation deletes all of that. */
    public static OperatorFactory applying(OperatorFactory factory) {
        return factory.wrapped(operator -> new TruncationOperator(operator, true));
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        offset = 0;
        for (int row = batch.nextTruncation(0); row >= 0; row = batch.nextTruncation(offset)) {
            processUpTo(row, input, batch, output);
            offset = row;
            truncate(batch, output);
            offset = row + 1;
        }
        processUpTo(batch.size(), input, batch, output);
    }

    private void processUpTo(int end, int input, Batch batch, Output output) {
        if (end - offset == batch.size()) {
            operator.process(input, batch, output);
        } else if (end > offset) {
            operator.process(input, batch.gather(IntStream.range(offset, end).toArray(), end - offset), output);
        }
    }

    private void truncate(Batch batch, Output output) {
        if (applies) {
            operator.endEpoch(output);
            ((SpillingOperator) operator).takeResult(rows -> {
                byte[] kinds = new byte[rows.size()];
                Arrays.fill(kinds, Batch.DELETE);
                output.emit(rows.withRowKinds(kinds));
            });
        } else {
            isPassing = true;
            output.emit(batch.gather(new int[] {offset}, 1));
            isPassing = false;
        }
    }

    @Override
    public int inputRow(int row) {
        int inner = applies || isPassing ? -1 : operator.inputRow(row);
        return inner < 0 ? -1 : offset + inner;
    }
}
