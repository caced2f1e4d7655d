package io.millrace.connect.kafka;

import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A transaction that may be large, such as one that copies a table. */
final class VersionTransaction {
    /** What brokers allow if nobody has set 'transaction.max.timeout.ms'. */
    private static final int TIMEOUT_MILLIS = 900_000;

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
            BrokerPatience patience,
            String id,
            Consumer<Consumer<ProducerRecord<byte[], byte[]>>> content) {
        Map<String, Object> settings = properties.forTransactions(id, TIMEOUT_MILLIS);
        settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, LONGEST_SEND_MILLIS);
        Producer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        boolean isDone = false;
        try {
            producer.initTransactions();
            producer.beginTransaction();
            content.accept(event -> {
                var unused = producer.send(event); // the commit fails if it does
            });
            commit(producer, patience);
            isDone = true;
        } finally {
            if (!isDone) {
                abort(producer);
            }
            producer.close(Duration.ZERO);
        }
    }

    /** Once asked for, a commit cannot be taken back: it is asked for until there is an answer. */
    private static void commit(Producer<byte[], byte[]> producer, BrokerPatience patience) {
        while (true) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException e) {
                patience.noAnswer(e);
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
