package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches with Kafka's consumer. */
final class ConsumerFetcher implements Fetcher {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerFetcher.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

    private final SliceDeserializer updates = new SliceDeserializer();
    private final Consumer<@Nullable ByteBuffer, @Nullable ByteBuffer> consumer;
    private @Nullable Metric fetches;

    ConsumerFetcher(KafkaClients clients, ConsumerProfile profile) {
        this.consumer = clients.consumer(profile, new SliceDeserializer(), updates);
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        consumer.assign(partitions);
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
    }

    @Override
    public void pauseOnly(Set<TopicPartition> partitions) {
        Set<TopicPartition> paused = consumer.paused();
        if (!paused.equals(partitions)) {
            Set<TopicPartition> resumed = new HashSet<>(paused);
            resumed.removeAll(partitions);
            consumer.resume(resumed);
            consumer.pause(partitions);
        }
    }

    @Override
    public Map<TopicPartition, Events> poll(Duration timeout) {
        ConsumerRecords<@Nullable ByteBuffer, @Nullable ByteBuffer> records = consumer.poll(timeout);
        Map<TopicPartition, Events> events = new HashMap<>();
        for (TopicPartition partition : records.partitions()) {
            events.put(partition, Events.of(records.records(partition)));
        }
        events.values().removeIf(Events::isEmpty);
        return events;
    }

    /** The number of fetches that were answered. A poll returns nothing both when there are no events and when there is no broker. */
    long answers() {
        if (fetches == null) {
            fetches = consumer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("fetch-total"))
                    .findFirst()
                    .orElseThrow();
        }
        return ((Number) fetches.metricValue()).longValue();
    }

    @Override
    public long position(TopicPartition partition, Duration timeout) {
        return consumer.position(partition, timeout);
    }

    @Override
    public OptionalLong currentLag(TopicPartition partition) {
        return consumer.currentLag(partition);
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return consumer.beginningOffsets(partitions, timeout);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return consumer.endOffsets(partitions, timeout);
    }

    @Override
    public List<TopicPartition> allPartitions(Duration timeout) {
        return consumer.listTopics(timeout).values().stream()
                .flatMap(List::stream)
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList();
    }

    @Override
    public boolean hasNewMetadata() {
        return updates.hasNewMetadata();
    }

    @Override
    public void forgetNewMetadata() {
        updates.forgetNewMetadata();
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public void wakeup() {
        consumer.wakeup();
    }

    @Override
    public void close() {
        close(consumer);
    }

    /** Kafka takes an interrupt during a close for an error and leaves connections open, so another thread closes. */
    static void close(Consumer<?, ?> consumer) {
        Thread closing = Threads.startDaemon("millrace-kafka-close", () -> {
            try {
                consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
            } catch (KafkaException e) {
                LOG.debug("A consumer did not close cleanly.", e);
            }
        });
        try {
            closing.join(2 * CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
