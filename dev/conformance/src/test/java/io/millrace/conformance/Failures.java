package io.millrace.conformance;

/** Says what has failed, for reports and verdicts. */
public final class Failures {
    private static final int FRAMES = 6;

    private Failures() {}

    /** The failure that the others come from. */
    static Throwable root(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    /** The kind and message of the failure that the others come from. */
    public static String reason(Throwable failure) {
        Throwable root = root(failure);
        return root.getClass().getSimpleName() + ": " + root.getMessage();
    }

    /** The failure with its causes, and where it began. */
    public static String stack(Throwable failure) {
        StringBuilder text = new StringBuilder(failure.toString());
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            text.append(" <- ").append(cause);
        }
        for (int i = 0; i < Math.min(FRAMES, failure.getStackTrace().length); i++) {
            text.append("\n    at ").append(failure.getStackTrace()[i]);
        }
        return text.toString();
    }
}
