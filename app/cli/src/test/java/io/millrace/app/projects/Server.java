package io.millrace.app.projects;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.CommandProcess;
import io.millrace.app.Main;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedFormat;
import io.millrace.serve.log.ExactJson;
import io.millrace.server.project.FolderClaim;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** One life of {@code millrace up} in a process of its own, with clients of its ports. */
final class Server implements AutoCloseable {
    /** A project with hundreds of tables can take longer than the default to start on a busy machine. */
    static final Duration LIMIT = Duration.ofSeconds(Math.max(180, Long.getLong("oracle.limit", 0)));

    /** The absolute path of the {@code millrace} script of another build to test; empty for this one. */
    private static final String LAUNCHER = System.getProperty("oracle.launcher", "");

    /** Whether the commit log is trimmed after every export, so that recoveries depend on the topics. */
    private static final boolean TRIMS_LOG = Boolean.getBoolean("oracle.trim");
    /** Whether all state is evicted after every epoch. */
    private static final boolean SPILLS = Boolean.getBoolean("oracle.spill");

    /** Whether the broker is outside the server's process, so that tables are written in Kafka transactions. It stops after the server. */
    static final boolean HAS_EXTERNAL_BROKER = Boolean.getBoolean("oracle.external");

    private final @Nullable EmbeddedBroker externalBroker;
    private final Path folder;
    private final HttpClient http = HttpClient.newHttpClient();
    private final CommandProcess process;
    private final FolderClaim.Place place;
    private final KafkaClients clients;
    private final Admin admin;
    private final Producer<byte[], byte[]> producer;
    private final Connection sql;

    /** @param brokerPort 0 for a free one */
    Server(Path folder, int brokerPort) throws Exception {
        this(folder, brokerPort, List.of());
    }

    Server(Path folder, int brokerPort, List<String> givenOptions) throws Exception {
        this(folder, brokerPort, givenOptions, Map.of());
    }

    Server(Path folder, int brokerPort, List<String> givenOptions, Map<String, String> environment) throws Exception {
        this.folder = folder;
        List<String> jvmOptions = new ArrayList<>(givenOptions);
        if (SPILLS) {
            jvmOptions.add("-D" + MemoryBudget.PROPERTY + "=1");
        }
        if (TRIMS_LOG) {
            jvmOptions.add("-Dmillrace.commit-file-bytes=0");
        }
        externalBroker = HAS_EXTERNAL_BROKER
                ? EmbeddedBroker.start((brokerPort == 0
                                ? BrokerOptions.onAnyPort()
                                : BrokerOptions.defaults().withExactPort(brokerPort))
                        .withAutoCreateTopics(true)
                        .withDataDirectory(folder.resolve(".broker")))
                : null;
        String[] arguments = {
            "up",
            folder.toString(),
            "--port=0",
            "--sql-port=0",
            externalBroker == null ? "--broker-port=" + brokerPort : "--broker=" + externalBroker.bootstrapServers(),
            "--registry-port=0",
            "--workers=1"
        };
        process = LAUNCHER.isEmpty()
                ? CommandProcess.start(folder, Main.class, jvmOptions, environment, arguments)
                : CommandProcess.launch(Path.of(LAUNCHER), folder, jvmOptions, environment, arguments);
        try {
            Await.until(
                    "the server listens",
                    LIMIT,
                    () -> !process.process().isAlive()
                            || FolderClaim.find(folder)
                                    .filter(found ->
                                            found.pid() == process.process().pid())
                                    .isPresent());
            place = FolderClaim.find(folder).orElseThrow();
            sql = DriverManager.getConnection("jdbc:" + place.sql() + "?sslmode=disable");
        } catch (Exception | AssertionError e) {
            process.close();
            closeExternalBroker();
            throw new AssertionError("the server did not start:\n" + process.err(), e);
        }
        clients = KafkaClients.of(place.broker(), "oracle");
        admin = clients.admin();
        producer = clients.producer(ProducerProfile.INTERACTIVE);
    }

    String broker() {
        return place.broker();
    }

    int brokerPort() {
        return Integer.parseInt(broker().substring(broker().lastIndexOf(':') + 1));
    }

    Admin admin() {
        return admin;
    }

    Producer<byte[], byte[]> producer() {
        return producer;
    }

    Connection sql() {
        return sql;
    }

    String ask(String statement) {
        return ask(sql, statement);
    }

    /** The rows of a statement as psql prints them without alignment, or its error. */
    static String ask(Connection connection, String text) {
        try (Statement statement = connection.createStatement()) {
            StringJoiner rows = new StringJoiner("\n");
            for (ResultSet result = statement.execute(text) ? statement.getResultSet() : null;
                    result != null && result.next(); ) {
                StringJoiner row = new StringJoiner("|");
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(Objects.requireNonNullElse(result.getString(i), ""));
                }
                rows.add(row.toString());
            }
            return rows.toString();
        } catch (SQLException e) {
            return e.getMessage();
        }
    }

    String log() throws IOException {
        return process.err();
    }

    /** Fails if the process has ended by itself, with its exit code, its log, and the JVM's report of a crash if there is one. */
    void assertAlive() throws IOException {
        Process server = process.process();
        if (!server.isAlive()) {
            Path crash = folder.resolve("hs_err_pid" + server.pid() + ".log");
            throw new AssertionError("The server has ended with exit code " + server.exitValue()
                    + " (137 is SIGKILL, as from the kernel's OOM killer). It printed:\n" + process.out() + log()
                    + (Files.exists(crash) ? Files.readString(crash) : ""));
        }
    }

    JsonNode get(String path) throws Exception {
        return send(request(path));
    }

    void awaitSharedTables(int count) throws Exception {
        Await.until("each table is stored once, and no view has its rows", LIMIT, () -> {
            List<String> parts = get("/api/memory")
                    .path("owners")
                    .valueStream()
                    .map(owner -> owner.path("part").asText())
                    .toList();
            return Collections.frequency(parts, "shared rows") == count
                    && !parts.contains("ChangelogNormalize")
                    && !parts.contains("Join");
        });
    }

    int statusOf(String path) throws Exception {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    void post(String path) throws Exception {
        send(request(path).POST(HttpRequest.BodyPublishers.noBody()));
    }

    HttpResponse<String> tryPost(String path) throws Exception {
        return http.send(
                request(path).POST(HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.ofString());
    }

    Consumer<byte[], byte[]> consumer() {
        return clients.consumer(ConsumerProfile.SCAN);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(place.url()).resolve(path)).timeout(LIMIT);
    }

    private JsonNode send(HttpRequest.Builder request) throws Exception {
        return ExactJson.MAPPER.readTree(
                http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
    }

    /** For tables with one partition: their sorted rows after each transaction that their topics have. */
    Map<String, List<List<String>>> committedStates(List<String> tables) throws IOException {
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> events = new HashMap<>();
        tables.forEach(table -> events.put(new TopicPartition(ServedFormat.topic(table), 0), new ArrayList<>()));
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            consumer.assign(events.keySet());
            consumer.seekToBeginning(events.keySet());
            Map<TopicPartition, Long> ends = consumer.endOffsets(events.keySet());
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                var polled = consumer.poll(Duration.ofMillis(20));
                events.forEach((partition, list) -> list.addAll(polled.records(partition)));
            }
        }
        Map<String, List<List<String>>> states = new HashMap<>();
        for (String table : tables) {
            states.put(table, fold(events.getOrDefault(new TopicPartition(ServedFormat.topic(table), 0), List.of())));
        }
        return states;
    }

    private static List<List<String>> fold(List<ConsumerRecord<byte[], byte[]>> events) throws IOException {
        List<List<String>> states = new ArrayList<>();
        Map<Object, String> rows = new HashMap<>();
        for (int i = 0; i < events.size(); i++) {
            ConsumerRecord<byte[], byte[]> event = events.get(i);
            Object key = event.key() == null ? event.offset() : ByteBuffer.wrap(event.key());
            if (event.value() == null) {
                rows.remove(key);
            } else {
                JsonNode row = ExactJson.MAPPER.readTree(event.value());
                rows.put(
                        key,
                        row.path("g").asText("null") + "|" + row.path("k").asText("null") + "|"
                                + row.path("v").asText("null"));
            }
            if (i + 1 == events.size() || !transaction(event).equals(transaction(events.get(i + 1)))) {
                states.add(rows.values().stream().sorted().toList());
            }
        }
        return states;
    }

    private static String transaction(ConsumerRecord<byte[], byte[]> event) {
        ServedFormat.EpochHeader header = ServedFormat.EpochHeader.decode(
                event.headers().lastHeader(InternalTopics.EPOCH_HEADER).value());
        return header.writer() + " " + header.epoch();
    }

    /** Asks the process to end, and waits until it has. */
    void stop() throws Exception {
        process.process().destroy();
        Await.until("the server ends", LIMIT, () -> !process.process().isAlive());
    }

    /** Kills the process. */
    @Override
    public void close() throws SQLException {
        process.close();
        process.process().onExit().join();
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        closeExternalBroker();
        sql.close();
    }

    private void closeExternalBroker() {
        if (externalBroker != null) {
            externalBroker.close();
        }
    }
}
