package io.millrace.engine.run;

import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.RowImage;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.StateFiles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A table with a {@link VersionedSink} for each of its INSERTs. The first one reads the table, and commits differences.
 *
 * @param lineage that of the running pipeline
 */
record VersionedTable(String name, List<GraphNode.SinkNode> nodes, Lineage lineage) {
    static List<VersionedTable> allOf(Graph graph, Lineage lineage) {
        return graph.sinks().stream()
                .filter(node -> node.sink() instanceof VersionedSink)
                .map(GraphNode.SinkNode::table)
                .distinct()
                .map(name -> new VersionedTable(name, graph.sinksOf(name), lineage))
                .toList();
    }

    VersionedSink sink() {
        return (VersionedSink) nodes.get(0).sink();
    }

    List<VersionedSink> sinks() {
        return nodes.stream().map(node -> (VersionedSink) node.sink()).toList();
    }

    @Nullable
    String owner() {
        return TableCalls.write(name, () -> sink().owner(lineage));
    }

    /** For each sink, the last epoch that the lineage with this id has committed. */
    List<Long> lastEpochs(String id) {
        List<Long> epochs = new ArrayList<>();
        for (VersionedSink sink : sinks()) {
            Lineage writer = new Lineage(lineage.pipeline(), id).ofInsert(epochs.size() + 1);
            epochs.add(TableCalls.write(name, () -> sink.lastEpoch(writer)));
        }
        return epochs;
    }

    /** Stops all other writers of a hidden table. */
    void fence() {
        int number = 0;
        for (VersionedSink sink : sinks()) {
            Lineage writer = lineage.ofInsert(++number);
            var unused = TableCalls.write(name, () -> sink.resume(writer));
        }
    }

    /** In the folder of a version: the records that the table had when another version replaced them. */
    RowJournal retained(StateFiles folder) {
        return new RowJournal(folder, "retained " + sink().location(), RowImage.LAYOUT);
    }
}
