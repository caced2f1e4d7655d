package io.millrace.connect.kafka;

import io.millrace.base.Json;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.SharedTopic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Which version of a pipeline has written what readers see of a served table. It changes in the transaction that changes the
 * table, so a process that ends at any moment finds by it on which side of that moment it is. In a small compacted topic:
 *
 * <pre>
 * millrace.served.revenue   {"lineage":"6f1c…"}
 * </pre>
 */
final class TableVersions {
    static final String TOPIC = InternalTopics.VERSIONS;

    private static final SharedTopic OWNERS = new SharedTopic(TOPIC);

    private TableVersions() {}

    static ProducerRecord<byte[], byte[]> event(String topic, String lineage) {
        String value = Json.mapper().createObjectNode().put("lineage", lineage).toString();
        return new ProducerRecord<>(
                TOPIC, 0, topic.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
    }

    /** The lineages whose rows readers see in the tables of some sinks, by topic of the table. */
    static Map<String, String> read(List<ServedSink> ofBroker, BrokerRetries retries) throws InterruptedException {
        ClientProperties properties = ofBroker.get(0).properties();
        List<ByteBuffer> keys = ofBroker.stream()
                .map(sink -> ByteBuffer.wrap(sink.topic().getBytes(StandardCharsets.UTF_8)))
                .toList();
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            topics.create(CompactedTopic.newTopic(TOPIC, Map.of()));
        }
        return retries.retry(() -> {
            Map<ByteBuffer, byte[]> values = OWNERS.read(properties.clients(), keys);
            Map<String, String> lineages = new HashMap<>();
            for (Map.Entry<ByteBuffer, byte[]> entry : values.entrySet()) {
                String topic = StandardCharsets.UTF_8
                        .decode(entry.getKey().duplicate())
                        .toString();
                lineages.put(topic, lineage(entry.getValue()));
            }
            return lineages;
        });
    }

    private static String lineage(byte[] value) throws IOException {
        return Json.mapper().readTree(value).path("lineage").asText();
    }
}
