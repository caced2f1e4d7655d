package io.millrace.kafka;

import io.millrace.base.Causes;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.jspecify.annotations.Nullable;

/**
 * Writes transactions under one transactional id, however rarely. Kafka forgets an id that has been idle for
 * {@code transactional.id.expiration.ms}, a week by default, and then refuses the first record of the next transaction. This takes the id
 * again, which the {@link LeaderGate} allows only to the leader, and repeats the transaction.
 *
 * <p>Its methods throw {@link KafkaException}. Close it after a failure: the next writer settles the transaction. For one thread, except
 * {@link #close}.
 */
public final class TransactionalWriter {
    private final KafkaClients clients;
    private final ProducerProfile profile;

    // Guarded by this.
    private @Nullable Producer<byte[], byte[]> producer;
    private boolean isClosed;

    /** @param end the offset behind the last record */
    public record Offsets(long first, long end) {}

    /** @param clients are {@link KafkaClients#transactional} */
    public TransactionalWriter(KafkaClients clients, ProducerProfile profile) {
        this.clients = clients;
        this.profile = profile;
    }

    /** Whether the broker has forgotten the transactional id. It has then accepted nothing, but another writer may have had the id meanwhile. */
    public static boolean hasExpired(Throwable failure) {
        return Causes.root(failure) instanceof InvalidPidMappingException;
    }

    /** Fences every earlier writer with this id, and settles its last transaction. */
    public void connect() {
        Producer<byte[], byte[]> created = clients.producer(profile);
        Producer<byte[], byte[]> unneeded;
        synchronized (this) {
            unneeded = isClosed ? created : producer;
            producer = isClosed ? null : created;
        }
        if (unneeded != null) {
            unneeded.close(Duration.ZERO);
        }
        producer().initTransactions();
    }

    /**
     * Begins a transaction, and returns when the broker has its records. Nothing is committed if it throws.
     *
     * @param records at most one partition of each topic; it may be asked twice
     * @return by topic
     */
    public Map<String, Offsets> send(Supplier<Stream<ProducerRecord<byte[], byte[]>>> records) {
        try {
            return sendOnce(records.get());
        } catch (KafkaException e) {
            if (!hasExpired(e)) {
                throw e;
            }
            connect();
            return sendOnce(records.get());
        }
    }

    /** The same for records that are valid only if no other writer has had the id. It fails if that {@link #hasExpired}. */
    public Map<String, Offsets> sendOnce(Stream<ProducerRecord<byte[], byte[]>> records) {
        Producer<byte[], byte[]> open = producer();
        Map<String, Offsets> offsets = new ConcurrentHashMap<>();
        Queue<Exception> failures = new ConcurrentLinkedQueue<>();
        open.beginTransaction();
        records.forEachOrdered(record -> {
            var unused = open.send(record, (written, failure) -> {
                if (failure != null) {
                    failures.add(failure);
                } else {
                    offsets.merge(
                            written.topic(),
                            new Offsets(written.offset(), written.offset() + 1),
                            (earlier, later) -> new Offsets(earlier.first(), later.end()));
                }
            });
        });
        open.flush();
        Exception failure = failures.stream()
                .filter(TransactionalWriter::hasExpired)
                .findFirst()
                .orElse(failures.peek());
        if (failure != null) {
            throw failure instanceof KafkaException known ? known : new KafkaException(failure);
        }
        return offsets;
    }

    /** The outcome is not known if it throws. */
    public void commit() {
        producer().commitTransaction();
    }

    private synchronized Producer<byte[], byte[]> producer() {
        if (producer == null) {
            throw new KafkaException("the writer is not connected");
        }
        return producer;
    }

    /** Does not wait for a transaction that is under way. */
    public void close() {
        Producer<byte[], byte[]> open;
        synchronized (this) {
            isClosed = true;
            open = producer;
            producer = null;
        }
        if (open != null) {
            open.close(Duration.ZERO);
        }
    }
}
