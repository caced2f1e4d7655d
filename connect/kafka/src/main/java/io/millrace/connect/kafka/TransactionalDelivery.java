package io.millrace.connect.kafka;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.kafka.ServedFormat.Share;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Delivers the epochs of a table in {@link PipelineTransactions}. */
final class TransactionalDelivery implements EpochDelivery {
    private final TransactionalTable table;
    private final PipelineTransactions transactions;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile @Nullable TableEnds ends;

    TransactionalDelivery(TransactionalTable table, PipelineTransactions transactions) {
        this.table = table;
        this.transactions = transactions;
    }

    void listen(CommitListener listener) {
        transactions.listen(table, listener);
    }

    void describe(Share share) {
        transactions.describe(Objects.requireNonNull(table.servedTopic()), share);
    }

    /** Has the epochs from now on reported to {@code newEnds}. */
    void track(TableEnds newEnds) {
        ends = newEnds;
    }

    @Override
    public CompletableFuture<Void> deliver(long epoch, List<StagedOutput> staged) {
        TransactionPart part = new TransactionPart(
                table, epoch, staged.stream().map(StagedEvents.class::cast).toList());
        TableEnds tracked = ends;
        if (tracked != null) {
            tracked.add(part);
        }
        last = transactions.add(part);
        return last;
    }

    @Override
    public void endEpoch() {
        transactions.endEpoch();
    }

    @Override
    public void finish() throws InterruptedException {
        transactions.endEpoch();
        try {
            last.get();
        } catch (ExecutionException e) {
            // Whoever handed the epoch over has it.
        }
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return table.refusals().take();
    }

    @Override
    public @Nullable String waitingFor() {
        String waitingFor = transactions.waitingFor();
        EpochMarkers markers = table.markers();
        return waitingFor != null || markers == null ? waitingFor : markers.waitingFor();
    }

    @Override
    public void close() {
        transactions.leave(table);
    }
}
