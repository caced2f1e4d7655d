package io.millrace.engine.run;

import io.millrace.dataflow.Idleness;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The instances of a graph's nodes, and their connections. Those of shards exist from the start. Those of a split are added when it opens,
 * and removed when it has ended and they have nothing left to do, so that a source with ever new splits costs no more over time.
 *
 * <p>The removal cannot be observed in any result. All that an ended split still contributes is its final watermark, and some ended splits
 * of each source stay and do that for the others.
 */
final class Instances {
    /** One would do; with more, the status of a source with few splits stays complete. */
    static final int ENDED_SPLITS_KEPT = 16;

    private final Graph graph;
    private final Placement placement;
    private final Factory factory;
    private final List<SortedMap<InstanceId, Instance>> byNode = new ArrayList<>();
    private final Map<GraphEdge, Exchange> exchanges = new LinkedHashMap<>();

    /** By node, what its removed instances had counted. */
    private final List<NodeCounters.Removed> removed = new ArrayList<>();

    private final BatchStore store;
    private int shards;
    private long changes;
    private boolean hasIdleTimeout;

    /** Creates an instance that is neither connected nor open. */
    @FunctionalInterface
    interface Factory {
        Instance create(int node, InstanceId id);
    }

    Instances(Graph graph, Placement placement, Factory factory, BatchStore store) {
        this.graph = graph;
        this.placement = placement;
        this.factory = factory;
        this.store = store;
        for (int node = 0; node < graph.nodes().size(); node++) {
            byNode.add(new TreeMap<>());
            removed.add(new NodeCounters.Removed());
        }
    }

    /** By node; a live view. */
    List<SortedMap<InstanceId, Instance>> byNode() {
        return byNode;
    }

    Collection<Instance> of(int node) {
        return byNode.get(node).values();
    }

    /** Those of a node that run here. */
    List<Instance> running(int node) {
        return of(node).stream()
                .filter(instance -> placement.runs(graph, node, instance.id()))
                .toList();
    }

    Collection<Exchange> exchanges() {
        return exchanges.values();
    }

    /** Grows whenever an instance is added or removed. */
    long changes() {
        return changes;
    }

    int shards() {
        return shards;
    }

    /** Creates the instances of so many shards, in place of any others. Called before any has state. */
    void useShards(int count) {
        if (count == shards) {
            return;
        }
        shards = count;
        List<InstanceId> splits = graph.sources().stream()
                .flatMap(source -> of(source.index()).stream())
                .map(Instance::id)
                .toList();
        for (SortedMap<InstanceId, Instance> ofNode : byNode) {
            ofNode.values().forEach(Instance::release);
            ofNode.clear();
        }
        graph.nodes().stream()
                .flatMap(node -> node.inputs().stream())
                .filter(edge -> !edge.isForward())
                .forEach(edge -> exchanges.put(edge, new Exchange(edge, shards, store)));
        for (GraphNode node : graph.nodes()) {
            for (int shard = 0; shard < shardCount(node); shard++) {
                if (placement.hasShard(shard, shards)) {
                    add(node.index(), InstanceId.ofShard(shard));
                }
            }
        }
        splits.forEach(split -> add(split.source(), split));
    }

    /** Where all rows go to one shard, there are no others: what counts everything must not be there sixteen times. */
    private int shardCount(GraphNode node) {
        List<GraphEdge> exchanged =
                node.inputs().stream().filter(edge -> !edge.isForward()).toList();
        if (exchanged.isEmpty()) {
            return 0;
        }
        return exchanged.stream().allMatch(edge -> edge.routing() instanceof Routing.Single) ? 1 : shards;
    }

    void openSplit(int source, String split) {
        add(source, InstanceId.ofSplit(source, split));
    }

    /** Does nothing if the split has been removed: a source ends its splits again after a restart. */
    void finishSplit(int source, String split) {
        Instance instance = byNode.get(source).get(InstanceId.ofSplit(source, split));
        if (instance != null) {
            instance.endInput();
        }
    }

    /** The source's instance for a split. One that has been removed returns, since a finished file may have grown by the next start. */
    Instance ofSplit(int source, String split) {
        InstanceId id = InstanceId.ofSplit(source, split);
        Instance instance = byNode.get(source).get(id);
        if (instance != null) {
            return instance;
        } else if (of(source).stream().filter(Instances::hasEnded).count() < ENDED_SPLITS_KEPT) {
            throw new IllegalStateException("split " + split + " of source " + source + " is not open");
        }
        add(source, id);
        finishSplit(source, split);
        return Objects.requireNonNull(byNode.get(source).get(id));
    }

    /** Adds an instance to a node, and to all nodes behind it up to the next exchange. */
    private void add(int node, InstanceId id) {
        if (byNode.get(node).containsKey(id)) {
            return;
        }
        Instance instance = factory.create(node, id);
        // Receivers that are added from here on find this instance themselves, on each of the edges between the two.
        List<GraphEdge> existingReceivers = new ArrayList<>();
        for (GraphEdge edge : graph.outputs(node)) {
            if (edge.isForward() && byNode.get(edge.to()).containsKey(id)) {
                existingReceivers.add(edge);
            }
        }
        byNode.get(node).put(id, instance);
        for (GraphEdge edge : graph.nodes().get(node).inputs()) {
            if (edge.isForward()) {
                Instance sender = byNode.get(edge.from()).get(id);
                if (sender != null) {
                    connect(sender, instance, edge);
                }
            } else if (id.shard() >= 0) {
                instance.receiveFrom(new Instance.Incoming.FromExchange(exchangeOf(edge), edge.input(), id.shard()));
            }
        }
        instance.open();
        hasIdleTimeout |= instance.operator().idleness() != Idleness.NEVER;
        for (GraphEdge edge : graph.outputs(node)) {
            if (edge.isForward()) {
                add(edge.to(), id);
            } else if (placement.runs(graph, node, id)) {
                exchangeOf(edge).addSender(instance);
            }
        }
        for (GraphEdge edge : existingReceivers) {
            connect(instance, Objects.requireNonNull(byNode.get(edge.to()).get(id)), edge);
        }
        changes++;
    }

    private void connect(Instance sender, Instance receiver, GraphEdge edge) {
        sender.sendTo(receiver, edge, graph.level(edge.from()) == graph.level(edge.to()));
        receiver.receiveFrom(new Instance.Incoming.FromInstance(sender, edge.input()));
    }

    private Exchange exchangeOf(GraphEdge edge) {
        return Objects.requireNonNull(exchanges.get(edge), "exchange");
    }

    /** Called when an epoch has been given its rows, and before it runs. The splits with the last names stay. */
    void removeEndedSplits() {
        for (GraphNode.SourceNode source : graph.sources()) {
            if (of(source.index()).size() > ENDED_SPLITS_KEPT) {
                List<InstanceId> done = of(source.index()).stream()
                        .filter(Instances::hasEnded)
                        .map(Instance::id)
                        .filter(this::isDone)
                        .toList();
                done.subList(0, Math.max(0, done.size() - ENDED_SPLITS_KEPT)).forEach(this::remove);
            }
        }
    }

    private static boolean hasEnded(Instance instance) {
        return instance.watermark() == Watermarks.END_OF_INPUT;
    }

    private boolean isDone(InstanceId split) {
        for (SortedMap<InstanceId, Instance> ofNode : byNode) {
            Instance instance = ofNode.get(split);
            if (instance != null && !instance.isDone()) {
                return false;
            }
        }
        return true;
    }

    private void remove(InstanceId split) {
        exchanges.values().forEach(exchange -> exchange.removeSender(split));
        for (int node = 0; node < byNode.size(); node++) {
            Instance instance = byNode.get(node).remove(split);
            if (instance != null) {
                removed.get(node).add(instance);
                instance.release();
            }
        }
        changes++;
    }

    NodeCounters counters(GraphNode node, long cpuNanos) {
        return NodeCounters.of(node, of(node.index()), removed.get(node.index()), cpuNanos);
    }

    /** Of the splits that have not been removed. */
    List<SplitCounters> splitCounters() {
        List<SplitCounters> counters = new ArrayList<>();
        for (GraphNode.SourceNode source : graph.sources()) {
            byNode.get(source.index()).forEach((id, instance) -> {
                long watermark = Watermarks.UNKNOWN;

                for (SortedMap<InstanceId, Instance> ofNode : byNode) {
                    Instance ofSplit = ofNode.get(id);
                    if (ofSplit != null) {
                        watermark = Math.max(watermark, ofSplit.outputWatermarkMillis());
                    }
                }
                counters.add(new SplitCounters(source.index(), id.split(), instance.rowsOut(), watermark, isIdle(id)));
            });
        }
        return counters;
    }

    void countUndecodable(SourceFeeds.TakenBatch taken) {
        if (graph.leftOutRule(taken.source()) == null
                ? !taken.batch().deadLetters().isEmpty()
                : taken.batch().hasEvents()) {
            ofSplit(taken.source(), taken.batch().split()).countUndecodable(taken.batch());
        }
    }

    /** Whether some of these rows are from a source all of whose splits are idle. */
    boolean endsIdleness(List<SourceFeeds.TakenBatch> batches) {
        return hasIdleTimeout
                && batches.stream()
                        .filter(each -> each.batch().rows() != null)
                        .mapToInt(SourceFeeds.TakenBatch::source)
                        .distinct()
                        .anyMatch(source -> !byNode.get(source).isEmpty()
                                && byNode.get(source).keySet().stream().allMatch(this::isIdle));
    }

    private boolean isIdle(InstanceId split) {
        for (SortedMap<InstanceId, Instance> ofNode : byNode) {
            Instance instance = ofNode.get(split);
            if (instance != null && instance.isIdle()) {
                return true;
            }
        }
        return false;
    }

    /** Whether any split can become idle, and whether one of those has had a row within its timeout. */
    Idleness idleness() {
        Idleness all = Idleness.NEVER;
        for (SortedMap<InstanceId, Instance> ofNode : byNode) {
            for (Instance instance : ofNode.values()) {
                all = all.and(instance.operator().idleness());
            }
        }
        return all;
    }
}
