package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.Outside;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Threads;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProduceClient;
import io.millrace.testkit.Await;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol of {@link io.millrace.kafka.ProduceClient}, without the fallback to Kafka's producer that would hide its failures. */
@Tag("slow")
class BatchProducerTest {
    private static final String TOPIC = "orders";

    private final List<BatchProducer> producers = new ArrayList<>();

    @AfterEach
    void disconnect() {
        producers.forEach(BatchProducer::disconnect);
    }

    private BatchProducer start(Map<String, String> settings) {
        ClientProperties properties = ClientProperties.of(settings, "test");
        BatchProducer producer = new BatchProducer(
                properties
                        .clients()
                        .transactional("millrace-test", Duration.ofMinutes(5))
                        .with("max.block.ms", Await.LIMIT.toMillis()),
                properties);
        producers.add(producer);
        producer.initTransactions();
        return producer;
    }

    private static Map<String, String> createTopic(EmbeddedBroker broker) {
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of(TOPIC).with("max.message.bytes", "1000"));
        }
        return Map.of("bootstrap.servers", broker.bootstrapServers());
    }

    private static void commit(BatchProducer producer, String... values) {
        producer.beginTransaction();
        for (String value : values) {
            producer.send(
                    new ProducerRecord<>(
                            TOPIC, null, 1_000_000L * value.charAt(0), null, value.getBytes(StandardCharsets.UTF_8)),
                    (stored, failure) -> {});
        }
        producer.commitTransaction();
    }

    private static void assertCommitted(EmbeddedBroker broker, String... values) {
        assertThat(KafkaFixture.readCommitted(broker, TOPIC))
                .allMatch(
                        event -> event.timestamp() == 1_000_000L * event.value().charAt(0))
                .extracting(ConsumerRecord::value)
                .containsExactly(values);
    }

    @Test
    void aQuotaDelaysATransactionButDoesNotFailIt() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker);
                Admin admin = KafkaClients.of(broker.bootstrapServers(), "test").admin()) {
            topics.create(TopicSpec.of(TOPIC).withPartitions(1));
            setQuota(admin, 100_000.0);
            BatchProducer producer = start(Map.of("bootstrap.servers", broker.bootstrapServers()));
            String[] values = Collections.nCopies(13, "x".repeat(900_000)).toArray(String[]::new);
            CompletableFuture<Void> committed = CompletableFuture.runAsync(
                    () -> commit(producer, values), task -> Threads.startDaemon("producer", task));
            TopicPartition partition = new TopicPartition(TOPIC, 0);
            // The third batch comes after a pause that is longer than a send may otherwise take.
            Await.until(
                    "three batches are stored",
                    () -> committed.isDone()
                            || admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                            .partitionResult(partition)
                                            .get()
                                            .offset()
                                    >= 3);
            setQuota(admin, null);
            committed.get();
            assertThat(KafkaFixture.readCommitted(broker, TOPIC)).hasSize(values.length);
        }
    }

    private static void setQuota(Admin admin, @Nullable Double bytesPerSecond) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)))))
                .all()
                .get();
    }

    @ParameterizedTest
    @ValueSource(shorts = {1, 2})
    void commitsAbortsAndIsFencedInBothVersionsOfTheProtocol(short version) throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Admin admin = KafkaClients.of(broker.bootstrapServers(), "test").admin()) {
            admin.updateFeatures(
                            Map.of(
                                    "transaction.version",
                                    new FeatureUpdate(version, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)),
                            new UpdateFeaturesOptions())
                    .all()
                    .get();
            Map<String, String> settings = createTopic(broker);
            BatchProducer older = start(settings);
            commit(older, "m", "z", "a");
            commit(older, "b");
            assertThat(admin.describeTransactions(List.of("millrace-test"))
                            .description("millrace-test")
                            .get()
                            .producerEpoch())
                    .as("version 2 has an epoch for each transaction")
                    .isEqualTo(version == 2 ? 2 : 0);

            assertThatThrownBy(() -> commit(older, "aborted", "x".repeat(1_100_000), "unsent"))
                    .isInstanceOf(RecordTooLargeException.class);
            assertThatThrownBy(older::commitTransaction).isInstanceOf(KafkaException.class);
            older.abortTransaction();
            String large = "y".repeat(600);
            assertThatThrownBy(() -> commit(older, large, large)).isInstanceOf(RecordTooLargeException.class);
            older.abortTransaction();
            commit(older, large, large); // in smaller batches

            BatchProducer newer = start(settings);
            assertThatThrownBy(() -> commit(older, "late"))
                    .matches(failure -> Transactions.isFenced((Exception) failure));
            assertThatThrownBy(older::abortTransaction).isInstanceOf(KafkaException.class);
            commit(newer, "c");
            assertCommitted(broker, "m", "z", "a", "b", large, large, "c");
        }
    }

    @Test
    @Tag("extended")
    void continuesAfterTheBrokerHasRestarted(@TempDir Path folder) {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(folder);
        BatchProducer producer;
        try (EmbeddedBroker first = EmbeddedBroker.start(options)) {
            options = options.withExactPort(first.port());
            producer = start(createTopic(first));
            commit(producer, "a");
        }
        try (EmbeddedBroker second = EmbeddedBroker.start(options)) {
            commit(producer, "b");
            assertCommitted(second, "a", "b");
        }
    }

    @Test
    @Tag("extended")
    void usesTlsAndSasl(@TempDir Path folder) throws Exception {
        AccessFolder access = new AccessFolder(folder);
        assertThat(access.certify(List.of("localhost"), Instant.now())).isTrue();
        String password = access.addUser("ann", Role.OPERATE, "localhost");
        Properties file = new Properties();
        try (Reader text = Files.newBufferedReader(access.clientFile("ann"))) {
            file.load(text);
        }
        try (EmbeddedBroker secure = EmbeddedBroker.start(
                BrokerOptions.onAnyPort().withOutside(new Outside("127.0.0.1", 0, "localhost", folder)))) {
            Map<String, String> login = new HashMap<>(createTopic(secure));
            file.stringPropertyNames().forEach(name -> login.put(name, file.getProperty(name)));
            login.put("bootstrap.servers", secure.outsideServers().orElseThrow());
            assertThat(login.keySet()).allMatch(ProduceClient::follows);
            commit(start(login), "a");
            assertCommitted(secure, "a");

            login.replaceAll((name, value) -> value.replace(password, "wrong"));
            assertThatThrownBy(() -> start(login)).isInstanceOf(SaslAuthenticationException.class);
        }
    }
}
