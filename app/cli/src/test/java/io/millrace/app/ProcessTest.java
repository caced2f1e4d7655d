package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.testkit.Await;
import io.millrace.testkit.Chromium;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands as processes of their own: how they end when somebody stops them, and a Kafka client of another language. */
@Tag("slow")
class ProcessTest {
    /** What a process says when it has given up waiting for something to close. */
    private static final String FORCED_STOP = "Stopped before everything was closed.";

    /** What the shell gives for a process that a signal ended. */
    private static final int INTERRUPTED = 130;

    @TempDir
    private Path folder;

    @Test
    void drainsWhenInterrupted() throws Exception {
        String file = CommandRun.file(folder, "endless.sql", """
                CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '200',
                  'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '1000000000');
                CREATE TABLE printed (n BIGINT) WITH ('connector' = 'print');
                INSERT INTO printed SELECT n FROM numbers;
                """);
        try (CommandProcess process = CommandProcess.start(folder, "run", file, "--summary", "summary.json")) {
            Await.until("rows are printed", () -> process.out().lines().count() > 20);

            process.interrupt();

            assertThat(process.await(Await.LIMIT)).isEqualTo(INTERRUPTED);
            assertThat(process.err()).doesNotContain(FORCED_STOP);
            List<String> rows = process.out().lines().toList();
            assertThat(rows).allMatch(line -> line.matches("\\+I\\[\\d+]"));
            JsonNode summary =
                    new ObjectMapper().readTree(folder.resolve("summary.json").toFile());
            assertThat(summary.path("rows_in").asLong()).isEqualTo(rows.size());
            assertThat(summary.path("rows_out").asLong()).isEqualTo(rows.size());
            assertThat(process.err())
                    .as("progress is in plain lines where no terminal watches")
                    .contains(" rows in, ")
                    .doesNotContain("\r")
                    .doesNotContain("\033")
                    .doesNotContain("\tat ");
        }
    }

    /** Numbers go on where they were, so that none comes twice and none is missing. */
    @Test
    @Tag("extended")
    void goesOnWhereItWasInTheFolderGiven() throws Exception {
        String text = """
                CREATE TABLE numbers (n STRING) WITH ('connector' = 'kafka', 'topic' = 'numbers',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'raw');
                CREATE TABLE printed (c BIGINT) WITH ('connector' = 'print');
                INSERT INTO printed SELECT COUNT(*) FROM numbers;
                """;
        String file = CommandRun.file(folder, "counted.sql", text);
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of("numbers"));
            String[] command = {"run", file, "--broker", broker.bootstrapServers(), "--state", "kept"};
            send(broker, 3);
            try (CommandProcess first = CommandProcess.start(folder, command)) {
                Await.until(
                        "all are counted",
                        () -> first.out().contains("[3]") || !first.process().isAlive());
                assertThat(first.out()).as(first.err()).contains("[3]");
                assertThat(first.err()).contains("counted starts; its state is kept in kept.");
                first.process().destroyForcibly().waitFor();
            }
            send(broker, 1);
            try (CommandProcess second = CommandProcess.start(folder, command)) {
                Await.until("the new one is counted", () -> second.out().contains("+U[4]"));
                assertThat(second.out()).as(second.err()).contains("[4]").doesNotContain("[1]");
                assertThat(second.err()).containsPattern("counted resumes at epoch \\d+ from .*, with .* of state\\.");

                CommandRun third = CommandRun.of(withFolder(command));
                assertThat(third.exitCode()).isEqualTo(1);
                assertThat(third.err()).contains("another process runs this pipeline");
            }
            CommandRun.file(folder, "counted.sql", text.replace("COUNT(*)", "COUNT(*) + 1"));
            CommandRun changed = CommandRun.of(withFolder(command));
            assertThat(changed.exitCode()).isEqualTo(2);
            assertThat(changed.err())
                    .contains("what it computes has changed since")
                    .contains("--begin-anew");
        }
    }

    @Test
    void keepsStateInTheCurrentFolderWhenNothingCanBeWrittenToTheProject() throws Exception {
        Path project = Files.createDirectory(folder.resolve("shop"));
        Files.writeString(project.resolve(".millrace"), "a file, so that no folder can be made here");
        Files.writeString(project.resolve("copies.sql"), """
                CREATE TABLE numbers (n STRING) WITH ('connector' = 'kafka', 'topic' = 'numbers',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'raw');
                CREATE TABLE copies (n STRING) WITH ('connector' = 'served');
                INSERT INTO copies SELECT n FROM numbers;
                """);
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of("numbers"));
            try (CommandProcess process =
                    CommandProcess.start(folder, "up", "shop", "--broker", broker.bootstrapServers(), "--port", "0")) {
                Await.until("it is started", () -> process.err().contains("Ctrl-C stops."));
                Path current = folder.resolve(".millrace/pipelines/copies/manifest.json");
                Await.until("its state is in the current folder", () -> Files.exists(current));
                assertThat(process.err()).contains("Pipelines: 1").doesNotContain("not running", "error:");
            }
        }
    }

    /** The command as it is given in another working directory. */
    private String[] withFolder(String... command) {
        String[] there = command.clone();
        there[there.length - 1] = folder.resolve(there[there.length - 1]).toString();
        return there;
    }

    private static void send(EmbeddedBroker broker, int events) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < events; i++) {
                producer.send(new ProducerRecord<>("numbers", new byte[8])).get();
            }
        }
    }

    @Test
    void endsAnEndlessQueryWhenInterrupted() throws Exception {
        try (CommandProcess process = CommandProcess.start(
                folder,
                "sql",
                "CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '50');"
                        + " SELECT 7 AS seven FROM numbers")) {
            Await.until("rows are printed", () -> process.out().lines().count() > 5);

            process.interrupt();

            assertThat(process.await(Await.LIMIT)).isEqualTo(INTERRUPTED);
            assertThat(process.err()).doesNotContain(FORCED_STOP);
            assertThat(process.out()).startsWith("     seven\n----------\n         7\n");
            assertThat(process.out()).containsPattern("\\(\\d+ rows\\)\n$");
        }
    }

    @Test
    @Tag("programs")
    void takesEventsOfOtherClientsAndServesThem() throws Exception {
        Kafkajs.install();
        Chromium.program();
        Files.writeString(folder.resolve("greetings.sql"), """
                CREATE TABLE greetings (word STRING, origin STRING) WITH (
                  'connector' = 'kafka', 'topic' = 'greetings', 'properties.bootstrap.servers' = '${BROKER}',
                  'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                CREATE TABLE words (word STRING, origin STRING) WITH (
                  'connector' = 'served');
                INSERT INTO words SELECT UPPER(word), origin FROM greetings;
                """);
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker);
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            topics.create(TopicSpec.of("greetings"));
            String port = String.valueOf(taken.getLocalPort());
            try (CommandProcess process =
                    CommandProcess.start(folder, "up", ".", "--broker", broker.bootstrapServers(), "--port", port)) {
                Await.until("the page is up", () -> process.err().contains("Ctrl-C stops."));
                assertThat(process.err()).contains("Port " + port + " is taken; the page is on port ");
                String url = urlIn(process.err());

                Kafkajs.send(broker.bootstrapServers(), "greetings", "{\"word\": \"hei\", \"origin\": \"Finnish\"}");

                Await.until(
                        "the event is served",
                        () -> get(url + "/api/tables/words").contains("\"HEI\""));
                showsEventsWithinASecond(broker, url);
                assertThat(get(url + "/metrics")).contains("millrace");
                String registry = urlIn(process.err().replaceAll("(?s).*Schema registry: ", ""));
                assertThat(get(registry + "/subjects")).isEqualTo("[]");
                process.interrupt();
                assertThat(process.await(Await.LIMIT)).isEqualTo(INTERRUPTED);
                assertThat(process.err()).doesNotContain(FORCED_STOP);
                assertThat(process.out()).isEmpty();
                assertThat(process.err()).doesNotContain("\tat ").doesNotContain("error:");
            }
        }
    }

    /** A delay in the product would affect every event. A busy machine delays only some, so events are sent until one is in time. */
    private static void showsEventsWithinASecond(EmbeddedBroker broker, String url) throws Exception {
        try (Chromium browser = new Chromium()) {
            browser.open(url);
            Await.until("the page shows the table", () -> browser.holds(shown("HEI")));
            AtomicInteger sent = new AtomicInteger();
            Await.until("five events are shown, and the last one within a second", () -> {
                String word = "HEI" + sent.incrementAndGet();
                String event = "{\"word\": \"hei%d\", \"origin\": \"Finnish\"}".formatted(sent.get());
                long sentMillis = Kafkajs.send(broker.bootstrapServers(), "greetings", event);
                Await.until("the page shows " + word, () -> browser.holds(shown(word)));
                return sent.get() >= 5 && System.currentTimeMillis() - sentMillis < 1000;
            });
        }
    }

    private static String shown(String text) {
        return "document.body?.innerText.includes('" + text + "')";
    }

    private static String urlIn(String text) {
        Matcher url = Pattern.compile("http://[\\w.]+:\\d+").matcher(text);
        assertThat(url.find()).as(text).isTrue();
        return url.group();
    }

    private static String get(String url) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(20))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
