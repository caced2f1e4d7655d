package io.millrace.operators.aggregate;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.operators.Snapshots;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import io.millrace.state.TimeToLive;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Groups by key with their aggregates, and what an epoch changes in them: what group and global group aggregates share.
 *
 * <p>The first time an epoch touches a group, the group's results are put aside; at the end of the epoch they are compared
 * with the new ones. Groups are put out in the order in which the epoch touched them first. What follows from old and new
 * results, and that equal ones give nothing, is that of Flink's {@code GroupAggFunction}. A group that has a time to live keeps it from
 * the last row on, and is then forgotten as a whole; equal results are put out again, so that those who read them keep them.
 *
 * <p>A total, which is the one group of an aggregate without keys, is there without rows as well, and stays when the last of them
 * goes: {@code COUNT(*)} of nothing is 0. So that a total is not put out before its rows had time to come, the row of no rows waits
 * for the end of the input, for a {@linkplain GroupAggregateOperator#TOTAL_WAIT_MILLIS short time} at most.
 */
final class GroupChanges {
    private static final int VERSION = 3;

    private final AggregateState state;
    private final Overflows overflows;
    private final KeyTable keys;
    private final int[] grouping;
    private final boolean isTotal;
    private final boolean countsRows;
    private final boolean generateUpdateBefore;
    private final TimeToLive ttl;
    private final long totalWaitMillis;
    private @Nullable OperatorContext context;

    /** When a total without rows is put out; Long.MIN_VALUE: the first epoch is still to come. */
    private long totalDueMillis = Long.MIN_VALUE;

    /** By slot: the group was put out in an earlier epoch and not deleted. */
    private boolean[] isKnown = {};

    private boolean[] isTouched = {};
    private final List<Touched> touched = new ArrayList<>();
    private int[] slots = {};

    /** Groups that one batch touched first, with their results before. */
    private record Touched(int[] slots, int count, Column[] before, boolean @Nullable [] overflowed) {}

    /** @param ttlMillis how long a group without rows is kept; 0: for ever */
    GroupChanges(
            AggregateCalls calls,
            RowType outputType,
            List<LogicalType> keyTypes,
            int[] grouping,
            boolean generateUpdateBefore,
            long ttlMillis,
            long totalWaitMillis) {
        this.totalWaitMillis = totalWaitMillis;
        this.isTotal = grouping.length == 0;
        this.state = ttlMillis == 0 || isTotal ? calls.createForResults() : calls.create();
        this.overflows = calls.overflows(outputType);
        this.keys = new KeyTable(keyTypes);
        this.grouping = grouping;
        this.countsRows = calls.countStar() >= 0;
        this.generateUpdateBefore = generateUpdateBefore;
        this.ttl = new TimeToLive(isTotal ? 0 : ttlMillis);
    }

    void open(OperatorContext newContext) {
        context = newContext;
        overflows.open(newContext);
    }

    /** Forgets the groups that have expired; none of them was touched by the present epoch. */
    void forgetExpired() {
        long now = now();
        for (int slot = ttl.nextExpired(now); slot >= 0; slot = ttl.nextExpired(now)) {
            isKnown[slot] = false;
            state.reset(slot);
            keys.remove(slot);
        }
    }

    /** Does what is due by time; called in each epoch after its rows. */
    void advanceTime(long watermarkMillis) {
        forgetExpired();
        if (isTotal && keys.size() == 0) {
            if (totalDueMillis == Long.MIN_VALUE) {
                totalDueMillis = now() + totalWaitMillis;
            }
            if (watermarkMillis == Long.MAX_VALUE || totalDueMillis <= now()) {
                touch(new Batch(new Column[0], null, 1));
            }
        }
    }

    /** When {@link #advanceTime} is to be called though no row comes. */
    long nextTimerMillis() {
        return isTotal && keys.size() == 0 ? totalDueMillis : ttl.nextTimerMillis();
    }

    private long now() {
        return context == null ? 0 : context.clock().processingTimeMillis();
    }

    AggregateState state() {
        return state;
    }

    /** The groups of a batch's rows, marked as touched; valid until the next call. */
    int[] touch(Batch batch) {
        forgetExpired();
        int size = batch.size();
        if (slots.length < size) {
            slots = new int[size];
        }
        keys.findOrInsert(batch, grouping, slots);
        ensureCapacity();
        int[] first = new int[16];
        int count = 0;
        for (int row = 0; row < size; row++) {
            int slot = slots[row];
            if (!isTouched[slot]) {
                isTouched[slot] = true;
                if (count == first.length) {
                    first = Arrays.copyOf(first, count * 2);
                }
                first[count++] = slot;
            }
        }
        ttl.written(first, count, now());
        if (count > 0) {
            touched.add(new Touched(first, count, results(first, count, false), state.overflowing(first, count)));
        }
        return slots;
    }

    private void ensureCapacity() {
        int slotLimit = keys.slotLimit();
        state.ensureCapacity(slotLimit);
        if (isTouched.length < slotLimit) {
            int capacity = Math.max(slotLimit, isTouched.length + (isTouched.length >> 1));
            isTouched = Arrays.copyOf(isTouched, capacity);
            isKnown = Arrays.copyOf(isKnown, capacity);
        }
    }

    /**
     * The results of groups. Users' functions are asked for those only that are put out, as Flink does: of groups known before
     * the epoch, or with rows after it.
     */
    private Column[] results(int[] groups, int count, boolean isAfter) {
        if (!state.callsUserCode()) {
            return state.results(groups, count);
        }
        int[] asked = new int[count];
        int[] positions = new int[count];
        int askedCount = 0;
        for (int i = 0; i < count; i++) {
            int slot = groups[i];
            boolean isAsked = isAfter ? !isGone(slot) : isKnown[slot];
            positions[i] = isAsked ? askedCount : -1;
            if (isAsked) {
                asked[askedCount++] = slot;
            }
        }
        Column[] results = state.results(asked, askedCount);
        for (int i = 0; i < results.length; i++) {
            results[i] = TwoColumns.gatherOrNull(results[i], positions, count);
        }
        return results;
    }

    /** Whether a group is not there for want of rows. */
    private boolean isGone(int slot) {
        return !isTotal && hasNoRows(slot);
    }

    private boolean hasNoRows(int slot) {
        return countsRows && state.rowCount(slot) == 0;
    }

    /** Puts out the net change of every group touched and starts anew. */
    void emit(Output output) {
        for (Touched chunk : touched) {
            emit(chunk, output);
        }
        touched.clear();
        state.compact();
    }

    private void emit(Touched chunk, Output output) {
        int count = chunk.count();
        int[] groups = chunk.slots();
        if (isTotal && hasNoRows(groups[0])) {
            state.reset(groups[0]);
        }
        Column[] after = results(groups, count, true);
        boolean[] overflowing = state.overflowing(groups, count);
        boolean[] isEqual = TwoColumns.equalRows(chunk.before(), after, count);
        int[] sources = new int[2 * count];
        byte[] rowKinds = new byte[2 * count];
        int rows = 0;
        for (int i = 0; i < count; i++) {
            int slot = groups[i];
            isTouched[slot] = false;
            boolean overflowed = Overflows.isSet(chunk.overflowed(), i);
            boolean overflowsNow = Overflows.isSet(overflowing, i);
            if (isGone(slot)) {
                if (isKnown[slot]) {
                    sources[rows] = i;
                    rowKinds[rows++] = Batch.DELETE;
                }
            } else if (!isKnown[slot]) {
                sources[rows] = count + i;
                rowKinds[rows++] = Batch.INSERT;
                isKnown[slot] = true;
            } else if (!isEqual[i] || ttl.isOn() || overflowed != overflowsNow) {
                if (generateUpdateBefore || overflowed || overflowsNow) {
                    sources[rows] = i;
                    rowKinds[rows++] = Batch.UPDATE_BEFORE;
                }
                sources[rows] = count + i;
                rowKinds[rows++] = Batch.UPDATE_AFTER;
            }
        }
        if (rows > 0) {
            overflows.emit(
                    rows(groups, chunk.before(), after, count, sources, rowKinds, rows),
                    Overflows.gather(chunk.overflowed(), overflowing, count, sources, rows),
                    output);
        }
        removeEmpty(groups, count);
    }

    private void removeEmpty(int[] groups, int count) {
        if (!countsRows || isTotal) {
            return;
        }
        for (int i = 0; i < count; i++) {
            int slot = groups[i];
            if (isGone(slot)) {
                isKnown[slot] = false;
                state.reset(slot);
                keys.remove(slot);
                ttl.removed(slot);
            }
        }
    }

    /** Rows of keys and results; a source below {@code count} is an old result, one above a new result. */
    private Batch rows(
            int[] groups, Column[] before, Column[] after, int count, int[] sources, byte[] rowKinds, int rows) {
        int[] rowSlots = new int[rows];
        for (int row = 0; row < rows; row++) {
            rowSlots[row] = groups[sources[row] < count ? sources[row] : sources[row] - count];
        }
        Column[] keyColumns = keys.gatherKeys(rowSlots, rows);
        Column[] columns = Arrays.copyOf(keyColumns, keyColumns.length + after.length);
        for (int i = 0; i < after.length; i++) {
            columns[keyColumns.length + i] = TwoColumns.gather(before[i], after[i], count, sources, rows);
        }
        return new Batch(columns, rowKinds, rows);
    }

    /** Emits every group that has been put out, as an insertion; between epochs only. */
    void emitAll(Output output) {
        int[] groups = new int[Math.min(keys.slotLimit(), Limits.BATCH_ROWS)];
        int slot = 0;
        while (slot < keys.slotLimit()) {
            int count = 0;
            for (; slot < keys.slotLimit() && count < groups.length; slot++) {
                if (isKnown[slot] && !state.overflows(slot)) {
                    groups[count++] = slot;
                }
            }
            if (count > 0) {
                Column[] results = state.results(groups, count);
                Column[] columns = Arrays.copyOf(keys.gatherKeys(groups, count), grouping.length + results.length);
                System.arraycopy(results, 0, columns, grouping.length, results.length);
                output.emit(new Batch(columns, null, count));
            }
        }
    }

    KeyTable keys() {
        return keys;
    }

    int[] grouping() {
        return grouping;
    }

    long expiresAtMillis(int slot) {
        return ttl.expiresAtMillis(slot);
    }

    /** A total has to be there without rows, and a group that expires has to take its distinct values along. */
    boolean isPinned(int slot) {
        return isTotal || (ttl.isOn() && state.records().isSplit(slot));
    }

    /** A record has the accumulators and the time of the last write; between epochs every group is known. */
    void write(int[] groups, int count, RecordWriter[] records) {
        state.records().write(groups, count, records);
        ttl.write(groups, count, records);
    }

    void read(int[] groups, int count, RecordReader[] records) {
        ensureCapacity();
        for (int i = 0; i < count; i++) {
            isKnown[groups[i]] = true;
        }
        state.records().read(groups, count, records);
        ttl.read(groups, count, records);
    }

    void writeProgress(RecordWriter out) {
        out.writeNumber(totalDueMillis);
    }

    void readProgress(RecordReader in) {
        totalDueMillis = in.readNumber();
    }

    long groupCount() {
        return keys.size();
    }

    long sizeBytes() {
        return keys.sizeBytes() + state.sizeBytes() + ttl.sizeBytes() + 2L * isKnown.length;
    }

    /** Bytes: version, the key table, for each slot whether its group is known, the accumulators, times of writes; then when a total is due. */
    void snapshot(DataOutput out) throws IOException {
        writeGroups(out);
        state.snapshot(keys.slotLimit(), out);
        writeTimes(out);
    }

    /** Writes these groups with the calls of an unused instance; see {@link AggregateState#snapshotAs}. */
    void snapshotAs(GroupChanges other, List<Integer> oldCalls, DataOutput out) throws IOException {
        writeGroups(out);
        state.snapshotAs(other.state, oldCalls, keys.slotLimit(), out);
        writeTimes(out);
    }

    private void writeGroups(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        keys.snapshot(out);
        for (int slot = 0; slot < keys.slotLimit(); slot++) {
            out.writeBoolean(isKnown[slot]);
        }
    }

    private void writeTimes(DataOutput out) throws IOException {
        ttl.snapshot(out);
        if (isTotal) {
            out.writeLong(totalDueMillis);
        }
    }

    void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "group aggregate");
        keys.restore(in);
        isKnown = new boolean[keys.slotLimit()];
        isTouched = new boolean[keys.slotLimit()];
        for (int slot = 0; slot < isKnown.length; slot++) {
            isKnown[slot] = in.readBoolean();
        }
        state.restore(isKnown.length, in);
        ttl.restore(in);
        if (isTotal) {
            totalDueMillis = in.readLong();
        }
    }

    void close() {
        state.close();
    }
}
