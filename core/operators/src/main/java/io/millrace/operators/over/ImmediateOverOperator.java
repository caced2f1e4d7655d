package io.millrace.operators.over;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.expression.EvaluationContext;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.operators.aggregate.AggregateState;
import io.millrace.operators.aggregate.Overflows;
import io.millrace.operators.aggregate.RunningResults;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import io.millrace.state.TimeToLive;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * An over aggregate in the order in which rows come, put out at once: over all rows of the partition so far, or over the last
 * ones. Follows Flink's ProcTimeUnboundedPrecedingFunction and ProcTimeRowsBoundedPrecedingFunction, which forget partitions
 * without new rows each in its own way.
 */
final class ImmediateOverOperator implements Spillable {
    private static final int VERSION = 1;

    private final OverPlan plan;
    private final boolean isBounded;
    private final KeyTable keys;

    /** Rows of the frames; none where they are unbounded. */
    private final PartitionRows rows;

    private final AggregateState state;
    private final TimeToLive ttl;
    private final RunningResults results;
    private final FrameSteps steps;
    private final Overflows overflows;
    private int[] slots = {};
    private int[] allRows = {};

    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    /** @param ttlMillis {@code table.exec.state.ttl}; 0 for never */
    ImmediateOverOperator(OverPlan plan, long ttlMillis) {
        this.plan = plan;
        this.isBounded = plan.preceding() != OverPlan.UNBOUNDED;
        this.keys = new KeyTable(plan.partitionTypes());
        this.rows = new PartitionRows(plan.rowTypes());
        this.state = plan.calls().create();
        this.ttl = isBounded ? TimeToLive.ofIdleState(ttlMillis) : new TimeToLive(ttlMillis);
        this.results = new RunningResults(state);
        this.overflows = plan.calls().overflows(plan.outputType());
        this.steps = new FrameSteps(plan, rows.rows(), state, overflows);
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        overflows.open(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        OverAggregateOperator.checkInsertOnly(batch);
        forgetExpired();
        slots = SlotArrays.scratch(slots, batch.size());
        keys.findOrInsert(batch, plan.partition(), slots);
        ttl.written(slots, batch.size(), evaluation.processingTimeMillis());
        state.ensureCapacity(keys.slotLimit());
        if (isBounded) {
            rows.ensureCapacity(keys.slotLimit());
            for (int row = 0; row < batch.size(); row++) {
                add(slots[row], batch, row);
            }
            steps.run(output);
        } else {
            Batch withResults = withResults(batch);
            overflows.emit(withResults, results.overflowing(), output);
        }
    }

    /** The order of rows is that of their coming, so that they all have the same time. */
    private void add(int partition, Batch batch, int row) {
        if (rows.frameSize(partition) >= plan.preceding()) {
            steps.leave(rows.leave(partition), partition);
        }
        rows.add(partition, 0, batch, row);
        int slot = rows.enter(partition);
        steps.enter(slot, partition);
        steps.emit(slot);
    }

    private Batch withResults(Batch batch) {
        int size = batch.size();
        if (allRows.length < size) {
            allRows = new int[size];
            Arrays.setAll(allRows, row -> row);
        }
        Batch withConstants = new Batch(plan.withConstants(batch.columns(), size), null, size);
        Column[] found = results.take(withConstants, slots, allRows, size);
        Column[] columns = Arrays.copyOf(batch.columns(), batch.columnCount() + found.length);
        System.arraycopy(found, 0, columns, batch.columnCount(), found.length);
        return Batch.of(size, columns);
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        forgetExpired();
    }

    @Override
    public long nextTimerMillis() {
        return ttl.nextTimerMillis();
    }

    private void forgetExpired() {
        long now = evaluation.processingTimeMillis();
        for (int partition = ttl.nextExpired(now); partition >= 0; partition = ttl.nextExpired(now)) {
            if (isBounded) {
                rows.clear(partition);
            }
            state.reset(partition);
            keys.remove(partition);
        }
    }

    /** Bytes: version, partitions, rows of their frames, aggregates, times of writes. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        keys.snapshot(out);
        if (isBounded) {
            rows.snapshot(keys.slotLimit(), out);
        }
        state.snapshot(keys.slotLimit(), out);
        ttl.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "over aggregate in the order of processing time");
        keys.restore(in);
        if (isBounded) {
            rows.restore(keys.slotLimit(), in);
        }
        state.restore(keys.slotLimit(), in);
        ttl.restore(in);
    }

    @Override
    public void close() {
        state.close();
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
        if (isBounded) {
            rows.write(keySlots, count, records);
        }
        state.records().write(keySlots, count, records);
        ttl.write(keySlots, count, records);
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        if (isBounded) {
            rows.ensureCapacity(keys.slotLimit());
            rows.read(keySlots, count, records);
        }
        state.ensureCapacity(keys.slotLimit());
        state.records().read(keySlots, count, records);
        ttl.read(keySlots, count, records);
    }

    @Override
    public long expiresAtMillis(int slot) {
        return ttl.expiresAtMillis(slot);
    }

    @Override
    public boolean canEvictWithinEpoch() {
        return true;
    }

    @Override
    public long stateRows() {
        return isBounded ? rows.rows().size() : keys.size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes() + rows.sizeBytes() + state.sizeBytes() + ttl.sizeBytes();
    }
}
