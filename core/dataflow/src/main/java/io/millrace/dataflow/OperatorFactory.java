package io.millrace.dataflow;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node of the plan made ready to run: immutable, checked, compiled once, and then asked for one instance a shard.
 * Whatever the engine cannot do is refused here, by {@link io.millrace.data.NotNativeException}, before anything runs.
 */
public interface OperatorFactory {
    Operator create();

    /**
     * What state an instance keeps, in a few words for {@code explain}; empty if it keeps nothing but a watermark between epochs. An
     * operator with an empty description may start empty in a new version of a query.
     */
    default String stateDescription() {
        return "";
    }

    /** Whether the state holds the whole result, so that operators can {@linkplain Operator#emitResult emit it again}. */
    default boolean emitsResult() {
        return false;
    }

    /**
     * Whether the result depends only on which rows the inputs hold, and not on their order or on watermarks. Such an operator can be filled
     * from the {@linkplain Operator#emitResult results} of others.
     */
    default boolean acceptsResults() {
        return stateDescription().isEmpty();
    }

    /**
     * Whether a retraction and an equal addition can have an effect together, although it {@linkplain #acceptsResults accepts results}. They must then reach it.
     */
    default boolean needsEveryChange() {
        return false;
    }

    /** Null if its work for one change is bounded by the rows that it emits, times a logarithm. */
    default @Nullable CostNote costNote(CostNote.Context context) {
        return null;
    }

    /** The only columns of its input that matter to it; null for all. */
    default @Nullable BitSet readColumns() {
        return null;
    }

    /** Whether the sources of input 1 have to be read to their present end before rows of input 0 can be processed. */
    default boolean waitsForTable() {
        return false;
    }

    /**
     * Rewrites the snapshot of an instance of {@code from} as one of this factory. Both are aggregates of the same kind with the same
     * groups, and differ in their calls.
     *
     * @param calls for each call of this aggregate, the call of {@code from} whose accumulators it takes; -1 to start empty. {@code DISTINCT}
     *     calls are kept all or none
     */
    default void convertState(OperatorFactory from, List<Integer> calls, DataInput in, DataOutput out)
            throws IOException {
        throw new IllegalStateException("The state of this operator cannot be converted: " + stateDescription());
    }

    /** The same factory with another answer to {@link #emitsResult}. */
    default OperatorFactory emittingResult(boolean emits) {
        return new DerivedFactory(this, UnaryOperator.identity(), emits, acceptsResults(), spills());
    }

    /** The same factory with another answer to {@link #acceptsResults}. */
    default OperatorFactory acceptingResults(boolean accepts) {
        return new DerivedFactory(this, UnaryOperator.identity(), emitsResult(), accepts, spills());
    }

    /** The same factory with each operator inside a {@link WrappedOperator}. */
    default OperatorFactory wrapped(UnaryOperator<Operator> wrapper) {
        return new DerivedFactory(this, wrapper, emitsResult(), acceptsResults(), spills());
    }

    /** Whether state beyond the memory budget moves to disk. */
    default boolean spills() {
        return false;
    }

    /** The same factory with operators that move cold keys to disk. Those of this one have to be {@link Spillable}. */
    default OperatorFactory spilling() {
        return new DerivedFactory(
                this,
                first -> new SpillingOperator((Spillable) first, () -> (Spillable) create()),
                emitsResult(),
                acceptsResults(),
                true);
    }

    /** The factory that this one was derived from by the methods above, or itself. */
    default OperatorFactory unwrapped() {
        return this;
    }

    /** A factory of operators with state. */
    static OperatorFactory withState(String description, Supplier<Operator> operators) {
        return withState(description, operators, context -> null);
    }

    /** The same with a {@link #costNote}. */
    static OperatorFactory withState(String description, Supplier<Operator> operators, CostNote.Rule cost) {
        return new OperatorFactory() {
            @Override
            public @Nullable CostNote costNote(CostNote.Context context) {
                return cost.noteFor(context);
            }

            @Override
            public Operator create() {
                return operators.get();
            }

            @Override
            public String stateDescription() {
                return description;
            }
        };
    }
}
