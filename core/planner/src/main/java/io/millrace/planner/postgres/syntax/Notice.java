package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;

/**
 * A clause that is accepted, but does less than in PostgreSQL.
 *
 * @param message without a full stop
 * @param isAboutCollation whether it also concerns a table with a connector
 */
public record Notice(Span at, String message, String hint, boolean isAboutCollation) {
    public Notice(Span at, String message, String hint) {
        this(at, message, hint, false);
    }
}
