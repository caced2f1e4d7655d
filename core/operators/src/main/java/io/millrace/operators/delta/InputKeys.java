package io.millrace.operators.delta;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Those keys of a join that depend on one of its inputs alone.
 *
 * @param keys over the columns of that input
 * @param positions among all keys
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record InputKeys(List<Expression> keys, int[] positions) {
    /** @param all over the columns of all inputs, of which this one has those from the start to the end */
    static InputKeys of(List<Expression> all, int start, int end, Predicate<Expression> isUsable) {
        int[] positions = IntStream.range(0, all.size())
                .filter(position ->
                        InputColumns.areWithin(all.get(position), start, end) && isUsable.test(all.get(position)))
                .toArray();
        return new InputKeys(
                IntStream.of(positions)
                        .mapToObj(position -> InputColumns.moved(all.get(position), column -> column - start))
                        .toList(),
                positions);
    }

    boolean canSearch(Relation input) {
        return !keys.isEmpty() && input.canFind(keys);
    }
}
