package io.millrace.app.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends events to a topic as JSON, as far apart as they happened, divided by a speed. */
final class EventReplay {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private EventReplay() {}

    /** Returns when the log has all of them. */
    static void send(String broker, String topic, List<Event> events, double speed)
            throws IOException, InterruptedException {
        Map<String, Object> settings = Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                broker,
                ProducerConfig.LINGER_MS_CONFIG,
                Double.isInfinite(speed) ? 50 : 0,
                ProducerConfig.BATCH_SIZE_CONFIG,
                256 << 10,
                // A topic that was made just now can refuse the first batch and take the second.
                ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION,
                1);
        AtomicReference<Exception> failure = new AtomicReference<>();
        Pace pace = new Pace(speed, LONGEST_PAUSE);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < events.size() && failure.get() == null; i++) {
                Event event = events.get(i);
                pace.await(event.time().toInstant(ZoneOffset.UTC).toEpochMilli());
                Future<?> unused = producer.send(
                        new ProducerRecord<>(topic, JSON.writeValueAsBytes(event.fields())),
                        (metadata, error) -> failure.compareAndSet(null, error));
            }
        }
        if (failure.get() != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Topic " + topic + " cannot be written: " + failure.get().getMessage(),
                    null,
                    failure.get());
        }
    }
}
