package io.millrace.app.sqltest;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.WrappedOperator;
import io.millrace.engine.epoch.Watermarks;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A watermark assigner that also passes on the watermark of its split, which a test advances. An idle source is active for the
 * epoch in which that happens, since the watermark of an idle one is ignored.
 */
final class AdvancedWatermarks extends WrappedOperator {
    private long advancedMillis = Watermarks.UNKNOWN;
    private boolean hasJustAdvanced;

    AdvancedWatermarks(Operator assigner) {
        super(assigner);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        operator.process(input, batch, output);
    }

    @Override
    public int inputRow(int row) {
        return operator.inputRow(row);
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        hasJustAdvanced = watermarkMillis > advancedMillis;
        advancedMillis = watermarkMillis;
        super.advanceTime(watermarkMillis, output);
    }

    @Override
    public long outputWatermarkMillis(long inputWatermarkMillis) {
        return Math.max(inputWatermarkMillis, super.outputWatermarkMillis(inputWatermarkMillis));
    }

    @Override
    public boolean isIdle() {
        return super.isIdle() && !hasJustAdvanced;
    }

    @Override
    public long nextTimerMillis() {
        return super.isIdle() && hasJustAdvanced ? Long.MIN_VALUE : super.nextTimerMillis();
    }

    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeLong(advancedMillis);
        out.writeBoolean(hasJustAdvanced);
        super.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        advancedMillis = in.readLong();
        hasJustAdvanced = in.readBoolean();
        super.restore(in);
    }
}
