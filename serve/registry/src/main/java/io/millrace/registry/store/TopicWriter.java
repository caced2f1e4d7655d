package io.millrace.registry.store;

import io.millrace.base.Json;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TransactionalWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/**
 * Writes to the topic as long as no other registry does. All use one and the same transactional id, of which Kafka lets only the
 * newest producer write: {@link OvertakenException} says that another one has begun since.
 */
final class TopicWriter implements AutoCloseable {
    private static final String TRANSACTIONS = "millrace.registry." + SchemasTopic.NAME;

    /** A broker answers UNKNOWN_SERVER_ERROR to a commit while it is fencing the producer. The client keeps only the text. */
    private static final String COMMIT_WHILE_FENCED = "EndTxnResponse: The server experienced an unexpected error";

    private final TransactionalWriter writer;

    /** Another registry writes now. */
    static final class OvertakenException extends Exception {
        private static final long serialVersionUID = 1L;

        private OvertakenException(KafkaException cause) {
            super(cause);
        }
    }

    /** From here on nothing is written that others have decided before. */
    TopicWriter(KafkaClients clients, Duration timeout) throws OvertakenException {
        writer = new TransactionalWriter(
                clients.transactional(TRANSACTIONS, timeout)
                        .with(ProducerConfig.MAX_BLOCK_MS_CONFIG, timeout.toMillis()),
                ProducerProfile.INTERACTIVE);
        try {
            writer.connect();
        } catch (KafkaException e) {
            close();
            throw explained(e);
        }
    }

    /** Writes all records or none; the offset behind them. */
    long write(List<TopicRecord> records) throws OvertakenException {
        try {
            Map<String, TransactionalWriter.Offsets> written = writer.sendOnce(records.stream()
                    .map(record -> new ProducerRecord<>(
                            SchemasTopic.NAME,
                            0,
                            Json.bytes(record.key()),
                            record.value() == null ? null : Json.bytes(record.value()))));
            writer.commit();
            return written.values().stream()
                    .mapToLong(TransactionalWriter.Offsets::end)
                    .max()
                    .orElse(0);
        } catch (KafkaException e) {
            throw explained(e);
        }
    }

    private static KafkaException explained(KafkaException failure) throws OvertakenException {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProducerFencedException
                    || cause instanceof InvalidProducerEpochException
                    || TransactionalWriter.hasExpired(cause)
                    || cause instanceof InvalidTxnStateException // the other's start has aborted this transaction
                    || cause instanceof TransactionAbortableException
                    || String.valueOf(cause.getMessage()).contains(COMMIT_WHILE_FENCED)) {
                throw new OvertakenException(failure);
            }
        }
        return failure;
    }

    @Override
    public void close() {
        writer.close();
    }
}
