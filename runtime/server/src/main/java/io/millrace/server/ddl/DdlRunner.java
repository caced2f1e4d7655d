package io.millrace.server.ddl;

import static java.util.Objects.requireNonNull;

import io.millrace.data.MillraceException;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.control.ProjectLoop;
import io.millrace.server.running.DefinedRelations;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.DdlTransaction;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;

/** Runs the DDL of all clients, one statement or commit at a time. Its methods throw {@code SqlFailure}. Thread-safe. */
public final class DdlRunner {

    private static final long CANCEL_CHECK_MILLIS = 100;

    private final ReentrantLock lock = new ReentrantLock(true);
    private final ProjectPipelineFactory factory;
    private final CatalogStore store;
    private final ProjectLoop loop;
    private final DdlPipelines pipelines;
    private final ClientConnections connections;

    private final FileLocks locks = new FileLocks();

    public DdlRunner(
            ProjectPipelineFactory factory, ProjectLoop loop, DdlPipelines pipelines, ClientConnections connections) {
        this.factory = factory;
        this.store = factory.catalog();
        this.loop = loop;
        this.pipelines = pipelines;
        this.connections = connections;
    }

    public DdlTransaction begin(DefinedRelations committed) {
        return new ClientTransaction(factory, this, committed);
    }

    FileLocks locks() {
        return locks;
    }

    DdlPipelines pipelines() {
        return pipelines;
    }

    ClientConnections connections() {
        return connections;
    }

    /** Runs some work when all earlier changes are in effect, and keeps other DDL waiting. */
    <T> T exclusively(Runnable checkCanceled, Supplier<T> work) {
        try {
            while (!lock.tryLock(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                checkCanceled.run();
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
        try {
            await(
                    store.image().revision(),
                    SqlState.SQL_UNAVAILABLE,
                    "an earlier change of the project is not finished: ");
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    /** Writes to the catalog, and returns when the pipelines and tables have been given that revision. */
    void carryOut(LongSupplier write) {
        await(record(write), SqlState.UNKNOWN_OUTCOME, "the change is recorded, but not finished: ");
    }

    static long record(LongSupplier write) {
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
}
