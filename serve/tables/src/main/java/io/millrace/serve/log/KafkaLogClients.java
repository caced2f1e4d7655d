package io.millrace.serve.log;

import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LocalTopics;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicAdmin;
import io.millrace.kafka.TopicScanner;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.jspecify.annotations.Nullable;

/** Clients of a Kafka broker. */
public final class KafkaLogClients implements LogClients {

    private static final AtomicInteger READERS = new AtomicInteger();
    private static final int RECORD_OVERHEAD_BYTES = 1024;

    private final String bootstrapServers;
    private final Map<String, String> clientProperties;
    private final int maxRecordBytes;
    private @Nullable Admin admin;
    private boolean closed;

    /** @param clientProperties added to every client, for example security settings */
    public KafkaLogClients(String bootstrapServers, Map<String, String> clientProperties, int maxRecordBytes) {
        this.bootstrapServers = bootstrapServers;
        this.clientProperties = Map.copyOf(clientProperties);
        this.maxRecordBytes = maxRecordBytes;
    }

    @Override
    public Consumer<byte[], byte[]> consumer() {
        // The commit log exports every epoch at once for a follower in another process, and tells it by its id.
        boolean isLocal = LocalLog.at(bootstrapServers).isPresent();
        return clients(isLocal ? LOCAL_FOLLOWER_ID : FOLLOWER_NAME).consumer(ConsumerProfile.FOLLOW);
    }

    @Override
    public Consumer<byte[], byte[]> reader() {
        return clients("millrace-serve-reader-" + READERS.incrementAndGet()).consumer(ConsumerProfile.BROWSE);
    }

    @Override
    public TopicScanner scanner(String topic, Duration requestTimeout) {
        KafkaClients clients = clients("millrace-serve-scanner");
        return clients.localLog().isPresent()
                ? TopicScanner.open(clients, topic, requestTimeout)
                : LogClients.super.scanner(topic, requestTimeout);
    }

    @Override
    public Producer<byte[], byte[]> producer() {
        return clients("millrace-serve-writer")
                .with(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, maxRecordBytes + RECORD_OVERHEAD_BYTES)
                .producer(ProducerProfile.INTERACTIVE);
    }

    @Override
    public Set<String> topicNames(Duration timeout) {
        return LogAnswers.await(admin().listTopics().names(), "list its topics", timeout);
    }

    @Override
    public Map<String, String> topicIds(Collection<String> topics) {
        LocalTopics local = LocalTopics.of(clients("millrace-serve-admin")).orElse(null);
        if (local == null) {
            return LogClients.super.topicIds(topics);
        }
        Map<String, String> ids = new HashMap<>();
        local.describe(topics)
                .forEach((name, topic) -> ids.put(name, topic.topicId().toString()));
        return ids;
    }

    @Override
    public @Nullable Duration tombstoneRetention(String topic) {
        Optional<Config> local =
                clients("millrace-serve-admin").localLog().flatMap(log -> log.compactionSettings(topic));
        return local.isPresent()
                ? TopicAdmin.tombstoneRetention(local.get(), Duration.ZERO)
                : LogClients.super.tombstoneRetention(topic);
    }

    @Override
    public String address() {
        return bootstrapServers;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (admin != null) {
            admin.close(Duration.ofMillis(300));
            admin = null;
        }
    }

    @Override
    public synchronized Admin admin() {
        if (closed) {
            throw new IllegalStateException("The server is closed.");
        }
        if (admin == null) {
            admin = clients("millrace-serve-admin").admin();
        }
        return admin;
    }

    /** Readers must never see aborted rows, so the properties cannot change the isolation level. */
    private KafkaClients clients(String clientId) {
        Map<String, String> properties = new HashMap<>(clientProperties);
        properties.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
        return KafkaClients.of(properties, clientId).with(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    }
}
