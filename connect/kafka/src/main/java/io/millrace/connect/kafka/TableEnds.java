package io.millrace.connect.kafka;

import io.millrace.dataflow.LogEnds;
import io.millrace.kafka.TopicAdmin;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;

/** Follows where each epoch of a served table ends in its topic. Several epochs may share a transaction. */
final class TableEnds {
    private final ArrayDeque<TransactionPart> parts = new ArrayDeque<>();
    private LogEnds ends;

    private TableEnds(LogEnds ends) {
        this.ends = ends;
    }

    /** Starts at the present end of the topic, which nobody may be writing. */
    static TableEnds atEndOf(String topic, TopicDirectory topics) throws InterruptedException {
        TopicDescription description =
                topics.topics(new TopicSelection(List.of(topic), null)).get(topic);
        Map<String, Long> positions = new HashMap<>();
        topics.ends(TopicAdmin.partitions(List.of(description)))
                .forEach((partition, end) -> positions.put(PartitionSplit.nameOf(partition), end));
        return new TableEnds(new LogEnds(description.topicId().toString(), positions));
    }

    synchronized void add(TransactionPart part) {
        parts.add(part);
    }

    /** @param epoch committed, and not before one that was asked for earlier */
    synchronized LogEnds after(long epoch) {
        Map<String, Long> written = new HashMap<>();
        while (!parts.isEmpty() && parts.peek().epoch() <= epoch) {
            parts.remove().ends().forEach((partition, end) -> written.put(PartitionSplit.nameOf(partition), end));
        }
        if (!written.isEmpty()) {
            ends = ends.max(new LogEnds(ends.logId(), written));
        }
        return ends;
    }
}
