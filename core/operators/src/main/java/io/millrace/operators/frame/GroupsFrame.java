package io.millrace.operators.frame;

import io.millrace.operators.SortOrder;

/** A {@code GROUPS} frame. Its offsets count groups of peers, and are those of {@link Frame.Rows} otherwise. */
record GroupsFrame(long lower, long upper, SortOrder order) implements Frame {
    @Override
    public boolean isFromFirst() {
        return lower <= -Rows.UNBOUNDED;
    }

    @Override
    public boolean isToLast() {
        return upper >= Rows.UNBOUNDED;
    }

    @Override
    public int start(Partition partition, int row, int position) {
        return moved(partition, partition.firstPeer(order, row), lower);
    }

    @Override
    public int end(Partition partition, int row, int position) {
        return moved(partition, partition.afterPeers(order, row), upper);
    }

    /** The boundary that is some groups away from another. */
    private int moved(Partition partition, int boundary, long groups) {
        if (Math.abs(groups) >= partition.size()) {
            return groups < 0 ? 0 : partition.size();
        }
        int position = boundary;
        for (long left = groups; left < 0 && position > 0; left++) {
            position = partition.firstPeer(order, partition.rowAt(position - 1));
        }
        for (long left = groups; left > 0 && position < partition.size(); left--) {
            position = partition.afterPeers(order, partition.rowAt(position));
        }
        return position;
    }

    /** A group that appears or disappears between a row and a bound shifts its frame. */
    @Override
    public void addAffected(Partition partition, int row, int position, Spans spans) {
        spans.add(
                moved(partition, partition.firstPeer(order, row), -Math.max(0, upper)),
                moved(partition, partition.afterPeers(order, row), -Math.min(0, lower)));
    }
}
