package io.millrace.engine.change;

import io.millrace.engine.graph.Fingerprint;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.graph.SourceRenaming;
import io.millrace.engine.journal.JournalLayout;
import io.millrace.plan.Plan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One version of a pipeline, compiled for comparison. Its sources and sinks are closed.
 *
 * @param fingerprints by node
 */
public record GraphVersion(Plan plan, Graph graph, List<Fingerprint> fingerprints) {

    /**
     * @param userCode identifies the jars and classes of user-defined functions
     * @throws io.millrace.data.NotNativeException if the engine does not cover the plan
     */
    public static GraphVersion of(GraphCompiler compiler, String userCode) {
        return of(compiler, userCode, List.of());
    }

    /** The same with the fingerprints that it would have if it read these tables under their new names. */
    public static GraphVersion of(GraphCompiler compiler, String userCode, List<SourceRenaming> renamings) {
        Graph graph = compiler.link();
        graph.close();
        return new GraphVersion(compiler.plan(), graph, compiler.fingerprints(graph, userCode, renamings));
    }

    boolean isStateful(int node) {
        return ResultsInState.isStateful(graph.nodes().get(node));
    }

    /** Of a table that it writes. */
    public JournalLayout layout(String table) {
        GraphNode.SinkRows rows = graph.sinksOf(table).get(0).rows();
        return JournalLayout.of(rows.type(), rows.identity());
    }

    /** The tables that a node contributes to. */
    public List<String> tablesOf(int node) {
        return graph.sinks().stream()
                .filter(sink -> upstream(sink.index()).contains(node))
                .map(GraphNode.SinkNode::table)
                .distinct()
                .toList();
    }

    /** The tables that a node is computed from. */
    public Set<String> sourcesOf(int node) {
        return sources(node).stream()
                .map(source -> ((GraphNode.SourceNode) graph.nodes().get(source)).table())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The same for a table that it writes. */
    public Set<String> sourcesOf(String table) {
        return graph.sinksOf(table).stream()
                .flatMap(sink -> sourcesOf(sink.index()).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** By source table: on how many paths its rows reach a table that the version writes. */
    public Map<String, Long> pathsTo(String table) {
        long[] paths = new long[graph.nodes().size()];
        graph.sinksOf(table).forEach(sink -> paths[sink.index()] = 1);
        Map<String, Long> bySource = new TreeMap<>();
        for (int index = paths.length - 1; index >= 0; index--) {
            GraphNode node = graph.nodes().get(index);
            long count = paths[index];
            node.inputs().forEach(edge -> paths[edge.from()] += count);
            if (count > 0 && node instanceof GraphNode.SourceNode source) {
                bySource.merge(source.table(), count, Long::sum);
            }
        }
        return bySource;
    }

    /** The sources that a node gets rows from, directly or not. */
    List<Integer> sources(int node) {
        return upstream(node).stream().filter(this::isSource).toList();
    }

    boolean isSource(int node) {
        return graph.nodes().get(node) instanceof GraphNode.SourceNode;
    }

    /** A node and all nodes before it. */
    SortedSet<Integer> upstream(int node) {
        return graph.upstream(node, edge -> true);
    }

    /** The sources for whose splits a node has instances. */
    List<Integer> splitSources(int node) {
        return graph.upstream(node, GraphEdge::isForward).stream()
                .filter(this::isSource)
                .toList();
    }
}
