package io.millrace.backbone;

import io.millrace.base.DiskSpace;
import io.millrace.base.Scheduler;
import io.millrace.base.Threads;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogAppender;
import io.millrace.kafka.LogOverlay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import kafka.server.BrokerServer;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.partition.PartitionListener;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.jspecify.annotations.Nullable;

/**
 * Reads the embedded broker's log through Kafka's internal classes, which change between releases. {@code LogFetcherTest} compares the
 * result with that of a consumer.
 */
final class BrokerLog extends LocalLog implements AutoCloseable {
    private static final Slice NOTHING = new Slice(ByteBuffer.allocate(0), List.of());

    /**
     * Readers are stopped by interrupts, and an interrupt during a read closes the file channel, which the broker shares. So a reader that
     * cannot defer interrupts has its files read on these threads.
     */
    private final Executor files =
            Threads.onDemand("millrace-log-reader", Runtime.getRuntime().availableProcessors());

    private final BrokerServer broker;
    private final Path folder;
    private final RequestGate gate;
    private final SegmentSync segments;
    private final Set<OpenPartition> listening = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    private BrokerLog(BrokerServer broker, Path folder, RequestGate gate, SegmentSync segments) {
        this.segments = segments;
        this.broker = broker;
        this.folder = folder;
        this.gate = gate;
    }

    /** Makes the log of a running broker available until it is closed. */
    static BrokerLog share(BrokerServer broker, int port, Path folder, RequestGate gate, SegmentSync segments) {
        BrokerLog log = new BrokerLog(broker, folder, gate, segments);
        log.register(port);
        return log;
    }

    @Override
    public List<TopicPartition> partitions() {
        MetadataCache metadata = broker.metadataCache();
        return metadata.getAllTopics().stream()
                .flatMap(topic -> IntStream.range(
                                0, metadata.numPartitions(topic).orElse(0))
                        .mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
    }

    @Override
    protected @Nullable Partition openStored(TopicPartition name, IsolationLevel isolation, Runnable onChange) {
        kafka.cluster.Partition replica = replica(name);
        UnifiedLog log = replica == null ? null : logOf(replica);
        if (replica == null || log == null) {
            return null;
        }
        OpenPartition opened = new OpenPartition(name, replica, log, isolation, onChange);
        listening.add(opened);
        if (opened.isCurrent() && replica.maybeAddListener(opened)) {
            return opened;
        }
        listening.remove(opened);
        return null;
    }

    @Override
    public void attach(LogOverlay overlay) {
        super.attach(overlay);
        gate.attach(overlay);
    }

    @Override
    public Uuid topicId(String topic) {
        return broker.metadataCache().getTopicId(topic);
    }

    @Override
    public int partitionCount(String topic) {
        return broker.metadataCache().numPartitions(topic).orElse(0);
    }

    @Override
    public Optional<Config> compactionSettings(String topic) {
        kafka.cluster.Partition replica = replica(new TopicPartition(topic, 0));
        UnifiedLog log = replica == null ? null : logOf(replica);
        if (log == null || !log.topicId().equals(Optional.of(topicId(topic)))) {
            return Optional.empty();
        }
        LogConfig config = log.config();
        return Optional.of(new Config(List.of(
                new ConfigEntry(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        String.join(",", config.getList(TopicConfig.CLEANUP_POLICY_CONFIG))),
                new ConfigEntry(TopicConfig.DELETE_RETENTION_MS_CONFIG, Long.toString(config.deleteRetentionMs)))));
    }

    @Override
    public @Nullable LogAppender appender(TopicPartition name) {
        kafka.cluster.Partition replica = replica(name);
        UnifiedLog log = replica == null ? null : logOf(replica);
        if (replica == null || log == null || !replica.isLeader() || isClosed) {
            return null;
        }
        LogAppender appender = new PartitionAppender(replica, log, broker.metadataCache(), () -> isClosed);
        return appender.isDeleted() ? null : appender;
    }

    @Override
    public boolean hasConsumer(String topic) {
        return gate.hasConsumer(topic);
    }

    @Override
    public Path folder() {
        return folder;
    }

    @Override
    public DiskSpace diskSpace() {
        return gate.diskSpace();
    }

    @Override
    protected void syncStored(TopicPartition name, long end) throws IOException {
        kafka.cluster.Partition replica = replica(name);
        UnifiedLog log = replica == null ? null : logOf(replica);
        if (log != null) {
            segments.sync(log, end);
        }
    }

    @Override
    public void awaitWritable() {
        gate.awaitWritable();
    }

    private kafka.cluster.@Nullable Partition replica(TopicPartition name) {
        var found = broker.replicaManager().onlinePartition(name);
        return found.isDefined() ? found.get() : null;
    }

    private static @Nullable UnifiedLog logOf(kafka.cluster.Partition replica) {
        var found = replica.log();
        return found.isDefined() ? found.get() : null;
    }

    /** Call it before the broker stops. */
    @Override
    public void close() {
        isClosed = true;
        unregister();
        listening.forEach(partition -> partition.onChange.run());
    }

    private final class OpenPartition implements Partition, PartitionListener {
        private final TopicPartition name;
        private final kafka.cluster.Partition replica;
        private final UnifiedLog log;
        private final Uuid topicId;
        private final boolean isCommittedOnly;
        private final Runnable onChange;

        OpenPartition(
                TopicPartition name,
                kafka.cluster.Partition replica,
                UnifiedLog log,
                IsolationLevel isolation,
                Runnable onChange) {
            this.name = name;
            this.replica = replica;
            this.log = log;
            this.topicId = log.topicId().orElse(Uuid.ZERO_UUID);
            this.isCommittedOnly = isolation == IsolationLevel.READ_COMMITTED;
            this.onChange = onChange;
        }

        /** Clients learn of a new topic from the metadata, which is updated before the old log is removed. */
        @Override
        public boolean isCurrent() {
            return !isClosed
                    && replica.isLeader()
                    && replica.equals(replica(name))
                    && log.equals(logOf(replica))
                    && topicId.equals(broker.metadataCache().getTopicId(name.topic()));
        }

        @Override
        public long startOffset() {
            return log.logStartOffset();
        }

        @Override
        public long endOffset() {
            if (!isCommittedOnly) {
                return log.highWatermark();
            }
            if (log.lastStableOffsetLag() > 0) {
                // Kafka calls the listeners before it advances the last stable offset, within one lock. This call waits
                // for that lock.
                boolean unused = log.hasOngoingTransaction(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
            }
            return log.lastStableOffset();
        }

        @Override
        public Slice read(long offset, int maxBytes) {
            FutureTask<Slice> reading = new FutureTask<>(() -> readFile(offset, maxBytes));
            if (!Scheduler.tryRunUninterrupted(reading)) {
                files.execute(reading);
            }
            try {
                return reading.get();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            } catch (ExecutionException e) {
                Throwable cause = e.getCause();
                if (!isCurrent() || cause instanceof ClosedChannelException) {
                    return NOTHING; // the segment was deleted or replaced meanwhile
                } else if (cause instanceof OffsetOutOfRangeException) {
                    throw new org.apache.kafka.clients.consumer.OffsetOutOfRangeException(Map.of(name, offset));
                } else if (cause instanceof CorruptRecordException) {
                    throw new KafkaException(name + " is damaged at offset " + offset, e);
                }
                throw new KafkaStorageException(name + " cannot be read at offset " + offset + ": " + cause, e);
            }
        }

        private Slice readFile(long offset, int maxBytes) throws IOException {
            FetchDataInfo read = log.read(
                    offset,
                    maxBytes,
                    isCommittedOnly ? FetchIsolation.TXN_COMMITTED : FetchIsolation.HIGH_WATERMARK,
                    true);
            if (!(read.records instanceof FileRecords records)) {
                return NOTHING;
            }
            ByteBuffer batches = ByteBuffer.allocate(records.sizeInBytes());
            records.readInto(batches, 0);
            return new Slice(
                    batches,
                    read.abortedTransactions.orElse(List.of()).stream()
                            .map(each -> new AbortedTransaction(each.producerId(), each.firstOffset()))
                            .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                            .toList());
        }

        @Override
        public void onHighWatermarkUpdated(TopicPartition partition, long offset) {
            onChange.run();
        }

        @Override
        public void onFailed(TopicPartition partition) {
            onChange.run();
        }

        @Override
        public void onDeleted(TopicPartition partition) {
            onChange.run();
        }

        @Override
        public void close() {
            replica.removeListener(this);
            listening.remove(this);
        }
    }
}
