package io.millrace.bench.run;

import io.millrace.bench.event.EventBlock;
import io.millrace.bench.event.EventJson;
import io.millrace.bench.event.EventSettings;
import io.millrace.bench.event.EventStream;
import io.millrace.connect.format.ByteSink;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Writes events to a topic as JSON; a partition gets the events of a split, in their order. */
final class TopicFill {
    private static final int BLOCK_ROWS = 4096;

    private final String topic;
    private final int partitions;
    private final KafkaClients clients;
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private final ByteSink text = new ByteSink();
    private long bytes;

    TopicFill(String bootstrapServers, String topic, int partitions) {
        this.topic = topic;
        this.partitions = partitions;
        this.clients = KafkaClients.of(bootstrapServers, "millrace-bench").with(ProducerConfig.LINGER_MS_CONFIG, 20);
    }

    /** Writes all events and returns their bytes. */
    long write(EventSettings settings, long events) {
        try (Producer<byte[], byte[]> producer = clients.producer(ProducerProfile.BULK)) {
            EventJson json = new EventJson();
            List<EventStream> streams = IntStream.range(0, partitions)
                    .mapToObj(partition -> new EventStream(settings, partition, partitions, 0, events, BLOCK_ROWS))
                    .toList();
            boolean isMore = true;
            while (isMore) {
                isMore = false;
                for (int partition = 0; partition < partitions; partition++) {
                    EventBlock block = streams.get(partition).next();
                    if (block != null) {
                        write(block, json, partition, producer);
                        isMore = true;
                    }
                }
            }
            producer.flush();
        }
        Exception cause = failure.get();
        if (cause != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "Events could not be written: " + cause.getMessage(), null, cause);
        }
        return bytes;
    }

    private void write(EventBlock block, EventJson json, int partition, Producer<byte[], byte[]> producer) {
        for (int row = 0; row < block.size(); row++) {
            text.clear();
            json.write(block, row, text);
            bytes += text.size();
            ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, partition, null, text.toByteArray());
            Future<RecordMetadata> unused = producer.send(record, (metadata, cause) -> {
                if (cause != null) {
                    failure.compareAndSet(null, cause);
                }
            });
        }
    }
}
