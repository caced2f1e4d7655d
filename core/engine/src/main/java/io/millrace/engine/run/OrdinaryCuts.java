package io.millrace.engine.run;

import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.engine.graph.Graph;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the next ordinary epoch starts and what it takes: what is there, for a pipeline that runs alone, or what the {@linkplain
 * AlignedCuts project's timeline} says. Used by the epoch loop's thread, except for {@link #waitingFor}.
 */
final class OrdinaryCuts {
    private final String name;
    private final Graph graph;
    private final SourceFeeds feeds;
    private final EpochPace pace;
    private final SourcePacing pacing;
    private final PipelineSettings settings;
    private final DatabaseSources databases;
    private final LargeSteps largeSteps;

    /** Null for a pipeline that runs alone, and until it has joined. */
    private volatile @Nullable AlignedCuts aligned;

    /** Whether an epoch is due even without input, but has to wait for other pipelines. */
    private boolean isHeldUp;

    /** Whether an epoch has taken the end of all sources. */
    private boolean hasInputEnded;

    /** How much longer the next epoch waits for more input, as of the last look. */
    private long pauseNanos;

    private long delayedUntilNanos = System.nanoTime();

    OrdinaryCuts(
            String name,
            Graph graph,
            SourceFeeds feeds,
            EpochPace pace,
            SourcePacing pacing,
            LargeSteps largeSteps,
            PipelineSettings settings) {
        this.largeSteps = largeSteps;
        this.pacing = pacing;
        this.name = name;
        this.graph = graph;
        this.feeds = feeds;
        this.pace = pace;
        this.settings = settings;
        this.databases = new DatabaseSources(graph);
        if (takesTransactions()) {
            pace.disableFolding();
        }
    }

    /** Whether epochs consist of whole transactions of databases or of upstream tables. */
    boolean takesTransactions() {
        Alignment place = settings.alignment();
        return !databases.isEmpty() || (place != null && place.readsTables(graph));
    }

    /** Does nothing if it runs alone, or has joined already. No epoch may be on its way. */
    void joinTimeline() {
        if (isAligned() && aligned == null) {
            Alignment place =
                    Objects.requireNonNullElseGet(settings.alignment(), () -> Alignment.alone(name, settings.clock()));
            aligned = new AlignedCuts(place, graph, feeds, databases, largeSteps, settings);
        }
    }

    /** The same after bounded reading: its tables then need a point, whether or not input comes. */
    void joinTimelineLate() {
        if (aligned == null) {
            joinTimeline();
            isHeldUp = aligned != null;
        }
    }

    /** Whether timers have to wait, because the epoch for an earlier one does. */
    boolean isHeldUp() {
        return isHeldUp;
    }

    void endInput() {
        hasInputEnded = true;
    }

    boolean hasInputEnded() {
        return hasInputEnded;
    }

    /** How long {@link #next} will have nothing unless the loop is woken; {@code Long.MAX_VALUE} if there is no limit. */
    long idleNanos() {
        AlignedCuts cuts = aligned;
        long lookNanos = TimeUnit.MILLISECONDS.toNanos(AlignedCuts.LOOK_MILLIS);
        if (pauseNanos == 0 && cuts == null) {
            return feeds.isReady() ? 0 : Long.MAX_VALUE;
        } else if (feeds.hasChanged()) {
            return 0;
        } else if (pauseNanos > 0) {
            return Math.min(pauseNanos, lookNanos);
        }
        return isHeldUp || (cuts != null && cuts.isWaiting()) ? lookNanos : untilOmittedDueNanos();
    }

    /** When an epoch has to take the {@link OmittedInput}; {@code Long.MAX_VALUE} if there is none. */
    long untilOmittedDueNanos() {
        AlignedCuts cuts = aligned;
        return cuts == null ? Long.MAX_VALUE : cuts.untilOmittedDueNanos();
    }

    /** What the next epoch takes; null if none is to run now. */
    AlignedCuts.@Nullable Step next(boolean isTimerDue, boolean hasCaughtUp) {
        AlignedCuts cuts = aligned;
        boolean isDue = isTimerDue || isHeldUp || hasInputEnded;
        pauseNanos = isDue ? 0 : pauseNanos(cuts, hasCaughtUp);
        pacing.setFolding(pace.isFolding());
        if (pauseNanos > 0) {
            return null;
        } else if (cuts == null) {
            SourceFeeds.Taken taken = feeds.take(pace.rows());
            boolean hasWork = isTimerDue || !taken.isEmpty() || taken.allFinished();
            return hasWork ? new AlignedCuts.Step(taken, List.of(), null) : null;
        }
        cuts.setStepRows(pace.stepRows());
        AlignedCuts.Step step = cuts.next(isDue, pace.rows());
        isHeldUp = isDue && step == null;
        return step;
    }

    private long pauseNanos(@Nullable AlignedCuts cuts, boolean hasCaughtUp) {
        long delayNanos = delayedUntilNanos - System.nanoTime();
        if (delayNanos > 0 && (cuts == null || !cuts.isUrgent())) {
            var unused = feeds.backlog(System.nanoTime()); // so that the loop does not spin on what is queued
            return delayNanos;
        }
        if (!pace.mayWait() && !(hasCaughtUp && pacing.delaysQueuedRows())) {
            return 0;
        }
        long nowNanos = System.nanoTime();
        EpochPace.Backlog backlog = feeds.backlog(nowNanos); // first, so that a later wake-up is not lost
        if (pace.mayWait()) {
            boolean isUrgent = cuts != null && (cuts.isUrgent() || cuts.isAwaitedDownstream());
            return isUrgent ? 0 : TimeUnit.MILLISECONDS.toNanos(pace.waitMillis(backlog, nowNanos, hasCaughtUp));
        }
        return cuts != null && cuts.isUrgent() ? 0 : pacing.waitNanos(feeds, backlog, nowNanos);
    }

    /** Whether the results so far include only a part of a transaction. */
    boolean isWithinTransaction() {
        AlignedCuts cuts = aligned;
        return cuts != null && cuts.isWithinTransaction();
    }

    /** Whether the last epoch has taken only a part of its cut. */
    boolean isBetweenPoints() {
        AlignedCuts cuts = aligned;
        return cuts != null && cuts.isBetweenPoints();
    }

    /** See {@link AlignedCuts#hasTakenCaughtUpTables}. */
    boolean hasTakenCaughtUpTables() {
        AlignedCuts cuts = aligned;
        return cuts == null || cuts.hasTakenCaughtUpTables();
    }

    /** See {@link AlignedCuts#caughtUp}. */
    void caughtUp() {
        AlignedCuts cuts = aligned;
        if (cuts != null) {
            cuts.caughtUp();
        }
    }

    /** Returns what has to run when an epoch has arrived; {@code cut} is the one that it completes, if any. */
    Runnable onCommit(@Nullable Cut cut, long epoch, List<Dataflow.SinkTime> times) {
        AlignedCuts cuts = aligned;
        return cuts == null || cut == null ? () -> {} : cuts.onCommit(cut, epoch, times);
    }

    /** The same for an epoch whose results are not the query's answer. */
    Runnable onWithheld(@Nullable Cut cut, OutputGate.Failure failure) {
        AlignedCuts cuts = aligned;
        return cuts == null || cut == null ? () -> {} : cuts.onWithheld(cut, failure);
    }

    /** Its place on the timeline; null if it runs alone, or has not joined yet. */
    @Nullable
    Member member() {
        AlignedCuts cuts = aligned;
        return cuts == null ? null : cuts.member();
    }

    /** Whether it joins a timeline, now or later. */
    boolean isAligned() {
        return settings.alignment() != null || !databases.isEmpty();
    }

    /** Has the next epoch wait for more input. It does not delay one that a statement waits for. */
    void delayUntil(long nanos) {
        delayedUntilNanos = nanos;
    }

    /** See {@link AlignedCuts#extendLastCut}. */
    void extendLastCut(long epoch) {
        AlignedCuts cuts = aligned;
        if (cuts != null) {
            cuts.extendLastCut(epoch);
        }
    }

    /** See {@link AlignedCuts#publishIfUnchanged}. */
    boolean publishIfUnchanged(AlignedCuts.Step step, long lastEpoch) {
        AlignedCuts cuts = aligned;
        return cuts != null && !hasInputEnded && cuts.publishIfUnchanged(step, lastEpoch);
    }

    /** The sinks have finished, and may have made more rows visible. */
    void republish() {
        AlignedCuts cuts = aligned;
        if (cuts != null) {
            cuts.republish();
        }
    }

    /** The other pipelines that it has been waiting for, for people; null if none. From any thread. */
    @Nullable
    String waitingFor() {
        AlignedCuts cuts = aligned;
        return cuts == null ? null : cuts.waitingFor();
    }

    boolean waitsForPipeline() {
        AlignedCuts cuts = aligned;
        return cuts != null && cuts.waitsForPipeline();
    }

    void close(boolean hasFinished) {
        pace.close();
        AlignedCuts cuts = aligned;
        if (cuts != null) {
            cuts.close(hasFinished);
        }
    }
}
