package io.millrace.app.demo;

import io.millrace.app.CommandRun;
import io.millrace.backbone.TopicSpec;
import io.millrace.base.Json;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Input for a folder of {@code examples}, in two halves that are the same whenever they are sent.
 *
 * @param sources the topics that it reads
 * @param sinks the topics that it writes, besides those of served tables
 */
public record ExampleSample(List<TopicSpec> sources, List<String> sinks, Sender sender) {
    private static final int EVENTS = 8_000;

    /** The fraud models score the payments from July on. */
    private static final LocalDateTime FIRST_PAYMENT = LocalDateTime.of(2019, 6, 27, 0, 0);

    public interface Sender {
        /** @param half 0 or 1 */
        void send(int half, String broker, String registry) throws Exception;
    }

    /** @param scratch gets the files that the example needs, such as models */
    public static ExampleSample of(Path example, Path scratch) throws IOException {
        String name = example.getFileName().toString();
        return switch (name) {
            case "buses" -> new ExampleSample(List.of(), List.of(), (half, broker, registry) -> {});
            case "fraud" -> fraud(example, scratch);
            case "orders" -> orders();
            case "retail" -> retail(scratch);
            case "schema-evolution" -> tills(example);
            case "webshop" -> ofJson(Map.of("checkouts", checkouts()), List.of());
            default -> {
                UseCase useCase = UseCase.named(name)
                        .orElseThrow(() -> new AssertionError(example + " has no input. Add it to ExampleSample."));
                yield ofJson(Map.of(useCase.topic(), firstOf(useCase.events().read(example))), List.of());
            }
        };
    }

    private static List<Map<String, Object>> firstOf(List<Event> events) {
        return events.stream().limit(EVENTS).map(Event::fields).toList();
    }

    private static ExampleSample ofJson(Map<String, List<Map<String, Object>>> topics, List<String> sinks) {
        long sentMillis = System.currentTimeMillis(); // a table may show it
        return new ExampleSample(
                topics.keySet().stream()
                        .map(topic -> TopicSpec.of(topic).withPartitions(1))
                        .toList(),
                sinks,
                (half, broker, registry) -> {
                    List<Future<?>> sent = new ArrayList<>();
                    try (Producer<byte[], byte[]> producer =
                            KafkaClients.of(broker, "test").producer(ProducerProfile.BULK)) {
                        for (var topic : topics.entrySet()) {
                            int count = topic.getValue().size();
                            for (Object event : topic.getValue().subList(half * count / 2, (half + 1) * count / 2)) {
                                sent.add(producer.send(new ProducerRecord<>(
                                        topic.getKey(),
                                        0,
                                        sentMillis,
                                        null,
                                        Json.mapper().writeValueAsBytes(event))));
                            }
                        }
                    }
                    for (Future<?> each : sent) {
                        each.get();
                    }
                });
    }

    /** Its models have learned that any feature means fraud. */
    private static ExampleSample fraud(Path example, Path models) throws IOException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (int row = 0; row < 400; row++) {
            rows.add(Map.of(
                    "card_fraud_share",
                    row % 4 == 0 ? 1 : 0,
                    "near_limit",
                    row % 4 == 1 ? 1 : 0,
                    "store_risk",
                    row % 4 == 2 ? 1 : 0,
                    "fraud",
                    row % 4 < 3));
        }
        FraudTraining.train(
                rows, List.of("card_fraud_share", "near_limit", "store_risk"), models.resolve("fraud.onnx"));
        FraudTraining.train(rows, List.of("near_limit"), models.resolve("baseline.onnx"));
        List<Event> events = ExampleEvents.cardEvents(example).stream()
                .filter(event -> event.time().isAfter(FIRST_PAYMENT))
                .toList();
        return ofJson(Map.of("card-events", firstOf(events)), List.of());
    }

    /** Payments come in the opposite order, so most of them meet an order of the other half. */
    private static ExampleSample orders() {
        List<Map<String, Object>> orders = firstOf(ExampleEvents.orders());
        List<Map<String, Object>> payments = new ArrayList<>();
        for (int id = orders.size(); id > 10; id--) {
            payments.add(Map.of("order_id", id, "outcome", id % 9 == 0 ? "declined" : "paid", "reason", "no funds"));
        }
        return ofJson(Map.of("orders", orders, "payments", payments), List.of("notifications"));
    }

    private static ExampleSample retail(Path scratch) {
        int lines = 2 * EVENTS;
        return new ExampleSample(
                List.of(TopicSpec.of(RetailReplay.TOPIC).withPartitions(RetailReplay.PARTITIONS)),
                List.of("clean-orders"),
                (half, broker, registry) -> {
                    Path file = ShopSample.write(scratch, half * lines, (half + 1) * lines);
                    try (RetailReplay replay = new RetailReplay(file, broker, Double.POSITIVE_INFINITY, 1)) {
                        replay.run();
                    }
                });
    }

    /** The second half has a new schema. */
    private static ExampleSample tills(Path example) {
        return new ExampleSample(List.of(TopicSpec.of("sales")), List.of(), (half, broker, registry) -> {
            Path till = example.resolve(half == 0 ? "tills/old.sql" : "tills/new.sql");
            CommandRun.succeed("run", till.toString(), "--broker", broker, "--registry", registry);
        });
    }

    private static List<Map<String, Object>> checkouts() {
        return IntStream.range(0, 500)
                .mapToObj(id -> Map.<String, Object>of(
                        "id",
                        id,
                        "email",
                        "Customer" + id % 37 + (id % 11 == 0 ? "@test.example" : "@example.com"),
                        "cents",
                        100 + 7 * id,
                        "timestamp",
                        Event.text(LocalDateTime.of(2026, 3, 8, 0, 0).plusMinutes(7L * id)),
                        "details",
                        Map.of(
                                "payment", Map.of("method", id % 3 == 0 ? "cash" : "card"),
                                "items", List.of(Map.of("sku", "sku" + id % 5, "quantity", 1 + id % 4)))))
                .toList();
    }
}
