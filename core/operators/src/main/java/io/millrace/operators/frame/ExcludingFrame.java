package io.millrace.operators.frame;

import io.millrace.operators.SortOrder;
import io.millrace.plan.spec.Exclusion;

/** A frame with {@code EXCLUDE}. */
record ExcludingFrame(Frame whole, Exclusion exclusion, SortOrder order) implements Frame {
    @Override
    public boolean isFromFirst() {
        return whole.isFromFirst();
    }

    @Override
    public boolean isToLast() {
        return whole.isToLast();
    }

    @Override
    public int start(Partition partition, int row, int position) {
        return whole.start(partition, row, position);
    }

    @Override
    public int end(Partition partition, int row, int position) {
        return whole.end(partition, row, position);
    }

    /** The rows that remain: the start and the end of each of three ranges, which may be empty. */
    int[] ranges(Partition partition, int row, int position) {
        int start = start(partition, row, position);
        int end = Math.max(start, end(partition, row, position));
        boolean isOneRow = exclusion == Exclusion.CURRENT_ROW;
        int[] bounds = {
            start,
            isOneRow ? position : partition.firstPeer(order, row),
            position,
            exclusion == Exclusion.TIES ? position + 1 : position,
            isOneRow ? position + 1 : partition.afterPeers(order, row),
            end
        };
        for (int i = 0; i < bounds.length; i++) {
            bounds[i] = Math.max(start, Math.min(end, bounds[i]));
        }
        return bounds;
    }

    /** An unchanged result says nothing about the next row's, whose gap is elsewhere. */
    @Override
    public void addAffected(Partition partition, int row, int position, Spans spans) {
        whole.addAffected(partition, row, position, spans.withWholeTails());
    }
}
