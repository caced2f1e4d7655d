package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An operator around another one, to which it hands rows in its own way; all else is the other's. */
public abstract class WrappedOperator implements Operator {
    protected final Operator operator;

    protected WrappedOperator(Operator operator) {
        this.operator = operator;
    }

    @Override
    public void open(OperatorContext context) {
        operator.open(context);
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        operator.advanceTime(watermarkMillis, output);
    }

    @Override
    public void endEpoch(Output output) {
        operator.endEpoch(output);
    }

    @Override
    public boolean followsInputWatermarks() {
        return operator.followsInputWatermarks();
    }

    @Override
    public long outputWatermarkMillis(long inputWatermarkMillis) {
        return operator.outputWatermarkMillis(inputWatermarkMillis);
    }

    @Override
    public boolean isIdle() {
        return operator.isIdle();
    }

    @Override
    public Idleness idleness() {
        return operator.idleness();
    }

    @Override
    public long nextTimerMillis() {
        return operator.nextTimerMillis();
    }

    @Override
    public void snapshot(DataOutput out) throws IOException {
        operator.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        operator.restore(in);
    }

    @Override
    public void forgetWatermark() {
        operator.forgetWatermark();
    }

    @Override
    public void emitResult(Output output) {
        operator.emitResult(output);
    }

    @Override
    public void emitResultChunk(int chunk, int chunks, Output output) {
        operator.emitResultChunk(chunk, chunks, output);
    }

    @Override
    public long stateRows() {
        return operator.stateRows();
    }

    @Override
    public long stateBytes() {
        return operator.stateBytes();
    }

    @Override
    public Eviction eviction() {
        return operator.eviction();
    }

    @Override
    public void evict(double keptFraction) {
        operator.evict(keptFraction);
    }

    @Override
    public int @Nullable [] splitKey(int input) {
        return operator.splitKey(input);
    }

    @Override
    public void split(List<Operator> parts, Function<Batch, int[]> partOfKeys) {
        operator.split(
                parts.stream().map(part -> ((WrappedOperator) part).operator).toList(), partOfKeys);
    }

    @Override
    public void close() {
        operator.close();
    }
}
