package io.millrace.operators.temporal;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.plan.ClockColumns;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * {@link ClockColumns}: a row gets the clock of the epoch in which it arrives, and a new one whenever a step has changed.
 *
 * <p>A row whose steps will not change again gets the time at which searches end. It needs no state, because its retraction gets that time too.
 */
public final class ClockColumnsOperator extends ClockedOperator {
    private static final int VERSION = 1;
    private static final long NEVER = ClockSearch.NEVER;
    private static final long FINAL = ClockSearch.HORIZON_MILLIS;

    /** In place of the time of the next change: the slot has no row. */
    private static final long FREE = Long.MIN_VALUE;

    /** Each gives two rows. */
    private static final int UPDATES_PER_BATCH = Limits.BATCH_ROWS / 2;

    private final StepSearch steps;

    /** By slot: the time that the row was emitted with, and when it changes next. */
    private long[] shownMillis = {};

    private long[] changeMillis = {};

    private ClockColumnsOperator(List<LogicalType> types, StepSearch steps) {
        super(types);
        this.steps = steps;
    }

    public static OperatorFactory factory(ClockColumns node, ExpressionCompiler compiler) {
        List<LogicalType> types =
                node.outputType().getChildren().subList(0, node.outputType().getFieldCount() - 2);
        StepSearch.Code steps = StepSearch.compile(node, compiler);
        return OperatorFactory.withState(
                        "the rows whose values will change as time passes",
                        () -> new ClockColumnsOperator(types, new StepSearch(steps)))
                .spilling()
                .acceptingResults(true);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        advanceClock(output);
        int size = batch.size();
        store(batch);
        int[] slots = new int[size];
        rows.find(hashes.attachedTo(batch), allColumns, slots);
        long[] times = new long[size];
        for (int row = 0; row < size; row++) {
            int slot = slots[row];
            boolean isAddition = Batch.isAddition(batch.rowKind(row));
            if (slot >= 0 && (isAddition || copies[slot] > 0)) {
                copies[slot] += isAddition ? 1 : -1;
                times[row] = shownMillis[slot];
            } else {
                times[row] = FINAL;
            }
        }
        for (int slot : slots) {
            if (slot >= 0 && copies[slot] == 0 && changeMillis[slot] != FREE) {
                remove(slot);
            }
        }
        output.emit(ClockSearch.withClock(batch, times));
    }

    /** Gives a slot to each addition that will change. */
    private void store(Batch batch) {
        int[] added = IntStream.range(0, batch.size())
                .filter(row -> Batch.isAddition(batch.rowKind(row)))
                .toArray();
        if (added.length == 0) {
            return;
        }
        Batch additions = added.length == batch.size() ? batch : batch.gather(added, added.length);
        long[] changes = steps.nextChanges(additions, nowMillis);
        int[] changing = IntStream.range(0, added.length)
                .filter(row -> changes[row] != NEVER)
                .toArray();
        if (changing.length == 0) {
            return;
        }
        int[] slots = new int[changing.length];
        rows.findOrInsert(
                hashes.attachedTo(
                        changing.length == added.length ? additions : additions.gather(changing, changing.length)),
                allColumns,
                slots);
        grow();
        for (int i = 0; i < slots.length; i++) {
            if (changeMillis[slots[i]] == FREE) {
                show(slots[i], changes[changing[i]]);
            }
        }
    }

    private void show(int slot, long untilMillis) {
        shownMillis[slot] = nowMillis;
        changeMillis[slot] = untilMillis;
        schedule(slot);
    }

    @Override
    void advanceClock(Output output) {
        nowMillis = firesUntil(Long.MIN_VALUE);
        while (nextTimerMillis() <= nowMillis) {
            int[] due = new int[Math.min(timers.size(), UPDATES_PER_BATCH)];
            int count = 0;
            while (count < due.length && nextTimerMillis() <= nowMillis) {
                long time = timers.firstTime();
                int slot = timers.removeFirst(rows);
                if (changeMillis[slot] == time) {
                    changeMillis[slot] = NEVER; // a slot that was used again can have two equal timers
                    due[count++] = slot;
                }
            }
            if (count > 0) {
                update(Arrays.copyOf(due, count), output);
            }
        }
    }

    private void update(int[] slots, Output output) {
        Batch due = Batch.of(slots.length, rows.gatherKeys(slots, slots.length));
        long[] changes = steps.nextChanges(due, nowMillis);
        int[] picked = new int[2 * slots.length];
        long[] times = new long[picked.length];
        int count = 0;
        for (int row = 0; row < slots.length; row++) {
            int slot = slots[row];
            for (long copy = 0; copy < copies[slot]; copy++) {
                if (count == picked.length) {
                    emitUpdates(due, picked, times, count, output);
                    count = 0;
                }
                picked[count] = row;
                times[count++] = shownMillis[slot];
                picked[count] = row;
                times[count++] = changes[row] == NEVER ? FINAL : nowMillis;
            }
        }
        emitUpdates(due, picked, times, count, output);
        for (int row = 0; row < slots.length; row++) {
            if (changes[row] == NEVER) {
                remove(slots[row]);
            } else {
                show(slots[row], changes[row]);
            }
        }
    }

    private static void emitUpdates(Batch due, int[] picked, long[] times, int count, Output output) {
        byte[] kinds = new byte[count];
        for (int i = 0; i < count; i++) {
            kinds[i] = i % 2 == 0 ? Batch.UPDATE_BEFORE : Batch.UPDATE_AFTER;
        }
        output.emit(ClockSearch.withClock(due.gather(picked, count).withRowKinds(kinds), Arrays.copyOf(times, count)));
    }

    @Override
    long dueMillis(int slot) {
        return changeMillis[slot];
    }

    private void remove(int slot) {
        rows.remove(slot);
        copies[slot] = 0;
        shownMillis[slot] = 0;
        changeMillis[slot] = FREE;
    }

    private void grow() {
        copies = SlotArrays.grow(copies, rows.slotLimit(), 0);
        shownMillis = SlotArrays.grow(shownMillis, rows.slotLimit(), 0);
        changeMillis = SlotArrays.grow(changeMillis, rows.slotLimit(), FREE);
    }

    /** Bytes: version, the clock, the rows, then by slot the copies, the times that they have, and the times of their next changes. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeLong(nowMillis);
        rows.snapshot(out);
        SlotArrays.write(copies, rows.slotLimit(), out);
        SlotArrays.write(shownMillis, rows.slotLimit(), out);
        SlotArrays.write(changeMillis, rows.slotLimit(), out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "clock columns");
        nowMillis = in.readLong();
        rows.restore(in);
        copies = SlotArrays.readLongs(rows.slotLimit(), 0, in);
        shownMillis = SlotArrays.readLongs(rows.slotLimit(), 0, in);
        changeMillis = SlotArrays.readLongs(rows.slotLimit(), FREE, in);
        scheduleAll();
    }

    @Override
    public void writeKeys(int[] keySlots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            int slot = keySlots[i];
            records[i].writeCount(copies[slot]);
            records[i].writeNumber(shownMillis[slot]);
            records[i].writeNumber(changeMillis[slot]);
        }
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        grow();
        for (int i = 0; i < count; i++) {
            int slot = keySlots[i];
            copies[slot] = records[i].readCount();
            shownMillis[slot] = records[i].readNumber();
            changeMillis[slot] = records[i].readNumber();
            schedule(slot);
        }
    }

    @Override
    public void close() {
        steps.close();
    }
}
