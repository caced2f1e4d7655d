package io.millrace.planner.postgres.syntax;

/**
 * A clause that is accepted, but does less than in PostgreSQL.
 *
 * @param message without a full stop
 */
public record Notice(Span at, String message, String hint) {}
