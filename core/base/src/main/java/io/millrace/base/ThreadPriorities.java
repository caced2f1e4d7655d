package io.millrace.base;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets threads give way to others in the kernel's scheduler. The launcher enables this on Linux, with the options that the JVM needs for it.
 *
 * <p>Without privileges, a thread cannot regain its priority, and new threads inherit the low one. So a thread of normal priority starts
 * {@linkplain Threads ours}.
 */
final class ThreadPriorities {
    static final boolean ARE_ENABLED = Boolean.getBoolean("millrace.thread-priorities");

    /** Null until a thread has been lowered. */
    private static volatile @Nullable Executor starter;

    private ThreadPriorities() {}

    /** Lowers the priority of the calling thread for the rest of its life. */
    @SuppressWarnings("ThreadPriorityCheck") // it decides latency, never a result
    static synchronized void lower() {
        if (starter == null) {
            Executor created = Executors.newSingleThreadExecutor(Threads.daemonFactory("millrace-thread-starter"));
            created.execute(() -> {});
            starter = created;
        }
        Thread.currentThread().setPriority(Thread.MIN_PRIORITY);
    }

    /** Runs a short action on a thread of normal priority, and waits for it. */
    static void runAtNormal(Runnable action) {
        Executor other = starter;
        if (other == null || Thread.currentThread().getPriority() != Thread.MIN_PRIORITY) {
            action.run();
        } else {
            var unused = join(CompletableFuture.runAsync(action, other));
        }
    }

    /** Runs work on a new thread of low priority, and waits for it. */
    static <T> T runLowered(Supplier<T> work) {
        return join(CompletableFuture.supplyAsync(
                () -> {
                    lower();
                    return work.get();
                },
                task -> Threads.startDaemon(Thread.currentThread().getName(), task)));
    }

    private static <T> T join(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
