package io.millrace.connect.iceberg;

import io.millrace.base.Threads;
import io.millrace.connect.iceberg.ChangeConverter.Change;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes, commits and maintains a table on a thread of its own, so that other sinks do not wait for files and catalogs. */
final class SnapshotThread implements AutoCloseable {
    private static final long CLOSE_MILLIS = 1_000;

    private final String table;
    private final SnapshotWriter writer;
    private final @Nullable Maintenance maintenance;
    private final long maxQueuedBytes;
    private final Thread thread;

    // Guarded by this.
    private final Queue<Step> steps = new ArrayDeque<>();
    private long queuedBytes;
    private boolean isIdle;
    private @Nullable Throwable failure;

    /** Of the thread: the epochs that are written and not committed, and the number of the last. */
    private final List<CompletableFuture<Void>> written = new ArrayList<>();

    private long lastEpoch;

    private sealed interface Step {}

    private record Epoch(long number, List<Change> changes, long heapBytes, CompletableFuture<Void> committed)
            implements Step {}

    private enum Signal implements Step {
        COMMIT
    }

    /** @param maintenance null if it is switched off */
    SnapshotThread(String table, SnapshotWriter writer, @Nullable Maintenance maintenance, long maxQueuedBytes) {
        this.table = table;
        this.writer = writer;
        this.maintenance = maintenance;
        this.maxQueuedBytes = maxQueuedBytes;
        this.thread = Threads.daemon("millrace-" + table + "-iceberg", this::run);
        thread.start();
    }

    /** Completes when the epoch is committed. Waits while too many rows are to be written. */
    synchronized CompletableFuture<Void> write(long epoch, List<Change> changes) throws InterruptedException {
        while (failure == null && queuedBytes > maxQueuedBytes) {
            wait();
        }
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        long heapBytes = changes.stream().mapToLong(Change::heapBytes).sum();
        Epoch added = new Epoch(epoch, changes, heapBytes, new CompletableFuture<>());
        queuedBytes += heapBytes;
        steps.add(added);
        notifyAll();
        return added.committed();
    }

    synchronized void commit() {
        steps.add(Signal.COMMIT);
        notifyAll();
    }

    /** Waits for the maintenance after the last commit. */
    synchronized void awaitIdle() throws InterruptedException {
        while (failure == null && !(isIdle && steps.isEmpty())) {
            wait();
        }
    }

    private synchronized Step take() throws InterruptedException {
        while (steps.isEmpty()) {
            isIdle = true;
            notifyAll();
            wait();
        }
        isIdle = false;
        Step next = steps.remove();
        if (next instanceof Epoch epoch) {
            queuedBytes -= epoch.heapBytes();
            notifyAll();
        }
        return next;
    }

    private void run() {
        try {
            while (true) {
                writer.checkNotCancelled();
                perform(take());
            }
        } catch (Throwable e) {
            fail(
                    e instanceof IOException || e instanceof RuntimeException
                            ? IcebergErrors.explained((Exception) e, "the commit to " + table)
                            : e);
            writer.discard();
        }
    }

    private void perform(Step step) throws IOException, InterruptedException {
        if (step instanceof Epoch epoch) {
            written.add(epoch.committed());
            lastEpoch = epoch.number();
            writer.write(epoch.changes());
        }
        if (!written.isEmpty() && (step == Signal.COMMIT || writer.isFull())) {
            writer.commit(lastEpoch);
            written.forEach(committed -> committed.complete(null));
            written.clear();
            if (maintenance != null) {
                writer.checkNotCancelled();
                maintenance.afterCommit();
            }
            mergeDueCommits();
        }
    }

    /** The commits that have fallen due during a slow one become one. */
    private synchronized void mergeDueCommits() {
        if (steps.removeIf(step -> step == Signal.COMMIT)) {
            steps.add(Signal.COMMIT);
        }
    }

    private void fail(Throwable cause) {
        synchronized (this) {
            failure = cause;
            for (Step left : steps) {
                if (left instanceof Epoch epoch) {
                    written.add(epoch.committed());
                }
            }
            steps.clear();
            notifyAll();
        }
        written.forEach(committed -> committed.completeExceptionally(cause));
    }

    /** A commit that is under way may still land. */
    @Override
    public void close() {
        writer.cancel();
        thread.interrupt();
        Threads.join(thread, CLOSE_MILLIS);
    }
}
