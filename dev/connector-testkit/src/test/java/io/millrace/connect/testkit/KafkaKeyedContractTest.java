package io.millrace.connect.testkit;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.testkit.TransactionMarkers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class KafkaKeyedContractTest extends KeyedSinkContract implements KillContract {
    private static EmbeddedBroker broker;

    @BeforeAll
    static void startBroker() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @Override
    protected String connector() {
        return "upsert-kafka";
    }

    @Override
    protected Map<String, String> create(String name) {
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of(name));
        }
        return Map.of(
                "connector",
                "upsert-kafka",
                "topic",
                name,
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "properties.max.request.size",
                "2000",
                "key.format",
                "json",
                "value.format",
                "json");
    }

    @Override
    protected List<String> storedRows(Map<String, String> options) throws IOException {
        Map<String, String> rows = new HashMap<>();
        for (ConsumerRecord<String, String> event : events(options.get("topic"))) {
            if (event.value() == null) {
                rows.remove(event.key());
            } else {
                rows.put(event.key(), text(Json.mapper().readTree(event.value())));
            }
        }
        return List.copyOf(rows.values());
    }

    private static List<ConsumerRecord<String, String>> events(String topic) {
        TransactionMarkers.await(broker.bootstrapServers());
        TopicPartition only = new TopicPartition(topic, 0);
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrapServers(),
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        10),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(only));
            List<ConsumerRecord<String, String>> events = new ArrayList<>();
            while (consumer.position(only) < consumer.endOffsets(List.of(only)).get(only)) {
                consumer.poll(Duration.ofMillis(20)).forEach(events::add);
            }
            return events;
        }
    }

    @Override
    protected @Nullable Map<String, String> through(StallingProxy proxy) {
        return null;
    }

    @Override
    protected Map<String, String> escaping() {
        return Map.of();
    }

    @Override
    protected String refusedValue() {
        return '"' + "x".repeat(3_000) + '"';
    }

    @Override
    protected void loseRows(String name) {
        try (Topics topics = Topics.of(broker)) {
            topics.delete(name);
        }
        create(name);
    }

    @Override
    public Log createLog(Path folder) {
        create("log");
        return new Log(
                Map.of(
                        "connector",
                        "kafka",
                        "topic",
                        "log",
                        "properties.bootstrap.servers",
                        broker.bootstrapServers(),
                        "format",
                        "json"),
                true,
                () -> events("log").stream().map(ConsumerRecord::value).toList());
    }
}
