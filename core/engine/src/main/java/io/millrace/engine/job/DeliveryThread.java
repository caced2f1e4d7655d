package io.millrace.engine.job;

import io.millrace.base.Futures;
import io.millrace.base.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Delivers the checkpoints of a task one after the other, while its epochs go on. Used by the task's thread. */
final class DeliveryThread implements AutoCloseable {
    /** A job that is stopped with a savepoint delivers that before it ends. What is left is delivered at its next start. */
    private static final long CLOSE_SECONDS = 20;

    private final ExecutorService thread;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    @FunctionalInterface
    interface Work {
        void run() throws Exception;
    }

    DeliveryThread(String name) {
        this.thread = Executors.newSingleThreadExecutor(Threads.daemonFactory(name));
    }

    /** Nothing runs after a failure. */
    void submit(Work work) {
        last = last.thenRunAsync(
                () -> {
                    try {
                        work.run();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                thread);
    }

    /** Throws what a delivery has failed with, if one has. */
    void check() throws Exception {
        if (last.isDone()) {
            await();
        }
    }

    /** Waits for all that was submitted. */
    void await() throws Exception {
        Futures.get(last);
    }

    @Override
    public void close() {
        try {
            last.exceptionally(failure -> null)
                    .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
                    .get();
            thread.shutdownNow();
            var unused = thread.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failures were ignored", e);
        } finally {
            thread.shutdownNow();
        }
    }
}
