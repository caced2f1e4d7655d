package io.millrace.base;

/** The chain of causes of an exception. */
public final class Causes {
    private Causes() {}

    /** For another thread to throw. An {@link Error} is thrown here. */
    public static Exception asException(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return (Exception) failure;
    }

    /** The innermost cause; the failure itself if it has none. */
    @SuppressWarnings("ReferenceEquality") // an exception that overrides getCause may return itself
    public static Throwable root(Throwable failure) {
        Throwable root = failure;
        for (Throwable cause = root.getCause(); cause != null && cause != root; cause = root.getCause()) {
            root = cause;
        }
        return root;
    }
}
