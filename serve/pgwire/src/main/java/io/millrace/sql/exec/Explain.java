package io.millrace.sql.exec;

/** Whether a statement asks for the rows of a query, or for its plan. */
public enum Explain {
    NO,
    PLAN,
    ANALYZE
}
