package io.millrace.operators.frame;

import org.jspecify.annotations.Nullable;

/** The rows that a function sees from each row, as positions {@code [start, end)}.  */
sealed interface Frame permits Frame.Rows, Frame.Range, GroupsFrame, ExcludingFrame {
    /** Whether every frame starts at the first row. */
    boolean isFromFirst();

    /** Whether every frame ends at the last row. */
    boolean isToLast();

    int start(Partition partition, int row, int position);

    /** Can be less than the start, if the frame is empty. */
    int end(Partition partition, int row, int position);

    /** Adds the rows whose frames differ because a row was added or removed. Beyond the spans, in their tails, only that row differs. */
    void addAffected(Partition partition, int row, int position, Spans spans);

    default boolean isWhole() {
        return isFromFirst() && isToLast();
    }

    default boolean isBackward() {
        return isToLast() && !isFromFirst();
    }

    /** A {@code ROWS} frame. Offsets are negative for preceding rows, and both are inclusive. */
    record Rows(long lower, long upper) implements Frame {
        /** Farther than any partition reaches, and safe to calculate with. */
        static final long UNBOUNDED = 1L << 40;

        static final Rows WHOLE = new Rows(-UNBOUNDED, UNBOUNDED);

        @Override
        public boolean isFromFirst() {
            return lower <= -UNBOUNDED;
        }

        @Override
        public boolean isToLast() {
            return upper >= UNBOUNDED;
        }

        @Override
        public int start(Partition partition, int row, int position) {
            return partition.clamp(position + lower);
        }

        @Override
        public int end(Partition partition, int row, int position) {
            return partition.clamp(position + upper + 1);
        }

        /** A change between a row and a bound shifts its frame, even if the frame does not include the change. */
        @Override
        public void addAffected(Partition partition, int row, int position, Spans spans) {
            if (isWhole()) {
                spans.addWithTail(0, 0);
                return;
            }
            long from = position - Math.max(0, isToLast() ? lower : upper);
            long to = position - Math.min(0, isFromFirst() ? upper : lower) + 1;
            if (isFromFirst() || isToLast()) {
                spans.addWithTail(from, to);
            } else {
                spans.add(from, to);
            }
        }
    }

    /** A {@code RANGE} frame. A bound is null if it is unbounded. */
    record Range(@Nullable Bound lower, @Nullable Bound upper) implements Frame {
        interface Bound {
            /** Negative if a row comes before this bound of the frame of {@code current}, zero if it is on the bound. */
            int compare(int row, int current);

            /** Whether the bound never moves back from one row to the next. */
            default boolean isMonotonic() {
                return true;
            }

            /** As {@link #compare}, but zero for all rows that are within such a move of the bound. */
            default int compareRoughly(int row, int current) {
                return compare(row, current);
            }
        }

        @Override
        public boolean isFromFirst() {
            return lower == null;
        }

        @Override
        public boolean isToLast() {
            return upper == null;
        }

        @Override
        public int start(Partition partition, int row, int position) {
            Bound bound = lower;
            return bound == null ? 0 : partition.countWhile(other -> bound.compare(other, row) < 0);
        }

        @Override
        public int end(Partition partition, int row, int position) {
            Bound bound = upper;
            return bound == null ? partition.size() : partition.countWhile(other -> bound.compare(other, row) <= 0);
        }

        @Override
        public void addAffected(Partition partition, int row, int position, Spans all) {
            Bound first = lower;
            Bound last = upper;
            Spans spans = (first == null || first.isMonotonic()) && (last == null || last.isMonotonic())
                    ? all
                    : all.withWholeTails();
            int from = last == null ? 0 : partition.countWhile(current -> last.compareRoughly(row, current) > 0);
            if (first == null) {
                spans.addWithTail(from, from);
                return;
            }
            int to = partition.countWhile(current -> first.compareRoughly(row, current) >= 0);
            if (last == null) {
                spans.addWithTail(to, to);
            } else if (from < to) {
                spans.add(from, to);
            }
        }
    }
}
