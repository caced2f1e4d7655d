package io.millrace.connect.kafka;

import io.millrace.base.Json;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Which version of a pipeline has written what readers see of a served table. It changes in the transaction that changes the
 * table, so a process that ends at any moment finds by it on which side of that moment it is. In a small compacted topic:
 *
 * <pre>
 * millrace.served.revenue   {"lineage":"6f1c…"}
 * </pre>
 */
public final class TableVersions {
    static final String TOPIC = InternalTopics.VERSIONS;

    private TableVersions() {}

    static ProducerRecord<byte[], byte[]> event(String topic, String lineage) {
        String value = Json.mapper().createObjectNode().put("lineage", lineage).toString();
        return new ProducerRecord<>(
                TOPIC, 0, topic.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The lineages whose rows readers see, by topic of the table.
     *
     * @param bootstrapServers where the tables are
     */
    public static Map<String, String> read(String bootstrapServers) throws InterruptedException {
        ClientProperties properties =
                ClientProperties.of(Map.of("bootstrap.servers", bootstrapServers), "millrace-versions");
        return read(properties, BrokerRetries.atStart(properties, TOPIC));
    }

    static Map<String, String> read(ClientProperties properties, BrokerRetries retries) throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            topics.create(CompactedTopic.newTopic(TOPIC, Map.of()));
        }
        return retries.retry(() -> {
            Map<ByteBuffer, byte[]> values = CompactedTopic.readAll(properties.clients(), TOPIC, ConsumerRecord::value);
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
