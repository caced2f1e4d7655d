package io.millrace.dataflow;

import java.util.function.Consumer;

/**
 * The steps in which an epoch and a snapshot become lasting. A process may end between any two of them and nothing may be missing
 * or there twice; tests end it there.
 */
public final class Steps {
    private static volatile Consumer<String> watcher = step -> {};

    private Steps() {}

    /** @param step what has just been done */
    public static void done(String step) {
        watcher.accept(step);
    }

    /** Tells somebody of every step from now on, on the thread that has done it. */
    public static void watch(Consumer<String> newWatcher) {
        watcher = newWatcher;
    }
}
