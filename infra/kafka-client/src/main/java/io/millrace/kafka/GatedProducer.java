package io.millrace.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.jspecify.annotations.Nullable;

/** A producer that writes only while its {@link LeaderGate} allows it. It fails as Kafka's producer does when it is fenced or has no broker. */
final class GatedProducer<K, V> implements Producer<K, V> {
    private final Producer<K, V> producer;
    private final LeaderGate gate;
    private final Duration maxBlock;
    private volatile boolean hasTransactions;

    GatedProducer(Producer<K, V> producer, LeaderGate gate, Duration maxBlock) {
        this.producer = producer;
        this.gate = gate;
        this.maxBlock = maxBlock;
    }

    /** The second confirmation proves that any successor takes the transactional id later, and so fences this producer. */
    @Override
    public void initTransactions() {
        if (!hasTransactions) {
            gate.confirm(maxBlock);
            producer.initTransactions();
            hasTransactions = true;
        }
        gate.confirm(maxBlock);
    }

    /** A successor fences only the writers that it has opened so far. */
    @Override
    public void commitTransaction() {
        gate.confirm(maxBlock);
        producer.commitTransaction();
    }

    @Override
    public Future<RecordMetadata> send(ProducerRecord<K, V> record) {
        return send(record, null);
    }

    @Override
    public Future<RecordMetadata> send(ProducerRecord<K, V> record, @Nullable Callback callback) {
        if (!hasTransactions) {
            try {
                gate.confirm(LeaderGate.LEASE, maxBlock);
            } catch (ApiException e) {
                if (callback != null) {
                    TopicPartition unknown = new TopicPartition(record.topic(), RecordMetadata.UNKNOWN_PARTITION);
                    callback.onCompletion(new RecordMetadata(unknown, -1, -1, -1, -1, -1), e);
                }
                return CompletableFuture.failedFuture(e);
            }
        }
        return producer.send(record, callback);
    }

    @Override
    public void beginTransaction() {
        producer.beginTransaction();
    }

    @Override
    public void sendOffsetsToTransaction(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
        producer.sendOffsetsToTransaction(offsets, group);
    }

    @Override
    public void abortTransaction() {
        producer.abortTransaction();
    }

    @Override
    public void registerMetricForSubscription(KafkaMetric metric) {
        producer.registerMetricForSubscription(metric);
    }

    @Override
    public void unregisterMetricFromSubscription(KafkaMetric metric) {
        producer.unregisterMetricFromSubscription(metric);
    }

    @Override
    public void flush() {
        producer.flush();
    }

    @Override
    public List<PartitionInfo> partitionsFor(String topic) {
        return producer.partitionsFor(topic);
    }

    @Override
    public Map<MetricName, ? extends Metric> metrics() {
        return producer.metrics();
    }

    @Override
    public Uuid clientInstanceId(Duration timeout) {
        return producer.clientInstanceId(timeout);
    }

    @Override
    public void close() {
        producer.close();
    }

    @Override
    public void close(Duration timeout) {
        producer.close(timeout);
    }
}
