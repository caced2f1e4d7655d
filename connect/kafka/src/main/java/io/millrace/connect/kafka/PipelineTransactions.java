package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.dataflow.Lineage;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.Share;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Writes the tables of a pipeline that are on one cluster together: the rows of an epoch are visible in all of them at one moment.
 * Each transaction takes all epochs that were handed over while the last one was committed. So there is one commit at a time, an epoch never
 * waits for another one's, and an idle pipeline commits at once. It has a thread only while it commits by itself, and not through the {@link
 * SharedProducer}.
 */
final class PipelineTransactions {
    private static final long CLOSE_MILLIS = 1_000;

    /** A pipeline that can share transactions keeps its own producer this long, in case the next epoch is large too. */
    private static final long KEEP_PRODUCER_MILLIS = 3_000;

    /** The shared producer's thread does nothing but write. */
    private static final Executor OUTCOMES = Threads.onDemand(
            "millrace-shared-commits", Math.max(2, Runtime.getRuntime().availableProcessors()));

    /** Those that tables can still join; the lock for it and for {@link #tables}. */
    private static final Map<Group, PipelineTransactions> JOINABLE = new HashMap<>();

    private final @Nullable Group group;
    private final Transactions transactions;
    private final Executor alone;

    /** Its holder uses {@link #transactions}. */
    private final Semaphore turn = new Semaphore(1);

    private final Map<TransactionalTable, CommitListener> listeners = new ConcurrentHashMap<>();
    private final AtomicBoolean isDisconnectDue = new AtomicBoolean();
    private volatile @Nullable Thread committer;
    private volatile long lastAloneNanos;
    private final List<TransactionalTable> tables = new ArrayList<>();

    private final LinkedBlockingQueue<Epoch> handedOver = new LinkedBlockingQueue<>();
    private @Nullable Epoch current;
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;

    /**
     * What tables have in common that are written together.
     *
     * @param prefix of transactional ids
     * @param client the settings of Kafka's clients
     */
    record Group(Lineage lineage, String prefix, Map<String, String> client) {}

    /** What the tables have of an epoch, until it is committed. */
    private record Epoch(long number, List<TransactionPart> parts, CompletableFuture<Void> committed) {}

    private PipelineTransactions(@Nullable Group group, TransactionalTable first, ClientProperties properties) {
        this.group = group;
        BrokerRetries retries = BrokerRetries.whileWriting(properties, first.name());
        this.transactions = new Transactions(
                properties, first.writer(), group == null ? "" : group.lineage().id(), retries);
        this.alone = Threads.onDemand("millrace-" + first.name() + "-transactions", 1);
    }

    /** For a table that is written with those of its group that came before; see {@link #takeOver}. */
    static PipelineTransactions join(Group group, TransactionalTable table, ClientProperties properties) {
        synchronized (JOINABLE) {
            PipelineTransactions joined = JOINABLE.get(group);
            // Where the table is there already, another start of the pipeline is about to end.
            if (joined == null || joined.failure != null || joined.has(table)) {
                joined = new PipelineTransactions(group, table, properties);
                JOINABLE.put(group, joined);
            }
            joined.tables.add(table);
            return joined;
        }
    }

    /** For a table that nobody goes on with. */
    static PipelineTransactions alone(TransactionalTable table, ClientProperties properties) {
        PipelineTransactions alone = new PipelineTransactions(null, table, properties);
        alone.tables.add(table);
        return alone;
    }

    private boolean has(TransactionalTable table) {
        return tables.stream().anyMatch(one -> one.writer().equals(table.writer()));
    }

    /**
     * Takes a table over from whatever process wrote it before.
     *
     * @return the last epoch of the lineage that was committed, 0 if there is none
     */
    long takeOver(TransactionalTable table) throws InterruptedException {
        return takeOver(table, new StagedEvents());
    }

    /** See {@link Transactions#takeOver}. */
    long takeOver(TransactionalTable table, @Nullable StagedEvents announcement) throws InterruptedException {
        turn.acquire();
        try {
            return transactions.takeOver(table, announcement);
        } finally {
            noteAlone();
            passTurn();
        }
    }

    /** Called before the table's first epoch. */
    void listen(TransactionalTable table, CommitListener listener) {
        listeners.put(table, listener);
    }

    /** See {@link Transactions#describe}. */
    void describe(String topic, Share share) {
        transactions.describe(topic, share);
    }

    /** Takes what a table has of an epoch; completes when the epoch is committed. */
    synchronized CompletableFuture<Void> add(TransactionPart part) {
        if (current != null && current.number() != part.epoch()) {
            endEpoch();
        }
        if (current == null) {
            current = new Epoch(part.epoch(), new ArrayList<>(), new CompletableFuture<>());
        }
        current.parts().add(part);
        return current.committed();
    }

    /** All tables have given what they have of the epoch. */
    synchronized void endEpoch() {
        Epoch ended = current;
        if (ended == null) {
            return;
        }
        current = null;
        handedOver.add(ended);
        commitNext();
    }

    private void passTurn() {
        turn.release();
        commitNext();
    }

    private void commitNext() {
        while (!handedOver.isEmpty() && turn.tryAcquire()) {
            List<Epoch> epochs = new ArrayList<>();
            handedOver.drainTo(epochs);
            Throwable cause = failure == null && isClosed ? new InterruptedException("the sink was closed") : failure;
            if (cause == null && !epochs.isEmpty()) {
                commit(epochs);
                return;
            } else if (cause != null) {
                fail(epochs, cause);
            }
            turn.release();
        }
    }

    /** The turn is passed on when the epochs are acknowledged, or have failed. */
    private void commit(List<Epoch> epochs) {
        List<TransactionPart> parts = new ArrayList<>();
        epochs.forEach(epoch -> parts.addAll(epoch.parts()));
        CompletableFuture<Boolean> shared = transactions.share(parts);
        CompletableFuture<Void> shown = shared == null
                ? commitAlone(parts, false)
                : shared.thenComposeAsync(
                        isCommitted ->
                                isCommitted ? show(transactions.committed(parts), parts) : commitAlone(parts, true),
                        OUTCOMES);
        var unused = shown.whenComplete((done, thrown) -> {
            if (thrown == null) {
                parts.forEach(TransactionPart::release);
                epochs.forEach(epoch -> epoch.committed().complete(null));
            } else {
                fail(
                        epochs,
                        thrown instanceof CompletionException ? Objects.requireNonNull(thrown.getCause()) : thrown);
            }
            passTurn();
        });
    }

    /** @param wasShared whether a shared transaction with these parts has failed */
    private CompletableFuture<Void> commitAlone(List<TransactionPart> parts, boolean wasShared) {
        return CompletableFuture.completedFuture(parts)
                .thenComposeAsync(
                        same -> {
                            // The tables come first: they refuse a commit of which they have fetched a part.
                            CompletableFuture<Void> shown = show(commitOnThisThread(parts, wasShared), parts);
                            transactions.handOver();
                            return shown;
                        },
                        alone);
    }

    private EpochHeader commitOnThisThread(List<TransactionPart> parts, boolean wasShared) {
        committer = Thread.currentThread();
        try {
            if (wasShared && isClosed) {
                throw new InterruptedException("the sink was closed");
            } else if (wasShared) {
                transactions.disconnect();
            }
            return transactions.commit(parts);
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        } finally {
            committer = null;
            noteAlone();
        }
    }

    private CompletableFuture<Void> show(EpochHeader header, List<TransactionPart> parts) {
        return listeners.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : listeners.values().iterator().next().committed(header, parts, listeners);
    }

    /** Called with the turn. */
    private void noteAlone() {
        lastAloneNanos = System.nanoTime();
        disconnectLater();
    }

    private void disconnectLater() {
        if (!isClosed && transactions.hasSpareProducer() && isDisconnectDue.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(KEEP_PRODUCER_MILLIS, TimeUnit.MILLISECONDS, OUTCOMES)
                    .execute(this::disconnectIfIdle);
        }
    }

    private void disconnectIfIdle() {
        isDisconnectDue.set(false);
        if (System.nanoTime() - lastAloneNanos >= TimeUnit.MILLISECONDS.toNanos(KEEP_PRODUCER_MILLIS)
                && turn.tryAcquire()) {
            try {
                transactions.disconnectIfShared();
            } finally {
                passTurn();
            }
        }
        disconnectLater();
    }

    /** Nothing is committed any more. */
    private void fail(List<Epoch> epochs, Throwable cause) {
        failure = cause;
        for (Epoch epoch : epochs) {
            epoch.parts().forEach(TransactionPart::release);
            epoch.committed().completeExceptionally(cause);
        }
    }

    @Nullable
    String waitingFor() {
        return turn.availablePermits() > 0 ? null : transactions.waitingFor();
    }

    /** With the last table, all ends: what is being committed may come to its end, and what waits behind it is left out. */
    void leave(TransactionalTable table) {
        synchronized (JOINABLE) {
            if (!tables.remove(table) || !tables.isEmpty()) {
                return;
            }
            isClosed = true;
            if (group != null) {
                JOINABLE.remove(group, this);
            }
        }
        try {
            boolean isIdle = turn.tryAcquire(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
            Thread busy = committer;
            if (!isIdle && busy != null) {
                busy.interrupt();
                isIdle = turn.tryAcquire(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
            }
            if (isIdle) {
                passTurn();
            }
        } catch (InterruptedException e) {
            Optional.ofNullable(committer).ifPresent(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
        transactions.close();
    }
}
