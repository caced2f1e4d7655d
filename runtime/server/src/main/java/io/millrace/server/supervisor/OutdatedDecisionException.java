package io.millrace.server.supervisor;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;

/** A version does not start, because what {@link PipelineFactory#versions} has said no longer holds. Its supervisor asks again. */
public final class OutdatedDecisionException extends MillraceException {
    private static final long serialVersionUID = 1;

    public OutdatedDecisionException(MillraceException reason) {
        super(ErrorCode.UNAVAILABLE, String.valueOf(reason.getMessage()), reason.hint(), null);
    }
}
