package io.millrace.connect.kafka;

import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.kafka.BatchHeaders;
import io.millrace.kafka.LogOverlay;
import io.millrace.kafka.OverlayWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Commits the writes of a stream to the embedded broker's commit log, which takes one append. If the log cannot take a write, it gives the topics
 * back, and Kafka's transactions are used for a while. Used by the feed's thread.
 */
final class LocalCommits implements AutoCloseable {
    /** Readers in the process take whole batches, and decode them from a core's cache. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private static final int MIN_COMPRESSED_BYTES = 2 << 10;
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LogOverlay log;
    private final String transactionalId;
    private final Transaction emptyTransaction;

    private volatile @Nullable OverlayWriter writer;
    private long retryNanos = System.nanoTime();

    /** Commits under the transactional id, and fails if that was fenced. */
    interface Transaction {
        void commit() throws InterruptedException;
    }

    LocalCommits(LogOverlay log, String transactionalId, Transaction emptyTransaction) {
        this.log = log;
        this.transactionalId = transactionalId;
        this.emptyTransaction = emptyTransaction;
    }

    /**
     * @param positions records for {@value InternalTopics#FEEDS}
     * @return the offset behind the last event in each partition that got one; null if the write needs a transaction
     */
    @Nullable
    Map<TopicPartition, Long> tryCommit(
            Map<String, List<FeedEvent>> events, List<ProducerRecord<byte[], byte[]>> positions)
            throws InterruptedException {
        OverlayWriter own = writer();
        if (own == null) {
            return null;
        }
        Map<TopicPartition, List<byte[]>> batches = new HashMap<>();
        boolean fits = positions.stream()
                .allMatch(position -> position.value() == null || position.value().length <= MAX_BATCH_BYTES);
        for (Map.Entry<String, List<FeedEvent>> topic : events.entrySet()) {
            OverlayWriter.Topic reserved = fits ? own.add(topic.getKey()) : null;
            fits = reserved != null && encode(topic.getKey(), reserved, topic.getValue(), batches);
        }
        try {
            Map<TopicPartition, Long> ends = fits ? own.commit(batches, positions) : null;
            if (ends == null) {
                own.awaitRelease();
                writer = null;
                retryNanos = System.nanoTime() + RETRY_NANOS;
            }
            return ends;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** The log tells a writer only of the successors that come after it, so the transaction looks for an earlier one. */
    private @Nullable OverlayWriter writer() throws InterruptedException {
        if (writer == null && System.nanoTime() - retryNanos >= 0) {
            OverlayWriter claimed = log.newWriter(transactionalId);
            try {
                emptyTransaction.commit();
                writer = claimed;
            } finally {
                if (writer == null) {
                    claimed.close();
                }
            }
        }
        return writer;
    }

    /** Adds the batches of one topic; returns false if one is too large for it. */
    private static boolean encode(
            String name, OverlayWriter.Topic topic, List<FeedEvent> events, Map<TopicPartition, List<byte[]>> batches) {
        Map<Integer, List<FeedEvent>> byPartition = topic.partitionCount() == 1
                ? Map.of(0, events)
                : events.stream()
                        .collect(Collectors.groupingBy(
                                event -> BuiltInPartitioner.partitionForKey(event.key(), topic.partitionCount())));
        RecordBatchWriter open = new RecordBatchWriter(Math.min(MAX_BATCH_BYTES, topic.maxBatchBytes()));
        long nowMillis = System.currentTimeMillis();
        Map<String, String> texts = Map.of();
        byte[] headers = RecordBatchWriter.headers();
        for (Map.Entry<Integer, List<FeedEvent>> partition : byPartition.entrySet()) {
            List<FeedEvent> all = partition.getValue();
            for (int next = 0; next < all.size(); open.clear()) {
                for (int first = next; next < all.size(); next++) {
                    FeedEvent event = all.get(next);
                    if (!event.headers().equals(texts)) {
                        texts = event.headers();
                        headers = RecordBatchWriter.headers(
                                FeedWriter.headers(texts).toArray(Header[]::new));
                    }
                    if (!open.tryAdd(
                            next - first,
                            FeedWriter.timestampMillis(event, nowMillis),
                            event.key(),
                            event.value(),
                            headers)) {
                        break;
                    }
                }
                if (open.sizeBytes() > Math.min(topic.maxBatchBytes(), Limits.MAX_EVENT_BYTES)) {
                    return false;
                }
                batches.computeIfAbsent(new TopicPartition(name, partition.getKey()), first -> new ArrayList<>())
                        .add(packed(open));
            }
        }
        return true;
    }

    private static byte[] packed(RecordBatchWriter batch) {
        byte[] compressed =
                batch.sizeBytes() < MIN_COMPRESSED_BYTES ? null : BatchHeaders.compressedWithChecksum(batch.batches());
        return compressed != null && compressed.length < batch.sizeBytes() ? compressed : batch.toByteArray();
    }

    /** Whether the last write was one of these. */
    boolean isActive() {
        return writer != null;
    }

    /** Returns when no power failure takes the commits so far. */
    void sync() {
        OverlayWriter own = writer;
        try {
            if (own != null) {
                own.sync();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static MillraceException failure(IOException cause) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "the commit log cannot be written: " + cause.getMessage(),
                "Check the disk of the broker's folder.",
                cause);
    }

    /** For people; null if nothing. From any thread. */
    @Nullable
    String waitingFor() {
        OverlayWriter own = writer;
        return own == null ? null : own.waitingFor();
    }

    @Override
    public void close() {
        Optional.ofNullable(writer).ifPresent(OverlayWriter::close);
    }
}
