package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.service.FolderClaim;
import io.millrace.serve.log.ExactJson;
import io.millrace.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** {@code millrace up} on a thread of this process, on free ports, and a client of its API. */
final class RunningFolder implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("test.limitSeconds", 180));

    private final HttpClient http = HttpClient.newHttpClient();
    private final Thread thread;
    private final FolderClaim.Place place;

    /** Returns when it listens. */
    RunningFolder(Path folder) throws Exception {
        this(folder, started -> true);
    }

    /** Returns when so many pipelines have started, or failed to. */
    RunningFolder(Path folder, int pipelines, String... options) throws Exception {
        this(folder, started -> started == pipelines, options);
    }

    private RunningFolder(Path folder, LongPredicate areEnough, String... options) throws Exception {
        System.setProperty("millrace.cache", CommandRun.cache().toString());
        boolean hasBroker = List.of(options).contains("--broker");
        thread = new Thread(() -> Main.run(Stream.concat(
                        Stream.of(
                                "up",
                                folder.toString(),
                                "--port=0",
                                "--sql-port=0",
                                "--broker-port=0",
                                "--registry-port=0",
                                "--workers=1"),
                        Stream.of(options))
                .filter(argument -> !(hasBroker && argument.equals("--broker-port=0")))
                .toArray(String[]::new)));
        thread.start();
        try {
            Await.until(
                    "it listens",
                    LIMIT,
                    () -> !thread.isAlive() || FolderClaim.find(folder).isPresent());
            place = FolderClaim.find(folder).orElseThrow();
            until(
                    "its pipelines have started",
                    () -> areEnough.test(get("/api/pipelines").findValuesAsText("state").stream()
                            .filter(state -> !state.equals("starting"))
                            .count()));
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    static void until(String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, LIMIT, condition);
    }

    FolderClaim.Place place() {
        return place;
    }

    String text(String path) throws Exception {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString())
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

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(place.url()).resolve(path));
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(LIMIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
