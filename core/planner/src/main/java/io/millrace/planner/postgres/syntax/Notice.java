package io.millrace.planner.postgres.syntax;

import org.jspecify.annotations.Nullable;

/**
 * A clause that is accepted, but does less than in PostgreSQL.
 *
 * @param message without a full stop
 * @param collation null unless the clause is a {@code COLLATE}. Then it is the name that a project can apply after all, or empty if none can
 */
public record Notice(
        Span at, String message, String hint, @Nullable String collation) {
    public Notice(Span at, String message, String hint) {
        this(at, message, hint, null);
    }

    public boolean isAboutCollation() {
        return collation != null;
    }
}
