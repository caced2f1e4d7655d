package io.millrace.serve.table;

import io.millrace.base.RowPolicy;
import io.millrace.serve.store.Restriction;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the policies of a table give one reader at one moment. It holds the results of their subqueries, so it can also test later rows. Thread-safe. */
public interface PermittedRows {
    /** A row, by the positions of its stored columns. */
    @FunctionalInterface
    interface Cells {
        @Nullable
        Object at(int position);
    }

    TableDescriptor table();

    boolean test(Cells row);

    /** Whether any row would pass. */
    boolean isAll();

    /** At least the rows that pass, for keys, indexes and the routing of changes. */
    Restriction candidates();

    /** The positions that {@link #test} reads. */
    Set<Integer> columns();

    /** Whether it depends on the rows of a table or on the clock. */
    boolean canChange();

    /** The same object, unless a table or a definition that it depends on has changed, or its clock is a second old. */
    PermittedRows refreshed();

    /** True only if both let the same rows pass. */
    boolean isSameAs(PermittedRows other);

    /** Whether {@link #refreshed} would evaluate the policies again. */
    boolean isOutdated();

    /** Those that were meant for the reader. */
    List<RowPolicy> policies();
}
