package io.millrace.connect.commits;

import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.kafka.BatchHeaders;
import io.millrace.kafka.LogAppender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Writes the chunks of one topic into its partitions, each row at the offset that its commit gave it. For the exporter's thread. */
final class TopicExport {
    /** Readers in the process take whole batches, and decode them from a core's cache. */
    static final int MAX_BATCH_BYTES = 256 << 10;

    private static final int APPEND_BYTES = 512 << 10;

    private final List<LogAppender> partitions;

    /** By partition: the rows before this offset were appended or left out. A repeated export skips them. */
    private final long[] done;

    /** By partition, the end of the rows in {@link #out}. */
    private final long[] encoded;

    /** By partition: how many offsets another writer has taken. */
    private final long[] displacement;

    private RecordBatchWriter[] out = {};
    private volatile boolean isDisplaced;

    TopicExport(List<LogAppender> partitions, long[] ends) {
        this.partitions = partitions;
        this.done = ends.clone();
        this.encoded = ends.clone();
        this.displacement = new long[ends.length];
    }

    /** One for each partition. For any thread. */
    RecordBatchWriter[] newWriters() {
        RecordBatchWriter[] writers = new RecordBatchWriter[partitions.size()];
        Arrays.setAll(
                writers,
                number -> new RecordBatchWriter(Math.min(partitions.get(number).maxBatchBytes(), MAX_BATCH_BYTES)));
        return writers;
    }

    /** Whether rows are at other offsets than they were committed with. For any thread. */
    boolean isDisplaced() {
        return isDisplaced;
    }

    /** Adds the selected rows that the topic lacks. */
    void add(Chunk chunk, Commit commit, Chunk.Selection selection) throws IOException {
        boolean isAnyMissing = false;
        boolean areAllMissing = true;
        for (int number = 0; number < chunk.partitionCount(); number++) {
            isAnyMissing |= chunk.end(number) > Math.max(encoded[number], chunk.start(number));
            areAllMissing &= chunk.start(number) >= encoded[number];
        }
        if (!isAnyMissing) {
            return;
        } else if (out.length == 0) {
            out = newWriters();
        }
        byte[][] kept = chunk.kept();
        if (kept != null && areAllMissing) {
            for (int number = 0; number < kept.length; number++) {
                out[number].addBatches(kept[number]);
            }
        } else if (selection.kept() == null || !selection.kept().isEmpty()) {
            chunk.encode(selection, commit.header().timeMillis(), encoded, out);
        }
        for (int number = 0; number < chunk.partitionCount(); number++) {
            encoded[number] = Math.max(encoded[number], chunk.end(number));
            if (out[number].sizeBytes() >= APPEND_BYTES) {
                append(number);
            }
        }
    }

    private void append(int number) throws IOException {
        LogAppender partition = partitions.get(number);
        ByteBuffer batches = out[number].batches();
        if (!batches.hasRemaining()) {
            return;
        }
        long taken = partition.endOffset() - done[number];
        if (taken > displacement[number]) {
            displacement[number] = taken;
            isDisplaced = true;
        }
        RecordBatchWriter.shift(batches, displacement[number]);
        try {
            partition.append(partition.allowsCompression() ? BatchHeaders.withWideRowsCompressed(batches) : batches);
        } finally {
            done[number] = partition.endOffset() - displacement[number];
            out[number].clear();
        }
    }

    /** Lets consumers read what was added. */
    void finish() throws IOException {
        for (int number = 0; number < out.length; number++) {
            append(number);
        }
        out = new RecordBatchWriter[0];
        for (LogAppender partition : partitions) {
            partition.publish();
        }
    }

    /** After a failure: what was not appended is encoded again. */
    void reset() {
        out = new RecordBatchWriter[0];
        System.arraycopy(done, 0, encoded, 0, done.length);
    }

    void sync() {
        partitions.forEach(LogAppender::sync);
    }
}
