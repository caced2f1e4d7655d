package io.millrace.connect.commits;

import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.connect.records.WrittenRows;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogAppender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A topic whose next offsets the commit log assigns, and the chunks that have such offsets but are not in the topic yet. No other writer may
 * append to it meanwhile. Thread-safe.
 */
final class ReservedTopic {
    /** Longer than any fetch waits. */
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A consumer that has not fetched for this long has gone. */
    private static final long CONSUMER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long MAX_KEPT_BYTES = Runtime.getRuntime().maxMemory() / 64;

    /** The size of the records and columns that all topics of the process keep for their readers. */
    private static final AtomicLong KEPT_BYTES = new AtomicLong();

    private final String name;
    private final List<LogAppender> partitions;
    private final String idText;
    private final long[] firstOffsets;
    private final TopicExport export;

    /** Guarded by this. */
    private final List<Pending> pending = new ArrayList<>();

    private volatile long[] reservedEnds;
    private volatile long[] committedEnds;
    private volatile long watchedUntilNanos = System.nanoTime();
    private volatile long consumedUntilNanos = System.nanoTime();

    private record Pending(Commit commit, Chunk chunk) {}

    private ReservedTopic(String name, List<LogAppender> partitions) {
        this.name = name;
        this.partitions = partitions;
        this.reservedEnds =
                partitions.stream().mapToLong(LogAppender::endOffset).toArray();
        this.firstOffsets = reservedEnds;
        this.committedEnds = reservedEnds;
        this.idText = partitions.get(0).topicId().toString();
        this.export = new TopicExport(partitions, reservedEnds);
    }

    /** Null while the topic is missing, or the broker does not serve all its partitions. */
    static @Nullable ReservedTopic open(LocalLog log, String name) {
        List<LogAppender> partitions = new ArrayList<>();
        for (int number = log.partitionCount(name) - 1; number >= 0; number--) {
            LogAppender partition = log.appender(new TopicPartition(name, number));
            if (partition == null) {
                return null;
            }
            partitions.add(0, partition);
        }
        return partitions.isEmpty() ? null : new ReservedTopic(name, partitions);
    }

    String name() {
        return name;
    }

    Uuid id() {
        return partitions.get(0).topicId();
    }

    String idText() {
        return idText;
    }

    boolean isDeleted() {
        return partitions.get(0).isDeleted();
    }

    boolean storesUnchanged(boolean hasKeys) {
        return partitions.get(0).storesUnchanged(hasKeys);
    }

    int maxBatchBytes() {
        return partitions.get(0).maxBatchBytes();
    }

    /** Whether no transaction is open, whose marker would take an offset, and nothing was appended since the topic was opened. */
    boolean isSettled() {
        for (int number = 0; number < partitions.size(); number++) {
            LogAppender partition = partitions.get(number);
            if (partition.hasOpenTransaction() || partition.endOffset() != reservedEnds[number]) {
                return false;
            }
        }
        return true;
    }

    int[] leaderEpochs() {
        int[] epochs = new int[partitions.size()];
        Arrays.setAll(epochs, number -> partitions.get(number).leaderEpoch());
        return epochs;
    }

    /** For the exporter's thread. */
    TopicExport export() {
        return export;
    }

    RecordBatchWriter[] newWriters() {
        return export.newWriters();
    }

    /** Where a partition ended when the topic was reserved; {@code Long.MAX_VALUE} if it was added later. */
    long firstOffset(int partition) {
        return partition < firstOffsets.length ? firstOffsets[partition] : Long.MAX_VALUE;
    }

    /** A copy of the offsets that the next rows get. */
    long[] reservedEnds() {
        return reservedEnds.clone();
    }

    /** The end of what readers may have. Not to be written to. */
    long[] committedEnds() {
        return committedEnds;
    }

    /** A commit is in the log's file. */
    synchronized void add(Commit commit, long[] newEnds) {
        for (Chunk chunk : commit.chunks()) {
            if (equals(chunk.topic())) {
                pending.add(new Pending(commit, chunk));
            }
        }
        reservedEnds = newEnds;
    }

    /** The commits up to these ends are as safe as the broker's records. */
    void publish(long[] ends) {
        committedEnds = ends;
    }

    synchronized boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Forgets the oldest chunks, which consumers can now read from the topic. */
    synchronized void removeExported(int count) {
        List<Pending> exported = pending.subList(0, count);
        for (Pending each : exported) {
            byte[][] kept = each.chunk().kept();
            if (kept != null) {
                KEPT_BYTES.addAndGet(-size(kept) - each.chunk().sizeBytes());
                each.chunk().keep(null, null);
            }
        }
        exported.clear();
    }

    /** Discards what is pending, when the log is closed. */
    synchronized void clear() {
        removeExported(pending.size());
    }

    /** Another part of Millrace follows the topic with a consumer, and should not wait for the export's interval. */
    void watch() {
        watchedUntilNanos = System.nanoTime() + WATCH_NANOS;
    }

    /** Any consumer fetches from the topic; returns whether none did before. */
    boolean noteConsumer() {
        boolean isFirst = !hasConsumer();
        consumedUntilNanos = System.nanoTime() + CONSUMER_NANOS;
        return isFirst;
    }

    boolean hasConsumer() {
        return System.nanoTime() - consumedUntilNanos < 0;
    }

    boolean isWatched() {
        return System.nanoTime() - watchedUntilNanos < 0;
    }

    /**
     * The record batches from an offset on, which may be none for now; null if the topic has that offset, or nobody does.
     *
     * @param maxBytes is exceeded by one chunk at most
     */
    LocalLog.@Nullable Slice read(int partition, long offset, int maxBytes) throws IOException {
        List<byte[]> found = new ArrayList<>();
        List<WrittenRows> rows = new ArrayList<>();
        int bytes = 0;
        long end = committedEnds[partition];
        if (offset > end) {
            return null;
        }
        for (long next = offset; next < end && bytes < maxBytes; ) {
            Pending holder = holderOf(partition, next);
            if (holder == null && next == offset) {
                return null;
            }
            byte[][] batches = holder == null ? null : encode(holder, partition, rows);
            if (holder == null || batches == null) {
                break;
            }
            found.add(batches[partition]);
            bytes += batches[partition].length;
            next = holder.chunk().end(partition);
        }
        if (found.size() == 1) {
            return new LocalLog.Slice(ByteBuffer.wrap(found.get(0)), List.of(), rows);
        }
        ByteBuffer all = ByteBuffer.allocate(bytes);
        found.forEach(all::put);
        return new LocalLog.Slice(all.flip(), List.of(), rows);
    }

    private synchronized @Nullable Pending holderOf(int partition, long offset) {
        int low = 0;
        int high = pending.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pending.get(middle).chunk().end(partition) <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < pending.size() && pending.get(low).chunk().start(partition) <= offset ? pending.get(low) : null;
    }

    /** Also adds the columns for one partition to a list. Null if the rows have to be read from the topic, where they are or will soon be. */
    private byte @Nullable [][] encode(Pending holder, int partition, List<WrittenRows> rows) throws IOException {
        Chunk chunk = holder.chunk();
        if (!holder.commit().tryRead() || !chunk.file().retain()) {
            return null;
        }
        try {
            byte[][] batches = chunk.kept();
            Chunk.Content content = chunk.keptContent();
            if (batches == null || content == null) {
                content = chunk.read();
                batches = chunk.encodeWhole(holder.commit(), content);
                keep(holder, batches, content);
            }
            if (chunk.table().layout().hasColumns()) {
                rows.add(chunk.writtenRows(content, partition));
            }
            return batches;
        } finally {
            chunk.file().release();
        }
    }

    /** Spares other readers and the export the encoding. */
    private synchronized void keep(Pending holder, byte[][] batches, Chunk.Content content) {
        if (holder.chunk().kept() == null && KEPT_BYTES.get() < MAX_KEPT_BYTES && pending.lastIndexOf(holder) >= 0) {
            KEPT_BYTES.addAndGet(size(batches) + holder.chunk().sizeBytes());
            holder.chunk().keep(batches, content);
        }
    }

    private static long size(byte[][] batches) {
        long bytes = 0;
        for (byte[] ofPartition : batches) {
            bytes += ofPartition.length;
        }
        return bytes;
    }
}
