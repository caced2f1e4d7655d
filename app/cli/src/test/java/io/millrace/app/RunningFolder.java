package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.log.ExactJson;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** {@code millrace up} on a thread of this process or in a child JVM, on free ports, and a client of its API. */
public final class RunningFolder implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("test.limitSeconds", 180));

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path folder;
    private final Thread thread;
    private final FolderClaim.Place place;
    private @Nullable ReplicaMirror mirror;

    /** Returns when it listens. */
    RunningFolder(Path folder) throws Exception {
        this(folder, started -> true);
    }

    /** Returns when so many pipelines have started, or failed to. */
    public RunningFolder(Path folder, int pipelines, String... options) throws Exception {
        this(folder, started -> started == pipelines, options);
    }

    /** Returns when enough pipelines have started, or failed to. */
    RunningFolder(Path folder, LongPredicate areEnough, String... options) throws Exception {
        this(folder, arguments -> Main.run(FlinkDialect.pin(folder, arguments)), areEnough, options);
    }

    /** The same in a child JVM, which {@link #close} kills with SIGKILL. */
    static RunningFolder inChildJvm(Path folder, int pipelines, String... options) throws Exception {
        return inChildJvm(folder, pipelines, List.of(), options);
    }

    static RunningFolder inChildJvm(Path folder, int pipelines, List<String> jvmOptions, String... options)
            throws Exception {
        return new RunningFolder(
                folder, arguments -> runChild(folder, jvmOptions, arguments), started -> started == pipelines, options);
    }

    private static void runChild(Path folder, List<String> jvmOptions, String[] arguments) {
        try (CommandProcess child = CommandProcess.start(folder, Main.class, jvmOptions, arguments)) {
            try {
                child.process().waitFor();
            } catch (InterruptedException e) {
                child.process().destroyForcibly().onExit().join();
            }
            System.err.print(child.err());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param main runs a command line until its thread is interrupted */
    private RunningFolder(Path folder, Consumer<String[]> main, LongPredicate areEnough, String... options)
            throws Exception {
        this.folder = folder;
        System.setProperty("millrace.cache", CommandRun.cache().toString());
        boolean hasPort = List.of(options).contains("--port");
        boolean hasBroker =
                List.of(options).contains("--broker") || List.of(options).contains("--broker-port");
        thread = new Thread(() -> main.accept(Stream.concat(
                        Stream.of(
                                "up",
                                folder.toString(),
                                "--port=0",
                                "--sql-port=0",
                                "--broker-port=0",
                                "--registry-port=0",
                                "--workers=1"),
                        Stream.of(options))
                .filter(argument -> !(hasPort && argument.equals("--port=0")))
                .filter(argument -> !(hasBroker && argument.equals("--broker-port=0")))
                .toArray(String[]::new)));
        thread.start();
        try {
            Await.until(
                    "it listens",
                    LIMIT,
                    // For a moment after it has taken the lock, the file still names a killed predecessor.
                    () -> !thread.isAlive()
                            || FolderClaim.find(folder)
                                    .flatMap(found -> ProcessHandle.of(found.pid()))
                                    .isPresent());
            place = FolderClaim.find(folder).orElseThrow();
            until(
                    "its pipelines have started",
                    () -> areEnough.test(get("/api/pipelines").findValuesAsText("state").stream()
                            .filter(state -> !state.equals("starting"))
                            .count()));
            if (Boolean.getBoolean("test.replica")) {
                addReplica();
            }
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    static void until(String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, LIMIT, condition);
    }

    /** Has a replica repeat the reads of {@link #port} and {@link #awaitRows}. With {@code -Dtest.replica=true}, every server has one. */
    void addReplica() throws Exception {
        if (mirror == null) {
            mirror = new ReplicaMirror(this);
        }
    }

    PortScript port() throws SQLException {
        return new PortScript("jdbc:" + place.sql(), mirror == null ? message -> {} : mirror::repeatSql);
    }

    FolderClaim.Place place() {
        return place;
    }

    String text(String path) throws Exception {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** The same over TLS, with a user's login or a token. */
    String textFor(HttpClient https, String bearer, String path) throws Exception {
        return https.send(
                        request(place.url().replace("http:", "https:") + path)
                                .header("Authorization", "Bearer " + bearer)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    JsonNode get(String path) throws Exception {
        return ExactJson.MAPPER.readTree(text(path));
    }

    /** @param path or a whole URL */
    JsonNode post(String path, Object body) throws Exception {
        HttpResponse<String> answer = http.send(
                request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(ExactJson.bytes(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return ExactJson.MAPPER.readTree(answer.body());
    }

    /** Runs a command on this project that must succeed, and returns its output. */
    public String command(String... arguments) {
        CommandRun run = CommandRun.of(Stream.concat(Stream.of(arguments), Stream.of("--folder=" + folder))
                .toArray(String[]::new));
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    /** Waits until a table has exactly these rows, in any order. */
    public void awaitRows(String table, String... expected) throws Exception {
        List<String> sorted = Stream.of(expected).sorted().toList();
        try {
            until(table + " has " + sorted, () -> rows(table).equals(sorted));
        } catch (AssertionError e) {
            throw new AssertionError(table + " has " + rows(table) + " instead of " + sorted, e);
        }
        if (mirror != null) {
            mirror.repeatHttp("/api/tables/" + table);
        }
    }

    List<String> rows(String table) throws Exception {
        return get("/api/tables/" + table)
                .path("rows")
                .valueStream()
                .map(row -> row.valueStream().map(JsonNode::asText).collect(Collectors.joining(" ")))
                .sorted()
                .toList();
    }

    /** Deletes all events of a topic, as its retention would. */
    void expire(String topic) throws Exception {
        try (Admin admin = KafkaClients.of(place.broker(), "test").admin()) {
            int partitions = admin.describeTopics(List.of(topic))
                    .allTopicNames()
                    .get()
                    .get(topic)
                    .partitions()
                    .size();
            for (int partition = 0; partition < partitions; partition++) {
                admin.deleteRecords(Map.of(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(-1)))
                        .all()
                        .get();
            }
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(place.url()).resolve(path));
    }

    @Override
    public void close() {
        Optional.ofNullable(mirror).ifPresent(ReplicaMirror::close);
        thread.interrupt();
        try {
            thread.join(LIMIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
