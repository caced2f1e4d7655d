package io.millrace.engine.run;

import java.util.List;

/** Releases resources so that one that fails does not leave the others open. */
public final class CloseSteps {
    private CloseSteps() {}

    /** Runs all steps in order, and then throws the first failure. */
    public static void runAll(List<Runnable> steps) {
        Throwable first = null;
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (RuntimeException | Error e) {
                if (first == null) {
                    first = e;
                } else if (!first.equals(e)) {
                    first.addSuppressed(e);
                }
            }
        }
        if (first instanceof Error error) {
            throw error;
        } else if (first instanceof RuntimeException failure) {
            throw failure;
        }
    }
}
