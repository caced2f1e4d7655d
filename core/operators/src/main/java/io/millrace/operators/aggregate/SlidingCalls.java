package io.millrace.operators.aggregate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges groups of an {@link AggregateState} call by call, for a window that slides over them. Each way gives exactly the result of merging all groups of
 * the window in order.
 */
public final class SlidingCalls {
    private final AggregateState state;
    private final List<ValuesAccumulators> invertible = new ArrayList<>();
    private final List<Accumulators> associative = new ArrayList<>();
    private final List<Accumulators> sequential = new ArrayList<>();

    private SlidingCalls(AggregateState state) {
        this.state = state;
    }

    /** Null if a call is user-defined, or does more with distinct values than to count them. */
    public static @Nullable SlidingCalls of(AggregateState state) {
        SlidingCalls calls = new SlidingCalls(state);
        for (int i = 0; i < state.calls().size(); i++) {
            Accumulators call = state.accumulators(i);
            boolean isDistinct = state.calls().get(i).distinctSet() >= 0;
            if (call.callsUserCode() || (isDistinct && !(call instanceof CountAccumulators))) {
                return null;
            } else if (call instanceof ValuesAccumulators values && values.isInvertible()) {
                calls.invertible.add(values);
            } else if (!isDistinct) {
                (isAssociative(call) ? calls.associative : calls.sequential).add(call);
            }
        }
        return calls;
    }

    /** Of constant size, and without rounding. */
    private static boolean isAssociative(Accumulators call) {
        return call instanceof CountAccumulators
                || call instanceof LongSumAccumulators
                || call instanceof DecimalSumAccumulators
                || call instanceof LongExtremumAccumulators
                || call instanceof BytesExtremumAccumulators
                || call instanceof ObjectExtremumAccumulators;
    }

    /** Whether there are calls that count each value, such as percentiles and distinct counts. */
    public boolean countsValues() {
        return !invertible.isEmpty() || state.distinctSetCount() > 0;
    }

    /** For those calls, adds the groups {@code from[i]} to the groups {@code to[i]}, or with a sign of -1 subtracts them. */
    public void addValues(int[] from, int[] to, int count, int sign) {
        invertible.forEach(call -> call.addSlots(from, to, count, sign));
        state.addDistinctSlots(from, to, count, sign);
    }

    public boolean hasAssociative() {
        return !associative.isEmpty();
    }

    public void mergeAssociative(int to, int... from) {
        merge(associative, to, from);
    }

    /** Whether there are calls that have to merge all groups again, such as sums of floating-point numbers. */
    public boolean hasSequential() {
        return !sequential.isEmpty();
    }

    public void mergeSequential(int to, int... from) {
        merge(sequential, to, from);
    }

    private static void merge(List<Accumulators> calls, int to, int[] from) {
        int[] targets = new int[from.length];
        Arrays.fill(targets, to);
        calls.forEach(call -> call.mergeSlots(from, targets, from.length));
    }

    /** Resets the associative and the sequential calls of a group. */
    public void resetMerged(int slot) {
        associative.forEach(call -> call.reset(slot));
        sequential.forEach(call -> call.reset(slot));
    }
}
