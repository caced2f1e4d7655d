package io.millrace.sql.exec;

/** A plan has a node or function that only DuckDB has, or a run of it needs too many rows. DuckDB then runs the same plan. */
final class NotDirectException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotDirectException(String reason) {
        super(reason, null, false, false);
    }
}
