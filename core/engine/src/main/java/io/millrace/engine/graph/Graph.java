package io.millrace.engine.graph;

import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.operators.delta.TableChangesOperator;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.OnError;
import io.millrace.plan.TemporalFilter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A plan made ready to run. Exchanges and unions of the plan are edges here, not nodes.
 *
 * <p>Nodes lie on <em>levels</em>: an edge with an exchange leads to a higher level, a forward edge to the same or a higher
 * one. An epoch runs level by level; within a level, every instance runs by itself.
 */
public final class Graph {
    private final List<GraphNode> nodes;
    private final List<GraphNode.SourceNode> sources;
    private final List<GraphNode.SinkNode> sinks;
    private final List<List<GraphEdge>> outputs = new ArrayList<>();
    private final int[] levels;
    private final BitSet takesNetChanges = new BitSet();
    private final List<String> keys = new ArrayList<>();
    private final OnError onError;
    private final Map<Integer, LeftOutRule> leftOutRules;

    /** @param leftOutRules by node */
    public Graph(List<GraphNode> nodes, OnError onError, Map<Integer, LeftOutRule> leftOutRules) {
        this.leftOutRules = Map.copyOf(leftOutRules);
        this.onError = onError;
        this.nodes = List.copyOf(nodes);
        this.sources = ofType(nodes, GraphNode.SourceNode.class);
        this.sinks = ofType(nodes, GraphNode.SinkNode.class);
        this.levels = new int[nodes.size()];
        Map<String, Integer> seen = new TreeMap<>();
        for (GraphNode node : nodes) {
            String name = nameOf(node);
            int number = seen.merge(name, 1, Integer::sum);
            keys.add(number == 1 ? name : name + " #" + number);
        }
        for (GraphNode node : nodes) {
            outputs.add(new ArrayList<>());
            for (GraphEdge edge : node.inputs()) {
                if (edge.from() >= node.index()) {
                    throw new IllegalArgumentException(
                            "node " + node.index() + " stands before its input " + edge.from());
                }
                outputs.get(edge.from()).add(edge);
                int level = levels[edge.from()] + (edge.isForward() ? 0 : 1);
                levels[node.index()] = Math.max(levels[node.index()], level);
            }
        }
        for (int node = nodes.size() - 1; node >= 0; node--) {
            takesNetChanges.set(
                    node,
                    takesNetChanges(nodes.get(node))
                            && outputs(node).stream().allMatch(edge -> takesNetChanges(edge.to())));
        }
    }

    private static boolean takesNetChanges(GraphNode node) {
        return node instanceof GraphNode.OperatorNode operator
                ? operator.factory().acceptsResults() && !operator.factory().needsEveryChange()
                : node instanceof GraphNode.SinkNode sink && sink.rows().takesNetChanges();
    }

    /** Whether a node and all after it depend only on the rows of their inputs, so that changes which cancel each other need not reach it. */
    public boolean takesNetChanges(int node) {
        return takesNetChanges.get(node);
    }

    /** See {@link io.millrace.dataflow.OperatorContext#neededColumns}. */
    public @Nullable BitSet neededColumns(int node) {
        if (!takesNetChanges(node)) {
            return null;
        }
        BitSet needed = new BitSet();
        for (GraphEdge edge : outputs(node)) {
            BitSet read = edge.isForward() && nodes.get(edge.to()) instanceof GraphNode.OperatorNode reader
                    ? reader.factory().readColumns()
                    : null;
            if (read == null) {
                needed.set(0, Short.MAX_VALUE);
            } else {
                needed.or(read);
            }
        }
        return needed;
    }

    public List<GraphNode> nodes() {
        return nodes;
    }

    /** The same graph, in which each of these nodes takes the place of the one with its index. */
    public Graph withNodes(List<GraphNode> replacements) {
        return new Graph(replacements, onError, leftOutRules);
    }

    /** The same operators and edges before other sinks. */
    public Graph withSinks(Function<GraphNode.SinkNode, Sink> sinkOf) {
        List<GraphNode> others = new ArrayList<>(nodes);
        for (GraphNode.SinkNode node : sinks()) {
            others.set(
                    node.index(),
                    new GraphNode.SinkNode(
                            node.index(),
                            node.planNodeId(),
                            node.name(),
                            node.table(),
                            sinkOf.apply(node),
                            node.inputs(),
                            node.rows()));
        }
        return withNodes(others);
    }

    /** The same operators and edges behind other sources. */
    public Graph withSources(Function<GraphNode.SourceNode, Source> sourceOf) {
        List<GraphNode> others = new ArrayList<>(nodes);
        for (GraphNode.SourceNode node : sources()) {
            others.set(node.index(), node.with(sourceOf.apply(node), node.isBounded()));
        }
        return withNodes(others);
    }

    /** Lets sinks with a common destination share their transactions; see {@link Sink#join}. Called once, before they are opened. */
    public void joinSinks() {
        List<Sink> leaders = new ArrayList<>();
        for (GraphNode.SinkNode node : sinks()) {
            if (leaders.stream().noneMatch(node.sink()::join)) {
                leaders.add(node.sink());
            }
        }
    }

    /** Closes the sources and sinks of a graph that does not run. */
    public void close() {
        sources().forEach(node -> node.source().close());
        sinks().forEach(node -> node.sink().close());
    }

    public OnError onError() {
        return onError;
    }

    /** Null if the node does not count the rows that it leaves out. */
    public @Nullable LeftOutRule leftOutRule(int node) {
        return leftOutRules.get(node);
    }

    /** Edges that leave a node, in the order of their receivers. */
    public List<GraphEdge> outputs(int node) {
        return outputs.get(node);
    }

    /**
     * Names of the nodes by which their state is found again: the same whenever the same SQL is planned, whatever else is planned
     * before it.
     */
    public List<String> keys() {
        return Collections.unmodifiableList(keys);
    }

    /** Whether one of the {@link #keys} belongs to a scan of a table. */
    public static boolean isKeyOfSource(String key, String table) {
        return key.equals("Source " + table) || key.startsWith("Source " + table + " #");
    }

    private static String nameOf(GraphNode node) {
        if (node instanceof GraphNode.SourceNode source) {
            return source.name() + " " + source.table();
        }
        return node instanceof GraphNode.SinkNode sink ? sink.name() + " " + sink.table() : node.name();
    }

    /** A node and the nodes that it gets rows from, directly or not, along the given edges. */
    public SortedSet<Integer> upstream(int node, Predicate<GraphEdge> follows) {
        SortedSet<Integer> found = new TreeSet<>(List.of(node));
        for (int each = node; each >= 0; each--) {
            if (found.contains(each)) {
                nodes.get(each).inputs().stream().filter(follows).forEach(edge -> found.add(edge.from()));
            }
        }
        return found;
    }

    /** The sinks that write a table; there is one for each INSERT. */
    public List<GraphNode.SinkNode> sinksOf(String table) {
        return sinks().stream().filter(sink -> sink.table().equals(table)).toList();
    }

    public int level(int node) {
        return levels[node];
    }

    public int levelCount() {
        int count = 0;
        for (int level : levels) {
            count = Math.max(count, level + 1);
        }
        return count;
    }

    public List<GraphNode.SourceNode> sources() {
        return sources;
    }

    public List<GraphNode.SinkNode> sinks() {
        return sinks;
    }

    private static <T> List<T> ofType(List<GraphNode> nodes, Class<T> type) {
        return nodes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Whether the clock can change its results after all input has ended. */
    public boolean followsClock() {
        return nodes().stream().anyMatch(Graph::followsClock);
    }

    /** Whether a node changes its rows as time passes. */
    public static boolean followsClock(GraphNode node) {
        return node.name().equals(TemporalFilter.class.getSimpleName())
                || node.name().equals(ClockColumns.class.getSimpleName());
    }

    /** Whether a row that a sink gets can be taken back. Otherwise each is part of the final answer. */
    public boolean revisesResults() {
        return sinks.stream().anyMatch(sink -> !sink.rows().isInsertOnly());
    }

    /** Whether it is a view of shared tables, which can be computed again from them at any time. */
    public boolean sharesTables() {
        return nodes().stream().anyMatch(node -> cursorOf(node) != null);
    }

    /** The {@link #keys} of the nodes that hold its positions in shared tables. */
    public List<String> cursorKeys() {
        return nodes().stream()
                .filter(node -> cursorOf(node) != null)
                .map(node -> keys().get(node.index()))
                .toList();
    }

    /** Null unless the node is one of those. */
    public static TableChangesOperator.@Nullable Factory cursorOf(GraphNode node) {
        return node instanceof GraphNode.OperatorNode operator
                        && operator.factory() instanceof TableChangesOperator.Factory table
                ? table
                : null;
    }
}
