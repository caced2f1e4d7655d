package io.millrace.backbone;

import io.millrace.base.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import kafka.network.RequestChannel;
import kafka.server.BrokerServer;
import kafka.server.KafkaApis;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.network.Request;
import org.apache.kafka.network.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the response to a write until the disk has it. Kafka leaves that to replicas, which the embedded broker lacks. Its
 * {@code flush.messages=1} syncs four files for each request under the log's lock; here, no request handler waits and no lock is held.
 *
 * <p>Kafka has no plug-in between an append and its response, so its handlers are given this channel in place of the socket server's. Kafka
 * reads a connection's next request only after it has sent the response, which keeps responses in order. Thread-safe.
 */
final class SyncedResponses extends RequestChannel {
    private static final Logger LOG = LoggerFactory.getLogger(SyncedResponses.class);

    private final RequestChannel network;
    private final BrokerServer broker;
    private final SegmentSync segments;
    private final GroupSync<TopicPartition> groups;

    private SyncedResponses(RequestChannel network, BrokerServer broker, SegmentSync segments) {
        super(1, broker.time(), network.metrics());
        this.network = network;
        this.broker = broker;
        this.segments = segments;
        this.groups = new GroupSync<>(Threads.onDemand("millrace-log-sync", 1), this::sync);
    }

    /** Replaces handlers that have not been used by ones whose responses wait for the disk. */
    static KafkaApis around(KafkaApis apis, BrokerServer broker, SegmentSync segments) {
        apis.close();
        return new KafkaApis(
                new SyncedResponses(apis.requestChannel(), broker, segments),
                apis.forwardingManager(),
                apis.replicaManager(),
                apis.groupCoordinator(),
                apis.txnCoordinator(),
                apis.shareCoordinator(),
                apis.autoTopicCreationManager(),
                apis.brokerId(),
                apis.config(),
                apis.configRepository(),
                apis.metadataCache(),
                apis.metrics(),
                apis.authorizerPlugin(),
                apis.quotas(),
                apis.fetchManager(),
                apis.sharePartitionManager(),
                broker.brokerTopicStats(),
                apis.clusterId(),
                broker.time(),
                apis.tokenManager(),
                apis.apiVersionManager(),
                apis.clientMetricsManager(),
                apis.groupConfigManager());
    }

    @Override
    public void sendResponse(Request request, AbstractResponse response) {
        List<TopicPartition> written = written(request, response);
        if (written.isEmpty()) {
            network.sendResponse(request, response);
        } else {
            groups.after(written, isSynced -> answer(request, response, isSynced));
        }
    }

    /** Kafka's other ways to end a request all come here. */
    @Override
    public void sendResponse(Response response) {
        network.sendResponse(response);
    }

    private List<TopicPartition> written(Request request, AbstractResponse response) {
        return switch (request.header().apiKey()) {
            // A transaction is acknowledged by its commit, which TransactionSync covers.
            case PRODUCE ->
                request.body(ProduceRequest.class).transactionalId() == null
                        ? accepted((ProduceResponse) response)
                        : List.of();
            case OFFSET_COMMIT, OFFSET_DELETE, DELETE_GROUPS -> partitions(Topic.GROUP_METADATA_TOPIC_NAME);
            case WRITE_SHARE_GROUP_STATE -> partitions(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
            default -> List.of();
        };
    }

    private List<TopicPartition> accepted(ProduceResponse response) {
        List<TopicPartition> accepted = new ArrayList<>();
        for (var topic : response.data().responses()) {
            // Newer versions of the protocol name a topic by its id.
            String name = broker.metadataCache().getTopicName(topic.topicId()).orElse(topic.name());
            for (var partition : topic.partitionResponses()) {
                if (partition.errorCode() == Errors.NONE.code()) {
                    accepted.add(new TopicPartition(name, partition.index()));
                }
            }
        }
        return accepted;
    }

    private List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, broker.metadataCache().numPartitions(topic).orElse(0))
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    /** A log that is gone was deleted or has failed, so its writes are not acknowledged either. */
    private boolean sync(TopicPartition partition) {
        try {
            var log = broker.logManager().getLog(partition, false);
            log.ifPresent(found -> segments.syncOrFail(found, broker.logDirFailureChannel()));
            return log.isPresent();
        } catch (RuntimeException e) {
            LOG.debug("{} cannot be synced; the broker reports a failed disk itself.", partition, e);
            return false;
        }
    }

    /** A client whose connection is closed does not know the outcome, and sends again. */
    private void answer(Request request, AbstractResponse response, boolean isSynced) {
        try {
            if (isSynced) {
                network.sendResponse(request, response);
                return;
            }
        } catch (RuntimeException e) {
            LOG.warn("The response to {} cannot be sent.", request.header(), e);
        }
        network.closeConnection(request, Map.of());
    }
}
