package io.millrace.expression.runtime;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What every generated class extends. The caller sets the context, binds a batch, and then selects or projects its rows;
 * the class keeps the columns it reads in fields meanwhile.
 */
public abstract class GeneratedCode {
    /** Stands for a null among values that are kept, where nothing is kept yet for the others. */
    protected static final Object NULL = new Object();

    /** Processing time of the epoch, in milliseconds. */
    protected long processingTimeMillis;

    /** Watermark in milliseconds; {@link Long#MIN_VALUE} before there is one. */
    protected long watermarkMillis;

    /** Random numbers of the epoch. */
    protected RandomGenerator random = new SplittableRandom(0);

    protected final Object[] constants;

    private final List<ScalarFunctionCall> calls = new ArrayList<>();

    protected GeneratedCode(Object[] constants) {
        this.constants = constants;
    }

    /** Takes what functions of time and chance give. */
    public final void setContext(long newProcessingTimeMillis, long newWatermarkMillis, RandomGenerator newRandom) {
        processingTimeMillis = newProcessingTimeMillis;
        watermarkMillis = newWatermarkMillis;
        random = newRandom;
    }

    /** Notes a call that lives as long as this object. */
    protected final ScalarFunctionCall own(ScalarFunctionCall call) {
        calls.add(call);
        return call;
    }

    /** Closes the functions that it has opened. */
    public final void close() {
        calls.forEach(ScalarFunctionCall::close);
    }

    /** Takes the arrays of the columns that the expressions read. */
    public abstract void bind(Batch input);

    /** Releases them, so that an idle operator does not keep its last batch alive. */
    public abstract void unbind();

    /** Writes the numbers of the rows that meet the condition and returns how many there are. */
    public abstract int select(int[] selected, int size);

    /**
     * Computes the computed columns of a projection.
     *
     * @param rows rows to compute, or null for all from 0
     * @param projected receives the columns at their positions
     */
    public abstract void project(int @Nullable [] rows, int count, Column[] projected);
}
