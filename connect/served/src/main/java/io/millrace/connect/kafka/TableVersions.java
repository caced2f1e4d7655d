package io.millrace.connect.kafka;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Which version of a pipeline has written what readers see of a served table. It changes in the transaction that changes the
 * table, so a process that ends at any moment finds by it on which side of that moment it is. In a small compacted topic:
 *
 * <pre>
 * millrace.served.revenue   {"lineage":"6f1c…"}
 * </pre>
 */
public final class TableVersions {
    static final String TOPIC = VersionTopics.VERSIONS;

    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final ObjectMapper JSON = new ObjectMapper();

    private TableVersions() {}

    static NewTopic topic() {
        return new NewTopic(TOPIC, Optional.of(1), Optional.empty())
                .configs(Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, "compact"));
    }

    static ProducerRecord<byte[], byte[]> event(String topic, String lineage) {
        String value = JSON.createObjectNode().put("lineage", lineage).toString();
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
        return read(properties, BrokerPatience.atStart(properties, TOPIC));
    }

    static Map<String, String> read(ClientProperties properties, BrokerPatience patience) throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(properties, patience)) {
            topics.create(topic());
        }
        return patience.retry(() -> {
            try (Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                    properties.forLook(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(List.of(PARTITION));
                consumer.beginningOffsets(List.of(PARTITION), TIMEOUT).forEach(consumer::seek);
                long end = consumer.endOffsets(List.of(PARTITION), TIMEOUT).get(PARTITION);
                Map<String, String> lineages = new HashMap<>();
                while (consumer.position(PARTITION, TIMEOUT) < end) {
                    for (ConsumerRecord<byte[], byte[]> event : consumer.poll(POLL)) {
                        lineages.put(new String(event.key(), StandardCharsets.UTF_8), lineage(event.value()));
                    }
                }
                return lineages;
            }
        });
    }

    private static String lineage(byte[] value) throws IOException {
        return JSON.readTree(value).path("lineage").asText();
    }
}
