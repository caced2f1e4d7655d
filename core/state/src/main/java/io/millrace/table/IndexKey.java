package io.millrace.table;

import io.millrace.data.Batch;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a table is searched by, other than its primary key. Readers with equal keys share one index.
 *
 * @param columns the names of those that the key is made of
 * @param computation null if these columns are the key
 */
public record IndexKey(List<String> columns, @Nullable Computation computation) {
    /** Two are equal if they compute the same. */
    public interface Computation {
        /** An instance for one thread. It gets the columns, and gives the key. */
        Function<Batch, Keys> open();
    }

    /** The keys of those rows for which they can be computed, and the row of each. */
    public record Keys(Batch values, IntUnaryOperator rows) {}
}
