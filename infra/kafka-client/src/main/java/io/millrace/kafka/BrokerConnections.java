package io.millrace.kafka;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/** The connections and the metadata of a {@link ProduceClient}. For one thread, except for {@link #cancel}. */
final class BrokerConnections implements AutoCloseable {
    private static final Time TIME = Time.SYSTEM;
    private static final long POLL_MILLIS = 50;

    /** For the first answer after a quota's pause. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ApiVersions versions = new ApiVersions();
    private final TopicMetadata metadata;
    private final Metrics metrics = new Metrics();
    private final NetworkClient network;
    private volatile boolean isCancelled;

    /** Until when a quota keeps the brokers from answering. */
    private long throttledUntilNanos = System.nanoTime() - GRACE_NANOS;

    private boolean waitsForQuota;

    BrokerConnections(ProducerConfig config) {
        LogContext logContext = new LogContext();
        metadata = new TopicMetadata(config, logContext);
        List<String> servers = config.getList(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG);
        ClientUtils.maybeBootstrapMetadataSynchronously(config, servers, metadata);
        network = ClientUtils.createNetworkClient(
                config,
                servers,
                metrics,
                "producer",
                logContext,
                versions,
                TIME,
                config.getInt(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION),
                metadata,
                null,
                null);
    }

    /** The cluster's level of a feature, as of the newest connection; 0 if it has none. */
    int featureLevel(String name) {
        Map<String, Short> features = versions.getFinalizedFeaturesInfo().finalizedFeatures;
        return features == null ? 0 : features.getOrDefault(name, (short) 0);
    }

    /**
     * Returns 0 until the metadata has arrived.
     *
     * @throws KafkaException if the topic is missing or forbidden
     */
    int partitionCount(String topic) {
        Errors error = metadata.errors.remove(topic);
        if (error != null) {
            throw error.exception("topic " + topic + ": " + error.message());
        }
        boolean isNew = metadata.topics.add(topic);
        Integer count = isNew ? null : metadata.fetch().partitionCountForTopic(topic);
        if (count == null) {
            metadata.requestUpdate(isNew);
        }
        return count == null ? 0 : count;
    }

    /** Null while the partition has none. Fails like {@link #partitionCount}. */
    @Nullable
    Node leader(TopicPartition partition) {
        int count = partitionCount(partition.topic());
        if (count > 0 && partition.partition() >= count) {
            throw new UnknownTopicOrPartitionException(partition + " no longer exists");
        }
        Node leader = metadata.currentLeader(partition).leader.orElse(null);
        if (leader == null || network.connectionFailed(leader)) {
            refreshMetadata();
        }
        return leader;
    }

    void refreshMetadata() {
        metadata.requestUpdate(false);
    }

    @Nullable
    Node anyBroker() {
        return network.leastLoadedNode(TIME.milliseconds()).node();
    }

    /** Whether a broker can take a request now. If there is no connection, it starts one. */
    boolean isReady(Node broker) {
        NetworkClientUtils.maybeThrowAuthFailure(network, broker);
        return network.ready(broker, TIME.milliseconds());
    }

    boolean isUnreachable(Node broker) {
        return NetworkClientUtils.isUnavailable(network, broker, TIME);
    }

    /** The future completes in a later poll; see {@link #body}. */
    CompletableFuture<ClientResponse> send(Node broker, AbstractRequest.Builder<?> request, int timeoutMillis) {
        CompletableFuture<ClientResponse> response = new CompletableFuture<>();
        long now = TIME.milliseconds();
        network.send(
                network.newClientRequest(broker.idString(), request, now, true, timeoutMillis, response::complete),
                now);
        return response;
    }

    /** Null if the connection was lost or the request timed out, in which case the broker may have handled it. */
    static @Nullable AbstractResponse body(ClientResponse response) {
        if (response.versionMismatch() != null) {
            throw response.versionMismatch();
        }
        return response.responseBody();
    }

    /** A broker takes no further request for this long. */
    void throttle(int millis) {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        throttledUntilNanos = until - throttledUntilNanos > 0 ? until : throttledUntilNanos;
    }

    /** Whether deadlines pass only after the pause that a quota imposes. */
    void waitForQuota(boolean waits) {
        waitsForQuota = waits;
    }

    /**
     * Waits briefly for the network.
     *
     * @throws TimeoutException if the deadline has passed
     */
    void await(long deadlineNanos) {
        await(deadlineNanos, POLL_MILLIS);
    }

    void await(long deadlineNanos, long maxMillis) {
        long now = System.nanoTime();
        if (now - deadlineNanos >= 0 && !(waitsForQuota && now - throttledUntilNanos < GRACE_NANOS)) {
            throw new TimeoutException("the brokers have not answered in time");
        }
        poll(Math.min(maxMillis, POLL_MILLIS));
    }

    void poll(long millis) {
        if (isCancelled) {
            throw new KafkaException("the producer was closed");
        } else if (Thread.interrupted()) {
            throw new InterruptException(new InterruptedException());
        }
        network.poll(millis, TIME.milliseconds());
        metadata.throwIfFatal();
    }

    /** Makes the current poll return, and later ones fail. From any thread. */
    void cancel() {
        isCancelled = true;
        network.wakeup();
    }

    @Override
    public void close() {
        isCancelled = true;
        Utils.closeQuietly(network, "network client");
        metrics.close();
    }

    /** Asking for it creates no topic. A topic with an error is left out of later requests, until it is needed again. */
    private static final class TopicMetadata extends Metadata {
        private final Set<String> topics = new HashSet<>();
        private final Map<String, Errors> errors = new HashMap<>();

        TopicMetadata(ProducerConfig config, LogContext logContext) {
            super(
                    config.getLong(ProducerConfig.RETRY_BACKOFF_MS_CONFIG),
                    config.getLong(ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG),
                    config.getLong(ProducerConfig.METADATA_MAX_AGE_CONFIG),
                    logContext,
                    new ClusterResourceListeners());
        }

        void throwIfFatal() {
            maybeThrowFatalException();
        }

        @Override
        protected MetadataRequest.Builder newMetadataRequestBuilder() {
            return new MetadataRequest.Builder(List.copyOf(topics), false);
        }

        @Override
        public synchronized void update(int requestVersion, MetadataResponse response, boolean isPartial, long now) {
            super.update(requestVersion, response, isPartial, now);
            errors.clear();
            errors.putAll(response.errors());
            errors.values().removeIf(Errors.LEADER_NOT_AVAILABLE::equals);
            topics.removeAll(errors.keySet());
        }
    }
}
