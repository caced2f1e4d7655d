package io.millrace.operators.frame;

import io.millrace.data.Column;
import io.millrace.operators.RowTrees;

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
            found[i] = nth(
                    partition,
                    frame instanceof ExcludingFrame excluding
                            ? excluding.ranges(partition, rows[i], from + i)
                            : new int[] {
                                frame.start(partition, rows[i], from + i), frame.end(partition, rows[i], from + i)
                            });
        }
        return new Results(value.gather(found, found.length));
    }

    private int nth(Partition partition, int[] ranges) {
        long left = index;
        for (int i = 0; i < ranges.length; i += 2) {
            if (ranges[i] + left < ranges[i + 1]) {
                return partition.rowAt((int) (ranges[i] + left));
            }
            left -= ranges[i + 1] - ranges[i];
        }
        return RowTrees.NONE;
    }
}
