package io.millrace.operators.frame;

import io.millrace.operators.RowTrees;
import io.millrace.operators.aggregate.TwoColumns;

/** {@code LAG} and {@code LEAD}: the value of the row at a distance, or a default where the partition has no such row. */
final class OffsetValue extends WindowFunction {
    private final Argument value;
    private final Argument distance;
    private final Argument fallback;
    private final int direction;

    /** @param direction -1 for {@code LAG}, 1 for {@code LEAD} */
    OffsetValue(Argument value, Argument distance, Argument fallback, int direction) {
        this.value = value;
        this.distance = distance;
        this.fallback = fallback;
        this.direction = direction;
    }

    private long offset(int row) {
        long limit = Frame.Rows.UNBOUNDED - 1;
        return direction * Math.max(-limit, Math.min(limit, distance.longValue(row)));
    }

    @Override
    void addAffected(Partition partition, int row, int position, Spans spans) {
        if (!distance.isConstant()) {
            spans.add(0, partition.size());
        } else if (!distance.isNull(row)) {
            new Frame.Rows(offset(row), offset(row)).addAffected(partition, row, position, spans);
        }
    }

    @Override
    Results evaluate(Partition partition, int from, int[] rows) {
        int count = rows.length;
        int[] found = new int[count];
        int[] sources = new int[count];
        for (int i = 0; i < count; i++) {
            found[i] = RowTrees.NONE;
            sources[i] = i;
            if (!distance.isNull(rows[i])) {
                long index = i + offset(rows[i]);
                if (index >= 0 && index < count) {
                    found[i] = rows[(int) index];
                } else if (from + index >= 0 && from + index < partition.size()) {
                    found[i] = partition.rowAt((int) (from + index));
                } else {
                    sources[i] = count + i;
                }
            }
        }
        return new Results(
                TwoColumns.gather(value.gather(found, count), fallback.gather(rows, count), count, sources, count));
    }
}
