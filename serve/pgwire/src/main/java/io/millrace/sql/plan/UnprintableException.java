package io.millrace.sql.plan;

/** A plan has a part that only the engine can run. */
public final class UnprintableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnprintableException(String part) {
        super(part + " is not supported in a query of a client");
    }
}
