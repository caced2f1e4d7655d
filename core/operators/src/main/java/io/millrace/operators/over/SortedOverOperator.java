package io.millrace.operators.over;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.expression.EvaluationContext;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.operators.aggregate.AggregateState;
import io.millrace.operators.aggregate.Overflows;
import io.millrace.operators.aggregate.TwoColumns;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import io.millrace.state.Members;
import io.millrace.state.TimeToLive;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An over aggregate in the order of a column that is no time, from the first row of the partition to the current one: a row
 * that comes or goes changes the results of those behind it. Follows Flink's NonTimeRowsUnboundedPrecedingFunction and
 * NonTimeRangeUnboundedPrecedingFunction: rows that come keep their kind, rows that go are deletes, and the others change
 * from -U to +U as far as accumulators differ.
 *
 * <p>A partition is forgotten as a whole when no row has come for it for the time to live; a row that goes later is not
 * there any more.
 *
 * <p>The changes of an epoch are folded: at its end each touched partition is gone through once.
 * Every group of rows with the same results keeps its accumulators, so a change is only followed until they are as before.
 */
final class SortedOverOperator implements Spillable {
    private static final int VERSION = 1;
    private static final int MAX_GROUPS_AT_A_TIME = 512;

    private final OverPlan plan;
    private final KeyTable keys;
    private final SortedFrames frames;

    /** By group. */
    private final AggregateState state;

    private final Overflows overflows;

    private final TimeToLive ttl;
    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    // What the present epoch did: empty between epochs.
    private int[] slots = {};
    private boolean[] isTouched = {};
    private int[] touched = {};
    private int touchedCount;
    private final Changes removed = new Changes();
    private int[] emptied = {};
    private int emptiedCount;
    private final SortedFrames.Removed lastRemoved = new SortedFrames.Removed();

    /** @param ttlMillis {@code table.exec.state.ttl}; 0 and, as on Flink, 1 for never */
    SortedOverOperator(OverPlan plan, long ttlMillis) {
        this.plan = plan;
        this.keys = new KeyTable(plan.partitionTypes());
        this.frames = new SortedFrames(plan);
        this.state = plan.calls().create();
        this.overflows = plan.calls().overflows(plan.outputType());
        this.ttl = new TimeToLive(ttlMillis <= 1 ? 0 : ttlMillis);
    }

    /** Rows to be put out: each with its kind and which of some results is its own. */
    private static final class Changes {
        int[] rows = new int[16];
        int[] results = new int[16];
        byte[] kinds = new byte[16];
        int count;

        void add(int row, int result, byte kind) {
            if (count == rows.length) {
                rows = Arrays.copyOf(rows, count * 2);
                results = Arrays.copyOf(results, count * 2);
                kinds = Arrays.copyOf(kinds, count * 2);
            }
            rows[count] = row;
            results[count] = result;
            kinds[count++] = kind;
        }
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        overflows.open(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        forgetExpired();
        slots = SlotArrays.scratch(slots, batch.size());
        keys.findOrInsert(batch, plan.partition(), slots);
        ttl.written(slots, batch.size(), evaluation.processingTimeMillis());
        frames.ensureCapacity(keys.slotLimit());
        isTouched = isTouched.length < keys.slotLimit() ? Arrays.copyOf(isTouched, 2 * keys.slotLimit()) : isTouched;
        frames.use(batch);
        for (int row = 0; row < batch.size(); row++) {
            int partition = slots[row];
            touch(partition);
            if (Batch.isAddition(batch.rowKind(row))) {
                frames.add(partition, batch, row);
            } else {
                remove(partition, batch, row);
            }
        }
        state.ensureCapacity(frames.groupLimit());
    }

    private void touch(int partition) {
        if (!isTouched[partition]) {
            isTouched[partition] = true;
            touched = SlotArrays.grow(touched, touchedCount + 1, 0);
            touched[touchedCount++] = partition;
        }
    }

    /** A row that is not there is not taken out, as in Flink. */
    private void remove(int partition, Batch batch, int row) {
        frames.remove(partition, batch, row, lastRemoved);
        if (lastRemoved.row == SortedFrames.NONE) {
            return;
        }
        if (frames.isNewRow(lastRemoved.row)) {
            frames.freeRow(lastRemoved.row);
        } else {
            removed.add(lastRemoved.row, lastRemoved.group, Batch.DELETE);
        }
        if (lastRemoved.isGroupEmpty) {
            emptied = SlotArrays.grow(emptied, emptiedCount + 1, 0);
            emptied[emptiedCount++] = lastRemoved.group;
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        forgetExpired();
    }

    @Override
    public long nextTimerMillis() {
        return ttl.nextTimerMillis();
    }

    /** A partition with changes in this epoch has been written in it, and is not among them. */
    private void forgetExpired() {
        long now = evaluation.processingTimeMillis();
        for (int partition = ttl.nextExpired(now); partition >= 0; partition = ttl.nextExpired(now)) {
            for (int group : frames.groups(partition)) {
                state.reset(group);
            }
            frames.clear(partition);
            keys.remove(partition);
        }
    }

    @Override
    public void endEpoch(Output output) {
        if (touchedCount == 0) {
            return;
        }
        frames.dropIndexes();
        emitWithGroups(removed, output);
        recompute(output);
        for (int i = 0; i < removed.count; i++) {
            frames.freeRow(removed.rows[i]);
        }
        for (int i = 0; i < emptiedCount; i++) {
            state.reset(emptied[i]);
            frames.freeGroup(emptied[i]);
        }
        for (int i = 0; i < touchedCount; i++) {
            int partition = touched[i];
            isTouched[partition] = false;

            if (frames.size(partition) == 0) {
                ttl.removed(partition);
                keys.remove(partition);
            }
        }
        removed.count = 0;
        emptiedCount = 0;
        touchedCount = 0;
    }

    /** Rows with the results that their groups have now; for rows that are gone, those are the ones they had. */
    private void emitWithGroups(Changes changes, Output output) {
        if (changes.count > 0) {
            emit(
                    changes,
                    state.results(changes.results, changes.count),
                    state.overflowing(changes.results, changes.count),
                    output);
        }
    }

    private void emit(Changes changes, Column[] results, boolean @Nullable [] overflowing, Output output) {
        Column[] columns = frames.rows().gather(changes.rows, changes.count);
        Column[] all = Arrays.copyOf(columns, columns.length + results.length);
        System.arraycopy(results, 0, all, columns.length, results.length);
        overflows.emit(new Batch(all, Arrays.copyOf(changes.kinds, changes.count), changes.count), overflowing, output);
    }

    /** Goes through the touched partitions side by side. While results differ, it takes ever more groups of each at a time. */
    private void recompute(Output output) {
        List<Walk> walks = new ArrayList<>();
        for (int i = 0; i < touchedCount; i++) {
            int[] dirty = frames.takeDirty(touched[i]);
            if (dirty.length > 0) {
                walks.add(new Walk(touched[i], dirty));
            }
        }
        while (!walks.isEmpty()) {
            int maxGroups = Math.max(1, MAX_GROUPS_AT_A_TIME / walks.size());
            int count = 0;
            for (Walk walk : walks) {
                walk.take(maxGroups);
                count += walk.groups.length;
            }
            int[] groups = new int[count];
            count = 0;
            for (Walk walk : walks) {
                System.arraycopy(walk.groups, 0, groups, count, walk.groups.length);
                count += walk.groups.length;
            }
            boolean[] isEqual = recomputeGroups(walks, groups, output);
            count = 0;
            for (Walk walk : walks) {
                count += walk.groups.length;
                walk.advance(isEqual[count - 1]);
            }
            walks.removeIf(walk -> walk.index >= frames.size(walk.partition));
        }
    }

    /** How far a partition has been recomputed. */
    private final class Walk {
        final int partition;
        final int[] dirty;
        int index;

        /** Those that are being recomputed, from {@link #index} on. */
        int[] groups = {};

        private int wanted = 1;

        Walk(int partition, int[] dirty) {
            this.partition = partition;
            this.dirty = dirty;
            this.index = dirty[0];
        }

        void take(int maxGroups) {
            groups = frames.groups(partition, index, Math.min(wanted, maxGroups));
        }

        /** @param isEqual whether the last group has the accumulators that it had */
        void advance(boolean isEqual) {
            index = isEqual ? nextAfter(index + groups.length - 1, dirty) : index + groups.length;
            wanted = isEqual ? 1 : 2 * groups.length;
        }

        int groupBefore(int step) {
            return step > 0 ? groups[step - 1] : index > 0 ? frames.group(partition, index - 1) : SortedFrames.NONE;
        }
    }

    private static int nextAfter(int index, int[] ascending) {
        int found = Arrays.binarySearch(ascending, index);
        int next = found < 0 ? ~found : found + 1;
        return next < ascending.length ? ascending[next] : Integer.MAX_VALUE;
    }

    /** Computes the aggregates of the walks' groups again, each from those of the group before; tells which stay the same. */
    private boolean[] recomputeGroups(List<Walk> walks, int[] groups, Output output) {
        int count = groups.length;
        Column[] accumulatorsBefore = accumulators(groups, count);
        boolean[] overflowed = state.overflowing(groups, count);
        Column[] before = state.results(groups, count);
        accumulateInOrder(walks);
        Column[] after = state.results(groups, count);
        boolean[] isEqual = TwoColumns.equalRows(accumulatorsBefore, accumulators(groups, count), count);
        Changes changes = new Changes();
        for (int i = 0; i < count; i++) {
            int group = groups[i];
            isEqual[i] &= !frames.isNewGroup(group);
            addChanges(group, i, count, isEqual[i], changes);
            frames.settle(group);
        }
        if (changes.count > 0) {
            Column[] results = new Column[after.length];
            for (int i = 0; i < results.length; i++) {
                results[i] = TwoColumns.gather(before[i], after[i], count, changes.results, changes.count);
            }
            emit(
                    changes,
                    results,
                    Overflows.gather(
                            overflowed, state.overflowing(groups, count), count, changes.results, changes.count),
                    output);
        }
        return isEqual;
    }

    private Column[] accumulators(int[] groups, int count) {
        return state.withRemainders(state.accumulatorColumns(groups, count), groups, count);
    }

    private void accumulateInOrder(List<Walk> walks) {
        int[] groups = new int[walks.size()];
        int[] from = new int[walks.size()];
        int[] to = new int[walks.size()];
        for (int step = 0; ; step++) {
            int count = 0;
            int copies = 0;
            for (Walk walk : walks) {
                if (step < walk.groups.length) {
                    groups[count++] = walk.groups[step];
                    state.reset(walk.groups[step]);
                    from[copies] = walk.groupBefore(step);
                    to[copies] = walk.groups[step];
                    copies += from[copies] == SortedFrames.NONE ? 0 : 1;
                }
            }
            if (count == 0) {
                return;
            } else if (copies > 0) {
                state.copySlots(from, to, copies);
            }
            accumulateRows(groups, count);
        }
    }

    private void accumulateRows(int[] groups, int count) {
        int[] rows = new int[count];
        int[] rowGroups = new int[count];
        int rowCount = 0;
        for (int i = 0; i < count; i++) {
            for (int row = frames.firstRow(groups[i]); row != SortedFrames.NONE; row = frames.next(row)) {
                rows = SlotArrays.grow(rows, rowCount + 1, 0);
                rowGroups = SlotArrays.grow(rowGroups, rowCount + 1, 0);
                rows[rowCount] = row;
                rowGroups[rowCount++] = groups[i];
            }
        }
        Column[] columns = plan.withConstants(frames.rows().gather(rows, rowCount), rowCount);
        state.accumulate(new Batch(columns, null, rowCount), rowGroups);
    }

    /** A result below {@code count} is one before the epoch, one above a new one. */
    private void addChanges(int group, int index, int count, boolean isEqual, Changes changes) {
        for (int row = frames.firstRow(group); row != SortedFrames.NONE; row = frames.next(row)) {
            if (frames.isNewRow(row)) {
                changes.add(row, count + index, frames.birthKind(row));
            } else if (!isEqual) {
                changes.add(row, index, Batch.UPDATE_BEFORE);
                changes.add(row, count + index, Batch.UPDATE_AFTER);
            }
        }
    }

    /** Bytes: version, partitions, rows in their order, the aggregates of each group, times of writes. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        keys.snapshot(out);
        frames.snapshot(keys.slotLimit(), out);
        state.snapshot(frames.groupLimit(), out);
        ttl.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "over aggregate in the order of a column");
        keys.restore(in);
        frames.restore(keys.slotLimit(), in);
        state.restore(frames.groupLimit(), in);
        isTouched = new boolean[keys.slotLimit()];
        ttl.restore(in);
    }

    @Override
    public void close() {
        state.close();
    }

    @Override
    public void emitResult(Output output) {
        Changes result = new Changes();
        for (int partition = 0; partition < keys.slotLimit(); partition++) {
            for (int group : frames.groups(partition)) {
                if (state.overflows(group)) {
                    continue;
                }
                for (int row = frames.firstRow(group); row != SortedFrames.NONE; row = frames.next(row)) {
                    result.add(row, group, Batch.INSERT);
                    if (result.count == Limits.BATCH_ROWS) {
                        emitWithGroups(result, output);
                        result.count = 0;
                    }
                }
            }
        }
        emitWithGroups(result, output);
    }

    @Override
    public KeyTable keys() {
        return keys;
    }

    @Override
    public int[] keyColumns(int input) {
        return plan.partition();
    }

    @Override
    public void writeKeys(int[] keySlots, int count, RecordWriter[] records) {
        Members.Out groups = frames.write(keySlots, count, records);
        state.records().write(groups.slots(), groups.count(), groups.records());
        ttl.write(keySlots, count, records);
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        frames.ensureCapacity(keys.slotLimit());
        Members.In groups = Members.In.ofLists(keySlots, count, records);
        int[] read = frames.read(groups);
        state.ensureCapacity(frames.groupLimit());
        state.records().read(read, read.length, groups.records());
        ttl.read(keySlots, count, records);
    }

    @Override
    public long expiresAtMillis(int slot) {
        return ttl.expiresAtMillis(slot);
    }

    @Override
    public long stateRows() {
        return frames.rows().size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes() + frames.sizeBytes() + state.sizeBytes() + ttl.sizeBytes();
    }
}
