package io.millrace.engine.graph;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The sources of the operators that {@linkplain io.millrace.dataflow.OperatorFactory#waitsForTable wait for a table}, by index.
 *
 * @param events those that are held back until the others have been read to their present end
 */
public record LoadedTables(SortedSet<Integer> tables, SortedSet<Integer> events) {
    public static LoadedTables of(Graph graph) {
        SortedSet<Integer> tables = new TreeSet<>();
        SortedSet<Integer> events = new TreeSet<>();
        for (GraphNode node : graph.nodes()) {
            if (node instanceof GraphNode.OperatorNode join
                    && join.factory().unwrapped().waitsForTable()) {
                tables.addAll(graph.upstream(join.index(), edge -> edge.to() != join.index() || edge.input() == 1));
                events.addAll(graph.upstream(join.index(), edge -> true));
            }
        }
        List<Integer> sources = graph.sources().stream().map(GraphNode::index).toList();
        tables.retainAll(sources);
        events.retainAll(sources);
        events.removeAll(tables);
        return new LoadedTables(tables, events);
    }
}
