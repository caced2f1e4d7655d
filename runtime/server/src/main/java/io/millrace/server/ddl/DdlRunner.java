package io.millrace.server.ddl;

import static java.util.Objects.requireNonNull;

import io.millrace.data.MillraceException;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.CatalogTransaction;
import io.millrace.server.catalog.OpenTransaction;
import io.millrace.server.control.ProjectLoop;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the DDL of all clients, one statement at a time. A statement that fails leaves nothing behind. Its methods throw {@code SqlFailure}. Thread-safe. */
public final class DdlRunner {
    private static final Logger LOG = LoggerFactory.getLogger(DdlRunner.class);
    private static final long CANCEL_CHECK_MILLIS = 100;

    /** Also ends a deadlock between two transactions that change each other's files. */
    private static final long FILE_LOCK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ReentrantLock lock = new ReentrantLock(true);
    private final ProjectPipelineFactory factory;
    private final CatalogStore store;
    private final ProjectLoop loop;
    private final DdlPipelines pipelines;
    private final ClientConnections connections;

    /** Another transaction has changed a file that the statement needs. */
    static final class LockedFileException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final String path;

        LockedFileException(String path) {
            this.path = path;
        }
    }

    public DdlRunner(
            ProjectPipelineFactory factory, ProjectLoop loop, DdlPipelines pipelines, ClientConnections connections) {
        this.factory = factory;
        this.store = factory.catalog();
        this.loop = loop;
        this.pipelines = pipelines;
        this.connections = connections;
    }

    public ProjectEdits.Defined run(String text, ProjectEdits.DdlClient client) {
        CatalogTransaction transaction = new CatalogTransaction(store, client.transactionId());
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                return attempt(text, client, transaction);
            } catch (LockedFileException e) {
                FileChanges.await(() -> !transaction.lockedFiles().contains(e.path), () -> {
                    client.checkCanceled();
                    if (System.nanoTime() - beganNanos > FILE_LOCK_NANOS) {
                        throw new SqlFailure(
                                SqlState.LOCK_TIMEOUT,
                                "another transaction has changed " + e.path + ", and has not ended",
                                "pg_stat_activity lists it.");
                    }
                });
            }
        }
    }

    private ProjectEdits.Defined attempt(String text, ProjectEdits.DdlClient client, CatalogTransaction transaction) {
        Statement statement = new Statement(transaction);
        acquire(client);
        try {
            await(
                    store.image().revision(),
                    SqlState.SQL_UNAVAILABLE,
                    "an earlier change of the project is not finished: ");
            ProjectEdits.Defined defined = new DefinitionFiles(
                            factory, new FileChanges(factory, this, transaction), pipelines, connections)
                    .run(text, client);
            return new ProjectEdits.Defined(
                    defined.name(), defined.warnings(), transaction.depth() > statement.depth ? statement : null);
        } catch (RuntimeException e) {
            try {
                statement.rollBack();
            } catch (SqlFailure delayed) {
                e.addSuppressed(delayed);
            }
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private void acquire(ProjectEdits.DdlClient client) {
        try {
            while (!lock.tryLock(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                client.checkCanceled();
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** See {@link ProjectEdits#restartSequences}. */
    public ProjectEdits.Uncommitted restartSequences(String table, String transactionId) {
        CatalogTransaction transaction = new CatalogTransaction(store, transactionId);
        Statement statement = new Statement(transaction);
        try {
            new FileChanges(factory, this, transaction)
                    .restartSequences(factory.editable().sequences().startsOfThoseOwnedBy(table));
        } catch (RuntimeException e) {
            statement.rollBack();
            throw e;
        }
        return statement;
    }

    /** Lets other statements run during a long wait. */
    <T> T unlocked(Supplier<T> wait) {
        lock.unlock();
        try {
            return wait.get();
        } finally {
            lock.lock();
        }
    }

    /** Writes to the catalog, and returns when the pipelines and tables have been given that revision. */
    void carryOut(LongSupplier write) {
        await(record(write), SqlState.UNKNOWN_OUTCOME, "the change is recorded, but not finished: ");
    }

    private static long record(LongSupplier write) {
        try {
            return write.getAsLong();
        } catch (MillraceException e) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_OUTCOME,
                    String.valueOf(e.getMessage()),
                    "All of the change or none is applied. " + e.hint());
        }
    }

    private void await(long revision, SqlState state, String prefix) {
        try {
            loop.await(revision).get(5, TimeUnit.MINUTES);
        } catch (ExecutionException e) {
            throw new SqlFailure(
                    state,
                    prefix + requireNonNull(e.getCause()).getMessage(),
                    "The server keeps trying; see 'millrace status'.");
        } catch (TimeoutException e) {
            throw new SqlFailure(state, prefix + "it has taken 5 minutes", "See 'millrace status'.");
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private final class Statement implements ProjectEdits.Uncommitted {
        private final CatalogTransaction transaction;
        private final int depth;

        Statement(CatalogTransaction transaction) {
            this.transaction = transaction;
            this.depth = transaction.depth();
        }

        @Override
        public void rollBack() {
            lock.lock();
            try {
                carryOut(() -> transaction.rollBackTo(depth));
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void prepare(List<ProjectEdits.TableChanges> rows) {
            if (transaction.depth() > 0) {
                String table = rows.get(0).descriptor().name();
                OpenTransaction.Witness witness = new OpenTransaction.Witness(
                        table,
                        rows.get(0).changes().iterator().next().key(),
                        factory.editable().writer(table).end());
                var unused = record(() -> transaction.prepare(witness));
            }
        }

        @Override
        public void commit() {
            if (transaction.depth() > 0) {
                long revision = record(transaction::commit);
                try {
                    await(revision, SqlState.SQL_UNAVAILABLE, "");
                } catch (SqlFailure e) {
                    LOG.debug("The transaction is committed; its cleanup is retried.", e);
                }
            }
        }
    }
}
