package io.millrace.operators.frame;

import io.millrace.data.Column;

/** {@code NTH_VALUE}: the value of a row of the frame, counted from 1; NULL if the frame is shorter. */
final class NthValue extends WindowFunction {
    private final Frame frame;
    private final Argument value;
    private final long index;

    NthValue(Frame frame, Argument value, long number) {
        this.index = Math.min(number, Integer.MAX_VALUE) - 1;
        // Later rows do not matter. A frame that the start of the partition cuts off begins later than its bound says.
        this.frame = frame instanceof Frame.Rows rows && !rows.isFromFirst()
                ? new Frame.Rows(rows.lower(), Math.min(rows.upper(), Math.max(0, rows.lower()) + index))
                : frame;
        this.value = value;
    }

    @Override
    void addAffected(Partition partition, int row, int position, Spans spans) {
        frame.addAffected(partition, row, position, spans);
    }

    @Override
    boolean isBackward() {
        return frame.isBackward();
    }

    /** NULL may only mean that the frame is still too short. */
    @Override
    boolean endsTail(Column values, int at) {
        return frame.isWhole() || (frame.isFromFirst() && !values.isNull(at));
    }

    @Override
    Results evaluate(Partition partition, int from, int[] rows) {
        int[] found = new int[rows.length];
        for (int i = 0; i < rows.length; i++) {
            long position = frame.start(partition, rows[i], from + i) + index;
            found[i] = position < frame.end(partition, rows[i], from + i)
                    ? partition.rowAt((int) position)
                    : RowTrees.NONE;
        }
        return new Results(value.gather(found, found.length));
    }
}
