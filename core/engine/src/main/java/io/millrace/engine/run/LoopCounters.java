package io.millrace.engine.run;

import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** The counters of a running pipeline. The epoch loop samples those of the operators between epochs; any thread reads them. */
final class LoopCounters {
    private static final long INTERVAL_MILLIS = 1_000;

    /** A sample measures all state, which so many rows may have changed much. */
    private static final long MANY_ROWS = 10_000;

    private static final long BUSY_INTERVAL_MILLIS = 200;

    private final Graph graph;
    private final SourceFeeds feeds;
    private final Committer committer;
    private final UndeliveredRows undelivered = new UndeliveredRows();
    private final AtomicLong rowsIn = new AtomicLong();
    private volatile List<NodeCounters> nodes;
    private volatile List<SplitCounters> splits = List.of();

    private boolean isStale;
    private long sampledMillis = Long.MIN_VALUE;
    private long sampledRows;

    LoopCounters(Graph graph, SourceFeeds feeds, Committer committer, Dataflow dataflow) {
        this.graph = graph;
        this.feeds = feeds;
        this.committer = committer;
        this.nodes = dataflow.counters();
    }

    /** An epoch takes these batches; returns what has to run when it has been delivered. */
    Runnable taking(List<SourceFeeds.TakenBatch> batches) {
        return undelivered.add(batches);
    }

    void ran(long rows) {
        rowsIn.addAndGet(rows);
        isStale = true;
    }

    /** When the next sample is due; Long.MAX_VALUE if no epoch has run since the last one. */
    long nextTimerMillis() {
        long interval = rowsIn.get() - sampledRows >= MANY_ROWS ? BUSY_INTERVAL_MILLIS : INTERVAL_MILLIS;
        return isStale ? sampledMillis + interval : Long.MAX_VALUE;
    }

    void sample(Dataflow dataflow, long nowMillis) {
        isStale = false;
        sampledMillis = nowMillis;
        sampledRows = rowsIn.get();
        nodes = dataflow.counters();
        splits = dataflow.splitCounters();
    }

    long rowsIn() {
        return rowsIn.get();
    }

    /** As of the last sample. */
    List<NodeCounters> nodes() {
        return nodes;
    }

    PipelineCounters read(EpochWatch watch, boolean isCatchingUp) {
        Map<Integer, Map<String, Long>> lag = new TreeMap<>();
        for (GraphNode.SourceNode source : graph.sources()) {
            Map<String, Long> ofSource = new HashMap<>(source.source().lag());
            source.source().blockedEvents().forEach((split, events) -> ofSource.merge(split, events, Long::sum));
            Map<String, Long> queued = feeds.queuedRows(source.index());
            ofSource.replaceAll((split, unread) ->
                    unread + queued.getOrDefault(split, 0L) + undelivered.of(new SplitName(source.index(), split)));
            lag.put(source.index(), ofSource);
        }
        return new PipelineCounters(
                rowsIn.get(),
                committer.rowsDelivered(),
                committer.deadLetterCount(),
                committer.epochsCommitted(),
                isCatchingUp,
                committer.isDelivering(),
                nodes.stream().map(watch::current).toList(),
                splits,
                lag,
                committer.latencies().recent());
    }

    /** Of the splits with events that are unread, queued, being computed or being delivered. */
    Map<SplitName, SplitBacklog> backlogs() {
        Map<SplitName, SplitBacklog> backlogs = new HashMap<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            // In the order in which events pass through, so that none is missed.
            Map<String, Long> unread = node.source().lag();
            Map<String, Long> queued = feeds.queuedRows(node.index());
            Map<String, Long> taken = feeds.positions(node.index());
            Map<SplitName, Long> starts = undelivered.starts();
            feeds.queueEnds(node.index()).forEach((split, end) -> {
                SplitName name = new SplitName(node.index(), split);
                long lag = unread.getOrDefault(split, 0L);
                if (lag > 0 || queued.getOrDefault(split, 0L) > 0 || starts.containsKey(name)) {
                    backlogs.put(
                            name,
                            new SplitBacklog(starts.getOrDefault(name, taken.getOrDefault(split, 0L)), end + lag));
                }
            });
        }
        return backlogs;
    }

    long backlogVersion() {
        return undelivered.arrivals();
    }
}
