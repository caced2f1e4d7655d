package io.millrace.engine.run;

import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.Lineage;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.InputProgress;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Brings the record of a log up to date before a version continues it: which epoch has arrived, and which positions still mean the same. */
public final class DeliveryCheck {
    private DeliveryCheck() {}

    /**
     * @param graph of the version that is about to start; it is of no other use afterwards
     * @param table the one in the graph that continues the log
     */
    public static InputProgress check(Graph graph, String pipeline, String table, InputProgress progress) {
        InputProgress delivered = progress.through(lastDelivered(graph.sinksOf(table), pipeline, progress));
        Map<String, Frontier> intact = new TreeMap<>();
        delivered.sources().forEach((key, source) -> {
            Frontier rest = source.only(intactSplits(graph, key, source));
            if (source.positions().isEmpty() || !rest.positions().isEmpty()) {
                intact.put(key, rest);
            }
        });
        return delivered.withSources(intact);
    }

    /** An epoch that was on its way when the old version stopped may have arrived. Only a destination that remembers can tell. */
    private static long lastDelivered(List<GraphNode.SinkNode> sinks, String pipeline, InputProgress progress) {
        boolean gathers = sinks.get(0).sink().gathers();
        if (progress.steps().isEmpty() || (progress.hasDeliveredAll() && !gathers)) {
            return progress.arrived();
        }
        long last = gathers ? progress.epoch() : progress.arrived();
        for (int i = 0; i < sinks.size(); i++) {
            GraphNode.SinkNode node = sinks.get(i);
            Lineage lineage = new Lineage(pipeline, progress.lineage()).ofInsert(i + 1);
            OptionalLong remembered = TableCalls.write(node.table(), () -> {
                node.sink().open();
                return node.sink().resume(lineage);
            });
            last = Math.max(last, remembered.orElse(progress.arrived()));
        }
        return last;
    }

    /** The splits that still have the events that were read, and not those of a new topic or an edited file. */
    private static Set<String> intactSplits(Graph graph, String key, Frontier read) {
        int same = graph.keys().indexOf(key);
        if (same >= 0 && !recalls((GraphNode.SourceNode) graph.nodes().get(same), read)) {
            return Set.of();
        } else if (read.lastEvents().isEmpty()) {
            return read.positions().keySet();
        }
        Set<String> intact = new TreeSet<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            if (same < 0 || node.index() == same) {
                Map<String, Long> ends = new TreeMap<>(TableCalls.read(
                        node.table(), () -> node.source().ends(read.positions().keySet())));
                ends.entrySet()
                        .removeIf(end -> end.getValue() < read.positions().getOrDefault(end.getKey(), 0L));
                Map<String, LastEvent> events = read.only(ends.keySet()).lastEvents();
                ends.keySet()
                        .removeAll(TableCalls.read(
                                node.table(), () -> node.source().replaced(events)));
                intact.addAll(ends.keySet());
            }
        }
        return intact;
    }

    private static boolean recalls(GraphNode.SourceNode node, Frontier read) {
        try {
            node.source().recall(read.notes(), read.positions().keySet());
            return true;
        } catch (ChangedInputException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return false; // the latter two: the table had another connector
        }
    }
}
