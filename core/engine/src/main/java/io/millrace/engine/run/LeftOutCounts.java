package io.millrace.engine.run;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The {@link LeftOutRows} of a dataflow, added up for each table that it writes. */
final class LeftOutCounts {
    private volatile boolean isStale;
    private volatile Map<String, Long> byTable = Map.of();

    LeftOutRows create(Graph graph, int node) {
        return new LeftOutRows(graph.leftOutRule(node), () -> isStale = true);
    }

    /** Called between epochs. */
    void update(Graph graph, Instances instances) {
        if (!isStale) {
            return;
        }
        isStale = false;
        Map<String, Set<Integer>> nodes = new TreeMap<>();
        for (GraphNode.SinkNode sink : graph.sinks()) {
            nodes.computeIfAbsent(sink.table(), table -> new TreeSet<>())
                    .addAll(graph.upstream(sink.index(), edge -> true));
        }
        Map<String, Long> counts = new TreeMap<>();
        nodes.forEach((table, upstream) -> counts.put(
                table,
                upstream.stream()
                        .flatMap(node -> instances.of(node).stream())
                        .mapToLong(instance -> instance.leftOut().count())
                        .sum()));
        counts.values().removeIf(count -> count == 0);
        byTable = Collections.unmodifiableMap(counts);
    }

    /** As of the last update, without the tables that lack nothing. From any thread. */
    Map<String, Long> byTable() {
        return byTable;
    }
}
