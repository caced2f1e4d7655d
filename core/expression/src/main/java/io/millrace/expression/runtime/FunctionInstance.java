package io.millrace.expression.runtime;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.UserDefinedFunction;

/**
 * A function of one operator instance: opened once, closed once if it was opened, however often that is asked for, and named
 * in what is said of its failures.
 *
 * @param <F> what kind of function it is
 */
public final class FunctionInstance<F extends UserDefinedFunction> implements AutoCloseable {
    private final F function;
    private final String name;
    private boolean isOpen;

    /** @param name as users know the function */
    public FunctionInstance(F function, String name) {
        this.function = function;
        this.name = name;
    }

    public F function() {
        return function;
    }

    public String name() {
        return name;
    }

    /** Opens the function; to be called once, before any of its other methods is. */
    public void open(FunctionContext context) {
        try {
            function.open(context);
        } catch (Exception e) {
            throw failure("does not open", e);
        }
        isOpen = true;
    }

    @Override
    public void close() {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        try {
            function.close();
        } catch (Exception e) {
            throw failure("does not close", e);
        }
    }

    /** @param what happened, after the function's name */
    public MillraceException failure(String what, Throwable cause) {
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new MillraceException(ErrorCode.DATA, "Function " + name + " " + what + ": " + reason, null, cause);
    }
}
