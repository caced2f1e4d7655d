package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.serve.log.ExactJson;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that stands by goes on where the first one was, after a crash and when it takes over. */
@Tag("slow")
class StandbyTest {
    private static final String FOLLOWED = "of state that this process has followed.";

    private static final String SQL = """
            CREATE TABLE orders (id INT) WITH ('connector' = 'kafka', 'topic' = 'orders', 'format' = 'json',
              'scan.startup.mode' = 'earliest-offset', 'properties.bootstrap.servers' = '${BROKER}');
            CREATE TABLE counts AS SELECT MOD(id, 2) AS part, COUNT(*) AS orders, MAX(id) AS newest
              FROM orders GROUP BY MOD(id, 2);
            CREATE TABLE jubilees WITH ('connector' = 'served', 'alert' = 'TRUE') AS SELECT id FROM orders WHERE MOD(id, 550) = 0;
            """;

    private final HttpClient client = HttpClient.newHttpClient();
    private int sent;

    @TempDir
    private Path folder;

    @Test
    void goesOnWhereTheOtherWas() throws Exception {
        Files.writeString(Files.createDirectories(folder.resolve("shop")).resolve("counts.sql"), SQL);
        int port = ServerProcess.freePort();
        try (EmbeddedBroker broker =
                        EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(true));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<String> options = List.of("--broker", broker.bootstrapServers(), "--notify", "log=kafka:told");
            send(producer, 1000);
            try (CommandProcess first =
                    start("first", options, "--port=" + port, "--registry-port=0", "--sql-port=0")) {
                awaitCounts(port);
                try (CommandProcess second = start("second", options, "--standby")) {
                    Await.until("it is ready", () -> second.err().contains("Ready to take over"));
                    send(producer, 1000);
                    awaitCounts(port);

                    first.process().destroyForcibly();

                    send(producer, 100);
                    awaitCounts(port);

                    Await.until("it has said so", () -> second.err().contains("resumes at"));
                    assertThat(second.err()).contains("has ended: this one takes over.", FOLLOWED);

                    try (CommandProcess third = start("third", options, "--take-over")) {
                        Await.until("the second one has ended, and the port was open all the time", () -> {
                            new Socket(InetAddress.getLoopbackAddress(), port).close();
                            return second.process().waitFor(20, TimeUnit.MILLISECONDS);
                        });
                        assertThat(second.await(Await.LIMIT)).isEqualTo(143);
                        send(producer, 100);
                        awaitCounts(port);
                        Await.until("it has said so", () -> third.err().contains("Ctrl-C"));
                        assertThat(addresses(third)).isEqualTo(addresses(first));
                        assertThat(third.err()).contains("is asked to stop", FOLLOWED);

                        Files.writeString(folder.resolve("shop/counts.sql"), SQL.replace("MAX(id)", "MAX(nothing)"));
                        CommandRun refused = CommandRun.of(
                                "up",
                                folder.resolve("shop").toString(),
                                "--take-over",
                                "--port=0",
                                "--broker",
                                broker.bootstrapServers());
                        assertThat(refused.err())
                                .contains("The takeover is cancelled, because counts would not run here");
                        send(producer, 100);
                        awaitCounts(port);
                        Await.until("the last alert is sent", () -> told(port).contains(2200));
                        assertThat(told(port))
                                .as("each alert once, whichever process was there")
                                .containsExactlyInAnyOrder(0, 550, 1100, 1650, 2200);
                    }
                }
            }
        }
    }

    private static String addresses(CommandProcess up) throws IOException {
        return up.err()
                .lines()
                .filter(line -> line.startsWith("Broker: "))
                .findFirst()
                .orElseThrow()
                .replaceFirst("Pipelines.*", "");
    }

    @Test
    @Tag("programs")
    void takesOverAViewOfSharedTables() throws Exception {
        int port = ServerProcess.freePort();
        try (EmbeddedBroker broker =
                        EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(true));
                PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            postgres.execute(
                    "CREATE TABLE orders (id int PRIMARY KEY, part int); CREATE TABLE parts (id int PRIMARY KEY, part int);"
                            + " INSERT INTO parts VALUES (0, 0), (1, 1)");
            String table = """
                    CREATE TABLE %1$s (id INT PRIMARY KEY NOT ENFORCED, part INT) WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1',
                      'port' = '%2$d', 'username' = 'postgres', 'password' = '', 'database-name' = 'postgres', 'table-name' = '%1$s');
                    """;
            Files.writeString(
                    Files.createDirectories(folder.resolve("shop")).resolve("counts.sql"),
                    table.formatted("orders", postgres.port()) + table.formatted("parts", postgres.port())
                            + "CREATE MATERIALIZED VIEW counts AS"
                            + " SELECT p.part, COUNT(*) AS orders FROM orders o JOIN parts p ON p.id = o.part GROUP BY p.part;");
            List<String> options = List.of("--broker", broker.bootstrapServers());
            insert(postgres, 1000);
            try (CommandProcess first =
                    start("first", options, "--port=" + port, "--registry-port=0", "--sql-port=0")) {
                awaitCounts(port);
                try (CommandProcess second = start("second", options, "--standby")) {
                    Await.until("it is ready", () -> second.err().contains("Ready to take over"));
                    insert(postgres, 1000);
                    awaitCounts(port);

                    first.process().destroyForcibly();

                    postgres.execute("UPDATE parts SET part = 1 - part");
                    insert(postgres, 100);
                    awaitCounts(port);
                    Await.until("it has said so", () -> second.err().contains("resumes at"));
                    assertThat(second.err()).contains(FOLLOWED);
                }
            }
        }
    }

    private void insert(PostgresServer postgres, int orders) throws Exception {
        postgres.execute("INSERT INTO orders SELECT i, i %% 2 FROM generate_series(%d, %d) i"
                .formatted(sent, sent + orders - 1));
        sent += orders;
    }

    private CommandProcess start(String name, List<String> options, String... more) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("up", folder.resolve("shop").toString()));
        arguments.addAll(options);
        arguments.addAll(List.of(more));
        return CommandProcess.start(Files.createDirectory(folder.resolve(name)), arguments.toArray(String[]::new));
    }

    private void send(KafkaProducer<String, String> producer, int orders) {
        for (int i = 0; i < orders; i++) {
            var unused = producer.send(new ProducerRecord<>("orders", "{\"id\": " + sent++ + "}"));
        }
        producer.flush();
    }

    private JsonNode get(int port, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                .build();
        return ExactJson.MAPPER.readTree(
                client.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    private List<Integer> told(int port) throws Exception {
        List<Integer> ids = new ArrayList<>();
        for (JsonNode event : get(port, "/api/topics/told/events").path("events")) {
            ids.add(ExactJson.MAPPER
                    .readTree(event.at("/value/text").asText())
                    .at("/row/id")
                    .asInt());
        }
        return ids;
    }

    /** Every order is counted, and once. */
    private void awaitCounts(int port) throws Exception {
        String expected = "[" + sent / 2 + ", " + sent / 2 + "]";
        Await.until(expected + " orders are counted", () -> {
            try {
                return get(port, "/api/tables/counts?order=part")
                        .findValuesAsText("orders")
                        .toString()
                        .equals(expected);
            } catch (IOException e) {
                return false; // nobody listens for a moment
            }
        });
    }
}
