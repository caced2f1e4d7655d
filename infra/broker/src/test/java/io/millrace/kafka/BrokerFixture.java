package io.millrace.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** A real broker, and ways to write to its topics. */
final class BrokerFixture implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final BrokerOptions options;
    private final KafkaClients clients;
    private final Admin admin;
    private EmbeddedBroker broker;
    private boolean sharesLog;

    BrokerFixture(Path folder) {
        BrokerOptions anyPort =
                BrokerOptions.onAnyPort().withAutoCreateTopics(false).withDataDirectory(folder);
        broker = EmbeddedBroker.start(anyPort);
        options = anyPort.withExactPort(broker.port());
        clients = KafkaClients.of(broker.bootstrapServers(), "test");
        admin = clients.admin();
    }

    KafkaClients clients() {
        return clients;
    }

    /** Lets {@link #clients} read without a connection from now on. */
    void shareLog() {
        sharesLog = true;
        broker.shareLog();
    }

    Admin admin() {
        return admin;
    }

    TopicAdmin topics() {
        return new TopicAdmin(admin, TIMEOUT);
    }

    /** Creates a compacted topic with a new name. */
    String newTopic() throws InterruptedException {
        String name = "topic-" + UUID.randomUUID();
        topics().createIfMissing(CompactedTopic.newTopic(name, Map.of()));
        return name;
    }

    void recreate(String topic) throws InterruptedException {
        topics().deleteIfPresent(Set.of(topic));
        topics().createIfMissing(CompactedTopic.newTopic(topic, Map.of()));
    }

    /** @param entries {@code key=value}, or {@code key} for a tombstone */
    void write(String topic, String... entries) {
        try (Producer<byte[], byte[]> producer = inOrder().producer(ProducerProfile.BULK)) {
            send(producer, topic, entries);
        }
    }

    /** Writes in a transaction that the caller ends. */
    Producer<byte[], byte[]> begin(String topic, String... entries) {
        Producer<byte[], byte[]> producer =
                inOrder().transactional(UUID.randomUUID().toString(), TIMEOUT).producer(ProducerProfile.BULK);
        producer.initTransactions();
        producer.beginTransaction();
        send(producer, topic, entries);
        return producer;
    }

    /** A topic that has just been created can refuse the first batch and accept the second. */
    private KafkaClients inOrder() {
        return clients.with("max.in.flight.requests.per.connection", 1);
    }

    private static void send(Producer<byte[], byte[]> producer, String topic, String... entries) {
        for (String entry : entries) {
            String[] parts = entry.split("=");
            byte[] value = parts.length == 1 ? null : parts[1].getBytes(UTF_8);
            var unused = producer.send(new ProducerRecord<>(topic, parts[0].getBytes(UTF_8), value));
        }
        producer.flush();
    }

    static String text(byte @Nullable [] bytes) {
        return bytes == null ? "(tombstone)" : new String(bytes, UTF_8);
    }

    void stop() {
        broker.close();
    }

    void restart() {
        broker = EmbeddedBroker.start(options);
        if (sharesLog) {
            broker.shareLog();
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        broker.close();
    }
}
