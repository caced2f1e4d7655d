package io.millrace.data;

import org.jspecify.annotations.Nullable;

/** The engine does not support a node, a function or an option. The message completes "Millrace does not support". */
public final class NotNativeException extends RuntimeException {
    private final @Nullable String hint;

    public NotNativeException(String reason) {
        this(reason, null);
    }

    /** @param hint a way around, as a sentence */
    public NotNativeException(String reason, @Nullable String hint) {
        super(reason);
        this.hint = hint;
    }

    public @Nullable String hint() {
        return hint;
    }
}
