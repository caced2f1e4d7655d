package io.millrace.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import org.jspecify.annotations.Nullable;

/** A function cannot run for any row: Python or a module is missing, or its file raises while it is imported. */
public final class PythonException extends MillraceException {
    private static final long serialVersionUID = 1;

    private final String reason;
    private final @Nullable String file;
    private final int line;

    PythonException(String reason, String hint, @Nullable Throwable cause) {
        super(ErrorCode.UNAVAILABLE, reason, hint, cause);
        this.reason = reason;
        this.file = null;
        this.line = 0;
    }

    /** @param error as a worker describes it */
    PythonException(PythonModule module, JsonNode error) {
        super(
                ErrorCode.UNAVAILABLE,
                "A Python function cannot be loaded" + describe(module, error),
                error.path("hint").textValue(),
                null);
        this.reason = error.path("message").asText();
        this.file = error.path("file").textValue();
        this.line = error.path("line").asInt();
    }

    /** The end of a sentence: the place, if there is one, and Python's message. */
    static String describe(PythonModule module, JsonNode error) {
        return (error.has("file")
                        ? " at "
                                + module.place(
                                        error.path("file").asText(),
                                        error.path("line").asInt())
                        : "") + ": " + error.path("message").asText();
    }

    /** The message without its place. */
    public String reason() {
        return reason;
    }

    /** Within the module's archive; null if none of its lines is the cause. */
    public @Nullable String file() {
        return file;
    }

    public int line() {
        return line;
    }
}
