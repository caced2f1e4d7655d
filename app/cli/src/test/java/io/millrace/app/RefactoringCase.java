package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.millrace.base.AtomicFile;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.log.ExactJson;
import io.millrace.server.project.FolderClaim;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** One server for the tests of a class, and what a user does to its files. In all text, {@code $} stands for a prefix of each test's own. */
abstract class RefactoringCase {
    static final List<String> RECEIVED = new CopyOnWriteArrayList<>();
    static HttpServer hook;
    static RunningFolder up;

    @TempDir
    static Path folder;

    /** Replaces {@code $} in names and SQL. */
    String prefix = "";

    long sold;

    @BeforeAll
    static void start() throws Exception {
        hook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath().substring(1);
            ExactJson.MAPPER
                    .readTree(exchange.getRequestBody())
                    .findValuesAsText("cents")
                    .forEach(cents -> RECEIVED.add(path + cents));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        hook.start();
        up = new RunningFolder(folder);
    }

    @AfterAll
    static void stop() {
        up.close();
        hook.stop(0);
    }

    void begin(String newPrefix) throws Exception {
        prefix = newPrefix;
        write("$sources.sql", """
                CREATE TABLE $sales (shop STRING, cents INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'kafka',
                  'topic' = '$sales', 'format' = 'json', 'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
                CREATE TABLE $hook (cents INT) WITH ('connector' = 'webhook', 'url' = 'http://127.0.0.1:%d/$')""".formatted(hook.getAddress().getPort()));
    }

    /** So that the other tests' restarts do not have to start them. */
    @AfterEach
    void removeFiles() throws Exception {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".sql")).toList()) {
                Files.delete(file);
            }
        }
    }

    String named(String text) {
        return text.replaceAll("\\$(?!\\{)", prefix);
    }

    void write(String path, String text) throws Exception {
        AtomicFile.write(folder.resolve(named(path)), named(text));
    }

    void rename(String from, String to) throws Exception {
        Files.move(folder.resolve(named(from)), folder.resolve(named(to)));
    }

    CommandRun command(String... words) {
        return CommandRun.of(Stream.concat(Stream.of(words).map(this::named), Stream.of("--folder=" + folder))
                .toArray(String[]::new));
    }

    static CommandRun plan(Path project) {
        CommandRun plan = CommandRun.of("plan", "--folder=" + project);
        assertThat(plan.exitCode()).as(plan.out() + plan.err()).isZero();
        return plan;
    }

    /** Each event is an hour after the last. */
    void sell(int... amounts) throws Exception {
        for (int cents : amounts) {
            String time = LocalDateTime.of(2001, 1, 1, 0, 0, 1)
                    .plusHours(sold++)
                    .toString()
                    .replace('T', ' ');
            up.post(named("/api/topics/$sales"), List.of(Map.of("shop", "north", "cents", cents, "ts", time)));
        }
    }

    /** The restart takes a snapshot: no real retention is so short that it deletes what a recovery replays. */
    void expire(String... readers) throws Exception {
        for (String reader : readers) {
            up.post(named("/api/pipelines/" + reader + "/restart"), Map.of());
        }
        try (Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
            admin.deleteRecords(Map.of(new TopicPartition(named("$sales"), 0), RecordsToDelete.beforeOffset(sold)))
                    .all()
                    .get();
        }
    }

    void awaitRunning(String pipeline) throws Exception {
        RunningFolder.until(
                named(pipeline + " runs"),
                () -> up.get(named("/api/pipelines/" + pipeline))
                        .path("state")
                        .asText()
                        .equals("running"));
    }

    void awaitProblem(String pipeline, String... parts) throws Exception {
        RunningFolder.until(named(pipeline + " says " + List.of(parts)), () -> {
            String message = up.get(named("/api/pipelines/" + pipeline))
                    .at("/problem/message")
                    .asText();
            return Stream.of(parts).map(this::named).allMatch(message::contains);
        });
    }

    void awaitSaid(String text) throws Exception {
        RunningFolder.until(
                "the log says: " + named(text),
                () -> Files.readString(FolderClaim.journalToWrite(folder)).contains(named(text)));
    }

    void awaitRows(String table, String... expected) throws Exception {
        RunningFolder.until(
                named(table) + " has " + List.of(expected),
                () -> up.get(named("/api/tables/" + table))
                        .path("rows")
                        .valueStream()
                        .map(row -> row.valueStream().map(JsonNode::asText).collect(Collectors.joining(" ")))
                        .sorted()
                        .toList()
                        .equals(Stream.of(expected).sorted().toList()));
    }

    void awaitReceived(int... amounts) throws Exception {
        RunningFolder.until("the webhook has its rows", () -> received().size() >= amounts.length);
        assertThat(received())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.of(amounts).mapToObj(cents -> prefix + cents).toList());
    }

    List<String> received() {
        return RECEIVED.stream().filter(row -> row.startsWith(prefix)).toList();
    }
}
