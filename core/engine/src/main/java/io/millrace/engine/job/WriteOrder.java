package io.millrace.engine.job;

import io.millrace.engine.epoch.Watermarks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tells the {@link WriterTask}s to deliver a complete checkpoint. Epochs are counted by the job.
 *
 * @param restoredEpoch the last one in the state that the job has started from
 * @param arrived the last one that all writers are known to have delivered
 * @param checkpoint has only the event times of the sinks as its progress. Of epoch 0 if the sinks are only to be opened
 * @param rows which writers have rows after {@code arrived}
 * @param earlierRows for each sink, the last ones that it has got since the tasks started
 */
record WriteOrder(
        long restoredEpoch, long arrived, TailCheckpoint checkpoint, List<LastRows> rows, List<LastRows> earlierRows) {
    /** The last epoch in which a writer has got rows for a sink. */
    record LastRows(int pipeline, int sink, int writer, long epoch) {
        boolean isFor(int otherPipeline, int otherSink) {
            return pipeline == otherPipeline && sink == otherSink;
        }

        List<Integer> key() {
            return List.of(pipeline, sink, writer);
        }
    }

    /**
     * What the writers of some lanes report when they have carried out an order.
     *
     * @param tables see {@link JobStatus.Point#tables}
     * @param refusedRows by pipeline and table, how many rows of this order the destinations have refused
     * @param lackingJournals by pipeline, the tables of which a writer does not know all its rows
     */
    record Receipt(
            int lanes,
            Map<String, JobStatus.Table> tables,
            Map<Integer, Map<String, Long>> refusedRows,
            Map<Integer, Set<String>> lackingJournals) {
        static final Receipt NONE = new Receipt(0, Map.of(), Map.of(), Map.of());

        Receipt and(Receipt other) {
            Map<String, JobStatus.Table> allTables = new TreeMap<>(tables);
            other.tables.forEach((topic, table) -> allTables.merge(topic, table, JobStatus.Table::and));
            Map<Integer, Map<String, Long>> allRefused = new TreeMap<>();
            Map<Integer, Set<String>> allLacking = new TreeMap<>();
            for (Receipt each : List.of(this, other)) {
                each.refusedRows.forEach((pipeline, counts) -> counts.forEach((table, count) -> allRefused
                        .computeIfAbsent(pipeline, first -> new HashMap<>())
                        .merge(table, count, Long::sum)));
                each.lackingJournals.forEach((pipeline, names) -> allLacking
                        .computeIfAbsent(pipeline, first -> new HashSet<>())
                        .addAll(names));
            }
            return new Receipt(lanes + other.lanes, allTables, allRefused, allLacking);
        }
    }

    Map<Integer, Watermarks.Summary> sinkTimes(int pipeline) {
        return checkpoint.of(pipeline).sinkTimes();
    }
}
