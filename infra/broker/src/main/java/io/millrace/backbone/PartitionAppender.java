package io.millrace.backbone;

import io.millrace.kafka.LogAppender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import kafka.cluster.Partition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.record.BrokerCompressionType;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * The writing half of {@link BrokerLog}. It appends as replication does, which keeps the given offsets; that is safe because the embedded
 * broker has no other replica. {@code CommitLogTest} reads the result with a consumer.
 */
final class PartitionAppender implements LogAppender {
    private final Partition replica;
    private final UnifiedLog log;
    private final MetadataCache metadata;
    private final Uuid topicId;
    private final BooleanSupplier isStopping;

    PartitionAppender(Partition replica, UnifiedLog log, MetadataCache metadata, BooleanSupplier isStopping) {
        this.isStopping = isStopping;
        this.replica = replica;
        this.log = log;
        this.metadata = metadata;
        this.topicId = log.topicId().orElse(Uuid.ZERO_UUID);
    }

    @Override
    public Uuid topicId() {
        return topicId;
    }

    @Override
    public boolean isDeleted() {
        return !topicId.equals(metadata.getTopicId(replica.topic()));
    }

    @Override
    public int leaderEpoch() {
        return replica.getLeaderEpoch();
    }

    @Override
    public long endOffset() {
        return log.logEndOffset();
    }

    @Override
    public boolean hasOpenTransaction() {
        return log.lastStableOffset() < log.logEndOffset();
    }

    @Override
    public int maxBatchBytes() {
        return Math.min(log.config().maxMessageSize(), log.config().segmentSize());
    }

    @Override
    public boolean storesUnchanged(boolean hasKeys) {
        LogConfig config = log.config();
        return (hasKeys || !config.compact)
                && config.messageTimestampType == TimestampType.CREATE_TIME
                && (config.compressionType == BrokerCompressionType.PRODUCER
                        || config.compressionType == BrokerCompressionType.UNCOMPRESSED);
    }

    @Override
    public boolean allowsCompression() {
        return log.config().compressionType == BrokerCompressionType.PRODUCER;
    }

    @Override
    public void append(ByteBuffer batches) throws IOException {
        int epoch = leaderEpoch();
        int start = 0;
        int end = 0;
        long lastOffset = -1;
        // One append has to fit into a segment.
        for (RecordBatch batch : MemoryRecords.readableRecords(batches.slice()).batches()) {
            if (end > start && end - start + batch.sizeInBytes() > log.config().segmentSize()) {
                append(batches.slice(batches.position() + start, end - start), lastOffset, epoch);
                start = end;
            }
            end += batch.sizeInBytes();
            lastOffset = batch.lastOffset();
        }
        append(batches.slice(batches.position() + start, end - start), lastOffset, epoch);
        // Batches of an earlier leader epoch, as after a crash, make the log forget the present one.
        if (log.latestEpoch().orElse(-1) < epoch) {
            log.assignEpochStartOffset(epoch, log.logEndOffset());
        }
    }

    private void append(ByteBuffer batches, long lastOffset, int epoch) throws IOException {
        // Kafka takes a write to a file that it has closed for a failure of the disk.
        if (isStopping.getAsBoolean() || isDeleted()) {
            throw new IOException("the broker no longer serves " + log.topicPartition());
        }
        log.appendAsFollower(MemoryRecords.readableRecords(batches), epoch);
        // Kafka leaves out the batches that it distrusts, without an exception.
        if (log.logEndOffset() <= lastOffset) {
            throw new IOException(log.topicPartition() + " did not take the records up to offset " + lastOffset);
        }
    }

    @Override
    public void publish() throws IOException {
        if (log.maybeIncrementHighWatermark(log.logEndOffsetMetadata()).isPresent()) {
            replica.tryCompleteDelayedRequests();
        }
    }

    @Override
    public void produce(ByteBuffer batch) {
        replica.appendRecordsToLeader(
                MemoryRecords.readableRecords(batch),
                AppendOrigin.CLIENT,
                1,
                RequestLocal.noCaching(),
                VerificationGuard.SENTINEL,
                TransactionVersion.TV_UNKNOWN);
        replica.tryCompleteDelayedRequests();
    }

    @Override
    public void sync() {
        log.flush(false);
    }
}
