package io.millrace.connect.kafka;

import io.millrace.kafka.EpochHeaders;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.time.Duration;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Kafka's own producer. It follows all settings, and tells which record a broker refuses. */
final class RecordProducer implements TransactionalProducer {
    private final Producer<byte[], byte[]> producer;

    RecordProducer(KafkaClients clients) {
        this.producer = clients.producer(ProducerProfile.TRANSACTIONAL_SINK);
    }

    @Override
    public void initTransactions() {
        producer.initTransactions();
    }

    @Override
    public void beginTransaction() {
        producer.beginTransaction();
    }

    @Override
    public void send(ProducerRecord<byte[], byte[]> event, Callback callback) {
        var unused = producer.send(event, callback);
    }

    @Override
    public boolean sendColumns(TransactionPart part, EpochHeaders headers) {
        return false;
    }

    @Override
    public void commitTransaction() {
        producer.commitTransaction();
    }

    @Override
    public void handOver() {
        // It does not reveal its record batches.
    }

    @Override
    public void abortTransaction() {
        producer.abortTransaction();
    }

    @Override
    public void disconnect() {
        producer.close(Duration.ZERO);
    }

    @Override
    public void close() {
        Delivery.closeProducer(producer);
    }
}
