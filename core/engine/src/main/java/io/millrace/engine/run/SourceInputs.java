package io.millrace.engine.run;

import io.millrace.dataflow.LastEvent;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.SavedState;
import java.util.Map;
import java.util.Set;

/** Asks the sources of a graph what is left of a pipeline's input. */
record SourceInputs(Graph graph) implements SavedState.Inputs {

    @Override
    public Map<String, Long> ends(int source, Frontier at) {
        GraphNode.SourceNode node = node(source);
        return TableCalls.read(node.table(), () -> {
            node.source().recall(at.notes(), at.positions().keySet());
            return node.source().ends(at.positions().keySet());
        });
    }

    @Override
    public Set<String> replaced(int source, Map<String, LastEvent> lastEvents) {
        GraphNode.SourceNode node = node(source);
        return TableCalls.read(node.table(), () -> node.source().replaced(lastEvents));
    }

    @Override
    public void noSnapshotFits(String reason) {
        ReplayCheck.rebuildIfPossible(graph, reason);
    }

    private GraphNode.SourceNode node(int source) {
        return (GraphNode.SourceNode) graph.nodes().get(source);
    }
}
