package io.millrace.connect.iceberg;

import io.millrace.base.Threads;
import io.millrace.data.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes and commits on a thread of its own, so that other sinks do not wait for files and catalogs. */
final class SnapshotThread implements AutoCloseable {
    private static final int MAX_WAITING = 32;
    private static final long CLOSE_MILLIS = 1_000;

    private final SnapshotWriter writer;
    private final Thread thread;
    private final BlockingQueue<Step> steps = new ArrayBlockingQueue<>(MAX_WAITING);
    private volatile @Nullable Throwable failure;

    /** Epochs that are written and not committed. Of the thread. */
    private final List<Epoch> written = new ArrayList<>();

    private sealed interface Step {}

    private record Epoch(long number, List<Batch> batches, CompletableFuture<Void> committed) implements Step {}

    private enum Signal implements Step {
        COMMIT
    }

    SnapshotThread(String table, SnapshotWriter writer) {
        this.writer = writer;
        this.thread = Threads.daemon("millrace-" + table + "-iceberg", this::run);
        thread.start();
    }

    /** Completes when the epoch is committed. Waits while too many are to be written. */
    CompletableFuture<Void> write(long epoch, List<Batch> batches) throws InterruptedException {
        Epoch added = new Epoch(epoch, batches, new CompletableFuture<>());
        put(added);
        return added.committed();
    }

    void commit() throws InterruptedException {
        put(Signal.COMMIT);
    }

    private void put(Step step) throws InterruptedException {
        while (failure == null && !steps.offer(step, 100, TimeUnit.MILLISECONDS)) {}
        Throwable cause = failure;
        if (cause != null) {
            steps.remove(step);
            if (step instanceof Epoch epoch) {
                epoch.committed().completeExceptionally(cause);
            }
        }
    }

    private void run() {
        try {
            while (true) {
                Step next = steps.take();
                if (next instanceof Epoch epoch) {
                    written.add(new Epoch(epoch.number(), List.of(), epoch.committed()));
                    writer.write(epoch.batches());
                } else if (!written.isEmpty()) {
                    writer.commit(written.get(written.size() - 1).number());
                    written.forEach(epoch -> epoch.committed().complete(null));
                    written.clear();
                }
            }
        } catch (Throwable e) {
            failure = e;
            written.forEach(epoch -> epoch.committed().completeExceptionally(e));
            for (Step left = steps.poll(); left != null; left = steps.poll()) {
                if (left instanceof Epoch epoch) {
                    epoch.committed().completeExceptionally(e);
                }
            }
        }
    }

    /** What is being committed may come to its end. Files that are in no snapshot stay, as after a crash. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
