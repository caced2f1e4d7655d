package io.millrace.serve.table;

import java.util.Set;

/** The point that all statements of a transaction read. For one thread. */
public interface HeldPoint extends AutoCloseable {
    /** Waits until the tables of these names have reached the point. The moments of the other tables serve only the catalog. */
    ReadPoint read(Set<String> names);

    /** Whether all tables that were asked for are at the same point. */
    default boolean isConsistent() {
        return true;
    }

    @Override
    default void close() {}
}
