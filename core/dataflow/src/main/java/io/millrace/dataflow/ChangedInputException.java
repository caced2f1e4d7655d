package io.millrace.dataflow;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;

/**
 * What a pipeline has read is not what it was, such as a file that somebody has edited: its state does not fit any more. Who runs
 * the pipeline can have it begin anew, from what is there now.
 */
public final class ChangedInputException extends MillraceException {
    private static final long serialVersionUID = 1;

    /** @param message what has changed, and how */
    public ChangedInputException(String message) {
        super(
                ErrorCode.DATA,
                message,
                "The results include rows of its earlier contents. To use the current contents, restart the pipeline from scratch.",
                null);
    }
}
