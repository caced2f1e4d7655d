package io.millrace.kafka;

import io.millrace.base.Backoff;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes finished record batches in transactions, which Kafka's producer cannot do. It uses that producer's network client and settings, so TLS, SASL
 * and quotas work as they do there. It has no thread: the network is served during calls.
 *
 * <p>A partition has one batch in flight. After a lost connection or a change of the leader, that batch is sent again with the same sequence number, so
 * the broker stores it once. {@link #init}, {@link #flush}, {@link #commit} and {@link #abort} throw a {@link TimeoutException} after {@code
 * max.block.ms}, and can then be called again. The pause that a quota imposes does not count. After any other failure, only {@link #abort} and {@link #close} may follow.
 *
 * <p>For one thread at a time, except for {@link #close}.
 */
public final class ProduceClient {
    private static final Logger LOG = LoggerFactory.getLogger(ProduceClient.class);

    /** Smaller batches wait for others, so that a small transaction takes one request for each broker. */
    private static final int MIN_REQUEST_BYTES = 128 << 10;

    private static final int MAX_QUEUED_BYTES = 8 << 20;
    private static final short LAST_VERSION_WITH_TOPIC_NAMES = 12;
    private static final short ALL_REPLICAS = -1;

    /** For the calls that cannot be repeated. */
    private static final long SEND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int REPORTED_THROTTLE_MILLIS = 1_000;
    private static final long THROTTLE_REPORT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(1), Duration.ofMillis(500));

    private final BrokerConnections brokers;
    private final CoordinatorClient coordinator;
    private final int requestTimeoutMillis;
    private final long maxBlockNanos;
    private final LeaderGate gate = ProcessLead.currentGate();
    private final ReentrantLock lock = new ReentrantLock();

    /** The batches that are not acknowledged. No queue is empty. */
    private final Map<TopicPartition, ArrayDeque<Queued>> queues = new LinkedHashMap<>();

    private final List<Request> inFlight = new ArrayList<>();
    private final Map<String, Integer> batchLimits = new HashMap<>();
    private long queuedBytes;
    private long throttleReportedNanos = System.nanoTime() - THROTTLE_REPORT_NANOS;
    private boolean isCommitting;
    private boolean isClosed;
    private @Nullable KafkaException failure;

    /** Is told, during a call of the client, that all in-sync replicas have a batch. */
    @FunctionalInterface
    public interface Listener {
        /** @param appendMillis the timestamp that the broker gave its records; negative if they keep their own */
        void stored(long baseOffset, long appendMillis);
    }

    /** The last stable offset of a partition, and the epoch of the leader that has reported it. */
    public record StableEnd(long offset, int leaderEpoch) {}

    private static final class Queued {
        private final byte[] batch;
        private final Listener listener;
        private boolean isInFlight;
        private int failures;
        private long retryNanos = System.nanoTime();

        Queued(byte[] batch, Listener listener) {
            this.batch = batch;
            this.listener = listener;
        }
    }

    private record Request(Map<TopicPartition, Queued> batches, CompletableFuture<ClientResponse> response) {}

    /** @param settings of a transactional producer, from {@link KafkaClients#settings(ProducerProfile)} */
    public ProduceClient(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        all.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        all.putIfAbsent(ProducerConfig.SEND_BUFFER_CONFIG, -1); // the operating system sizes it
        ProducerConfig config = new ProducerConfig(all);
        requestTimeoutMillis = config.getInt(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG);
        maxBlockNanos = TimeUnit.MILLISECONDS.toNanos(config.getLong(ProducerConfig.MAX_BLOCK_MS_CONFIG));
        brokers = new BrokerConnections(config);
        coordinator = new CoordinatorClient(brokers, config);
    }

    /** Whether it does what Kafka's producer would do with a user's setting of this name. */
    public static boolean follows(String setting) {
        return !ProducerConfig.configNames().contains(setting)
                || Stream.of(
                                "bootstrap.",
                                "client.",
                                "security.",
                                "ssl.",
                                "sasl.",
                                "socket.",
                                "reconnect.",
                                "connections.",
                                "send.buffer.",
                                "receive.buffer.",
                                ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG,
                                ProducerConfig.TRANSACTION_TIMEOUT_CONFIG)
                        .anyMatch(setting::startsWith);
    }

    /** Fences the earlier producers of the transactional id. */
    public void init() {
        confirmLead();
        run(true, coordinator::init);
        confirmLead();
    }

    /** At the same points as {@link GatedProducer}. */
    private void confirmLead() {
        gate.confirm(Duration.ofNanos(maxBlockNanos));
    }

    public int partitionCount(String topic) {
        int[] count = {0};
        run(false, deadline -> {
            while ((count[0] = brokers.partitionCount(topic)) == 0) {
                brokers.await(deadline);
            }
        });
        return count[0];
    }

    /** The size that a batch of several records should not exceed. It shrinks whenever the topic refuses one. */
    public int maxBatchBytes(String topic) {
        return batchLimits.getOrDefault(topic, Integer.MAX_VALUE);
    }

    /**
     * Adds a batch to the transaction, which it begins if necessary. It waits while too many batches are unacknowledged.
     *
     * @param batch with offsets from 0; its header is changed
     */
    public void send(TopicPartition partition, byte[] batch, Listener listener) {
        run(false, deadline -> {
            coordinator.stamp(partition, batch);
            queues.computeIfAbsent(partition, first -> new ArrayDeque<>()).add(new Queued(batch, listener));
            queuedBytes += batch.length;
            if (queuedBytes >= MIN_REQUEST_BYTES) {
                brokers.poll(0);
                drainTo(MAX_QUEUED_BYTES, deadline);
                brokers.poll(0);
            }
        });
    }

    /** Returns when the listeners of all batches have been called. */
    public void flush() {
        run(true, deadline -> drainTo(0, deadline));
    }

    public void commit() {
        confirmLead();
        run(true, deadline -> {
            drainTo(0, deadline);
            isCommitting = true;
            coordinator.end(true, deadline);
            isCommitting = false;
        });
    }

    /** Makes the client usable again if a topic has refused a batch. Otherwise it throws, since the producer may have been fenced. */
    public void abort() {
        if (isCommitting || (failure != null && !isOfOneTopic(failure))) {
            throw new KafkaException("the transaction cannot be aborted", failure);
        }
        failure = null;
        run(true, deadline -> {
            abort(deadline);
            if (coordinator.hasUsedSequences()) {
                coordinator.init(deadline);
            }
        });
    }

    private void abort(long deadlineNanos) {
        queues.clear();
        queuedBytes = 0;
        while (!inFlight.stream().allMatch(request -> request.response().isDone())) {
            brokers.await(deadlineNanos);
        }
        inFlight.clear();
        coordinator.end(false, deadlineNanos);
    }

    private static boolean isOfOneTopic(KafkaException cause) {
        return Stream.of(
                        RecordTooLargeException.class,
                        RecordBatchTooLargeException.class,
                        InvalidRecordException.class,
                        InvalidTimestampException.class,
                        UnknownTopicOrPartitionException.class,
                        TopicAuthorizationException.class)
                .anyMatch(type -> type.isInstance(cause));
    }

    /** Gives an operation its deadline, and remembers its failure, so that a transaction with a missing batch is never committed. */
    private void run(boolean isRepeatable, LongConsumer operation) {
        lock.lock();
        try {
            if (isClosed || failure != null) {
                throw new KafkaException("the producer has failed or was closed", failure);
            }
            brokers.waitForQuota(true);
            operation.accept(System.nanoTime() + (isRepeatable ? maxBlockNanos : SEND_TIMEOUT_NANOS));
        } catch (KafkaException e) {
            if (failure == null && !(isRepeatable && e instanceof TimeoutException)) {
                failure = e;
            }
            throw e;
        } finally {
            brokers.waitForQuota(false);
            lock.unlock();
        }
    }

    private void drainTo(long bytes, long deadlineNanos) {
        coordinator.add(queues.keySet(), deadlineNanos);
        while (true) {
            for (Iterator<Request> requests = inFlight.iterator(); requests.hasNext(); ) {
                Request request = requests.next();
                if (request.response().isDone()) {
                    requests.remove();
                    receive(request);
                }
            }
            long pauseMillis = sendDue();
            if (queuedBytes <= bytes) {
                return;
            }
            brokers.await(deadlineNanos, pauseMillis);
        }
    }

    /** Returns the milliseconds until the next retry. */
    private long sendDue() {
        long now = System.nanoTime();
        long pauseMillis = Long.MAX_VALUE;
        Map<Node, Map<TopicPartition, Queued>> byLeader = new HashMap<>();
        for (Map.Entry<TopicPartition, ArrayDeque<Queued>> queue : queues.entrySet()) {
            Queued first = queue.getValue().element();
            Node leader = first.isInFlight ? null : brokers.leader(queue.getKey());
            if (first.retryNanos - now > 0) {
                pauseMillis = Math.min(pauseMillis, 1 + TimeUnit.NANOSECONDS.toMillis(first.retryNanos - now));
            } else if (leader != null) {
                byLeader.computeIfAbsent(leader, node -> new HashMap<>()).put(queue.getKey(), first);
            }
        }
        byLeader.forEach((leader, batches) -> {
            if (brokers.isReady(leader)) {
                batches.values().forEach(queued -> queued.isInFlight = true);
                inFlight.add(new Request(batches, brokers.send(leader, request(batches), requestTimeoutMillis)));
            }
        });
        return pauseMillis;
    }

    private ProduceRequest.Builder request(Map<TopicPartition, Queued> batches) {
        Map<String, TopicProduceData> topics = new HashMap<>();
        batches.forEach((partition, queued) -> topics.computeIfAbsent(
                        partition.topic(), name -> new TopicProduceData().setName(name))
                .partitionData()
                .add(new PartitionProduceData()
                        .setIndex(partition.partition())
                        .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(queued.batch)))));
        ProduceRequestData data = new ProduceRequestData()
                .setTransactionalId(coordinator.transactionalId())
                .setAcks(ALL_REPLICAS)
                .setTimeoutMs(requestTimeoutMillis);
        data.topicData().addAll(topics.values());
        return new ProduceRequest.Builder(
                ApiKeys.PRODUCE.oldestVersion(),
                coordinator.isVersion2()
                        ? LAST_VERSION_WITH_TOPIC_NAMES
                        : ProduceRequest.LAST_STABLE_VERSION_BEFORE_TRANSACTION_V2,
                data);
    }

    private void receive(Request request) {
        Map<TopicPartition, PartitionProduceResponse> answers = new HashMap<>();
        if (BrokerConnections.body(request.response().join()) instanceof ProduceResponse response) {
            noteThrottle(response.throttleTimeMs());
            response.data()
                    .responses()
                    .forEach(topic -> topic.partitionResponses()
                            .forEach(answer -> answers.put(new TopicPartition(topic.name(), answer.index()), answer)));
        }
        request.batches().forEach((partition, queued) -> {
            PartitionProduceResponse answer = answers.get(partition);
            if (answer == null || answer.errorCode() != Errors.NONE.code()) {
                retryOrFail(
                        partition,
                        queued,
                        answer == null ? Errors.NETWORK_EXCEPTION : Errors.forCode(answer.errorCode()));
                return;
            }
            ArrayDeque<Queued> queue = Objects.requireNonNull(queues.get(partition));
            queuedBytes -= queue.remove().batch.length;
            if (queue.isEmpty()) {
                queues.remove(partition);
            }
            queued.listener.stored(answer.baseOffset(), answer.logAppendTimeMs());
        });
    }

    private void noteThrottle(int millis) {
        if (millis > 0) {
            brokers.throttle(millis);
        }
        if (millis >= REPORTED_THROTTLE_MILLIS && System.nanoTime() - throttleReportedNanos >= THROTTLE_REPORT_NANOS) {
            throttleReportedNanos = System.nanoTime();
            LOG.warn(
                    "A quota of the broker delays the writes of {} by {} ms. Raise producer_byte_rate or request_percentage for Millrace's principal to catch up sooner.",
                    coordinator.transactionalId(),
                    millis);
        }
    }

    private void retryOrFail(TopicPartition partition, Queued queued, Errors error) {
        if ((error == Errors.MESSAGE_TOO_LARGE || error == Errors.RECORD_LIST_TOO_LARGE)
                && BatchHeaders.recordCount(queued.batch) > 1) {
            batchLimits.put(partition.topic(), queued.batch.length / 2);
        }
        if (error == Errors.CORRUPT_MESSAGE || !(error.exception() instanceof RetriableException)) {
            throw error.exception(partition + ": " + error.message());
        }
        if (error.exception() instanceof InvalidMetadataException) {
            brokers.refreshMetadata();
        }
        queued.isInFlight = false;
        queued.retryNanos = System.nanoTime() + BACKOFF.delay(++queued.failures).toNanos();
    }

    /** Asks the leaders once. It leaves out the partitions that have no answer by the deadline, and never fails. */
    public Map<TopicPartition, StableEnd> stableEnds(Set<TopicPartition> partitions, long deadlineNanos) {
        Map<TopicPartition, StableEnd> ends = new HashMap<>();
        lock.lock();
        try {
            for (CompletableFuture<ClientResponse> response :
                    askForEnds(isClosed ? Set.of() : partitions, deadlineNanos)) {
                while (!response.isDone()) {
                    brokers.await(deadlineNanos);
                }
                if (BrokerConnections.body(response.join()) instanceof ListOffsetsResponse listed) {
                    listed.topics()
                            .forEach(topic -> topic.partitions().stream()
                                    .filter(answer -> answer.errorCode() == Errors.NONE.code())
                                    .forEach(answer -> ends.put(
                                            new TopicPartition(topic.name(), answer.partitionIndex()),
                                            new StableEnd(answer.offset(), answer.leaderEpoch()))));
                }
            }
        } catch (KafkaException e) {
            LOG.debug("The ends of {} are not known.", partitions, e);
        } finally {
            lock.unlock();
        }
        return ends;
    }

    private List<CompletableFuture<ClientResponse>> askForEnds(Set<TopicPartition> partitions, long deadlineNanos) {
        Map<Node, Map<TopicPartition, ListOffsetsPartition>> byLeader = new HashMap<>();
        for (TopicPartition partition : partitions) {
            Node leader = brokers.leader(partition);
            if (leader != null) {
                byLeader.computeIfAbsent(leader, node -> new HashMap<>())
                        .put(
                                partition,
                                new ListOffsetsPartition()
                                        .setPartitionIndex(partition.partition())
                                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
            }
        }
        List<CompletableFuture<ClientResponse>> responses = new ArrayList<>();
        byLeader.forEach((leader, asked) -> {
            while (!brokers.isReady(leader)) {
                brokers.await(deadlineNanos);
            }
            responses.add(brokers.send(
                    leader,
                    ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_COMMITTED)
                            .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(asked)),
                    requestTimeoutMillis));
        });
        return responses;
    }

    /** Ends the call of another thread, or else tries for this long to abort an open transaction. Safe to call twice. */
    public void close(Duration timeout) {
        boolean isIdle = lock.tryLock();
        if (!isIdle) {
            brokers.cancel();
            lock.lock();
        }
        try {
            if (isIdle && !isClosed && !isCommitting && !coordinator.isAwaitingAnswer() && !timeout.isZero()) {
                abort(System.nanoTime() + timeout.toNanos());
            }
        } catch (KafkaException e) {
            LOG.debug(
                    "The transaction of {} stays open until it is fenced or times out.",
                    coordinator.transactionalId(),
                    e);
        } finally {
            if (!isClosed) {
                isClosed = true;
                brokers.close();
            }
            lock.unlock();
        }
    }
}
