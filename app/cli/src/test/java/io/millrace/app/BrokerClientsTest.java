package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.testkit.AllGranted;
import io.millrace.testkit.RequiredProgram;
import io.millrace.testkit.ServerProcess;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other people's Kafka clients, logged in over TLS at the broker and the schema registry of {@code millrace up}. */
@Tag("slow")
@Tag("programs")
class BrokerClientsTest {
    private static final String COPY = """
            CREATE TABLE FORMAT_in (id BIGINT, item STRING) WITH (
              'connector' = 'kafka', 'topic' = 'FORMAT_in', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'FORMAT-confluent', 'FORMAT-confluent.url' = '${REGISTRY}');
            CREATE TABLE FORMAT_out WITH ('topic' = 'FORMAT_out', 'sink.partitioner' = 'fixed') LIKE FORMAT_in;
            INSERT INTO FORMAT_out SELECT id, UPPER(item) FROM FORMAT_in;
            """;

    @TempDir
    private static Path folder;

    private static Path python;
    private static AccessFolder access;
    private static String broker;
    private static String writersPassword;
    private static RunningFolder server;

    @BeforeAll
    static void start() throws Exception {
        python = RequiredProgram.findFromCondaForge(
                "python-confluent-kafka fastavro jsonschema protobuf googleapis-common-protos httpx cachetools authlib orjson",
                "confluent-kafka/bin/python");
        StringBuilder sql = new StringBuilder();
        List.of("avro", "json", "protobuf").forEach(format -> sql.append(COPY.replace("FORMAT", format)));
        Files.writeString(folder.resolve("copy.sql"), sql);
        Files.writeString(folder.resolve("access.sql"), AllGranted.SQL);
        int port = ServerProcess.freePort();
        broker = "127.0.0.1:" + port;
        access = new AccessFolder(AccessFolder.of(folder));
        access.certify(List.of("localhost", "127.0.0.1"), Instant.now());
        access.addUser("reader", Role.READ, broker);
        writersPassword = access.addUser("writer", Role.WRITE, broker);
        server = new RunningFolder(
                folder, 1, "--secure=" + access.path(), "--outside-name=127.0.0.1", "--outside-port=" + port);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void confluentsClientForPythonUsesTransactionsAndTheRegistrysSerializers() throws Exception {
        Path output = folder.resolve("python.txt");
        Process client = new ProcessBuilder(
                        python.toString(),
                        "src/test/resources/clients/confluent_client.py",
                        broker,
                        server.place().registry().replace("http:", "https:"),
                        access.trusted().toString(),
                        "writer",
                        writersPassword)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = client.waitFor(5, TimeUnit.MINUTES);
            if (!hasEnded || client.exitValue() != 0) {
                throw new AssertionError(Files.readString(output) + "\n" + diagnosis());
            }
        } finally {
            client.destroyForcibly();
        }
        assertThat(server.get("/api/dead-letters").path("deadLetters")).isEmpty();
    }

    /** What can keep a committed event from a reader: a pipeline that has failed or rejected it, or an open transaction before it. */
    private static String diagnosis() throws Exception {
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", server.place().broker()))) {
            List<TopicPartition> partitions = admin.listTopics().names().get().stream()
                    .map(topic -> new TopicPartition(topic, 0))
                    .toList();
            return String.join(
                    "\n",
                    server.text("/api/pipelines"),
                    server.text("/api/dead-letters"),
                    admin.listTransactions().all().get().toString(),
                    admin.describeProducers(partitions).all().get().toString());
        }
    }

    @Test
    void aShareConsumerAcceptsReleasesAndRejectsCommittedEvents() throws Exception {
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", server.place().broker()))) {
            admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1)))
                    .all()
                    .get();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                            List.of(set("share.auto.offset.reset", "earliest"))))
                    .all()
                    .get();
        }
        Properties producing = login("writer", "transactional.id", "jobs");
        try (var producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("jobs", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            for (String job : List.of("accept", "reject", "release")) {
                producer.send(new ProducerRecord<>("jobs", job)).get();
            }
            producer.commitTransaction();
        }

        List<String> deliveries = new ArrayList<>();
        try (var worker = shareConsumer("jobs")) {
            RunningFolder.until("the released job has come again", () -> {
                for (ConsumerRecord<String, String> job : worker.poll(Duration.ofMillis(100))) {
                    short count = job.deliveryCount().orElseThrow();
                    deliveries.add(job.value() + " " + count);
                    worker.acknowledge(job, count == 1 ? outcome(job.value()) : AcknowledgeType.ACCEPT);
                }
                assertThat(worker.commitSync().values()).allMatch(failure -> failure.isEmpty());
                return deliveries.contains("release 2");
            });
        }
        assertThat(deliveries).containsExactlyInAnyOrder("accept 1", "reject 1", "release 1", "release 2");
    }

    private static AcknowledgeType outcome(String job) {
        return switch (job) {
            case "reject" -> AcknowledgeType.REJECT;
            case "release" -> AcknowledgeType.RELEASE;
            default -> AcknowledgeType.ACCEPT;
        };
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static KafkaShareConsumer<String, String> shareConsumer(String topic) throws Exception {
        Properties settings = login("reader", "group.id", "workers");
        settings.put("share.acknowledgement.mode", "explicit");
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static Properties login(String user, String setting, String value) throws Exception {
        Properties settings = new Properties();
        try (Reader file = Files.newBufferedReader(access.clientFile(user))) {
            settings.load(file);
        }
        settings.put(setting, value);
        return settings;
    }
}
