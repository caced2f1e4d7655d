package io.millrace.engine.run;

import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Source;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.engine.align.SplitState;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the epochs of a pipeline at the points that its project's timeline chooses, and publishes them when they are committed.
 *
 * <p>The step from one point to the next is one epoch, however large. Only a step that does not fit into memory becomes several epochs,
 * whose results are withheld until the last one. A pipeline that only appends delivers them, and its tables are between points meanwhile. Used by the epoch loop's thread.
 */
final class AlignedCuts {
    /** How often a pipeline that waits for others looks again without being woken. */
    static final long LOOK_MILLIS = 100;

    /** A partition that has nothing more to read this long before its limit has lost the events up to there. */
    private static final long UNREACHABLE_MILLIS = 3_000;

    /** A shorter wait for its own table is ordinary back-pressure, and is not reported. */
    private static final long UNREPORTED_HOLD_MILLIS = 5_000;

    private final Graph graph;
    private final Timeline timeline;
    private final SourceFeeds feeds;
    private final InstantSource clock;
    private final Member member;
    private final DatabaseSources databases;
    private final LargeSteps largeSteps;
    private final OmittedInput omitted;
    private final boolean readsTables;
    private final Map<Integer, String> tables = new HashMap<>();
    private final Map<Integer, Long> watermarks = new HashMap<>();

    /** The cut whose input is being waited for. */
    private volatile @Nullable Cut goal;

    private long goalSinceMillis;
    private @Nullable Cut lastCut;
    private long lastCutEpoch;
    private boolean hasSubscribed;
    private boolean isAtPoint;
    private boolean hasCaughtUp;

    /** The last commit, while some of its tables are not visible yet. */
    private volatile @Nullable Commit incomplete;

    /** The last commit; null before the first. */
    private volatile @Nullable Commit published;

    /** Null unless the pipeline waits for one of its own tables. */
    private volatile @Nullable Hold hold;

    private record Hold(String topic, long sinceMillis) {}

    /** What an epoch takes; {@code cut} is null unless the epoch completes one. */
    record Step(
            SourceFeeds.Taken taken,
            List<EpochRecord.SourceWatermark> watermarks,
            @Nullable Cut cut) {}

    private record Commit(Cut cut, long epoch, List<Dataflow.SinkTime> times) {}

    /** To be made when the sinks have resumed, and before a reader starts. */
    AlignedCuts(
            Alignment alignment,
            Graph graph,
            SourceFeeds feeds,
            DatabaseSources databases,
            LargeSteps largeSteps,
            PipelineSettings settings) {
        this.largeSteps = largeSteps;
        this.databases = databases;
        this.graph = graph;
        this.timeline = alignment.timeline();
        this.feeds = feeds;
        this.clock = settings.clock();
        this.omitted = new OmittedInput(source -> hasCaughtUp && feeds.isShared(source));
        this.readsTables = alignment.readsTables(graph);
        Map<String, Boolean> tracked = new HashMap<>();
        for (GraphNode.SinkNode node : graph.sinks()) {
            String topic = alignment.servedTopics().get(node.table());
            if (topic != null) {
                tracked.merge(topic, TableCalls.write(node.table(), node.sink()::trackEnds), Boolean::logicalAnd);
                tables.put(node.index(), topic);
            }
        }
        tables.values().removeIf(topic -> !tracked.getOrDefault(topic, false));
        feeds.keepRowPositions();
        this.member = alignment
                .timeline()
                .join(new Member.Setup(
                        alignment.pipeline(),
                        bySource(alignment.servedTopics()),
                        bySource(alignment.boundedSources()),
                        alignment.schema(),
                        alignment.check(),
                        settings.maxEpochRows(),
                        feeds::signal,
                        this::latestOffsets));
        member.beginCatchUp();
        tracked.forEach(alignment.timeline()::track);
    }

    private Map<Integer, String> bySource(Map<String, String> byTable) {
        Map<Integer, String> bySource = new TreeMap<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            String value = byTable.get(node.table());
            if (value != null) {
                bySource.put(node.index(), value);
            }
        }
        return bySource;
    }

    /**
     * @param isTimerDue whether an epoch is wanted even without input
     * @param maxRows how many rows the epoch takes at most, unless its cut requires more
     * @return null if no epoch can run now
     */
    @Nullable
    Step next(boolean isTimerDue, int maxRows) {
        republish();
        feeds.hurry(member.needsNewestEvents());
        CutInput.Ahead ahead = feeds.ahead(maxRows, this::logId);
        if (ahead == null || isHeldByTable()) {
            return null;
        }
        if (!hasSubscribed) {
            hasSubscribed = true;
            member.readDatabases(databases.subscribe(this::onBoundary));
        }
        Cut cut = goal;
        if (cut == null) {
            cut = member.next(ahead.splits(), ahead.endedSources(), isTimerDue || ahead.hasNews());
            if (cut == null) {
                return null;
            }
            goal = cut;
            goalSinceMillis = clock.millis();
        }
        if (!largeSteps.admits(cut)) {
            goalSinceMillis = clock.millis();
            return null;
        }
        SourceFeeds.Toward step = feeds.takeToward(cut, maxRows, Integer.MAX_VALUE, this::logId);
        if (step == null) {
            abandonIfUnreachable(cut);
            return null;
        } else if (!step.isComplete()) {
            if (!graph.revisesResults()) {
                member.beginPartial(cut);
            }
            isAtPoint = false;
            goalSinceMillis = clock.millis();
            return new Step(omitted.before(step.taken()), List.of(), null);
        }
        goal = null;
        isAtPoint = true;
        member.completed(cut, step.after().splits(), step.after().endedSources());
        return new Step(omitted.before(step.taken()), advancedWatermarks(cut), cut);
    }

    /** The loop could only wait for a reader that has yet to hand over its first rows for the boundary, and those wake it. */
    private void onBoundary() {
        if (!feeds.isAnyEmptyBefore(databases::newestEnd)) {
            feeds.signal();
        }
    }

    /** See {@link EpochPace#stepRows}. */
    void setStepRows(int rows) {
        member.setMaxEpochRows(rows);
    }

    /** A cut that has begun is finished, and so is one that a statement waits for. */
    private boolean isHeldByTable() {
        for (String topic : tables.values()) {
            if (goal == null && timeline.isTableBehind(topic) && !member.isAwaitedByRead()) {
                Hold before = hold;
                hold = new Hold(topic, before == null ? clock.millis() : before.sinceMillis());
                return true;
            }
        }
        hold = null;
        return false;
    }

    private List<EpochRecord.SourceWatermark> advancedWatermarks(Cut cut) {
        List<EpochRecord.SourceWatermark> advanced = new ArrayList<>();
        cut.watermarks().forEach((source, millis) -> {
            if (millis > watermarks.getOrDefault(source, Watermarks.UNKNOWN)) {
                watermarks.put(source, millis);
                advanced.add(new EpochRecord.SourceWatermark(source, millis));
            }
        });
        return advanced;
    }

    private void abandonIfUnreachable(Cut cut) {
        if (clock.millis() - goalSinceMillis < UNREACHABLE_MILLIS) {
            return;
        }
        Set<String> lost = new HashSet<>();
        for (SplitName split : feeds.shortSplits()) {
            String logId = logId(split);
            if (logId != null && source(split).lag().getOrDefault(split.split(), 1L) == 0) {
                lost.add(SplitState.keyOf(logId, split.split()));
            }
        }
        if (!lost.isEmpty()) {
            goal = null;
            feeds.abandonCut();
            largeSteps.end();
            member.abandon(cut, lost);
        }
    }

    /** What is to be done, on the commit thread, when the sinks have acknowledged an epoch. */
    Runnable onCommit(Cut cut, long epoch, List<Dataflow.SinkTime> times) {
        cut.setEpoch(epoch);
        lastCut = cut;
        lastCutEpoch = epoch;
        return () -> publish(new Commit(cut, epoch, times), false);
    }

    /** The same for an epoch whose results are not the query's answer. */
    Runnable onWithheld(Cut cut, OutputGate.Failure failure) {
        return failure.exists() ? () -> member.failed(cut, failure.reason()) : () -> member.withheld(cut);
    }

    Member member() {
        return member;
    }

    /**
     * Publishes the point of a step without an epoch: upstream pipelines or databases have advanced, but what the pipeline reads of their
     * tables has not changed. All epochs have to be delivered.
     *
     * @return false if the step needs an epoch
     */
    boolean publishIfUnchanged(Step step, long lastEpoch) {
        Commit last = published;
        Cut cut = step.cut();
        if (!step.watermarks().isEmpty()
                || cut == null
                || last == null
                || last.epoch() != lastEpoch
                || incomplete != null
                || !omitted.tryOmit(step.taken())) {
            return false;
        }
        cut.setNextChange(last.cut().nextChangeMillis());
        onCommit(cut, lastEpoch, last.times()).run();
        feeds.wakeReaders();
        return true;
    }

    /** See {@link OmittedInput#untilDueNanos}. */
    long untilOmittedDueNanos() {
        return omitted.untilDueNanos();
    }

    /** An epoch without input leaves the pipeline at its last cut. The point must name it, since a snapshot can replace the earlier records. */
    void extendLastCut(long epoch) {
        if (lastCut != null && lastCutEpoch == epoch - 1) {
            lastCut.setEpoch(epoch);
            lastCutEpoch = epoch;
        }
    }

    /** Publishes the last point again if a new version's tables have become visible since. */
    void republish() {
        Commit last = incomplete;
        if (last != null) {
            publish(last, true);
        }
    }

    @SuppressWarnings("ReferenceEquality") // the very commit
    private synchronized void publish(Commit commit, boolean isRepeated) {
        Map<String, LogEnds> ends = new HashMap<>();
        Set<String> hidden = new HashSet<>();
        Map<String, Long> times = new HashMap<>();
        for (Dataflow.SinkTime time : commit.times()) {
            String topic = tables.get(time.sink().index());
            LogEnds own = topic == null ? null : time.sink().sink().endsAfter(commit.epoch());
            if (topic != null && own != null) {
                ends.merge(topic, own, LogEnds::max);
                times.merge(topic, time.watermarkMillis(), Math::min);
            } else if (topic != null) {
                hidden.add(topic);
            }
        }
        if (!isRepeated || (hidden.isEmpty() && incomplete == commit)) {
            incomplete = hidden.isEmpty() ? null : commit;
            published = commit;
            ends.keySet().removeAll(hidden);
            member.committed(commit.cut(), ends, times);
            if (!hidden.isEmpty()) {
                feeds.signal(); // the loop looks again until they are visible
            }
        }
    }

    /** Whether epochs have run since the last one that completed a cut. */
    boolean isBetweenPoints() {
        return !isAtPoint && published != null;
    }

    /** Whether the last epoch may have ended within a transaction of a database. */
    boolean isWithinTransaction() {
        return !isAtPoint && !databases.isEmpty();
    }

    /** Whether the epochs so far include the upstream tables as they were when their writers had caught up. */
    boolean hasTakenCaughtUpTables() {
        return !readsTables || (goal == null && member.hasTakenCaughtUpTables());
    }

    /** Tells the readers of its tables that its last cut has caught up. */
    void caughtUp() {
        if (!hasCaughtUp) {
            hasCaughtUp = true;

            largeSteps.caughtUp();
            member.endCatchUp();
        }
    }

    /** Whether {@link #next} has to be called again soon although nothing wakes the loop. */
    boolean isWaiting() {
        return goal != null || incomplete != null || hold != null || member.isWaiting();
    }

    /** Whether the next epoch is under way, or a statement waits for it. */
    boolean isUrgent() {
        return isWaiting() || member.isAwaitedByRead();
    }

    boolean isAwaitedDownstream() {
        return member.isAwaitedDownstream();
    }

    /** What the pipeline has been waiting for, for people; null if nothing. From any thread. */
    @Nullable
    String waitingFor() {
        Hold held = hold;
        return held != null && clock.millis() - held.sinceMillis() >= UNREPORTED_HOLD_MILLIS
                ? "this server to apply the rows of topic '" + held.topic() + "'"
                : member.obstacle();
    }

    /** Whether that is another pipeline. From any thread. */
    boolean waitsForPipeline() {
        return member.obstacle() != null;
    }

    void close(boolean hasEnded) {
        databases.close();
        member.close(hasEnded);
    }

    private Source source(SplitName split) {
        return ((GraphNode.SourceNode) graph.nodes().get(split.source())).source();
    }

    private @Nullable String logId(SplitName split) {
        return source(split).logId(split.split());
    }

    private Map<String, Long> latestOffsets() {
        Map<String, Long> offsets = new HashMap<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            TableCalls.read(node.table(), node.source()::latest).forEach((split, end) -> {
                String logId = node.source().logId(split);
                if (logId != null) {
                    offsets.put(SplitState.keyOf(logId, split), end);
                }
            });
        }
        return offsets;
    }
}
