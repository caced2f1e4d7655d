package io.millrace.serve.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.log.TopicReaders;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Writes one event when an alert begins and one when it ends, both with its id as the key. */
final class KafkaChannel implements Channel {
    /** By how much the clock of a broker that stamps events may be behind. */
    private static final long SKEW_MILLIS = 60_000;

    private final String topic;
    private final EventWriter writer;
    private final TopicReaders readers;

    record Change(
            String message,
            String pipeline,
            String source,
            @JsonUnwrapped Notification.Item alert) {}

    KafkaChannel(String topic, EventWriter writer, TopicReaders readers) {
        this.topic = topic;
        this.writer = writer;
        this.readers = readers;
    }

    @Override
    public void send(Notification message, boolean isRetry) throws DeliveryException {
        try {
            writer.create(topic, Map.of());
            Set<String> arrived = isRetry ? arrived(message) : Set.of();
            writer.write(
                    topic,
                    message.alerts().stream()
                            .filter(alert -> !arrived.contains(alert.id()))
                            .map(alert -> new EventWriter.Event(
                                    alert.id().getBytes(UTF_8),
                                    ExactJson.bytes(
                                            new Change(message.id(), message.pipeline(), message.source(), alert))))
                            .toList());
        } catch (LogUnavailableException e) {
            throw new DeliveryException(String.valueOf(e.getMessage()), false, 0);
        }
    }

    /** The alerts that an earlier attempt has written. */
    private Set<String> arrived(Notification message) {
        return readers.read(topic, reader -> {
            Set<String> ids = new HashSet<>();
            Map<Integer, Long> since = reader.offsetsAt(message.createdMillis() - SKEW_MILLIS);
            reader.ends()
                    .forEach((partition, end) -> reader.scan(partition, since.get(partition), end, record -> {
                        JsonNode event = ExactJson.tree(record.value());
                        if (event.path("message").asText().equals(message.id())) {
                            ids.add(event.path("id").asText());
                        }
                        return true;
                    }));
            return ids;
        });
    }
}
