package io.millrace.engine.run;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes dead letters of the rows that an epoch could not compute: of the event itself where a row comes from one. */
final class RejectedRows {
    private static final Logger LOG = LoggerFactory.getLogger(RejectedRows.class);

    private final Graph graph;
    private final String allTables;

    RejectedRows(Graph graph) {
        this.graph = graph;
        this.allTables = graph.sources().stream()
                .map(GraphNode.SourceNode::table)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** @param batches what the epoch has taken */
    List<DeadLetter> letters(List<RejectedRow> rows, List<SourceFeeds.TakenBatch> batches) {
        IdentityHashMap<Object, SortedMap<Integer, RejectedRow>> byBatch = new IdentityHashMap<>();
        List<DeadLetter> letters = new ArrayList<>();
        for (RejectedRow row : rows) {
            RejectedRow.Origin origin = row.origin();
            if (origin == null) {
                letters.add(ofRow(row, allTables));
            } else {
                // An event that fails in several places is one dead letter, with the first reason.
                byBatch.computeIfAbsent(origin.batch(), batch -> new TreeMap<>())
                        .putIfAbsent(origin.row(), row);
            }
        }
        for (SourceFeeds.TakenBatch taken : batches) {
            SortedMap<Integer, RejectedRow> ofBatch = byBatch.get(taken.batch().rows());
            if (ofBatch != null) {
                letters.addAll(letters(taken, ofBatch));
            }
        }
        return letters.stream().map(DeadLetter::asUncomputed).toList();
    }

    private List<DeadLetter> letters(SourceFeeds.TakenBatch taken, SortedMap<Integer, RejectedRow> rows) {
        GraphNode.SourceNode node = (GraphNode.SourceNode) graph.nodes().get(taken.source());
        Map<Integer, DeadLetter> events = events(node, taken.batch(), rows);
        List<DeadLetter> letters = new ArrayList<>();
        rows.forEach((row, rejected) -> {
            DeadLetter event = events.get(row);
            letters.add(event == null ? ofRow(rejected, node.table()) : event);
        });
        return letters;
    }

    private static Map<Integer, DeadLetter> events(
            GraphNode.SourceNode node, SourceBatch batch, SortedMap<Integer, RejectedRow> rows) {
        SortedMap<Integer, String> reasons = new TreeMap<>();
        rows.forEach((row, rejected) -> reasons.put(row, rejected.reason()));
        try {
            return node.source().deadLetters(batch, reasons);
        } catch (Exception e) {
            LOG.warn(
                    "Events that could not be computed could not be read again; their rows become the dead letters"
                            + " (table={}, split={}, from={}, to={}): {}",
                    node.table(),
                    batch.split(),
                    batch.from(),
                    batch.to(),
                    e.getMessage());
            return Map.of();
        }
    }

    private static DeadLetter ofRow(RejectedRow row, String origin) {
        byte[] bytes = row.text().get().getBytes(StandardCharsets.UTF_8);
        return new DeadLetter(bytes, origin, -1, -1, Long.MIN_VALUE, row.reason());
    }
}
