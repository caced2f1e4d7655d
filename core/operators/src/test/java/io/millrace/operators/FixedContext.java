package io.millrace.operators;

import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.OperatorContext;
import io.millrace.state.ColdState;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** For a test that calls an operator itself, without watermarks. */
public record FixedContext(ColdState coldState, EpochClock clock) implements OperatorContext {
    @Override
    public RandomGenerator random() {
        return new SplittableRandom(0);
    }

    @Override
    public void countLateRows(int rows) {}

    @Override
    public long watermark() {
        return Long.MIN_VALUE;
    }

    @Override
    public long inputWatermark(int input) {
        return Long.MIN_VALUE;
    }
}
