package io.millrace.rewrite;

/** A subquery cannot be turned into joins. */
public final class UnsupportedSubqueryException extends RuntimeException {
    private final String hint;

    /** @param hint what its author can write instead */
    public UnsupportedSubqueryException(String hint) {
        super("A subquery of this form is not supported here");
        this.hint = hint;
    }

    public String hint() {
        return hint;
    }
}
