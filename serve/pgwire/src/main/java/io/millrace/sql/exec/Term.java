package io.millrace.sql.exec;

import org.jspecify.annotations.Nullable;

/** A compiled expression. Its value is in the form that kernels take, except that structs and maps are JSON. Thread-safe. */
@FunctionalInterface
interface Term {
    @Nullable
    Object of(Frame frame);

    default boolean holds(Frame frame) {
        return Boolean.TRUE.equals(of(frame));
    }
}
