package io.millrace.bench.stack;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Waits for the views of a server through its HTTP API, which costs the server less than queries would. */
final class ViewWatcher {
    private static final long POLL_MILLIS = 500;
    private static final int LOG_LINES = 20;

    private final HttpClient http = HttpClients.create(Duration.ofSeconds(10));
    private final MillraceServer server;
    private final List<String> views;
    private final Duration timeout;

    /** @param timeout for each call */
    ViewWatcher(MillraceServer server, List<String> views, Duration timeout) {
        this.server = server;
        this.views = views;
        this.timeout = timeout;
    }

    void awaitListed() throws IOException, InterruptedException {
        await("/api/pipelines", answer -> answer.findValuesAsText("name").containsAll(views), deadline());
    }

    /** Returns when each view includes all that the database has committed. */
    void awaitCurrent() throws IOException, InterruptedException {
        long deadline = deadline();
        for (String view : views) {
            await(
                    "/api/tables/" + view + "?limit=1&wait=true",
                    answer -> answer.path("warnings").isEmpty(),
                    deadline);
        }
    }

    /** Returns when the pipeline of each view has written a snapshot. */
    void awaitSnapshots() throws IOException, InterruptedException {
        await(
                "/api/pipelines",
                answer -> answer.findParents("name").stream()
                        .filter(pipeline -> pipeline.hasNonNull("snapshot"))
                        .map(pipeline -> pipeline.path("name").asText())
                        .toList()
                        .containsAll(views),
                deadline());
    }

    JsonNode memory() throws IOException, InterruptedException {
        return await("/api/memory", answer -> true, deadline());
    }

    private long deadline() {
        return System.nanoTime() + timeout.toNanos();
    }

    private JsonNode await(String path, Predicate<JsonNode> isExpected, long deadline)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.httpPort() + path))
                .timeout(Duration.ofMinutes(1))
                .build();
        while (server.process().isAlive()) {
            String last;
            try {
                HttpResponse<String> response = HttpClients.send(http, request, HttpResponse.BodyHandlers.ofString());
                last = response.body();
                JsonNode answer = Json.mapper().readTree(last);
                if (response.statusCode() == 200 && isExpected.test(answer)) {
                    return answer;
                }
            } catch (IOException e) {
                last = e.toString(); // it may be starting, or collecting garbage
            }
            if (System.nanoTime() - deadline > 0) {
                throw failure(
                        "The views were not ready within " + timeout.toSeconds() + " seconds. GET " + path + " gave: "
                                + last,
                        "Raise --timeout or --heap, or lower --orders or --scale.");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw failure(
                "Millrace has ended during the benchmark.",
                "If it ran out of memory, raise --heap or lower --orders or --scale.");
    }

    private MillraceException failure(String message, String hint) throws IOException {
        List<String> log = Files.readAllLines(server.log());
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                message + "\nThe end of its log:\n"
                        + String.join("\n", log.subList(Math.max(0, log.size() - LOG_LINES), log.size())),
                hint,
                null);
    }
}
