package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.dataflow.Lineage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Writes the tables of a pipeline that are on one cluster together: the rows of an epoch are visible in all of them at one moment.
 * On a thread of its own, each transaction takes all epochs that were handed over while the last one was committed. So there is one
 * commit at a time, an epoch never waits for another one's, and an idle pipeline commits at once.
 */
final class PipelineTransactions {
    private static final long CLOSE_MILLIS = 1_000;

    /** Those that tables can still join; the lock for it and for {@link #tables}. */
    private static final Map<Group, PipelineTransactions> JOINABLE = new HashMap<>();

    private final @Nullable Group group;
    private final BrokerRetries retries;
    private final Transactions transactions;
    private final Thread thread;
    private final List<TransactionalTable> tables = new ArrayList<>();

    private final LinkedBlockingQueue<Epoch> handedOver = new LinkedBlockingQueue<>();
    private @Nullable Epoch current;
    private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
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
    private record Epoch(long number, List<Transactions.Part> parts, CompletableFuture<Void> committed) {}

    private PipelineTransactions(@Nullable Group group, TransactionalTable first, ClientProperties properties) {
        this.group = group;
        this.retries = BrokerRetries.whileWriting(properties, first.name());
        this.transactions = new Transactions(
                properties, first.writer(), group == null ? "" : group.lineage().id(), retries);
        this.thread = Threads.daemon("millrace-" + first.name() + "-transactions", this::run);
        thread.start();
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
        synchronized (transactions) {
            return transactions.takeOver(table, announcement);
        }
    }

    /** Takes what a table has of an epoch; completes when the epoch is committed. */
    synchronized CompletableFuture<Void> add(Transactions.Part part) {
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
        last = ended.committed();
        handedOver.add(ended);
        if (failure != null) {
            fail(failure);
        }
    }

    private void run() {
        List<Epoch> epochs = new ArrayList<>();
        try {
            while (!isClosed) {
                epochs.clear();
                epochs.add(handedOver.take());
                handedOver.drainTo(epochs);
                List<Transactions.Part> parts = new ArrayList<>();
                epochs.forEach(epoch -> parts.addAll(epoch.parts()));
                synchronized (transactions) {
                    transactions.commit(parts);
                }
                epochs.forEach(epoch -> epoch.committed().complete(null));
            }
            fail(new InterruptedException("the sink was closed"));
        } catch (Throwable e) {
            epochs.forEach(epoch -> epoch.committed().completeExceptionally(e));
            fail(e);
        }
    }

    /** Nothing is committed any more. */
    private void fail(Throwable cause) {
        failure = cause;
        for (Epoch epoch = handedOver.poll(); epoch != null; epoch = handedOver.poll()) {
            epoch.parts().forEach(Transactions.Part::release);
            epoch.committed().completeExceptionally(cause);
        }
    }

    @Nullable
    String waitingFor() {
        return retries.waitingFor();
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
            if (!handedOver.isEmpty() || !last.isDone()) {
                thread.join(CLOSE_MILLIS);
            }
            thread.interrupt();
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        transactions.close();
    }
}
