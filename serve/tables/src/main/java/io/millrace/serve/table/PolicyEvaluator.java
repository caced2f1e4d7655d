package io.millrace.serve.table;

import io.millrace.base.RowPolicy;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the conditions of row policies, which are SQL. Thread-safe. */
public interface PolicyEvaluator {
    /** Until the project's definitions are known. It admits nobody. */
    PolicyEvaluator NONE = new PolicyEvaluator() {
        @Override
        public @Nullable PermittedRows rowsOf(TableDescriptor table, PolicyReader reader) {
            return null;
        }

        @Override
        public Optional<String> problem(TableDescriptor table, RowPolicy policy) {
            return Optional.empty();
        }
    };

    /**
     * Null if no permissive policy is meant for the reader, or if one of the table's policies has a {@link #problem}.
     *
     * @throws io.millrace.base.MillraceException if a table that they read is still loading, or gives too many rows
     */
    @Nullable
    PermittedRows rowsOf(TableDescriptor table, PolicyReader reader);

    /** Why a policy does not fit the tables and functions that exist. */
    Optional<String> problem(TableDescriptor table, RowPolicy policy);
}
