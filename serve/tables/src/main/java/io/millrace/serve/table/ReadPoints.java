package io.millrace.serve.table;

import io.millrace.data.MillraceException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses the moments at which a statement reads its tables. {@link ServedTables#present} is the default. */
@FunctionalInterface
public interface ReadPoints {

    /**
     * Called once for a statement,  on the reader's thread and outside any lock. It may
     * block.
     *
     * @param tables not empty; the result has a moment for each, which {@linkplain TableMoment#requireAnswer refuses} rows that are no answer
     * @param includeAcknowledged whether the moments must include every write that was acknowledged before this call
     * @throws MillraceException if there is no such point in time; the client gets status 503 or SQLSTATE 55000
     */
    ReadPoint read(List<ServedTable> tables, boolean includeAcknowledged);

    /** Why the present rows of a table are not current, for readers that follow it; empty if they are. It does not block. */
    default List<String> staleness(TableDescriptor table) {
        return List.of();
    }

    /** Whether a read of a table would fail now. It does not block. */
    default boolean failsReads(ServedTable table) {
        return false;
    }

    /** The pipeline that writes a table, if it has not delivered a result in this process. It does not block. */
    default Optional<String> pendingWriter(TableDescriptor table) {
        return Optional.empty();
    }

    /**
     * The point for a transaction with repeatable reads.
     *
     * @param first the tables of its first statement
     */
    default HeldPoint hold(List<ServedTable> all, List<ServedTable> first, boolean includeAcknowledged) {
        ReadPoint point = all.isEmpty() ? new ReadPoint(Map.of(), List.of()) : read(all, includeAcknowledged);
        return names -> point;
    }
}
