package io.millrace.registry.store;

import org.jspecify.annotations.Nullable;

/** The topic of the schemas cannot be read or written now. */
public final class RegistryUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RegistryUnavailableException(String message) {
        this(message, null);
    }

    RegistryUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
