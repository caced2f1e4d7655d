package io.millrace.engine.run;

import io.millrace.base.CpuShares;
import io.millrace.base.Pacer;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One pipeline's part in the {@link Pacer}. Polled readers wait for its turn before they read, which also makes their batches larger. The
 * rows of other readers wait in the queues. Tables of upstream pipelines and of databases never wait, because their writers have done so.
 */
final class SourcePacing {
    /** After a full epoch, a pipeline counts as behind for so long. */
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Pacer.Account account;
    private final Pacer.Gate gate;
    private final int fullEpochRows;
    private final Set<Integer> paced = new HashSet<>();
    private final List<PolledReading> polled = new CopyOnWriteArrayList<>();

    /** Of the paced sources, those without a polled reader. Empty until the start, so that a simulated pipeline reads no real clock. */
    private volatile Set<Integer> queued = Set.of();

    /** Of the loop: when queued rows last had their turn. */
    private long turnNanos = System.nanoTime();

    private volatile boolean isFolding;
    private volatile long foldedTurnNanos = turnNanos;

    /** Of the loop: when it last ran a full epoch. */
    private long fullEpochNanos = turnNanos - BACKLOG_NANOS;

    private volatile boolean isBehind;
    private boolean readsStream;

    /** For sources that never wait. */
    SourcePacing(Pacer pacer, int fullEpochRows) {
        this.account = pacer.account();
        this.gate = pacer.gate();
        this.fullEpochRows = fullEpochRows;
    }

    SourcePacing(Pacer pacer, Graph graph, PipelineSettings settings) {
        this(pacer, settings.maxEpochRows());
        Alignment place = settings.alignment();
        for (GraphNode.SourceNode node : graph.sources()) {
            if (!node.isBounded() && (place == null || !place.servedTopics().containsKey(node.table()))) {
                paced.add(node.index());
            }
        }
    }

    void start(List<Reading> readings) {
        for (Reading reading : readings) {
            readsStream |= reading.source().source().transactionLog() != null
                    && paced.remove(reading.source().index());
        }
        Set<Integer> others = new HashSet<>(paced);
        for (Reading reading : readings) {
            if (reading.output() instanceof PolledReading own) {
                polled.add(own);
                others.remove(reading.source().index());
            }
        }
        queued = others;
    }

    /** While rows wait in the queues for {@link BacklogFolding}, reading them more often than once in a usual round gains nothing. */
    void setFolding(boolean folds) {
        isFolding = folds;
    }

    void chargeCpu(long nanos) {
        account.charge(nanos, 0);
    }

    void ran(long rows, boolean hasCaughtUp) {
        account.charge(0, rows);
        long now = System.nanoTime();
        fullEpochNanos = rows >= fullEpochRows ? now : fullEpochNanos;
        isBehind = (!hasCaughtUp && (rows > 0 || isBehind)) || now - fullEpochNanos < BACKLOG_NANOS;
        // A view of other views must not slow down the backlog that it is waiting for.
        if (!isBehind && rows > 0 && (readsStream || !paced.isEmpty())) {
            CpuShares.ofProcess().noteUrgent();
        }
    }

    /** As of its last epoch. From any thread. */
    boolean isBehind() {
        return isBehind;
    }

    boolean appliesTo(int source, long waitingRows) {
        return waitingRows < fullEpochRows && paced.contains(source);
    }

    /** How long the pipeline's input still waits; if that is 0, it has its turn. */
    @SuppressWarnings("ReferenceEquality") // the very reader
    long waitNanos(@Nullable PolledReading asking) {
        long waitNanos = isFolding ? foldedWaitNanos() : gate.waitNanos();
        if (waitNanos == 0) {
            for (PolledReading other : polled) {
                if (other != asking) {
                    other.shareTurn();
                }
            }
        }
        return waitNanos;
    }

    private long foldedWaitNanos() {
        long now = System.nanoTime();
        long waitNanos = Math.max(0, Pacer.USUAL_ROUND_NANOS - (now - foldedTurnNanos));
        if (waitNanos == 0) {
            foldedTurnNanos = now;
        }
        return waitNanos;
    }

    boolean delaysQueuedRows() {
        return !queued.isEmpty();
    }

    /** How long the loop leaves this backlog in the queues. Rows that have had their turn may take several epochs, and do not wait again. */
    long waitNanos(SourceFeeds feeds, EpochPace.Backlog backlog, long nowNanos) {
        if (backlog.isUrgent()
                || backlog.rows() >= fullEpochRows
                || backlog.ageNanos() >= nowNanos - turnNanos
                || !feeds.hasOnlyRowsOf(queued)) {
            return 0;
        }
        long waitNanos = waitNanos(null);
        if (waitNanos == 0) {
            turnNanos = nowNanos;
        }
        return waitNanos;
    }
}
