package io.millrace.engine.run;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** The {@link LeftOutRows} of a dataflow, added up for each table that it writes. */
final class LeftOutCounts {
    private volatile boolean isStale;
    private volatile Map<String, Long> byTable = Map.of();
    private volatile Map<String, Long> lostByTable = Map.of();
    private boolean isAnyUncomputed;

    LeftOutRows create(Graph graph, int node) {
        return new LeftOutRows(graph.leftOutRule(node), () -> isStale = true);
    }

    /** Called between epochs. */
    void update(Graph graph, Instances instances) {
        if (!isStale) {
            return;
        }
        isStale = false;
        isAnyUncomputed = graph.nodes().stream()
                .filter(node -> !(node instanceof GraphNode.SinkNode))
                .flatMap(node -> instances.of(node.index()).stream())
                .anyMatch(instance -> instance.leftOut().count() > 0);
        Map<String, Set<Integer>> nodes = new TreeMap<>();
        for (GraphNode.SinkNode sink : graph.sinks()) {
            nodes.computeIfAbsent(sink.table(), table -> new TreeSet<>())
                    .addAll(graph.upstream(sink.index(), edge -> true));
        }
        byTable = sum(nodes, instances, LeftOutRows::count);
        lostByTable = sum(nodes, instances, LeftOutRows::lostEvents);
    }

    private static Map<String, Long> sum(
            Map<String, Set<Integer>> nodes, Instances instances, ToLongFunction<LeftOutRows> number) {
        Map<String, Long> counts = new TreeMap<>();
        nodes.forEach((table, upstream) -> counts.put(
                table,
                upstream.stream()
                        .flatMap(node -> instances.of(node).stream())
                        .map(Instance::leftOut)
                        .mapToLong(number)
                        .sum()));
        counts.values().removeIf(count -> count == 0);
        return Collections.unmodifiableMap(counts);
    }

    /** As of the last update: whether any has failed before it got to a sink. */
    boolean isAnyUncomputed() {
        return isAnyUncomputed;
    }

    /** As of the last update, without the tables that lack nothing. From any thread. */
    Map<String, Long> byTable() {
        return byTable;
    }

    /** The same for lost events. */
    Map<String, Long> lostByTable() {
        return lostByTable;
    }
}
