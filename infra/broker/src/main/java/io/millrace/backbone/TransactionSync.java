package io.millrace.backbone;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import kafka.server.BrokerServer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.partition.PartitionListener;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * Keeps Kafka's transactions atomic and durable through a power failure. Kafka relies on replicas for that. Without them, each partition
 * loses its own end, which leaves a transaction committed in one topic only, or open forever. So each step is synced before the next:
 *
 * <ol>
 *   <li>the coordinator's record that names a partition, before records are written there;
 *   <li>those records, before the decision to commit;
 *   <li>the decision, before it is acknowledged and its markers are written;
 *   <li>the markers, before the coordinator forgets the transaction.
 * </ol>
 *
 * Kafka calls a partition's listeners before it acknowledges an append. {@link SyncedResponses} covers records outside transactions. Thread-safe.
 */
final class TransactionSync {
    private final BrokerServer broker;
    private final SegmentSync segments;
    private final Map<UnifiedLog, Listener> listeners = new WeakHashMap<>();

    TransactionSync(BrokerServer broker, SegmentSync segments) {
        this.broker = broker;
        this.segments = segments;
    }

    /** Called before the broker handles a request. */
    void before(ApiKeys api) {
        switch (api) {
            case INIT_PRODUCER_ID, ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN -> watchCoordinator();
            case END_TXN -> {
                watchCoordinator();
                withOpenTransactions().forEach(this::sync);
            }
            case WRITE_TXN_MARKERS -> {
                watchCoordinator();
                withOpenTransactions().forEach(log -> listen(log).awaited.addAll(openTransactions(log)));
            }
            default -> {}
        }
    }

    private void watchCoordinator() {
        int count = broker.metadataCache()
                .numPartitions(Topic.TRANSACTION_STATE_TOPIC_NAME)
                .orElse(0);
        for (int number = 0; number < count; number++) {
            broker.logManager()
                    .getLog(new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, number), false)
                    .ifPresent(log -> {
                        var unused = listen(log);
                        sync(log);
                    });
        }
    }

    private List<UnifiedLog> withOpenTransactions() {
        return broker.logManager().allLogs().stream()
                .filter(log -> log.firstUnstableOffset().isPresent())
                .toList();
    }

    /** Their first offsets. */
    private static Set<Long> openTransactions(UnifiedLog log) {
        return log.activeProducers().stream()
                .map(producer -> producer.currentTxnStartOffset())
                .filter(offset -> offset >= 0)
                .collect(Collectors.toSet());
    }

    private synchronized Listener listen(UnifiedLog log) {
        Listener listener = listeners.get(log);
        if (listener == null) {
            listener = new Listener();
            if (broker.replicaManager().maybeAddListener(log.topicPartition(), listener)) {
                listeners.put(log, listener);
            }
        }
        return listener;
    }

    private void sync(UnifiedLog log) {
        segments.syncOrFail(log, broker.logDirFailureChannel());
    }

    private final class Listener implements PartitionListener {
        /** The first offsets of the transactions whose markers may come. */
        private final Set<Long> awaited = ConcurrentHashMap.newKeySet();

        @Override
        public void onHighWatermarkUpdated(TopicPartition partition, long offset) {
            boolean isCoordinator = partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
            if (isCoordinator || !awaited.isEmpty()) {
                broker.logManager()
                        .getLog(partition, false)
                        .filter(log -> isCoordinator || awaited.retainAll(openTransactions(log)))
                        .ifPresent(TransactionSync.this::sync);
            }
        }
    }
}
