package io.millrace.plan.type;

/** A value is used in a way that its type does not allow. */
public final class UnsupportedTypeException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    UnsupportedTypeException(String type) {
        super("This use of the type " + type);
    }
}
