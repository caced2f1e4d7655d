package io.millrace.connect.kafka;

import io.millrace.kafka.ProducerProfile;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/** A transaction that may be large, such as one that copies a table. */
final class VersionTransaction {
    /** What brokers allow if nobody has set 'transaction.max.timeout.ms'. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    /** How long an event may wait for room in the producer. */
    private static final String LONGEST_SEND_MILLIS = "60000";

    private VersionTransaction() {}

    /**
     * Writes the events that {@code content} gives, all or nothing.
     *
     * @param id transactional; whoever writes under it has to stop
     */
    static void run(
            ClientProperties properties,
            BrokerRetries retries,
            String id,
            Consumer<Consumer<ProducerRecord<byte[], byte[]>>> content) {
        Producer<byte[], byte[]> producer = properties
                .clients()
                .transactional(id, TIMEOUT)
                .with(ProducerConfig.MAX_BLOCK_MS_CONFIG, LONGEST_SEND_MILLIS)
                .producer(ProducerProfile.TRANSACTIONAL_SINK);
        boolean isDone = false;
        try {
            producer.initTransactions();
            producer.beginTransaction();
            content.accept(event -> {
                var unused = producer.send(event); // the commit fails if it does
            });
            commit(producer, retries);
            isDone = true;
        } finally {
            if (!isDone) {
                abort(producer);
            }
            producer.close(Duration.ZERO);
        }
    }

    /** Once asked for, a commit cannot be taken back: it is asked for until there is an answer. */
    private static void commit(Producer<byte[], byte[]> producer, BrokerRetries retries) {
        while (true) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException e) {
                retries.noAnswer(e);
            }
        }
    }

    private static void abort(Producer<byte[], byte[]> producer) {
        try {
            producer.abortTransaction();
        } catch (KafkaException | IllegalStateException e) {
            // Whoever starts under its id ends it.
        }
    }
}
