package io.millrace.connect.commits;

import io.millrace.data.Batch;
import io.millrace.dataflow.EpochInputs;
import io.millrace.kafka.OverlayWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** Commits record batches through a {@link LogWriter}, as rows of {@link TableLayout#BATCHES}. */
final class BatchCommits implements OverlayWriter {
    private final CommitLog log;
    private final LogWriter writer;
    private final Map<String, LoggedTable> tables = new HashMap<>();
    private long commits;

    BatchCommits(CommitLog log, String transactionalId) {
        this.log = log;
        this.writer = new LogWriter(log, false);
        writer.claim(transactionalId);
    }

    @Override
    public @Nullable Topic add(String topic) throws InterruptedException {
        LoggedTable table =
                tables.containsKey(topic) ? tables.get(topic) : writer.add(topic, TableLayout.BATCHES, null);
        if (table == null) {
            return null;
        }
        tables.put(topic, table);
        return new Topic(table.endOffsets().length, table.maxBatchBytes());
    }

    @Override
    public @Nullable Map<TopicPartition, Long> commit(
            Map<TopicPartition, List<byte[]>> batches, List<ProducerRecord<byte[], byte[]>> positions)
            throws IOException, InterruptedException {
        List<LogWriter.Part> parts = new ArrayList<>();
        batches.forEach((partition, all) -> {
            List<Batch> rows = new ArrayList<>();
            all.forEach(batch -> rows.add(BatchRows.of(batch, partition.partition())));
            parts.add(new LogWriter.Part(table(partition), rows, true));
        });
        List<LogWriter.Marker> markers = new ArrayList<>();
        positions.forEach(position -> markers.add(LogWriter.Marker.of(position)));
        if (writer.commit(++commits, parts, markers, EpochInputs.Unsynced.NONE) == null) {
            return null;
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        batches.keySet()
                .forEach(partition -> ends.put(partition, table(partition).endOffsets()[partition.partition()]));
        return ends;
    }

    private LoggedTable table(TopicPartition partition) {
        return Objects.requireNonNull(tables.get(partition.topic()));
    }

    @Override
    public void sync() throws IOException {
        log.syncEdits();
    }

    @Override
    public @Nullable String waitingFor() {
        return writer.waitingFor();
    }

    @Override
    public void awaitRelease() throws InterruptedException {
        writer.awaitRelease();
    }

    @Override
    public void close() {
        writer.close();
    }
}
