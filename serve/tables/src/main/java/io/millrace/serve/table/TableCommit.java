package io.millrace.serve.table;

import io.millrace.kafka.ServedFormat.EpochHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One epoch of a pipeline in this process, before it is in the topics of its tables.
 *
 * @param topics all that the pipeline writes
 * @param parts may be read from a file, and throw an {@link java.io.UncheckedIOException}
 */
public record TableCommit(EpochHeader header, List<Topic> topics, Iterable<Part> parts) {
    /** @param starts by partition, where the topic ends before the commit */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Topic(String name, String id, long[] starts) {}

    public record Part(String topic, ColumnChanges changes) {}

    /** Tables spill within a larger commit, so that it need not fit into memory. */
    private static final long MAX_UNSPILLED_BYTES = Runtime.getRuntime().maxMemory() / 128;

    /**
     * @param tables by topic
     * @param ends gets, by topic and partition, the offset after the last row that was applied
     */
    public void applyTo(Map<String, ServedTable> tables, Map<String, Map<Integer, Long>> ends) {
        ServedTable.commit(tables.values(), () -> {
            tables.values().forEach(table -> table.setEpoch(header.epoch()));
            long bytes = 0;
            for (Part part : parts) {
                ServedTable table = tables.get(part.topic());
                if (table != null) {
                    if (bytes > MAX_UNSPILLED_BYTES) {
                        table.memory().makeRoom();
                    }
                    table.apply(part.changes());
                    ends.computeIfAbsent(part.topic(), first -> new HashMap<>()).putAll(endsOf(part.changes()));
                    bytes += part.changes().rows().sizeBytes();
                }
            }
        });
    }

    private static Map<Integer, Long> endsOf(ColumnChanges changes) {
        int[] partitions = changes.partitions();
        Map<Integer, Long> ends = new HashMap<>();
        for (int row = changes.rows().size() - 1; row >= 0 && (partitions != null || ends.isEmpty()); row--) {
            ends.putIfAbsent(partitions == null ? 0 : partitions[row], changes.offsets()[row] + 1);
        }
        return ends;
    }
}
