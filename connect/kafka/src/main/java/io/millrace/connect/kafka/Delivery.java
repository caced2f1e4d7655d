package io.millrace.connect.kafka;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.StagedOutput;
import io.millrace.kafka.ProducerProfile;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events and waits until the broker has them all, saying so while it takes long. The producer retries by itself, for
 * as long as it takes or {@code delivery.timeout.ms} says. An event that the broker refuses for what it is fails nothing: it
 * is kept for {@link #takeRefused}. Used by one thread; acknowledgements come on the producer's.
 */
final class Delivery implements EpochDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);
    private static final long REPORT_MILLIS = 3_000;

    private final Producer<byte[], byte[]> producer;
    private final String bootstrapServers;
    private final String table;
    private final BrokerRetries retries;
    private final Refusals refusals;
    private final boolean awaitsBroker;

    private final Object monitor = new Object();
    private long unacknowledged;
    private SentEpoch current = new SentEpoch();
    private @Nullable Exception failure;
    private @Nullable String failedTopic;

    /** Events that are acknowledged together; used under the monitor. */
    private static final class SentEpoch {
        final CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        long unacknowledged;
        boolean isWhole;

        @Nullable
        Exception failure;

        @Nullable
        String failedTopic;
    }

    /** @param awaitsBroker whether an epoch is safe when the broker has it, or when it was sent */
    Delivery(ClientProperties properties, String table, boolean awaitsBroker) throws InterruptedException {
        this.awaitsBroker = awaitsBroker;
        this.refusals = new Refusals(properties, table);
        this.retries = BrokerRetries.whileWriting(properties, table);
        this.bootstrapServers = properties.bootstrapServers();
        this.table = table;
        try {
            this.producer = properties.clients().producer(ProducerProfile.SINK);
        } catch (KafkaException e) {
            throw retries.translate(e);
        }
    }

    @Override
    public CompletableFuture<Void> deliver(long epoch, List<StagedOutput> staged) throws InterruptedException {
        for (StagedOutput output : staged) {
            try (StagedEvents events = (StagedEvents) output) {
                refusals.add(events.refused());
                for (ProducerRecord<byte[], byte[]> event : events) {
                    send(event);
                }
            }
        }
        if (awaitsBroker) {
            return whole();
        }
        throwIfFailed();
        return Sink.DELIVERED;
    }

    /** Hands an event to the producer; waits while it has no room for it, or does not know the topic's partitions. */
    void send(ProducerRecord<byte[], byte[]> event) throws InterruptedException {
        TimeoutException noRoom = trySend(event);
        while (noRoom != null) {
            retries.noAnswer(noRoom);
            noRoom = trySend(event);
        }
        retries.answered();
    }

    /** The reason why the producer has not taken the event; null if it has. */
    private @Nullable TimeoutException trySend(ProducerRecord<byte[], byte[]> event) throws InterruptedException {
        Thread caller = Thread.currentThread();
        SentEpoch epoch = current;
        AtomicReference<@Nullable TimeoutException> noRoom = new AtomicReference<>();
        synchronized (monitor) {
            unacknowledged++;
            epoch.unacknowledged++;
        }
        try {
            var unused = producer.send(event, (metadata, exception) -> {
                // Events that the producer has taken fail on its thread; one that it has not fails on ours.
                boolean notTaken = Thread.currentThread() == caller;
                if (notTaken && exception instanceof TimeoutException timeout) {
                    noRoom.set(timeout);
                    acknowledge(epoch, event.topic(), null);
                } else {
                    settle(epoch, event, exception);
                }
            });
        } catch (KafkaException e) {
            acknowledge(epoch, event.topic(), e);
            throwIfFailed();
        }
        return noRoom.get();
    }

    private void settle(SentEpoch epoch, ProducerRecord<byte[], byte[]> event, @Nullable Exception exception) {
        if (exception != null && Refusals.isOfAnotherEvent(exception)) {
            var unused = producer.send(event, (metadata, again) -> settle(epoch, event, again));
            return;
        }
        if (exception == null || !Refusals.isOfTheEvent(exception)) {
            acknowledge(epoch, event.topic(), exception);
            return;
        }
        refusals.add(List.of(refusals.letter(event, exception)));
        acknowledge(epoch, event.topic(), null);
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refusals.take();
    }

    @Override
    public @Nullable String waitingFor() {
        return retries.waitingFor();
    }

    private void acknowledge(SentEpoch epoch, String topic, @Nullable Exception exception) {
        boolean isDone;
        synchronized (monitor) {
            unacknowledged--;
            epoch.unacknowledged--;
            if (exception != null && failure == null) {
                failure = exception;
                failedTopic = topic;
            }
            if (exception != null && epoch.failure == null) {
                epoch.failure = exception;
                epoch.failedTopic = topic;
            }
            if (unacknowledged == 0) {
                monitor.notifyAll();
            }
            isDone = epoch.isWhole && epoch.unacknowledged == 0;
        }
        if (isDone) {
            complete(epoch);
        }
    }

    /** What was sent since the last call is an epoch; completes when the broker has acknowledged all of it. */
    private CompletableFuture<Void> whole() {
        SentEpoch ended = current;
        current = new SentEpoch();
        boolean isDone;
        synchronized (monitor) {
            ended.isWhole = true;
            isDone = ended.unacknowledged == 0;
        }
        if (isDone) {
            complete(ended);
        }
        return ended.acknowledged;
    }

    private void complete(SentEpoch epoch) {
        if (epoch.failure == null) {
            epoch.acknowledged.complete(null);
        } else {
            epoch.acknowledged.completeExceptionally(refusals.failure(epoch.failure, epoch.failedTopic));
        }
    }

    /**
     * Waits until the broker has acknowledged all that was sent.
     *
     * @throws MillraceException if it refused an event, or did not answer in time
     */
    @Override
    public void finish() throws InterruptedException {
        long begin = System.nanoTime();
        synchronized (monitor) {
            while (unacknowledged > 0) {
                monitor.wait(REPORT_MILLIS);
                long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
                if (unacknowledged > 0 && waitedMillis >= REPORT_MILLIS) {
                    LOG.warn(
                            "Waiting for Kafka at {} to take {} events (table={}, for {} ms).",
                            bootstrapServers,
                            unacknowledged,
                            table,
                            waitedMillis);
                }
            }
        }
        throwIfFailed();
    }

    /** The failure of an event sent earlier, if there was one; it is reported once. */
    private void throwIfFailed() throws InterruptedException {
        Exception cause;
        String topic;
        synchronized (monitor) {
            cause = failure;
            topic = failedTopic;
            failure = null;
        }
        if (cause == null) {
            return;
        }
        if (cause instanceof InterruptException) {
            Thread.interrupted();
            throw new InterruptedException("interrupted while sending to Kafka");
        }
        throw refusals.failure(cause, topic);
    }

    @Override
    public void close() {
        closeProducer(producer);
    }

    /** Also on an interrupted thread, such as that of a pipeline that has not stopped in time. */
    static void closeProducer(Producer<?, ?> producer) {
        try {
            producer.close(Duration.ofMillis(500));
        } catch (InterruptException e) {
            // Kafka throws this after it has closed the producer by force, and leaves the thread interrupted.
        }
    }
}
