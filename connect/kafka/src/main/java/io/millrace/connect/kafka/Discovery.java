package io.millrace.connect.kafka;

import io.millrace.dataflow.PolledReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/** One reader's part in finding partitions that were not there at the start. The first reader looks for all of them. */
final class Discovery {
    private final KafkaSource source;
    private final boolean isEnabled;
    private final Duration interval;
    private final int reader;
    private final Assignment assignment;
    private long lastLookNanos = System.nanoTime();

    /** @param reader the number of this reader */
    Discovery(KafkaSource source, boolean isEnabled, int reader, Assignment assignment) {
        this.source = source;
        this.isEnabled = isEnabled;
        this.interval = source.scan().discovery();
        this.reader = reader;
        this.assignment = assignment;
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /** {@link PolledReader#IDLE} if this reader never looks. */
    long millisUntilDue() {
        long sinceMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastLookNanos);
        return isEnabled && reader == 0 ? Math.max(0, interval.toMillis() - sinceMillis) : PolledReader.IDLE;
    }

    /** Looks if that is due, and returns the new splits of this reader. */
    List<PartitionSplit> find(Fetcher own, BrokerRetries retries) throws InterruptedException {
        if (millisUntilDue() == 0) {
            lastLookNanos = System.nanoTime();
            TopicSelection topics = source.scan().topics();
            try {
                offer(own.allPartitions(KafkaReader.PROBE_TIMEOUT).stream()
                        .filter(partition -> topics.matches(partition.topic()))
                        .toList());
            } catch (RetriableException e) {
                retries.noAnswer(e);
            }
        }
        List<TopicPartition> found = isEnabled ? assignment.take(reader) : List.of();
        if (found.isEmpty()) {
            return List.of();
        }
        Map<TopicPartition, Long> beginnings =
                retries.retry(() -> own.beginningOffsets(found, KafkaReader.PROBE_TIMEOUT));
        List<PartitionSplit> added = new ArrayList<>();
        for (TopicPartition partition : found) {
            added.add(source.newSplit(partition, beginnings.getOrDefault(partition, 0L)));
        }
        return added;
    }

    /** Divides those that are new among the readers. */
    void offer(Collection<TopicPartition> partitions) {
        assignment.offer(partitions);
        source.pollReaders();
    }
}
