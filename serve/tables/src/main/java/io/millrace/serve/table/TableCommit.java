package io.millrace.serve.table;

import io.millrace.kafka.ServedFormat.EpochHeader;
import java.util.List;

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
}
