package io.millrace.operators.temporal;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.dataflow.Spillable.WithTimers.Timer;
import io.millrace.operators.WholeRowHashes;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import io.millrace.state.TimeQueue;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Keeps whole rows, each with a timer on the clock of the epochs. */
abstract class ClockedOperator implements Spillable.WithTimers {
    private static final int MIN_TIMERS_TO_COMPACT = 1024;

    final int[] allColumns;
    final WholeRowHashes hashes;
    final KeyTable rows;

    /** By slot: the number of copies of the row, which is 0 for a free slot. */
    long[] copies = {};

    /** Also has the timers of rows that were retracted, until they are due or outnumber the others. */
    TimeQueue timers = new TimeQueue();

    long nowMillis = Long.MIN_VALUE;
    private @Nullable OperatorContext context;

    ClockedOperator(List<LogicalType> types) {
        this.allColumns = IntStream.range(0, types.size()).toArray();
        this.hashes = new WholeRowHashes(allColumns, types);
        this.rows = new KeyTable(types);
    }

    /** When the row of a slot changes next. */
    abstract long dueMillis(int slot);

    /** Sets {@link #nowMillis}, and emits the changes that are due. */
    abstract void advanceClock(Output output);

    @Override
    public final void open(OperatorContext newContext) {
        context = newContext;
    }

    final OperatorContext context() {
        return Objects.requireNonNull(context, "the operator was not opened");
    }

    @Override
    public final void advanceTime(long watermarkMillis, Output output) {
        advanceClock(output);
        if (timers.size() > Math.max(MIN_TIMERS_TO_COMPACT, 2 * rows.size())) {
            scheduleAll();
        }
    }

    final void schedule(int slot) {
        timers.add(dueMillis(slot), slot);
    }

    final void scheduleAll() {
        timers = new TimeQueue();
        for (int slot = 0; slot < rows.slotLimit(); slot++) {
            if (copies[slot] > 0) {
                schedule(slot);
            }
        }
    }

    @Override
    public final long nextTimerMillis() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.firstTime();
    }

    @Override
    public final KeyTable keys() {
        return rows;
    }

    @Override
    public final int[] keyColumns(int input) {
        return allColumns;
    }

    @Override
    public final void writeProgress(RecordWriter out) {
        out.writeNumber(nowMillis);
    }

    @Override
    public final void readProgress(RecordReader in) {
        nowMillis = in.readNumber();
    }

    @Override
    public final Batch withKeyHashes(Batch batch, int[] keyColumns) {
        return hashes.attachedTo(batch, keyColumns);
    }

    @Override
    public final Timer timer(int slot) {
        return Timer.of(dueMillis(slot), rows, slot);
    }

    @Override
    public final boolean isProcessingTime() {
        return true;
    }

    @Override
    public final long firesUntil(long watermarkMillis) {
        return Math.max(nowMillis, context().clock().processingTimeMillis());
    }

    @Override
    public final boolean firesBeforeRows() {
        return true;
    }

    @Override
    public final long stateRows() {
        return rows.size();
    }

    /** Besides its copies, a slot has two times. */
    @Override
    public final long stateBytes() {
        return rows.sizeBytes() + timers.sizeBytes() + 3L * copies.length * Long.BYTES;
    }
}
