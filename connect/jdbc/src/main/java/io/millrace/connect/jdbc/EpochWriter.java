package io.millrace.connect.jdbc;

import io.millrace.base.Threads;
import io.millrace.connect.Patience;
import io.millrace.data.Batch;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Steps;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes epochs in transactions, on a thread of its own. Each takes all epochs that were handed over while the last one was written, so
 * that a slow database gets few large ones and a quick one is not waited for.
 *
 * <p>A transaction that fails is begun again as a whole. Where the connection broke while it was committed, nobody knows whether it was:
 * then {@link EpochTable} does.
 */
final class EpochWriter implements AutoCloseable {
    private static final long CLOSE_MILLIS = 1_000;

    private final Database database;
    private final TableWriter table;
    private final @Nullable EpochTable epochs;
    private final Refusals refusals;
    private final int retries;
    private final Patience patience;
    private final Thread thread;
    private final LinkedBlockingQueue<Epoch> handedOver = new LinkedBlockingQueue<>();
    private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;

    /** For {@link #close}, which another thread calls. */
    private volatile @Nullable Connection connection;

    /** The rows of an epoch, until they are committed. */
    private record Epoch(long number, List<Batch> batches, CompletableFuture<Void> committed) {}

    /** @param epochs null: nobody goes on where this ends */
    EpochWriter(Database database, TableWriter table, @Nullable EpochTable epochs, Refusals refusals, int retries) {
        this.database = database;
        this.table = table;
        this.epochs = epochs;
        this.refusals = refusals;
        this.retries = retries;
        this.patience = database.whileRunning();
        this.thread = Threads.daemon("millrace-" + database.options().table() + "-jdbc", this::run);
        thread.start();
    }

    /** Takes an epoch; completes when it is committed. */
    CompletableFuture<Void> add(long epoch, List<Batch> batches) {
        Epoch added = new Epoch(epoch, batches, new CompletableFuture<>());
        last = added.committed();
        handedOver.add(added);
        Throwable cause = failure;
        if (cause != null) {
            fail(cause);
        }
        return added.committed();
    }

    private void run() {
        List<Epoch> taken = new ArrayList<>();
        try {
            while (!isClosed) {
                taken.clear();
                taken.add(handedOver.take());
                handedOver.drainTo(taken);
                write(taken);
                taken.forEach(epoch -> epoch.committed().complete(null));
            }
            fail(new InterruptedException("the sink was closed"));
        } catch (Throwable e) {
            taken.forEach(epoch -> epoch.committed().completeExceptionally(e));
            fail(e);
        }
    }

    /** Nothing is written any more. */
    private void fail(Throwable cause) {
        failure = cause;
        for (Epoch epoch = handedOver.poll(); epoch != null; epoch = handedOver.poll()) {
            epoch.committed().completeExceptionally(cause);
        }
    }

    private void write(List<Epoch> taken) throws InterruptedException {
        List<Batch> batches = new ArrayList<>();
        taken.forEach(epoch -> batches.addAll(epoch.batches()));
        Transaction transaction = new Transaction(taken.get(taken.size() - 1).number(), batches);
        int failures = 0;
        while (true) {
            boolean isNew = connection == null;
            try {
                transaction.run(connected());
                refusals.add(transaction.refused);
                patience.answered();
                return;
            } catch (SQLException e) {
                disconnect();
                if (isClosed) {
                    throw new InterruptedException("the sink was closed");
                }
                FailureKind kind = FailureKind.of(e, database.dialect());
                if (kind == FailureKind.AWAY) {
                    if (isNew) { // else the database may only have hung up on one who was idle
                        patience.noAnswer(e);
                    }
                } else if (kind == FailureKind.ROW && !transaction.isCareful) {
                    transaction.isCareful = true;
                } else if (kind == FailureKind.AGAIN && failures < retries) {
                    failures++;
                    TimeUnit.MILLISECONDS.sleep(
                            Database.RETRY_BACKOFF.delay(failures).toMillis());
                } else {
                    throw database.failure(e);
                }
            }
        }
    }

    /** One that is written until it is committed. */
    private final class Transaction {
        private final long epoch;
        private final List<Batch> batches;
        private List<DeadLetter> refused = List.of();
        private boolean isCareful;
        private boolean isUncertain;

        Transaction(long epoch, List<Batch> batches) {
            this.epoch = epoch;
            this.batches = batches;
        }

        void run(Connection on) throws SQLException {
            if (isUncertain && epochs != null) {
                boolean isThere = epochs.last(on) >= epoch;
                on.rollback();
                if (isThere) {
                    return;
                }
            }
            isUncertain = false;
            if (isCareful) {
                refused = table.writeCarefully(on, batches);
            } else {
                table.write(on, batches);
            }
            if (epochs != null) {
                epochs.written(on, epoch, refusals.toKeep(refused));
            }
            Steps.done("transaction filled");
            isUncertain = true;
            on.commit();
            Steps.done("transaction committed");
        }
    }

    private Connection connected() throws SQLException {
        Connection open = connection;
        if (open == null) {
            open = database.connect();
            connection = open;
            database.dialect().prepareToWrite(open);
            open.setAutoCommit(false);
        }
        return open;
    }

    /** What was not committed is rolled back with it. */
    private void disconnect() {
        Connection open = connection;
        connection = null;
        if (open != null) {
            try {
                open.abort(Runnable::run);
            } catch (SQLException e) {
                // It is of no use any more, which is what was wanted.
            }
        }
    }

    @Nullable
    String waitingFor() {
        return patience.waitingFor();
    }

    /** Waits until all is committed that was handed over. */
    void finish() throws InterruptedException {
        try {
            last.get();
        } catch (ExecutionException e) {
            // Whoever handed the epoch over has it.
        }
    }

    /** What is being written may come to its end; what waits behind it is left out. */
    @Override
    public void close() {
        isClosed = true;
        try {
            if (!last.isDone()) {
                thread.join(CLOSE_MILLIS);
            }
            thread.interrupt();
            disconnect();
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        disconnect();
    }
}
