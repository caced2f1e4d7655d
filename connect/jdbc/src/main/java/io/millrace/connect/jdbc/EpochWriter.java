package io.millrace.connect.jdbc;

import io.millrace.base.Threads;
import io.millrace.connect.Patience;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Steps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    /** How long a transaction waits for later epochs with the rows that its foreign keys need. */
    private static final long REFERENCE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final List<SinkTable> tables;
    private final Database database;
    private final int retries;
    private final Patience patience;
    private final Thread thread;
    private final LinkedBlockingQueue<Epoch> handedOver = new LinkedBlockingQueue<>();
    private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;

    /** For {@link #close}, which another thread calls. */
    private volatile @Nullable Connection connection;

    private long maxStatementBytes;

    /** The rows of an epoch, until they are committed. */
    record Epoch(long number, Map<SinkTable, List<Batch>> batches, CompletableFuture<Void> committed) {}

    /** How a transaction is written. It moves to the next mode when the database refuses a row. */
    private enum Mode {
        BATCHES,
        /** Refused rows are left out. Deferrable constraints are checked at the commit, so that cycles pass. */
        CAREFUL,
        /** The same, but all constraints are checked at once, to find the rows that made the commit fail. */
        CAREFUL_IMMEDIATE
    }

    /** @param tables of one database. The shortest of their timeouts applies, and the largest number of retries */
    EpochWriter(List<SinkTable> tables) {
        this.tables = TransactionWriter.parentsFirst(tables);
        this.database = tables.stream()
                .map(SinkTable::database)
                .min(Comparator.comparing(each ->
                        Objects.requireNonNullElse(each.options().patience(), ChronoUnit.FOREVER.getDuration())))
                .orElseThrow();
        this.retries = tables.stream().mapToInt(SinkTable::retries).max().orElseThrow();
        this.patience = database.whileRunning();
        this.thread = Threads.daemon("millrace-" + database.options().table() + "-jdbc", this::run);
        thread.start();
    }

    /** Takes an epoch, and completes its future when it is committed. */
    void add(Epoch added) {
        last = added.committed();
        handedOver.add(added);
        Throwable cause = failure;
        if (cause != null) {
            fail(cause);
        }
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

    /** @param taken grows if later epochs join the transaction */
    private void write(List<Epoch> taken) throws InterruptedException {
        Transaction transaction = new Transaction(taken);
        int failures = 0;
        while (true) {
            boolean isNew = connection == null;
            try {
                transaction.run(connected());
                transaction.committed();
                patience.answered();
                return;
            } catch (SQLException e) {
                disconnect();
                if (isClosed) {
                    throw new InterruptedException("the sink was closed");
                }
                FailureKind kind = FailureKind.of(e);
                if (kind == FailureKind.AWAY) {
                    transaction.checkRepeatable(e);
                    if (isNew) { // else the database may only have hung up on one who was idle
                        patience.noAnswer(e);
                    }
                } else if (kind == FailureKind.ROW && transaction.mode != Mode.CAREFUL_IMMEDIATE) {
                    transaction.mode = transaction.mode == Mode.BATCHES ? Mode.CAREFUL : Mode.CAREFUL_IMMEDIATE;
                    transaction.isUncertain = false;
                } else if (kind == FailureKind.AGAIN && failures < retries) {
                    failures++;
                    TimeUnit.MILLISECONDS.sleep(
                            Database.RETRY_BACKOFF.delay(failures).toMillis());
                } else {
                    SinkTable failed = transaction.rows.current();
                    throw (failed == null ? database : failed.database()).failure(e);
                }
            }
        }
    }

    /** One that is written until it is committed. */
    private final class Transaction {
        private final List<Epoch> epochs;
        private final Map<SinkTable, List<Batch>> batches = new LinkedHashMap<>();
        private final Map<SinkTable, List<DeadLetter>> refused = new LinkedHashMap<>();
        private TransactionWriter rows;
        private Mode mode = Mode.BATCHES;
        private boolean isUncertain;
        private long referenceWaitNanos = REFERENCE_WAIT_NANOS;

        Transaction(List<Epoch> epochs) {
            this.epochs = epochs;
            this.rows = plan();
        }

        private TransactionWriter plan() {
            batches.clear();
            for (Epoch epoch : epochs) {
                epoch.batches()
                        .forEach((table, more) -> batches.computeIfAbsent(table, first -> new ArrayList<>())
                                .addAll(more));
            }
            return new TransactionWriter(tables, batches);
        }

        private long epoch() {
            return epochs.get(epochs.size() - 1).number();
        }

        void run(WriteSession session) throws SQLException, InterruptedException {
            Connection on = session.connection();
            if (isUncertain && wasCommitted(on)) {
                return;
            }
            isUncertain = false;
            for (SinkTable table : tables) {
                table.watch().beforeWrite(on);
            }
            if (mode == Mode.BATCHES) {
                rows.write(session);
            } else {
                writeCarefully(session);
                rows.deleteOutdated(session);
            }
            for (SinkTable table : tables) {
                table.watch().beforeCommit(on, batches.containsKey(table), rows.mayHaveDeleted());
            }
            for (SinkTable table : batches.keySet()) {
                List<DeadLetter> letters = rows.letters(table);
                refused.put(table, letters);
                if (table.epochs() != null) {
                    table.epochs().write(on, epoch(), table.refusals().toKeep(letters, session.maxStatementBytes()));
                }
            }
            Steps.done("transaction filled");
            isUncertain = true;
            on.commit();
            Steps.done("transaction committed");
        }

        /** A row and the row it refers to may come from different sources, and so in different epochs. */
        private void writeCarefully(WriteSession session) throws SQLException, InterruptedException {
            while (true) {
                database.dialect().deferConstraints(session.connection(), mode == Mode.CAREFUL);
                rows.writeCarefully(session);
                if (!rows.needsLaterRows() || referenceWaitNanos <= 0) {
                    return;
                }
                long startNanos = System.nanoTime();
                Epoch next = handedOver.poll(referenceWaitNanos, TimeUnit.NANOSECONDS);
                if (next == null) {
                    referenceWaitNanos = 0;
                    return;
                }
                referenceWaitNanos -= System.nanoTime() - startNanos;
                epochs.add(next);
                handedOver.drainTo(epochs);
                rows = plan();
                session.connection().rollback();
            }
        }

        /** Any table can tell, because all were in the one transaction. */
        private boolean wasCommitted(Connection on) throws SQLException {
            EpochTable marker = batches.keySet().iterator().next().epochs();
            boolean isThere = marker != null && marker.last(on) >= epoch();
            on.rollback();
            return isThere;
        }

        /** Without state there is no record of what was committed, and only rows with a key can safely be written again. */
        void checkRepeatable(SQLException cause) {
            for (SinkTable table : batches.keySet()) {
                if (isUncertain && table.epochs() == null && !table.writer().hasKey()) {
                    throw new MillraceException(
                                    ErrorCode.IO,
                                    "the connection to " + database.options().server()
                                            + " broke during a commit, so the last rows may or may not be in the table: "
                                            + Database.text(cause),
                                    "Check the table. A pipeline that keeps its state (millrace up, or millrace run --state) or a table"
                                            + " with a PRIMARY KEY recovers from this by itself.",
                                    cause)
                            .with("table", table.database().options().table());
                }
            }
        }

        void committed() {
            tables.forEach(table -> table.watch().committed());
            refused.forEach((table, letters) -> {
                table.refusals().add(letters);
                if (table.epochs() != null) {
                    table.epochs().committed(epoch());
                }
            });
        }
    }

    private WriteSession connected() throws SQLException {
        Connection open = connection;
        if (open == null) {
            open = database.connect();
            connection = open;
            maxStatementBytes = database.dialect().prepareToWrite(open);
            open.setAutoCommit(false);
        }
        return new WriteSession(open, maxStatementBytes);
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
