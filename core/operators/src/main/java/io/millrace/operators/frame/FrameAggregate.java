package io.millrace.operators.frame;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.Limits;
import io.millrace.operators.RowTrees;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.SlotPool;
import io.millrace.operators.aggregate.AggregateCalls;
import io.millrace.operators.aggregate.AggregateState;
import io.millrace.operators.aggregate.Overflows;
import io.millrace.operators.aggregate.RunningResults;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Any aggregate function over a frame. One accumulator slides from frame to frame. Where it has to restart, sums and counts add up the
 * cached accumulators of large subtrees; other functions read all rows of the frame.
 */
final class FrameAggregate extends WindowFunction {
    /** Smaller subtrees are read row by row. */
    private static final int MIN_SUMMED_ROWS = 8 * RowTrees.MIN_CACHED_ROWS;

    /** The slot of the sliding accumulator. Those of subtrees follow it. */
    private static final int[] CURRENT = {0};

    /**
     * What a function allows.
     *
     * @param retracts rows can leave the accumulator, and enter in any order
     * @param isSummable accumulators have a constant size, and can be added up
     * @param isExact equal results mean equal accumulators, as far as later results can tell
     */
    record Traits(boolean retracts, boolean isSummable, boolean isExact) {}

    private final Frame frame;
    private final List<Argument> arguments;
    private final Traits traits;
    private final LogicalType type;
    private final AggregateState state;
    private final RunningResults running;
    private final SlotPool slots = new SlotPool();

    /** By node: the slot of its subtree's accumulator; 0 if it has none. */
    private int[] subtreeSlots = {};

    // The positions in the sliding accumulator, once the steps are done.
    private int start;
    private int end;

    // Rows that are about to enter or leave it.
    private int[] stepRows = new int[16];
    private byte[] stepKinds = new byte[16];
    private int steps;

    /** @param calls one call, whose input columns are the arguments */
    FrameAggregate(Frame frame, AggregateCalls calls, List<Argument> arguments, Traits traits, LogicalType type) {
        this.frame = frame;
        this.arguments = arguments;
        this.traits = traits;
        this.type = type;
        this.state = calls.create();
        this.running = new RunningResults(state);
        state.ensureCapacity(slots.take() + 1);
    }

    @Override
    void begin() {
        state.reset(CURRENT[0]);
        start = 0;
        end = 0;
    }

    @Override
    void addAffected(Partition partition, int row, int position, Spans spans) {
        frame.addAffected(partition, row, position, spans);
    }

    @Override
    boolean isBackward() {
        return frame.isBackward();
    }

    @Override
    boolean endsTail(Column values, int index) {
        return traits.isExact() || frame.isWhole();
    }

    @Override
    Results evaluate(Partition partition, int from, int[] rows) {
        int count = rows.length;
        Collected distinct = new Collected(count);
        int[] sources = new int[count];
        for (int i = 0; i < count; i++) {
            int nextStart = frame.start(partition, rows[i], from + i);
            int nextEnd = Math.max(nextStart, frame.end(partition, rows[i], from + i));
            if (frame instanceof ExcludingFrame excluding) {
                restart(partition, excluding.ranges(partition, rows[i], from + i));
                distinct.addCurrent();
            } else if (nextStart == start && nextEnd == end) {
                if (i == 0) {
                    distinct.addCurrent();
                }
            } else if (isWorthSliding(nextStart, nextEnd)) {
                slide(partition, nextStart, nextEnd);
                distinct.addAfterSteps();
            } else {
                distinct.runSteps();
                restart(partition, nextStart, nextEnd);
                distinct.addCurrent();
            }
            sources[i] = distinct.count - 1;
        }
        distinct.runSteps();
        return new Results(
                distinct.values.build().gather(sources, count),
                Overflows.gather(distinct.overflows, null, distinct.count, sources, count));
    }

    private boolean isWorthSliding(int nextStart, int nextEnd) {
        if (!traits.retracts()) {
            return nextStart == start && nextEnd >= end;
        }
        long distance = (long) Math.abs(nextStart - start) + Math.abs(nextEnd - end);
        int length = nextEnd - nextStart;
        int restartCost = traits.isSummable() ? Math.min(length, 2 * MIN_SUMMED_ROWS) : length;
        return distance <= Math.max(RowTrees.MIN_CACHED_ROWS, restartCost);
    }

    private void restart(Partition partition, int... ranges) {
        state.reset(CURRENT[0]);
        Sum sum = new Sum(partition.trees(), CURRENT[0]);
        int minRows = traits.isSummable() ? MIN_SUMMED_ROWS : Integer.MAX_VALUE;
        partition.visit(ranges, minRows, sum);
        sum.flush();
        start = ranges[0];
        end = ranges[ranges.length - 1];
    }

    /** Rows enter before others leave, so that none leaves that is not there. */
    private void slide(Partition partition, int nextStart, int nextEnd) {
        addSteps(partition, nextStart, start, Batch.INSERT);
        addSteps(partition, end, nextEnd, Batch.INSERT);
        addSteps(partition, start, nextStart, Batch.DELETE);
        addSteps(partition, nextEnd, end, Batch.DELETE);
        start = nextStart;
        end = nextEnd;
    }

    private void addSteps(Partition partition, int from, int to, byte kind) {
        if (from < to) {
            stepRows = SlotArrays.grow(stepRows, steps + to - from, 0);
            stepKinds = stepKinds.length < stepRows.length ? Arrays.copyOf(stepKinds, stepRows.length) : stepKinds;
            System.arraycopy(partition.rows(from, to), 0, stepRows, steps, to - from);
            Arrays.fill(stepKinds, steps, steps + to - from, kind);
            steps += to - from;
        }
    }

    private Batch batch(int[] rows, byte @Nullable [] kinds, int count) {
        Column[] columns = new Column[arguments.size()];
        Arrays.setAll(columns, i -> arguments.get(i).gather(rows, count));
        return new Batch(columns, kinds, count);
    }

    /** The results of successive frames. Those that follow steps are computed together. */
    private final class Collected {
        private final ColumnBuilder values = ColumnBuilder.of(type);
        private final int[] lastSteps;
        private boolean @Nullable [] overflows;
        private int waiting;
        private int count;

        Collected(int capacity) {
            lastSteps = new int[capacity];
        }

        void addAfterSteps() {
            lastSteps[waiting++] = steps - 1;
            count++;
        }

        void addCurrent() {
            append(state.results(CURRENT, 1)[0], state.overflowing(CURRENT, 1), 1);
            count++;
        }

        void runSteps() {
            if (waiting > 0) {
                Batch batch = batch(stepRows, traits.retracts() ? Arrays.copyOf(stepKinds, steps) : null, steps);
                append(running.take(batch, new int[steps], lastSteps, waiting)[0], running.overflowing(), waiting);
                waiting = 0;
                steps = 0;
            }
        }

        private void append(Column results, boolean @Nullable [] overflowing, int size) {
            for (int i = 0; i < size; i++) {
                if (Overflows.isSet(overflowing, i)) {
                    overflows = Overflows.set(overflows, values.size(), lastSteps.length);
                }
                values.append(results, i);
            }
        }
    }

    /** Adds rows and subtrees to an accumulator. */
    private final class Sum implements RowTrees.Visitor {
        private final RowTrees trees;
        private final int slot;
        private int[] rows = {};
        private int count;

        Sum(RowTrees trees, int slot) {
            this.trees = trees;
            this.slot = slot;
        }

        @Override
        public void row(int row) {
            rows = SlotArrays.grow(rows, count + 1, 0);
            rows[count++] = row;
            if (count == Limits.BATCH_ROWS) {
                flush();
            }
        }

        @Override
        public void subtree(int node) {
            subtreeSlots = SlotArrays.grow(subtreeSlots, node + 1, 0);
            if (subtreeSlots[node] == 0) {
                Sum inner = new Sum(trees, slots.take());
                state.ensureCapacity(inner.slot + 1);
                trees.visitParts(node, MIN_SUMMED_ROWS, inner);
                inner.flush();
                subtreeSlots[node] = inner.slot;
            }
            state.mergeSlots(new int[] {subtreeSlots[node]}, new int[] {slot}, 1);
        }

        void flush() {
            if (count > 0) {
                int[] targets = new int[count];
                Arrays.fill(targets, slot);
                state.accumulate(batch(rows, null, count), targets);
                count = 0;
            }
        }
    }

    @Override
    void invalidate(int node) {
        if (node < subtreeSlots.length && subtreeSlots[node] != 0) {
            state.reset(subtreeSlots[node]);
            slots.giveBack(subtreeSlots[node]);
            subtreeSlots[node] = 0;
        }
    }

    @Override
    long sizeBytes() {
        return state.sizeBytes() + (long) Integer.BYTES * (subtreeSlots.length + stepRows.length) + stepKinds.length;
    }

    @Override
    public void close() {
        state.close();
    }
}
