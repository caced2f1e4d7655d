package io.millrace.engine.recovery;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline cannot go on from the state that it left: something is damaged, unknown, or does not fit what is outside any more.
 * It can only begin anew, which throws the state away, so that somebody has to ask for it.
 */
public final class UnusableStateException extends MillraceException {
    /** @param hint what could help, other than to begin anew; null if there is nothing */
    public UnusableStateException(String message, @Nullable String hint, @Nullable Throwable cause) {
        super(ErrorCode.DATA, message, hint, cause);
    }

    /** The same failure, of state; one that waiting may mend, or that says more itself, stays what it is. */
    public static MillraceException of(MillraceException failure) {
        return failure.getClass() != MillraceException.class || failure.code() != ErrorCode.DATA
                ? failure
                : new UnusableStateException(failure.getMessage(), failure.hint(), failure);
    }
}
