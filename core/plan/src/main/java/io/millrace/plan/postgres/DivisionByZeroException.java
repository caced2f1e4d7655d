package io.millrace.plan.postgres;

/** A kernel was asked to divide by zero. Clients know this error by a code of its own. */
public final class DivisionByZeroException extends ArithmeticException {
    private static final long serialVersionUID = 1;

    public DivisionByZeroException() {
        super("division by zero");
    }
}
