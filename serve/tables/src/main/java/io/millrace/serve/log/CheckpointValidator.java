package io.millrace.serve.log;

import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.TopicScanner;
import io.millrace.serve.store.Checkpoint;
import io.millrace.serve.store.Checkpoint.LastRecord;
import io.millrace.serve.store.TableFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;

/** Checks that a checkpoint plus the tail of its topic gives the same rows as the whole topic. Any doubt counts against it. */
final class CheckpointValidator implements TableFolder.Validator {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LogClients clients;
    private final String topic;
    private final long nowMillis;
    private final Map<Integer, EpochHeader> marks = new HashMap<>();

    CheckpointValidator(LogClients clients, String topic, long nowMillis) {
        this.clients = clients;
        this.topic = topic;
        this.nowMillis = nowMillis;
    }

    /** After a validation: the epoch headers of the checkpoint's last records. */
    List<EpochHeader> marks() {
        return List.copyOf(marks.values());
    }

    @Override
    public void validate(Checkpoint checkpoint) throws IOException {
        try (TopicScanner reader = clients.scanner(topic, TIMEOUT)) {
            String id = clients.topicIds(List.of(topic)).get(topic);
            require(checkpoint.topicId().equals(id), "its topic was deleted");
            require(!checkpoint.topicId().equals(Uuid.ZERO_UUID.toString()), "the broker has no topic ids");
            List<TopicPartition> partitions = reader.partitions();
            Map<Integer, Long> ends = byNumber(reader.endOffsets(partitions));
            Map<Integer, Long> beginnings = byNumber(reader.beginningOffsets(partitions));
            Map<Integer, LastRecord> expected = new HashMap<>();
            for (Map.Entry<Integer, LastRecord> last : checkpoint.lastRecords().entrySet()) {
                long offset = last.getValue().offset();
                require(ends.getOrDefault(last.getKey(), 0L) > offset, "its topic is shorter than it was");
                require(
                        beginnings.getOrDefault(last.getKey(), 0L) <= offset,
                        "its topic has dropped the records that it ends with");
                expected.put(last.getKey(), last.getValue());
            }
            requireRecords(reader, expected);
            if (ends.entrySet().stream().anyMatch(end -> mayHaveGrown(checkpoint, end.getKey(), end.getValue()))) {
                requireTombstones(checkpoint);
            }
        } catch (KafkaException e) {
            throw new IOException("its topic cannot be checked: " + e.getMessage(), e);
        }
    }

    /** A record that was written in a transaction is followed by a commit marker, which takes an offset too. */
    private boolean mayHaveGrown(Checkpoint checkpoint, int partition, long end) {
        LastRecord last = checkpoint.lastRecords().get(partition);
        EpochHeader mark = marks.get(partition);
        long known = last == null ? 0 : last.offset() + (mark != null && mark.isTransactional() ? 2 : 1);
        return end > Math.max(known, checkpoint.endOffsets().getOrDefault(partition, 0L));
    }

    /** Half of the retention is left for reading the tail, and for clocks that differ. */
    private void requireTombstones(Checkpoint checkpoint) throws IOException {
        Duration retention = clients.tombstoneRetention(topic);
        long age = nowMillis - checkpoint.currentAtMillis();
        require(
                retention == null || (age >= 0 && age < retention.toMillis() / 2),
                "compaction may have removed deletions that it has not seen");
    }

    private void requireRecords(TopicScanner reader, Map<Integer, LastRecord> expected) throws IOException {
        Map<TopicPartition, Long> from = new HashMap<>();
        expected.forEach((partition, last) -> from.put(new TopicPartition(topic, partition), last.offset()));
        Map<TopicPartition, Long> to = new HashMap<>(from);
        to.replaceAll((partition, offset) -> offset + 1);
        Map<Integer, LastRecord> found = new HashMap<>();
        reader.scan(from, to, TIMEOUT, record -> {
            found.put(
                    record.partition(),
                    LastRecord.of(record.offset(), record.timestamp(), record.key(), record.value()));
            Header header = record.headers().lastHeader(InternalTopics.EPOCH_HEADER);
            Optional.ofNullable(EpochHeader.decode(header == null ? null : header.value()))
                    .ifPresent(mark -> marks.put(record.partition(), mark));
            return found.size() < expected.size();
        });
        require(found.equals(expected), "its topic no longer has the records that it ends with");
    }

    private static Map<Integer, Long> byNumber(Map<TopicPartition, Long> offsets) {
        Map<Integer, Long> byNumber = new HashMap<>();
        offsets.forEach((partition, offset) -> byNumber.put(partition.partition(), offset));
        return byNumber;
    }

    private static void require(boolean condition, String doubt) throws IOException {
        if (!condition) {
            throw new IOException(doubt);
        }
    }
}
