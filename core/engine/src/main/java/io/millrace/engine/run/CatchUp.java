package io.millrace.engine.run;

import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.TransactionLog;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Whether a pipeline has delivered all that was in its sources when it started. Until then its results are those of a past moment, and
 * counts are lower than those of an earlier run. Each source says when its readers have handed that over; the epochs then have to take what
 * was queued at that moment.
 *
 * <p>Used by the epoch loop's thread, except for {@link #isOver}.
 */
final class CatchUp {

    static final long LOOK_MILLIS = 100;

    private static final long NOT_YET = Long.MAX_VALUE;

    private final Graph graph;
    private final SourceFeeds feeds;
    private final GuessedEnds guesses;

    /** The sources that have ended or have been read far enough. */
    private final Set<Integer> read = new HashSet<>();

    /** By source and split: where the queues ended when the initial read was complete. */
    private final Map<Integer, Map<String, Long>> goals = new HashMap<>();

    /** For the tables of databases: the newest state when one was first known. */
    private final Map<Integer, TransactionLog.Boundary> boundaries = new HashMap<>();

    private long nextLookMillis = Long.MIN_VALUE;
    private volatile long overWithEpoch = NOT_YET;

    CatchUp(Graph graph, SourceFeeds feeds, long startMillis) {
        this.graph = graph;
        this.feeds = feeds;
        this.guesses = new GuessedEnds(startMillis);
    }

    /** Whether the last epoch that it takes has begun. */
    boolean isInSight() {
        return overWithEpoch != NOT_YET;
    }

    /** @param epochsCommitted how many epochs have been delivered */
    boolean isOver(long epochsCommitted) {
        return epochsCommitted >= overWithEpoch;
    }

    /**
     * The loop has taken this, and has handed over so many epochs since the start.
     *
     * @param nowMillis the clock
     * @param mayBeOver false while the results are those of a part of a transaction, or of a table that is catching up itself
     */
    void look(SourceFeeds.Taken taken, long epochs, long nowMillis, boolean mayBeOver) {
        if (isInSight()) {
            return;
        }
        read.addAll(taken.finishedSources());
        taken.batches().forEach(batch -> guesses.took(batch.source(), nowMillis));
        if (mayBeOver && nowMillis >= nextLookMillis) {
            nextLookMillis = nowMillis + LOOK_MILLIS;
            boolean hasReadAll = true;
            for (GraphNode.SourceNode source : graph.sources()) {
                hasReadAll &= hasRead(source.index(), nowMillis);
            }
            if (hasReadAll) {
                overWithEpoch = epochs;
            }
        }
    }

    /** Whether the epochs so far have taken all that one source had at the start. */
    boolean hasRead(int source, long nowMillis) {
        if (!read.contains(source) && feeds.hasAnnounced(source)) { // before that, there may be unknown splits
            GraphNode.SourceNode node = (GraphNode.SourceNode) graph.nodes().get(source);
            TransactionLog log = node.source().transactionLog();
            boolean hasBoundary = log == null || hasTakenBoundary(source, log);
            if (hasTakenInitialRead(node, nowMillis) && hasBoundary) {
                read.add(source);
            }
        }
        return read.contains(source);
    }

    /** Whether {@link #hasRead} can only guess. */
    boolean isGuessed(int source) {
        GraphNode.SourceNode node = (GraphNode.SourceNode) graph.nodes().get(source);
        return !node.isBounded() && node.source().initialRead() == InitialRead.UNKNOWN;
    }

    private boolean hasTakenInitialRead(GraphNode.SourceNode node, long nowMillis) {
        int source = node.index();
        Map<String, Long> goal = goals.get(source);
        if (goal == null) {
            // The source is asked before the queues are looked at, so that nothing slips through in between.
            boolean isHandedOver = node.source().initialRead() == InitialRead.COMPLETE
                    || (isGuessed(source) && guesses.hasReached(node, nowMillis));
            if (!isHandedOver) {
                return false;
            }
            goal = feeds.queueEnds(source);
            goals.put(source, goal);
        }
        return feeds.isTakenUpTo(source, goal);
    }

    /** A table that is being copied has no state yet, however little of its topic is unread. */
    private boolean hasTakenBoundary(int source, TransactionLog log) {
        Map.Entry<Long, TransactionLog.Boundary> newest = log.boundaries().lastEntry();
        if (newest == null) {
            return false;
        }
        TransactionLog.Boundary goal = boundaries.getOrDefault(source, newest.getValue());
        boolean isHandedOver = true;
        Map<String, Long> ends = new HashMap<>();
        for (Map.Entry<String, Long> split : feeds.queueEnds(source).entrySet()) {
            Long end = goal.positions().apply(split.getKey());
            if (end == null) {
                boundaries.remove(source);
                return false;
            }
            ends.put(split.getKey(), end);
            isHandedOver &= split.getValue() >= end;
        }
        boundaries.put(source, goal);
        return isHandedOver && feeds.isTakenUpTo(source, ends);
    }
}
