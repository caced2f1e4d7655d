package io.millrace.operators.frame;

import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.PhysicalType;
import io.millrace.operators.SortOrder;
import java.util.Arrays;
import org.apache.flink.table.types.logical.LogicalType;

/** {@code ROW_NUMBER}, {@code RANK}, {@code DENSE_RANK}, {@code PERCENT_RANK} and {@code CUME_DIST}. */
final class Ranking extends WindowFunction {
    enum Kind {
        ROW_NUMBER,
        RANK,
        DENSE_RANK,
        PERCENT_RANK,
        CUME_DIST
    }

    private final Kind kind;
    private final SortOrder order;
    private final Argument ownResults;
    private final LogicalType type;

    /** @param ownResults the stored results of this call; a dense rank continues from that of the row before */
    Ranking(Kind kind, SortOrder order, Argument ownResults, LogicalType type) {
        this.kind = kind;
        this.order = order;
        this.ownResults = ownResults;
        this.type = type;
    }

    @Override
    void addAffected(Partition partition, int row, int position, Spans spans) {
        int first = switch (kind) {
            case ROW_NUMBER -> position;
            case CUME_DIST -> partition.firstPeer(order, row);
            case RANK, DENSE_RANK, PERCENT_RANK -> partition.afterPeers(order, row);
        };
        spans.addWithTail(first, first);
    }

    @Override
    void addAffectedByAny(Partition partition, Spans spans) {
        if (partition.isResized() && (kind == Kind.PERCENT_RANK || kind == Kind.CUME_DIST)) {
            spans.add(0, partition.size());
        }
    }

    @Override
    Results evaluate(Partition partition, int from, int[] rows) {
        long[] numbers = new long[rows.length];
        for (int i = 0; i < rows.length; i++) {
            if (kind == Kind.ROW_NUMBER) {
                numbers[i] = from + i + 1L;
            } else if (i > 0 && order.compareSlots(rows[i - 1], rows[i]) == 0) {
                numbers[i] = numbers[i - 1];
            } else if (kind == Kind.DENSE_RANK) {
                numbers[i] = i > 0 ? numbers[i - 1] + 1 : denseRank(partition, from, rows[0]);
            } else if (kind == Kind.CUME_DIST) {
                numbers[i] = partition.afterPeers(order, rows[i]);
            } else {
                numbers[i] = 1L + (i > 0 ? from + i : partition.firstPeer(order, rows[0]));
            }
        }
        int size = partition.size();
        return new Results(
                switch (kind) {
                    case PERCENT_RANK -> fractions(numbers, 1, Math.max(1, size - 1));
                    case CUME_DIST -> fractions(numbers, 0, size);
                    case ROW_NUMBER, RANK, DENSE_RANK -> integers(numbers, type);
                });
    }

    private long denseRank(Partition partition, int position, int row) {
        if (position == 0) {
            return 1;
        }
        int previous = partition.rowAt(position - 1);
        return ownResults.longValue(previous) + (order.compareSlots(previous, row) == 0 ? 0 : 1);
    }

    private static Column fractions(long[] numbers, int subtrahend, double divisor) {
        double[] values = new double[numbers.length];
        Arrays.setAll(values, i -> (numbers[i] - subtrahend) / divisor);
        return new DoubleColumn(values, null, values.length);
    }

    static Column integers(long[] numbers, LogicalType type) {
        return PhysicalType.of(type) == PhysicalType.LONG
                ? new LongColumn(numbers, null, numbers.length)
                : new IntColumn(
                        Arrays.stream(numbers).mapToInt(Math::toIntExact).toArray(), null, numbers.length);
    }
}
