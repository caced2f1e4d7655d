package io.millrace.app.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Sends events to a topic as JSON, as far apart as they happened, divided by a speed. */
final class EventReplay {
    private static final ObjectMapper JSON = Json.mapper();
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private EventReplay() {}

    /** Returns when the log has all of them. */
    static void send(String broker, String topic, List<Event> events, double speed)
            throws IOException, InterruptedException {
        KafkaClients clients = KafkaClients.of(broker, "millrace-demo")
                .with(ProducerConfig.LINGER_MS_CONFIG, Double.isInfinite(speed) ? 50 : 0)
                // A topic that was made just now can refuse the first batch and take the second.
                .with(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        AtomicReference<Exception> failure = new AtomicReference<>();
        Pace pace = new Pace(speed, LONGEST_PAUSE);
        try (Producer<byte[], byte[]> producer = clients.producer(ProducerProfile.BULK)) {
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
