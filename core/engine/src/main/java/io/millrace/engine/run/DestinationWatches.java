package io.millrace.engine.run;

import io.millrace.dataflow.DestinationWatch;
import io.millrace.engine.delivery.DeliveryRecord;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.JournalLayout;
import io.millrace.engine.journal.RowJournal;
import io.millrace.plan.OnLostRows;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Connects the keyed sinks of a pipeline with what is known of their destinations. */
final class DestinationWatches {
    private DestinationWatches() {}

    /**
     * @param pending by table, what another version has delivered
     * @param arrived the last epoch that has arrived everywhere; null without state
     */
    static LostRows connect(
            Graph graph,
            StateSettings state,
            SinkJournals journals,
            Map<String, DeliveryRecord> pending,
            @Nullable Long arrived,
            Runnable onLoss)
            throws IOException {
        Outputs outputs = state.outputs();
        if (outputs == null || outputs.warmUp() != null) {
            return new LostRows(state.folder(), Set.of(), OnLostRows.REPORT, onLoss);
        }
        List<Destination> keyed = outputs.destinations().stream()
                .filter(destination -> destination.kind() == Destination.Kind.KEYED)
                .toList();
        LostRows lost = new LostRows(
                state.folder(),
                new TreeSet<>(keyed.stream().map(Destination::table).toList()),
                outputs.onLostRows(),
                onLoss);
        for (Destination destination : keyed) {
            String table = destination.table();
            JournalLayout layout = journals.codec(table).layout();
            DeliveryRecord record = pending.get(table);
            long certain =
                    record != null ? record.certainThrough(destination) : Objects.requireNonNullElse(arrived, -1L);
            if (record != null && certain < 0) {
                lost.forget(table);
            } else if (record != null) {
                lost.inherit(
                        table, record.destination().table(), outputs.delivered().files(record));
            }
            RowJournal delivered = record == null
                    ? new RowJournal(state.folder().files(), table, layout)
                    : outputs.delivered().journal(record, layout);
            DestinationWatch watch = lost.watchOf(
                    table,
                    () -> certain >= 0 && StateCalls.call(state.folder(), () -> hasCertainRow(delivered, certain)));
            for (GraphNode.SinkNode node : graph.sinksOf(table)) {
                TableCalls.write(table, () -> {
                    node.sink().watch(watch);
                    return true;
                });
            }
            if (record == null && arrived != null) {
                journals.recall(table, arrived);
            }
        }
        return lost;
    }

    private static boolean hasCertainRow(RowJournal journal, long certainThrough) throws IOException {
        try (Entries entries = journal.read(RowJournal.ALL, certainThrough)) {
            for (JournalEntry entry = entries.next(); entry != null; entry = entries.next()) {
                if (entry.kind() == JournalEntry.Kind.ROW) {
                    return true;
                }
            }
            return false;
        }
    }
}
