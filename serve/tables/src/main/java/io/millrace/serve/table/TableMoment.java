package io.millrace.serve.table;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A table as it was at one moment. It never changes, and shares its rows with the table.
 *
 * @param epoch see {@link ServedTable#epoch}
 * @param isSettled see {@link ServedTable#awaitSettled}
 */
public record TableMoment(
        TableDescriptor descriptor,
        List<StoredRow> rows,
        @Nullable Long epoch,
        TableState state,
        boolean isSettled) {}
