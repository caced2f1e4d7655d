package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.graph.Graph;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides after each epoch whether its results are the query's answer. They are not during a first load, within a step from one point to the
 * next, while a row fails, and while the {@link ViewClock} is behind. They are then withheld, and the sinks later get the net changes. The decision
 * depends on timing, so it goes into the epoch's record.
 *
 * <p>Used by the epoch loop's thread, unless a method says otherwise.
 */
@NullMarked
final class OutputGate implements AutoCloseable {
    private static final long LOADING = Long.MAX_VALUE;

    /** How much a sink that needs its epochs in memory gets at once. */
    private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** While rows fail, a restart replays every epoch, so small ones are this far apart. */
    private static final long FAILING_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int SMALL_EPOCH_ROWS = 1_000;

    private final String pipeline;
    private final Graph graph;
    private final boolean revisesResults;
    private final OrdinaryCuts cuts;
    private final Supplier<Dataflow> dataflow;

    /** Null unless the pipeline follows the clock, and has joined a timeline. */
    private volatile @Nullable ViewClock viewClock;

    private boolean hasJoined;
    /** The epoch that has ended the first load; 0 if that was before this start. */
    private volatile long loadedWithEpoch;

    private boolean isWithinStep;
    private volatile boolean isAnswer = true;
    private boolean hasRest;
    private @Nullable String lastReason;
    private volatile Failure reported = Failure.NONE;

    /**
     * The rows that fail at present.
     *
     * @param rows by table, without those that have none
     * @param reason why the last one has failed; null if that is not known
     */
    record Failure(Map<String, Long> rows, @Nullable String reason) {
        static final Failure NONE = new Failure(Map.of(), null);

        boolean exists() {
            return !rows.isEmpty();
        }

        String describe() {
            long count = rows.values().stream().reduce(0L, Math::max);
            return (count == 1 ? "1 row that fails" : count + " rows that fail")
                    + (reason == null ? "" : " (" + reason + ")");
        }
    }

    OutputGate(String pipeline, Graph graph, OrdinaryCuts cuts, Supplier<Dataflow> dataflow) {
        this.pipeline = pipeline;
        this.graph = graph;
        this.revisesResults = graph.revisesResults();
        this.cuts = cuts;
        this.dataflow = dataflow;
    }

    /** The results are partial until the pipeline has caught up. */
    void beginLoad() {
        loadedWithEpoch = LOADING;
        isAnswer = !revisesResults;
    }

    /** The recorded epochs have run again. Whatever has withheld their results may still hold. */
    void endReplay() {
        if (dataflow.get().isWithholding()) {
            beginLoad();
        }
        reported = new Failure(dataflow.get().leftOutRows(), lastReason);
    }

    /**
     * Called before each ordinary epoch is cut.
     *
     * @param isFirstLoad whether its tables have never had all their rows
     * @param wake has the epoch loop take a step
     */
    void followTimeline(boolean isFirstLoad, InstantSource machine, Runnable wake) {
        Member member = hasJoined ? null : cuts.member();
        if (member == null) {
            return;
        }
        hasJoined = true;
        if (isFirstLoad) {
            member.beginFirstLoad();
        }
        if (graph.followsClock()) {
            viewClock = new ViewClock(pipeline, graph, member, machine, isLoading(), wake);
        }
    }

    /** The next epoch takes this, unless it is left out for changing nothing. */
    void take(AlignedCuts.Step step) {
        Cut cut = step.cut();
        ViewClock own = viewClock;
        if (cut == null) {
            isWithinStep = cuts.member() != null;
            return;
        }
        isWithinStep &= !cut.isAtBoundaries(); // at no boundary, a database's tables stay where they were
        if (own != null) {
            own.reached(cut);
        }
    }

    /** See {@link ViewClock#probeIfDue}. */
    long probeIfDue(boolean hasCaughtUp) {
        ViewClock own = viewClock;
        return own == null ? Long.MAX_VALUE : own.probeIfDue(dataflow.get().nextViewTimerMillis(), hasCaughtUp);
    }

    /** When an epoch is due by the machine's clock. */
    long nextTimerMillis() {
        return viewClock == null
                ? dataflow.get().nextTimerMillis()
                : dataflow.get().nextProcessingTimerMillis();
    }

    /** Whether an epoch would release rows or move the view clock, even without input. */
    boolean needsEpoch(boolean hasCaughtUp) {
        ViewClock own = viewClock;
        return hasRest || (isLoading() && hasCaughtUp && !isWithinStep) || (own != null && own.canAdvance());
    }

    /** The view clock for the next epoch. */
    long viewClockMillis(long processingTimeMillis) {
        ViewClock own = viewClock;
        return own == null ? processingTimeMillis : own.next(dataflow.get().viewClockMillis(), processingTimeMillis);
    }

    /**
     * Called when the operators of a new epoch have run.
     *
     * @param hasCaughtUp whether it includes all input that was there at the start
     * @param areSinksHeld whether the sinks get nothing of it anyway, so that their journals may have its rows
     */
    EpochRecord.Output decide(EpochRecord epoch, boolean hasCaughtUp, boolean areSinksHeld) {
        Dataflow results = dataflow.get();
        ViewClock own = viewClock;
        if (isLoading() && hasCaughtUp && !isWithinStep) {
            loadedWithEpoch = epoch.epoch();
        }
        boolean isClockBehind =
                own != null && own.isBehind(results.nextViewTimerMillis(), epoch.processingTimeMillis());
        isAnswer = !revisesResults || !(isLoading() || isWithinStep || isClockBehind || results.hasUncomputedRows());
        hasRest = isAnswer && results.isWithholding() && results.withheldBytesForHeap() > MAX_HEAP_BYTES;
        if (isAnswer) {
            return hasRest ? EpochRecord.Output.PARTIAL : EpochRecord.Output.COMPLETE;
        }
        return areSinksHeld && !results.isWithholding() ? EpochRecord.Output.COMPLETE : EpochRecord.Output.WITHHELD;
    }

    /** Follows every epoch, also a replayed one. */
    void ran(long inputRows, List<RejectedRow> rejected) {
        if (dataflow.get().leftOutRows().isEmpty()) {
            lastReason = null;
        } else if (!rejected.isEmpty()) {
            lastReason = rejected.get(rejected.size() - 1).reason();
        }
        if (dataflow.get().hasUncomputedRows() && inputRows < SMALL_EPOCH_ROWS) {
            cuts.delayUntil(System.nanoTime() + FAILING_PAUSE_NANOS);
        }
    }

    /**
     * Returns what tells the readers of the tables about a new epoch, once that has arrived.
     *
     * @param cut the one that it completes, if any
     */
    Runnable onCommit(@Nullable Cut cut, long epoch, List<Dataflow.SinkTime> times) {
        if (cut != null && viewClock != null) {
            cut.setNextChange(dataflow.get().nextViewTimerMillis());
        }
        if (isWithinStep || (isLoading() && revisesResults)) {
            // The rows of a partial result may fail without meaning anything.
            return revisesResults ? cuts.onWithheld(cut, Failure.NONE) : cuts.onCommit(cut, epoch, times);
        }
        Failure failure = new Failure(dataflow.get().leftOutRows(), lastReason);
        Runnable publish =
                isOpen() && !failure.exists() ? cuts.onCommit(cut, epoch, times) : cuts.onWithheld(cut, failure);
        return () -> {
            reported = failure;
            publish.run();
        };
    }

    /** As of the last epoch that has arrived. From any thread. */
    Failure failure() {
        return reported;
    }

    /** Whether the results so far are the answer, and none of them is withheld. */
    boolean isOpen() {
        return isAnswer && !hasRest;
    }

    /** Whether the last decision was that the results are the answer. From any thread. */
    boolean isAnswer() {
        return isAnswer;
    }

    private boolean isLoading() {
        return loadedWithEpoch == LOADING;
    }

    /** From any thread. */
    boolean isLoaded(long lastEpochCommitted) {
        return lastEpochCommitted >= loadedWithEpoch;
    }

    /**
     * Whether a pipeline whose input has ended may end too. In a server, it stays while rows fail, so that reads keep failing.
     *
     * @throws MillraceException if rows fail elsewhere, since nothing can correct them
     */
    boolean mayEnd(boolean isInServer) {
        Map<String, Long> failing = dataflow.get().leftOutRows();
        if (!isInServer && dataflow.get().hasUncomputedRows()) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The query has no result because of " + new Failure(failing, lastReason).describe(),
                    "Correct the input, or guard the expression in the SQL (CASE, NULLIF, a WHERE).",
                    null);
        }
        return isOpen() && (!isInServer || failing.isEmpty());
    }

    @Override
    public void close() {
        ViewClock own = viewClock;
        if (own != null) {
            own.close();
        }
    }
}
