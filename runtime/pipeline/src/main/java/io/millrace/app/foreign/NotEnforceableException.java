package io.millrace.app.foreign;

/** A view cannot have the policies of the tables below it. The message says why, as a sentence without its period. */
final class NotEnforceableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotEnforceableException(String reason) {
        super(reason, null, false, false);
    }
}
