package io.millrace.operators.temporal;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.data.Limits;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.plan.TemporalFilter;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;

/**
 * {@link TemporalFilter}: passes each row from the time when it becomes valid until it expires, by the clock of the epoch.
 *
 * <p>The state has only rows that will still enter or leave the result. A retraction of any other row therefore passes exactly if that row
 * stays in the result for ever. For the same reason the state does not hold the whole result. A row that the calendar will bring back, as when local
 * time is set back, stays in the state with its next period.
 */
public final class TemporalFilterOperator extends ClockedOperator {
    private static final int VERSION = 1;
    private static final long NEVER = ClockSearch.NEVER;
    /** In place of the time at which a row enters the result. */
    private static final long ENTERED = Long.MIN_VALUE;
    /** In place of the time at which a row leaves: the slot has no row. */
    private static final long FREE = Long.MIN_VALUE;

    private final Validity validity;

    /** By slot: when the row enters, and when it leaves. */
    private long[] enterMillis = {};

    private long[] leaveMillis = {};

    private final int[] dueSlots = new int[Limits.BATCH_ROWS];
    private final byte[] dueKinds = new byte[Limits.BATCH_ROWS];
    private int dueCount;

    private TemporalFilterOperator(RowType type, Validity validity) {
        super(type.getChildren());
        this.validity = validity;
    }

    public static OperatorFactory factory(TemporalFilter node, ExpressionCompiler compiler) {
        Supplier<Validity> validity = Validity.compile(node, compiler);
        return OperatorFactory.withState(
                        "the rows that will enter or leave the result as time passes",
                        () -> new TemporalFilterOperator(node.outputType(), validity.get()))
                .spilling()
                .acceptingResults(true);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        advanceClock(output);
        int size = batch.size();
        BitSet failed = new BitSet();
        Consumer<FailedRow> rejectOnce = row -> {
            if (!failed.get(row.row())) {
                failed.set(row.row());
                context().reject(row);
            }
        };
        Validity.Periods periods = validity.next(batch, nowMillis, rejectOnce);
        long[] enters = periods.enters();
        long[] leaves = periods.leaves();
        int[] slots = slotsOf(batch, enters, leaves);
        boolean[] passes = new boolean[size];
        for (int row = 0; row < size; row++) {
            int slot = slots[row];
            boolean isAddition = Batch.isAddition(batch.rowKind(row));
            if (slot >= 0 && (isAddition || copies[slot] > 0)) {
                copies[slot] += isAddition ? 1 : -1;
                passes[row] = enterMillis[slot] == ENTERED;
            } else {
                passes[row] = enters[row] != NEVER && leaves[row] == NEVER;
            }
        }
        for (int slot : slots) {
            if (slot >= 0 && copies[slot] == 0 && leaveMillis[slot] != FREE) {
                remove(slot);
            }
        }
        emit(batch, passes, output);
    }

    /** By row: its slot, or -1. Additions have one if they will still enter or leave. */
    private int[] slotsOf(Batch batch, long[] enters, long[] leaves) {
        int size = batch.size();
        int[] changing = IntStream.range(0, size)
                .filter(row -> Batch.isAddition(batch.rowKind(row)) && willChange(enters[row], leaves[row]))
                .toArray();
        int[] stored = new int[changing.length];
        if (changing.length > 0) {
            Batch added = changing.length == size ? batch : batch.gather(changing, changing.length);
            rows.findOrInsert(hashes.attachedTo(added), allColumns, stored);
            grow();
        }
        int[] slots = new int[size];
        if (IntStream.range(0, size).anyMatch(row -> !Batch.isAddition(batch.rowKind(row)))) {
            rows.find(hashes.attachedTo(batch), allColumns, slots);
        }
        for (int row = 0; row < size; row++) {
            slots[row] = Batch.isAddition(batch.rowKind(row)) ? -1 : slots[row];
        }
        for (int i = 0; i < changing.length; i++) {
            int row = changing[i];
            int slot = stored[i];
            slots[row] = slot;
            if (leaveMillis[slot] == FREE) {
                await(slot, enters[row], leaves[row]);
            }
        }
        return slots;
    }

    private boolean willChange(long enters, long leaves) {
        return enters < leaves && (enters > nowMillis || leaves != NEVER);
    }

    private void await(int slot, long enters, long leaves) {
        enterMillis[slot] = enters > nowMillis ? enters : ENTERED;
        leaveMillis[slot] = leaves;
        schedule(slot);
    }

    /** Half of an update becomes an insert or a delete, since a reader may wait for the other half. */
    private static void emit(Batch batch, boolean[] passes, Output output) {
        int[] kept =
                IntStream.range(0, passes.length).filter(row -> passes[row]).toArray();
        if (kept.length == 0) {
            return;
        }
        byte[] kinds = new byte[kept.length];
        boolean isInsertOnly = true;
        for (int i = 0; i < kept.length; i++) {
            int row = kept[i];
            byte kind = batch.rowKind(row);
            if (kind == Batch.UPDATE_BEFORE && !passesAs(batch, passes, row + 1, Batch.UPDATE_AFTER)) {
                kind = Batch.DELETE;
            } else if (kind == Batch.UPDATE_AFTER && !passesAs(batch, passes, row - 1, Batch.UPDATE_BEFORE)) {
                kind = Batch.INSERT;
            }
            kinds[i] = kind;
            isInsertOnly &= kind == Batch.INSERT;
        }
        Batch passed = kept.length == batch.size() ? batch : batch.gather(kept, kept.length);
        output.emit(new Batch(passed.columns(), isInsertOnly ? null : kinds, kept.length));
    }

    private static boolean passesAs(Batch batch, boolean[] passes, int row, byte kind) {
        return row >= 0 && row < passes.length && passes[row] && batch.rowKind(row) == kind;
    }

    @Override
    void advanceClock(Output output) {
        nowMillis = firesUntil(Long.MIN_VALUE);
        while (nextTimerMillis() <= nowMillis) {
            int[] due = takeDue();
            if (due.length > 0) {
                fire(due, output);
            }
        }
    }

    /** At most a batch. */
    private int[] takeDue() {
        Set<Integer> due = new LinkedHashSet<>(); // a slot that was used again can have two equal timers
        while (due.size() < Limits.BATCH_ROWS && nextTimerMillis() <= nowMillis) {
            long time = timers.firstTime();
            int slot = timers.removeFirst(rows);
            if (copies[slot] > 0 && dueMillis(slot) == time) {
                due.add(slot);
            }
        }
        return due.stream().mapToInt(Integer::intValue).toArray();
    }

    private void fire(int[] slots, Output output) {
        Validity.Periods next = validity.canRecur()
                ? validity.next(Batch.of(slots.length, rows.gatherKeys(slots, slots.length)), nowMillis, failure -> {})
                : new Validity.Periods(
                        ClockSearch.filled(slots.length, nowMillis),
                        Arrays.stream(slots)
                                .mapToLong(slot -> leaveMillis[slot])
                                .toArray());
        for (int i = 0; i < slots.length; i++) {
            int slot = slots[i];
            boolean isValid = next.enters()[i] <= nowMillis && nowMillis < next.leaves()[i];
            for (long copy = 0; isValid != (enterMillis[slot] == ENTERED) && copy < copies[slot]; copy++) {
                if (dueCount == dueSlots.length) {
                    flushDue(output);
                }
                dueSlots[dueCount] = slot;
                dueKinds[dueCount++] = isValid ? Batch.INSERT : Batch.DELETE;
            }
        }
        flushDue(output);
        for (int i = 0; i < slots.length; i++) {
            if (willChange(next.enters()[i], next.leaves()[i])) {
                await(slots[i], next.enters()[i], next.leaves()[i]);
            } else {
                copies[slots[i]] = 0;
                enterMillis[slots[i]] = ENTERED;
                remove(slots[i]);
            }
        }
    }

    private void flushDue(Output output) {
        if (dueCount > 0) {
            output.emit(new Batch(rows.gatherKeys(dueSlots, dueCount), Arrays.copyOf(dueKinds, dueCount), dueCount));
            dueCount = 0;
        }
    }

    @Override
    long dueMillis(int slot) {
        return enterMillis[slot] == ENTERED ? leaveMillis[slot] : enterMillis[slot];
    }

    private void remove(int slot) {
        rows.remove(slot);
        leaveMillis[slot] = FREE;
    }

    private void grow() {
        copies = SlotArrays.grow(copies, rows.slotLimit(), 0);
        enterMillis = SlotArrays.grow(enterMillis, rows.slotLimit(), ENTERED);
        leaveMillis = SlotArrays.grow(leaveMillis, rows.slotLimit(), FREE);
    }

    /** Bytes: version, the clock, the rows, then by slot the copies, the times of entering, and the times of leaving. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeLong(nowMillis);
        rows.snapshot(out);
        SlotArrays.write(copies, rows.slotLimit(), out);
        SlotArrays.write(enterMillis, rows.slotLimit(), out);
        SlotArrays.write(leaveMillis, rows.slotLimit(), out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "temporal filter");
        nowMillis = in.readLong();
        rows.restore(in);
        copies = SlotArrays.readLongs(rows.slotLimit(), 0, in);
        enterMillis = SlotArrays.readLongs(rows.slotLimit(), ENTERED, in);
        leaveMillis = SlotArrays.readLongs(rows.slotLimit(), FREE, in);
        scheduleAll();
    }

    @Override
    public void writeKeys(int[] keySlots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            int slot = keySlots[i];
            records[i].writeCount(copies[slot]).writeCount(enterMillis[slot] - ENTERED);
            records[i].writeNumber(leaveMillis[slot]);
        }
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        grow();
        for (int i = 0; i < count; i++) {
            int slot = keySlots[i];
            copies[slot] = records[i].readCount();
            enterMillis[slot] = records[i].readCount() + ENTERED;
            leaveMillis[slot] = records[i].readNumber();
            schedule(slot);
        }
    }

    @Override
    public void close() {
        validity.close();
    }
}
