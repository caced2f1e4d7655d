package io.millrace.operators.window;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.KeyTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts rows into slices and fires windows as time goes on: the frame of one-phase and global window aggregates. A row is
 * late when the last window of its slice has fired; it is dropped and counted. Time is the watermark, or the clock for
 * windows of processing time.
 */
abstract class WindowOperator implements Spillable.WithSteps {
    final SlicedWindows windows;
    private final WindowPlan plan;
    private final LocalTime localTime;
    private @Nullable OperatorContext context;
    private @Nullable RowSlices rowSlices;
    private ColdState cold = ColdState.NONE;

    WindowOperator(WindowPlan plan) {
        this.plan = plan;
        this.localTime = new LocalTime(plan.zone());
        this.windows = new SlicedWindows(plan, localTime);
    }

    /** See {@link OperatorFactory#convertState}. */
    static void convert(OperatorFactory from, OperatorFactory to, List<Integer> calls, DataInput in, DataOutput out)
            throws IOException {
        try (WindowOperator old = (WindowOperator) from.unwrapped().create();
                WindowOperator fresh = (WindowOperator) to.create()) {
            old.restore(in);
            old.windows.snapshotAs(fresh.windows, calls, out);
        }
    }

    /** Adds rows to the accumulators of their cells. */
    abstract void take(Batch batch, int[] cells);

    @Override
    public final void open(OperatorContext context) {
        this.context = context;
        windows.open(context);
        this.rowSlices = new RowSlices(plan, localTime, context.clock());
    }

    private OperatorContext context() {
        OperatorContext opened = context;
        if (opened == null) {
            throw new IllegalStateException("the operator was not opened");
        }
        return opened;
    }

    @Override
    public final void process(int input, Batch batch, Output output) {
        RowSlices slicer = rowSlices;
        if (slicer == null) {
            throw new IllegalStateException("the operator was not opened");
        }
        long[] ends = slicer.ends(batch);
        Batch known = plan.isRowtime() ? withoutLateRows(batch, ends) : batch;
        if (known.size() > 0) {
            take(known, windows.cells(known, ends));
        }
    }

    /** The rows that are not late; their slices move up in {@code ends}. */
    private Batch withoutLateRows(Batch batch, long[] ends) {
        int size = batch.size();
        int[] kept = new int[size];
        int keptCount = 0;
        long checkedEnd = 0;
        long target = 0;
        boolean isLate = false;
        for (int row = 0; row < size; row++) {
            long end = ends[row];
            if (row == 0 || end != checkedEnd) {
                checkedEnd = end;
                isLate = windows.isLate(end);
                target = isLate ? end : windows.target(end);
            }
            if (!isLate) {
                kept[keptCount] = row;
                ends[keptCount++] = target;
            } else {
                context().dropLateRow(batch, row);
            }
        }
        if (keptCount == size) {
            return batch;
        }

        return batch.gather(kept, keptCount);
    }

    @Override
    public final void advanceTime(long watermarkMillis, Output output) {
        fireUntil(firesUntil(watermarkMillis), output);
    }

    @Override
    public final void fireUntil(long time, Output output) {
        windows.advance(time, context().clock().processingTimeMillis(), output);
    }

    @Override
    public final long nextTimerMillis() {
        return plan.isRowtime() ? Long.MAX_VALUE : windows.nextFiringMillis();
    }

    @Override
    public final void snapshot(DataOutput out) throws IOException {
        windows.snapshot(out);
    }

    @Override
    public final void restore(DataInput in) throws IOException {
        windows.restore(in);
    }

    @Override
    public final void close() {
        windows.state().close();
    }

    @Override
    public KeyTable keys() {
        return windows.keys();
    }

    @Override
    public int[] keyColumns(int input) {
        return plan.grouping();
    }

    @Override
    public void writeKeys(int[] keySlots, int count, RecordWriter[] records) {
        windows.write(keySlots, count, records);
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        windows.read(keySlots, count, records);
    }

    @Override
    public Timer timer(int slot) {
        return windows.timer(slot);
    }

    @Override
    public boolean isProcessingTime() {
        return !plan.isRowtime();
    }

    @Override
    public long firesUntil(long watermarkMillis) {
        return plan.isRowtime() ? watermarkMillis : context().clock().processingTimeMillis();
    }

    @Override
    public boolean writeKeysAs(Spillable other, List<Integer> calls) {
        return windows.state().records().writeAs(((WindowOperator) other).windows.state(), calls);
    }

    @Override
    public void useColdState(ColdState newCold) {
        cold = newCold;
        if (plan.windows().windowsPerRow() == 1 && !plan.isCumulative()) {
            windows.state().records().splitDistinctValues(newCold);
        }
    }

    @Override
    public void beginWriting() {
        windows.beginWriting(cold);
    }

    @Override
    public void endWriting() {
        windows.state().records().endWriting();
    }

    @Override
    public void writeProgress(RecordWriter out) {
        windows.writeProgress(out);
    }

    @Override
    public void readProgress(RecordReader in) {
        windows.readProgress(in);
    }

    @Override
    public final long stateRows() {
        return windows.keyCount();
    }

    @Override
    public final long stateBytes() {
        return windows.sizeBytes();
    }
}
