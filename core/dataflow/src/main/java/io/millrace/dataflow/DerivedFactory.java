package io.millrace.dataflow;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A factory whose operators have the state of another factory's. */
record DerivedFactory(
        OperatorFactory base,
        UnaryOperator<Operator> wrapper,
        boolean emitsResult,
        boolean acceptsResults,
        boolean spills)
        implements OperatorFactory {
    @Override
    public Operator create() {
        return wrapper.apply(base.create());
    }

    @Override
    public String stateDescription() {
        return base.stateDescription();
    }

    @Override
    public void convertState(OperatorFactory from, List<Integer> calls, DataInput in, DataOutput out)
            throws IOException {
        base.convertState(from, calls, in, out);
    }

    @Override
    public OperatorFactory unwrapped() {
        return base.unwrapped();
    }

    @Override
    public boolean needsEveryChange() {
        return base.needsEveryChange();
    }

    @Override
    public @Nullable CostNote costNote(CostNote.Context context) {
        return base.costNote(context);
    }
}
