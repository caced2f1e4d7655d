package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.dataflow.Steps;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TransactionalWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Commits the epochs of many pipelines in one Kafka transaction: each takes what was submitted while the last one was committed.
 *
 * <p>Its transactional id is used only once, so once it is fenced, it never writes again. A pipeline may submit rows of a table only if the
 * table's marker names that id, because the table's next writer fences what the marker names. It waits for the end of an outage, but repeats no transaction: after a failure each
 * pipeline continues with its own {@link Transactions}, which find the cause. Thread-safe.
 */
final class SharedProducer {
    private static final Logger LOG = LoggerFactory.getLogger(SharedProducer.class);

    /** One topic that takes no rows keeps the others waiting this long. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int PROBE_MILLIS = 1_000;

    /** After a producer could not start, pipelines do without one for this time. */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A producer allocates a whole batch for each partition of a transaction. */
    private static final int BATCH_BYTES = 32 << 10;

    /** Also the lock for {@link #leases}. */
    private static final Map<Key, SharedProducer> NEWEST = new HashMap<>();

    private final Key key;
    private final ClientProperties properties;
    private final String id;
    private final boolean isRetry;
    private final BrokerRetries retries;
    private final long createdNanos = System.nanoTime();
    private final List<Lease> leases = new ArrayList<>();
    private final CountDownLatch connected = new CountDownLatch(1);
    private final LinkedBlockingQueue<Request> submitted = new LinkedBlockingQueue<>();

    /** Held during a transaction. */
    private final ReentrantLock committing = new ReentrantLock(true);

    private final Thread thread = Threads.daemon("millrace-shared-transactions", this::run);
    private volatile boolean hasConnected;
    private volatile boolean hasEnded;

    private volatile @Nullable Long fencedNanos;

    private record Key(String prefix, Map<String, String> client, boolean sendsBatches) {}

    private record Request(Lease lease, Consumer<TransactionalProducer> send, CompletableFuture<Boolean> outcome) {}

    /** One pipeline's use of the producer. */
    final class Lease {
        private final String process;
        private volatile @Nullable Long revokedNanos;

        private Lease(String process) {
            this.process = process;
        }

        /** The transactional id. */
        String id() {
            return id;
        }

        boolean isValid() {
            return !hasEnded && revokedNanos == null;
        }

        /** The cluster, while it does not answer; else null. */
        @Nullable
        String waitingFor() {
            return retries.waitingFor();
        }

        /** Whether the producer writes no more, for anybody. */
        boolean hasEnded() {
            return hasEnded;
        }

        /** When it was fenced, perhaps by the next writer of one of the pipeline's tables; null if it was not. */
        @Nullable
        Long fencedNanos() {
            return revokedNanos == null ? fencedNanos : revokedNanos;
        }

        /**
         * @param send is called on the producer's thread, within a transaction
         * @return completes on that thread: true if the transaction was committed, and false if it was not or that is unknown
         */
        CompletableFuture<Boolean> commit(Consumer<TransactionalProducer> send) {
            Request request = new Request(this, send, new CompletableFuture<>());
            submitted.add(request);
            if (hasEnded) {
                refuseSubmitted();
            }
            return request.outcome();
        }

        /** What it has submitted and is not being committed yet is left out. Safe to call twice. */
        void close() {
            revoke();
            synchronized (NEWEST) {
                if (leases.remove(this) && leases.isEmpty() && !hasEnded) {
                    NEWEST.remove(key, SharedProducer.this);
                    thread.interrupt();
                }
            }
        }

        private void revoke() {
            revokedNanos = revokedNanos == null ? Long.valueOf(System.nanoTime()) : revokedNanos;
        }
    }

    private SharedProducer(Key key, boolean isRetry) {
        this.isRetry = isRetry;
        this.key = key;
        this.properties = ClientProperties.of(key.client(), "millrace-tables");
        this.retries = BrokerRetries.whileWriting(properties, "all served tables");
        this.id = key.prefix() + "shared-" + UUID.randomUUID();
    }

    /**
     * Null if no producer is available, as without the right to its transactional id.
     *
     * @param prefix of transactional ids
     * @param process as the pipeline's markers name it
     */
    static @Nullable Lease lease(ClientProperties properties, String prefix, String process, boolean sendsBatches)
            throws InterruptedException {
        Key key = new Key(prefix, properties.given(), sendsBatches);
        SharedProducer shared;
        Lease lease;
        synchronized (NEWEST) {
            shared = NEWEST.get(key);
            if (shared == null || (shared.hasEnded && System.nanoTime() - shared.createdNanos > RETRY_NANOS)) {
                shared = new SharedProducer(key, shared != null);
                NEWEST.put(key, shared);
                shared.thread.start();
            }
            lease = shared.new Lease(process);
            shared.leases.add(lease);
        }
        boolean isGranted = false;
        try {
            shared.connected.await();
            isGranted = shared.hasConnected;
            return isGranted ? lease : null;
        } finally {
            if (!isGranted) {
                lease.close();
            }
        }
    }

    /**
     * Stops one pipeline of this process from writing under a transactional id, and waits for the transaction that is under way.
     *
     * @return false if no producer of this process runs under that id, so that the broker has to fence it
     */
    static boolean revoke(String transactionalId, String process) throws InterruptedException {
        SharedProducer shared;
        synchronized (NEWEST) {
            shared = NEWEST.values().stream()
                    .filter(each -> each.id.equals(transactionalId))
                    .findAny()
                    .orElse(null);
            if (shared == null) {
                return false;
            }
            shared.leases.stream()
                    .filter(lease -> lease.process.equals(process))
                    .forEach(Lease::revoke);
        }
        shared.committing.lockInterruptibly();
        try {
            return !shared.hasEnded;
        } finally {
            shared.committing.unlock();
        }
    }

    private void run() {
        TransactionalProducer producer = null;
        try {
            producer = open();
            TransactionalProducer opened = producer;
            patiently(opened::initTransactions, () -> false);
            hasConnected = true;
            connected.countDown();
            while (!hasEnded) {
                List<Request> requests = new ArrayList<>(List.of(submitted.take()));
                submitted.drainTo(requests);
                commit(opened, requests);
            }
        } catch (AuthorizationException e) {
            LOG.atLevel(isRetry ? Level.DEBUG : Level.WARN)
                    .log(
                            "Each pipeline commits its own Kafka transactions, which is slower. To let them share one, allow Write on"
                                    + " the transactional ids that start with '{}shared-'.",
                            key.prefix());
        } catch (KafkaException | InterruptedException e) {
            LOG.debug("The shared producer {} ends.", id, e);
        } finally {
            end();
            retries.answered();
            connected.countDown();
            refuseSubmitted();
            boolean unused = Thread.interrupted(); // the producer has to wait for its thread
            if (producer != null) {
                producer.close();
            }
        }
    }

    private TransactionalProducer open() {
        KafkaClients clients =
                properties.clients().transactional(id, Duration.ofMillis(properties.transactionTimeoutMillis()));
        if (key.sendsBatches()) {
            return new BatchProducer(clients, properties);
        }
        return new RecordProducer(
                key.client().containsKey(ProducerConfig.BATCH_SIZE_CONFIG)
                        ? clients
                        : clients.with(ProducerConfig.BATCH_SIZE_CONFIG, BATCH_BYTES));
    }

    /** One that has never connected stays known, which delays the next attempt. */
    private void end() {
        synchronized (NEWEST) {
            hasEnded = true;
            if (hasConnected) {
                NEWEST.remove(key, this);
            }
        }
    }

    private void refuseSubmitted() {
        for (Request request = submitted.poll(); request != null; request = submitted.poll()) {
            request.outcome().complete(false);
        }
    }

    private void commit(TransactionalProducer producer, List<Request> requests) {
        List<Request> sent = new ArrayList<>();
        boolean isCommitted = false;
        committing.lock();
        try {
            requests.stream().filter(request -> request.lease().isValid()).forEach(sent::add);
            producer.beginTransaction();
            Steps.done("transaction begun");
            sent.forEach(request -> request.send().accept(producer));
            Steps.done("transaction filled");
            patiently(producer::commitTransaction, this::isOutage);
            Steps.done("transaction committed");
            isCommitted = true;
        } catch (RuntimeException e) {
            LOG.debug("A transaction of {} has failed; its pipelines repeat it by themselves.", id, e);
            abortOrEnd(producer, e);
        } finally {
            committing.unlock();
            if (isCommitted) {
                sent.forEach(request -> request.outcome().complete(true));
            }
            requests.forEach(request -> request.outcome().complete(false));
        }
        if (isCommitted) {
            producer.handOver();
        }
    }

    /** When it returns, no callback of the transaction runs any more. */
    private void abortOrEnd(TransactionalProducer producer, RuntimeException failure) {
        RuntimeException cause = failure;
        // An id that the broker has forgotten may have been fenced before that.
        boolean isForgotten = TransactionalWriter.hasExpired(failure);
        if (!(failure instanceof TimeoutException
                || failure instanceof InterruptException
                || isForgotten
                || Transactions.isFenced(failure))) {
            try {
                patiently(producer::abortTransaction, this::isOutage);
                return;
            } catch (RuntimeException e) {
                cause = e;
            }
        }
        fencedNanos = Transactions.isFenced(cause) ? Long.valueOf(System.nanoTime()) : null;
        end();
        boolean unused = Thread.interrupted();
        producer.disconnect();
    }

    /**
     * Repeats a call of the producer, which waits for a second.
     *
     * @param isOutage while it holds there is no limit, since pipelines would gain nothing by continuing alone
     */
    private void patiently(Runnable call, BooleanSupplier isOutage) {
        long sinceNanos = System.nanoTime();
        while (true) {
            try {
                call.run();
                retries.answered();
                return;
            } catch (TimeoutException e) {
                if (isOutage.getAsBoolean()) {
                    retries.noAnswer(e);
                    sinceNanos = System.nanoTime();
                } else if (System.nanoTime() - sinceNanos > PATIENCE_NANOS) {
                    throw e;
                }
            }
        }
    }

    /** Whether the topic of the markers is unavailable, which every transaction needs. */
    private boolean isOutage() {
        SharedAdmin shared = SharedAdmin.take(properties);
        try {
            Map<TopicPartition, OffsetSpec> markers =
                    Map.of(new TopicPartition(EpochMarkers.TOPIC, 0), OffsetSpec.latest());
            var unused = shared.admin()
                    .listOffsets(markers, new ListOffsetsOptions().timeoutMs(PROBE_MILLIS))
                    .all()
                    .get();
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TimeoutException;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            shared.release();
        }
    }
}
