package io.millrace.sql.table;

import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rows that a query can scan any number of times: a served table at one moment, or what stands in for one.
 *
 * @param size about how many rows it has; -1 if that is not known
 */
public record Scannable(TableDescriptor descriptor, long size, Supplier<Scan> scans) {
    /** One pass over the rows. */
    public interface Scan extends AutoCloseable {
        /** The next rows; null at the end. It may wait, and throws {@code SqlFailure}. */
        @Nullable
        RowSnapshot next();

        @Override
        default void close() {}
    }

    /** These rows alone, in place of those of a table. */
    public static Scannable of(TableDescriptor table, Collection<String> rows) {
        return new Scannable(
                table,
                rows.size(),
                () -> new ArrayDeque<>(List.of(Overlay.replacing(table, rows).added()))::poll);
    }
}
