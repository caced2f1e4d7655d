package io.millrace.kafka;

import io.millrace.base.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a {@link ProduceClient} to its transaction coordinator. It uses version 2 of the transaction protocol (KIP-890) if the cluster had
 * it at the start. A call that times out is continued by the next one, which must be the same.
 */
final class CoordinatorClient {
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(1), Duration.ofMillis(500));

    private final BrokerConnections brokers;
    private final String transactionalId;
    private final int transactionTimeoutMillis;
    private final int requestTimeoutMillis;

    private final Set<TopicPartition> added = new HashSet<>();
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private long producerId = -1;
    private short producerEpoch = -1;
    private boolean isVersion2;
    private @Nullable Node coordinator;

    /** A search for the coordinator while that is null, and otherwise the request of the current call. */
    private @Nullable CompletableFuture<ClientResponse> inFlight;

    private int failures;
    private long retryNanos = System.nanoTime();

    CoordinatorClient(BrokerConnections brokers, ProducerConfig config) {
        this.brokers = brokers;
        this.transactionalId = config.getString(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
        this.transactionTimeoutMillis = config.getInt(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG);
        this.requestTimeoutMillis = config.getInt(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG);
    }

    String transactionalId() {
        return transactionalId;
    }

    boolean isVersion2() {
        return isVersion2;
    }

    /** Whether batches were stamped in this producer epoch. After an abort, the brokers may not have seen them. */
    boolean hasUsedSequences() {
        return !sequences.isEmpty();
    }

    boolean isAwaitingAnswer() {
        return inFlight != null;
    }

    /** The first call fences all earlier producers. A later one restarts the sequence numbers, and fails if this producer was fenced. */
    void init(long deadlineNanos) {
        InitProducerIdResponse response = (InitProducerIdResponse) call(
                new InitProducerIdRequest.Builder(new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(transactionTimeoutMillis)
                        .setProducerId(producerId)
                        .setProducerEpoch(producerEpoch)),
                deadlineNanos);
        if (producerId < 0) {
            isVersion2 = brokers.featureLevel("transaction.version") >= 2;
        }
        use(response.data().producerId(), response.data().producerEpoch());
    }

    private void use(long id, short epoch) {
        producerId = id;
        producerEpoch = epoch;
        sequences.clear();
    }

    /** Must precede the first batch of each partition in a transaction. In version 2, the partition's leader tells the coordinator. */
    void add(Set<TopicPartition> partitions, long deadlineNanos) {
        if (!isVersion2 && !added.containsAll(partitions)) {
            var unused = call(
                    AddPartitionsToTxnRequest.Builder.forClient(
                            transactionalId, producerId, producerEpoch, List.copyOf(partitions)),
                    deadlineNanos);
        }
        added.addAll(partitions);
    }

    /** Makes a record batch the next one of its partition in the transaction. */
    void stamp(TopicPartition partition, byte[] batch) {
        int sequence = sequences.getOrDefault(partition, 0);
        BatchHeaders.setProducer(batch, producerId, producerEpoch, sequence);
        sequences.put(partition, (sequence + BatchHeaders.recordCount(batch)) & Integer.MAX_VALUE);
    }

    /** Does nothing if the transaction has no partition. */
    void end(boolean commits, long deadlineNanos) {
        if (added.isEmpty()) {
            return;
        }
        EndTxnResponse response = (EndTxnResponse) call(
                new EndTxnRequest.Builder(
                        new EndTxnRequestData()
                                .setTransactionalId(transactionalId)
                                .setProducerId(producerId)
                                .setProducerEpoch(producerEpoch)
                                .setCommitted(commits),
                        isVersion2),
                deadlineNanos);
        added.clear();
        if (response.data().producerId() >= 0) {
            use(response.data().producerId(), response.data().producerEpoch());
        }
    }

    private AbstractResponse call(AbstractRequest.Builder<?> request, long deadlineNanos) {
        while (true) {
            CompletableFuture<ClientResponse> sent = inFlight;
            long pauseNanos = retryNanos - System.nanoTime();
            if (sent != null && sent.isDone()) {
                inFlight = null;
                AbstractResponse answer = accept(BrokerConnections.body(sent.join()));
                if (answer != null) {
                    failures = 0;
                    return answer;
                }
            } else if (pauseNanos > 0) {
                brokers.await(deadlineNanos, 1 + TimeUnit.NANOSECONDS.toMillis(pauseNanos));
            } else {
                inFlight = sent == null ? trySend(request) : sent;
                brokers.await(deadlineNanos);
            }
        }
    }

    private @Nullable CompletableFuture<ClientResponse> trySend(AbstractRequest.Builder<?> request) {
        Node broker = coordinator == null ? brokers.anyBroker() : coordinator;
        if (broker == null) {
            return null;
        } else if (!brokers.isReady(broker)) {
            if (brokers.isUnreachable(broker)) {
                coordinator = null;
            }
            return null;
        }
        return brokers.send(
                broker,
                coordinator != null
                        ? request
                        : new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
                                .setKeyType(FindCoordinatorRequest.CoordinatorType.TRANSACTION.id())
                                .setKey(transactionalId)),
                requestTimeoutMillis);
    }

    /** Returns the answer to the current call; null if another request has to follow. */
    private @Nullable AbstractResponse accept(@Nullable AbstractResponse response) {
        Errors error = response == null ? Errors.NETWORK_EXCEPTION : errorOf(response);
        if (error == Errors.NONE && response instanceof FindCoordinatorResponse found) {
            FindCoordinatorResponseData.Coordinator first = found.coordinators().get(0);
            coordinator = new Node(first.nodeId(), first.host(), first.port());
            return null;
        } else if (error == Errors.NONE) {
            return response;
        } else if (error != Errors.CONCURRENT_TRANSACTIONS) {
            if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION || !(error.exception() instanceof RetriableException)) {
                throw error.exception(error.message());
            }
            coordinator = null;
        }
        retryNanos = System.nanoTime() + BACKOFF.delay(++failures).toNanos();
        return null;
    }

    /** If one partition cannot be added, the others report that they were not attempted. */
    private static Errors errorOf(AbstractResponse response) {
        Errors found = Errors.NONE;
        for (Errors error : response.errorCounts().keySet()) {
            if (error != Errors.NONE && (found == Errors.NONE || found == Errors.OPERATION_NOT_ATTEMPTED)) {
                found = error;
            }
        }
        return found;
    }
}
