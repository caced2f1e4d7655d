package io.millrace.server.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LocalLog;
import io.millrace.server.change.DeliveredEpochs.Marker;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Reads the markers in {@code millrace.epochs}. Every pipeline of a start asks for its own, so a read of the embedded broker continues the
 * one before it. Thread-safe.
 */
final class MarkerReader {
    private final String broker;

    /** Soft, because markers accumulate, and are of little use once the start is over. A read of the local log has nothing to close. */
    private SoftReference<Reading> last = new SoftReference<>(null);

    private record Reading(LocalLog log, Uuid topicId, CompactedTopic topic, Markers markers) {}

    private static final class Markers implements CompactedTopic.Listener {
        private final Predicate<String> isWanted;
        private final Map<String, List<Marker>> byKey = new HashMap<>();

        Markers(Predicate<String> isWanted) {
            this.isWanted = isWanted;
        }

        @Override
        public void accept(ConsumerRecord<byte[], byte[]> record) {
            String key = new String(record.key(), StandardCharsets.UTF_8);
            if (record.value() == null || !isWanted.test(key)) {
                return;
            }
            try {
                JsonNode value = Json.parse(record.value());
                Marker marker = new Marker(
                        value.path("lineage").asText(), value.path("epoch").asLong(), record.timestamp());
                List<Marker> markers = byKey.computeIfAbsent(key, unused -> new ArrayList<>());
                if (!markers.isEmpty() && !markers.get(0).lineage().equals(marker.lineage())) {
                    markers.clear();
                }
                markers.add(marker);
            } catch (IOException e) {
                // Not a marker. The sink whose key it has reports that.
            }
        }

        @Override
        public void reset() {
            byKey.clear();
        }

        Map<String, List<Marker>> byWriter(Predicate<String> keys) {
            Map<String, List<Marker>> byWriter = new TreeMap<>();
            byKey.forEach((key, markers) -> {
                try {
                    if (keys.test(key)) {
                        byWriter.put(Json.mapper().readTree(key).path("writer").asText(), List.copyOf(markers));
                    }
                } catch (IOException e) {
                    // Not the key of a marker.
                }
            });
            return byWriter;
        }
    }

    MarkerReader(String broker) {
        this.broker = broker;
    }

    /**
     * By writer, the markers that may be a pipeline's; each list is oldest first and of one lineage.
     *
     * @throws org.apache.kafka.common.KafkaException if the broker does not answer
     */
    Map<String, List<Marker>> of(String pipeline) {
        Predicate<String> keys = key -> key.contains("\"writer\"") && key.contains("-" + pipeline);
        KafkaClients clients = DeliveredEpochs.clients(broker);
        LocalLog log = clients.localLog().orElse(null);
        try {
            if (log != null) {
                return continued(clients, log, keys);
            }
            try (CompactedTopic topic = CompactedTopic.committed(clients, InternalTopics.EPOCHS)) {
                Markers markers = new Markers(keys);
                topic.readToEnd(markers);
                return markers.byWriter(keys);
            }
        } catch (UnknownTopicOrPartitionException | AuthorizationException e) {
            return Map.of(); // no pipeline with this login has left a marker
        }
    }

    private synchronized Map<String, List<Marker>> continued(
            KafkaClients clients, LocalLog log, Predicate<String> keys) {
        Uuid topicId = log.topicId(InternalTopics.EPOCHS);
        Reading reading = last.get();
        last.clear(); // after a failure, records would come twice
        if (reading == null || !reading.log().equals(log) || !reading.topicId().equals(topicId)) {
            reading = new Reading(
                    log, topicId, CompactedTopic.committed(clients, InternalTopics.EPOCHS), new Markers(key -> true));
        }
        reading.topic().readToEnd(reading.markers());
        last = new SoftReference<>(reading);
        return reading.markers().byWriter(keys);
    }
}
