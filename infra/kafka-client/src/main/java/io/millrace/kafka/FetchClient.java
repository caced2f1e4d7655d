package io.millrace.kafka;

import io.millrace.kafka.LocalLog.AbortedTransaction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.internals.ConsumerUtils;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * Fetches record batches from the leaders of partitions, and leaves them unparsed. It uses the network client of Kafka's consumer with a
 * consumer's settings, so TLS, SASL, timeouts, quotas and fetch sessions work as they do there.
 *
 * <p>It recovers from nothing. After a {@link KafkaException}, as for a lost connection or any error of a partition, it can only be closed.
 * For one thread, except for {@link #wakeup}.
 */
public final class FetchClient implements AutoCloseable {
    private static final Time TIME = Time.SYSTEM;
    private static final short LAST_VERSION_WITH_TOPIC_NAMES = 12;
    private static final long CLOSE_MILLIS = 500;

    private final LogContext logContext = new LogContext();
    private final ReceiveBuffers buffers = new ReceiveBuffers();
    private final ConsumerConfig config;
    private final IsolationLevel isolation;
    private final TopicMetadata metadata;
    private final Metrics metrics;
    private final NetworkClient network;
    private final Map<String, Broker> brokers = new HashMap<>();

    /** A partition to fetch. */
    public interface Target {
        TopicPartition partition();

        long fetchOffset();

        /** Whether it has batches that it has not begun to parse. */
        boolean isFull();

        /** The last stable offset under {@code read_committed}, otherwise the high watermark. */
        void setEnd(long offset);

        /** @param release may be run once, when nothing reads the slice's array any more */
        void receive(LocalLog.Slice slice, Runnable release);
    }

    private static final class Broker {
        private final Node node;
        private final FetchSessionHandler session;

        /** Of the fetch that is in flight; empty if there is none. */
        private final Map<TopicPartition, Target> requested = new HashMap<>();

        /** Within a session, a response leaves out the partitions that have not changed. */
        private final Map<TopicPartition, Long> ends = new HashMap<>();

        Broker(Node node, LogContext logContext) {
            this.node = node;
            this.session = new FetchSessionHandler(logContext, node.id());
        }
    }

    /** @param settings of a consumer, from {@link KafkaClients#settings(ConsumerProfile)} */
    public FetchClient(Map<String, Object> settings) {
        config = new ConsumerConfig(ConsumerConfig.appendDeserializerToConfig(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
        isolation = ConsumerUtils.configuredIsolationLevel(config);
        metadata = new TopicMetadata(config, logContext);
        List<String> servers = config.getList(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG);
        ClientUtils.maybeBootstrapMetadataSynchronously(config, servers, metadata);
        metrics = ConsumerUtils.createMetrics(config, TIME);
        AutoCloseable opened = null;
        try {
            ChannelBuilder channels = ClientUtils.createChannelBuilder(config, TIME, logContext);
            opened = channels;
            Selector selector = new Selector(
                    NetworkReceive.UNLIMITED,
                    config.getLong(ConsumerConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG),
                    metrics,
                    TIME,
                    ConsumerUtils.CONSUMER_METRIC_GROUP_PREFIX,
                    Map.of(),
                    false,
                    false,
                    channels,
                    buffers,
                    logContext);
            opened = selector;
            network = new NetworkClient(
                    selector,
                    metadata,
                    config.getString(ConsumerConfig.CLIENT_ID_CONFIG),
                    ConsumerUtils.CONSUMER_MAX_INFLIGHT_REQUESTS_PER_CONNECTION,
                    config.getLong(ConsumerConfig.RECONNECT_BACKOFF_MS_CONFIG),
                    config.getLong(ConsumerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                    config.getInt(ConsumerConfig.SEND_BUFFER_CONFIG),
                    config.getInt(ConsumerConfig.RECEIVE_BUFFER_CONFIG),
                    config.getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG),
                    config.getLong(ConsumerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                    config.getLong(ConsumerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
                    TIME,
                    true,
                    new ApiVersions(),
                    logContext,
                    MetadataRecoveryStrategy.forName(
                            config.getString(CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG)),
                    ClientUtils.bootstrapConfiguration(config, servers),
                    config.getBoolean(CommonClientConfigs.METADATA_CLUSTER_CHECK_ENABLE_CONFIG));
        } catch (RuntimeException e) {
            Utils.closeQuietly(opened, "connections");
            metrics.close();
            throw new KafkaException("the network client cannot be created", e);
        }
    }

    /** Sets the topics that targets may belong to. */
    public void setTopics(Set<String> topics) {
        metadata.setTopics(topics);
    }

    /** Changes whenever new metadata has arrived; 0 before the first. */
    public int metadataVersion() {
        return metadata.responses;
    }

    /**
     * Sends a fetch to each leader that can take one, and gives the targets what has arrived. It may return before the timeout without anything.
     *
     * @return whether a fetch was answered
     */
    public boolean poll(List<? extends Target> targets, Duration timeout) {
        long now = TIME.milliseconds();
        long waitMillis = timeout.toMillis();
        for (Map.Entry<Node, List<Target>> led : byLeader(targets).entrySet()) {
            Node node = led.getKey();
            Broker broker = brokers.computeIfAbsent(node.idString(), id -> new Broker(node, logContext));
            // A fetch of only the other partitions could wait for new events, and hold up one with a backlog.
            if (!broker.requested.isEmpty() || isAnyFull(led.getValue())) {
                continue;
            }
            if (network.connectionFailed(node)) {
                throw new KafkaException("the connection to " + node + " has failed");
            } else if (network.ready(node, now)) {
                send(broker, led.getValue(), now);
            } else {
                waitMillis = Math.min(waitMillis, network.pollDelayMs(node, now));
            }
        }
        boolean isAnswered = false;
        for (ClientResponse response : network.poll(waitMillis, now)) {
            if (!(response.responseBody() instanceof FetchResponse fetched)) {
                throw new KafkaException("broker " + response.destination() + " has not answered a fetch");
            }
            Broker broker = Objects.requireNonNull(brokers.get(response.destination()));
            receive(broker, fetched, response.requestHeader().apiVersion());
            broker.requested.clear();
            isAnswered = true;
        }
        metadata.maybeThrowAnyException();
        return isAnswered;
    }

    private Map<Node, List<Target>> byLeader(List<? extends Target> targets) {
        Map<Node, List<Target>> byLeader = new HashMap<>();
        for (Target target : targets) {
            if (metadata.described.contains(target.partition().topic())) {
                Node leader = metadata.currentLeader(target.partition())
                        .leader
                        .orElseThrow(() -> new KafkaException(target.partition() + " has no leader"));
                byLeader.computeIfAbsent(leader, node -> new ArrayList<>()).add(target);
            }
        }
        return byLeader;
    }

    private static boolean isAnyFull(List<Target> targets) {
        for (Target target : targets) {
            if (target.isFull()) {
                return true;
            }
        }
        return false;
    }

    private void send(Broker broker, List<Target> targets, long now) {
        FetchSessionHandler.Builder partitions = broker.session.newBuilder();
        for (Target target : targets) {
            TopicPartition name = target.partition();
            for (Broker other : brokers.values()) {
                if (other.requested.containsKey(name)) { // both would answer with the same batches
                    throw new KafkaException(name + " has a new leader");
                }
            }
            broker.requested.put(name, target);
            partitions.add(
                    name,
                    new FetchRequest.PartitionData(
                            metadata.topicIds().getOrDefault(name.topic(), Uuid.ZERO_UUID),
                            target.fetchOffset(),
                            FetchRequest.INVALID_LOG_START_OFFSET,
                            config.getInt(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG),
                            metadata.currentLeader(name).epoch));
        }
        broker.ends.keySet().retainAll(broker.requested.keySet());
        FetchSessionHandler.FetchRequestData data = partitions.build();
        FetchRequest.Builder request = FetchRequest.Builder.forConsumer(
                        data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : LAST_VERSION_WITH_TOPIC_NAMES,
                        config.getInt(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG),
                        config.getInt(ConsumerConfig.FETCH_MIN_BYTES_CONFIG),
                        data.toSend())
                .metadata(data.metadata())
                .removed(data.toForget())
                .replaced(data.toReplace())
                .isolationLevel(isolation)
                .setMaxBytes(config.getInt(ConsumerConfig.FETCH_MAX_BYTES_CONFIG));
        network.send(network.newClientRequest(broker.node.idString(), request, now, true), now);
    }

    private void receive(Broker broker, FetchResponse response, short version) {
        if (!broker.session.handleResponse(response, version)) {
            boolean isThrottled = response.error() == Errors.NONE && response.throttleTimeMs() > 0;
            if (isThrottled || response.error() == Errors.FETCH_SESSION_ID_NOT_FOUND) {
                return; // the next fetch starts a session
            }
            throw new KafkaException(broker.node + " has refused a fetch: " + response.error());
        }
        AtomicInteger users = new AtomicInteger(); // the slices of a response share one array
        response.responseData(broker.session.sessionTopicNames(), version).forEach((name, data) -> {
            Errors.forCode(data.errorCode()).maybeThrow();
            long end = isolation == IsolationLevel.READ_COMMITTED ? data.lastStableOffset() : data.highWatermark();
            Target target = broker.requested.get(name);
            if (target == null || end < 0 || FetchResponse.isPreferredReplica(data)) {
                throw new KafkaException(broker.node + " does not serve " + name + " itself");
            }
            broker.ends.put(name, end);
            if (data.records() instanceof MemoryRecords records && records.sizeInBytes() > 0) {
                ByteBuffer batches = records.buffer().slice();
                users.incrementAndGet();
                target.receive(new LocalLog.Slice(batches, aborted(data.abortedTransactions())), () -> {
                    if (users.decrementAndGet() == 0) {
                        buffers.reuse(batches);
                    }
                });
            }
        });
        broker.ends.forEach((name, end) ->
                Objects.requireNonNull(broker.requested.get(name)).setEnd(end));
    }

    private List<AbortedTransaction> aborted(@Nullable List<FetchResponseData.AbortedTransaction> listed) {
        if (listed == null || listed.isEmpty() || isolation != IsolationLevel.READ_COMMITTED) {
            return List.of();
        }
        return listed.stream()
                .map(each -> new AbortedTransaction(each.producerId(), each.firstOffset()))
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList();
    }

    /** Ends the wait of the current or the next poll. */
    public void wakeup() {
        network.wakeup();
    }

    @Override
    public void close() {
        Utils.closeQuietly(this::endSessions, "fetch sessions");
        Utils.closeQuietly(network, "network client");
        metrics.close();
    }

    /** A broker has a limited number of sessions, and keeps an abandoned one for at least two minutes. */
    private void endSessions() {
        long now = TIME.milliseconds();
        long deadline = now;
        for (Broker broker : brokers.values()) {
            if (broker.session.sessionId() != 0 && network.isReady(broker.node, now)) {
                broker.session.notifyClose();
                send(broker, List.of(), now);
                deadline = now + CLOSE_MILLIS;
            }
        }
        while (network.hasInFlightRequests()
                && now < deadline
                && !Thread.currentThread().isInterrupted()) {
            network.poll(deadline - now, now);
            now = TIME.milliseconds();
        }
    }

    /** The metadata of some topics, which the network client keeps current. Asking for it creates no topic. */
    private static final class TopicMetadata extends Metadata {
        private Set<String> topics = Set.of();

        /** The topics of the last response, whether they exist or not. */
        private final Set<String> described = new HashSet<>();

        private int responses;

        TopicMetadata(ConsumerConfig config, LogContext logContext) {
            super(
                    config.getLong(ConsumerConfig.RETRY_BACKOFF_MS_CONFIG),
                    config.getLong(ConsumerConfig.RETRY_BACKOFF_MAX_MS_CONFIG),
                    config.getLong(ConsumerConfig.METADATA_MAX_AGE_CONFIG),
                    logContext,
                    new ClusterResourceListeners());
        }

        void setTopics(Set<String> wanted) {
            if (!topics.containsAll(wanted)) {
                requestUpdateForNewTopics();
            }
            topics = Set.copyOf(wanted);
            described.retainAll(wanted);
        }

        @Override
        protected MetadataRequest.Builder newMetadataRequestBuilder() {
            return new MetadataRequest.Builder(List.copyOf(topics), false);
        }

        @Override
        public synchronized void update(int requestVersion, MetadataResponse response, boolean isPartial, long now) {
            super.update(requestVersion, response, isPartial, now);
            described.clear();
            response.topicMetadata().forEach(topic -> described.add(topic.topic()));
            responses++;
        }
    }
}
