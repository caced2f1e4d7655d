package io.millrace.serve.store;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Path;

/** A reader needs rows whose file is damaged or gone. */
public final class UnreadableRowsException extends MillraceException {
    private static final long serialVersionUID = 1L;

    UnreadableRowsException(Path file, IOException cause) {
        super(
                ErrorCode.IO,
                "Rows of the table cannot be read from " + file + ": " + cause.getMessage(),
                "Try again. A table with a damaged file is rebuilt from its topic.",
                cause);
    }
}
