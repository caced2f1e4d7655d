package io.millrace.connect.testkit;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.engine.NativePipeline;
import io.millrace.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** It is here because this module depends on the Kafka connector. */
@Tag("slow")
class KafkaSourceContractTest extends SourceContract {
    private static EmbeddedBroker broker;
    private static Admin admin;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        broker.shareLog();
        System.setProperty(DefaultBroker.PROPERTY, broker.bootstrapServers());
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
        admin = Admin.create(settings);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        System.clearProperty(DefaultBroker.PROPERTY);
        producer.close();
        admin.close();
        broker.close();
    }

    @Override
    protected String connector() {
        return "kafka";
    }

    @Override
    protected Map<String, String> create(String name) {
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of(name).withPartitions(2));
        }
        return Map.of(
                "connector",
                "kafka",
                "topic",
                name,
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "scan.startup.mode",
                "earliest-offset",
                "format",
                "json");
    }

    @Override
    protected void append(String name, List<List<Event>> events) throws Exception {
        for (int partition = 0; partition < events.size(); partition++) {
            for (Event event : events.get(partition)) {
                Future<?> sent = producer.send(new ProducerRecord<>(name, partition, null, event.json()));
                if (event.equals(events.get(partition).get(0))) {
                    sent.get(); // the leader of a new partition may refuse the first
                }
            }
        }
        producer.flush();
    }

    @Override
    protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) throws Exception {
        append(name, List.of(lost));
        admin.deleteRecords(Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(-1)))
                .all()
                .get();
        append(name, List.of(later));
        return true;
    }

    @Test
    @Tag("extended")
    void eventsBehindAnOpenTransactionAreLag() throws Exception {
        SqlRun run = new SqlRun(
                table(create("blocked"), "")
                        + "CREATE TABLE nowhere (amount INT) WITH ('connector' = 'blackhole'); INSERT INTO nowhere SELECT amount FROM events;");
        try (KafkaProducer<String, String> open = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.bootstrapServers(),
                                "transactional.id",
                                "open",
                                "transaction.timeout.ms",
                                600_000),
                        new StringSerializer(),
                        new StringSerializer());
                NativePipeline pipeline = run.start(null)) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>("blocked", 0, null, "{}")).get();
            append("blocked", List.of(amounts(1, 2, 3)));
            Await.until(
                    "the lag counts them",
                    () -> pipeline.counters().lag().values().stream()
                            .anyMatch(lag -> lag.getOrDefault("blocked-0", 0L) >= 3));
            open.abortTransaction();
        }
    }
}
