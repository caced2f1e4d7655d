package io.millrace.bench.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.FileTrees;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.bench.run.ChildJvm;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench edit}: how long an edit takes that keeps large state. */
@Command(
        name = "edit",
        description = {
            "Measure how long an edit takes in a running project with large state.",
            "The query keeps a count and a sum for each key, and one key gets an event every 50 ms. 'in effect' is the time from millrace apply"
                    + " until a reader sees a new event with the new SQL; 'oldest' is the table's largest lag during that time."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchEditCommand implements Callable<Integer> {
    private static final long EVENT_INTERVAL_MILLIS = 50;
    private static final String SQL = """
            SET 'pipeline.name' = '%s';
            CREATE TABLE numbers (k BIGINT, v BIGINT) WITH ('connector' = 'keys', 'keys' = '%2$d', 'rows' = '%2$d');
            CREATE TABLE live (k BIGINT, v BIGINT) WITH ('connector' = 'kafka', 'topic' = 'live', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE totals AS SELECT k, COUNT(*) AS n, SUM(v) AS total%3$s
            FROM (SELECT * FROM numbers UNION ALL SELECT * FROM live) GROUP BY k HAVING COUNT(*) > 1;
            """;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Size of the state. Default: ${DEFAULT-VALUE}, about 1 GB.")
    private long keys = 30_000_000;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    private final HttpClient http = HttpClients.create(Duration.ofSeconds(3));

    /** When each event was sent. */
    private final List<Long> sentNanos = new ArrayList<>();

    private URI address = URI.create("");
    private @Nullable Process server;

    /** @param failedReads those that gave no row */
    record Result(String edit, long stateBytes, long inEffectMillis, long oldestMillis, int failedReads) {}

    @Override
    public Integer call() throws Exception {
        if (keys < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--keys must be at least 1");
        }
        Path folder = Files.createTempDirectory("millrace-bench");
        Path file = folder.resolve("totals.sql");
        Files.writeString(file, SQL.formatted("first", keys, ""));
        try {
            start(folder);
            List<Result> results = new ArrayList<>();
            System.out.printf(
                    Locale.ROOT,
                    "%-16s %10s %12s %10s %14s%n",
                    "edit",
                    "state MB",
                    "in effect s",
                    "oldest s",
                    "failed reads");
            results.add(measure("a setting", file, SQL.formatted("second", keys, ""), "total"));
            results.add(measure(
                    "a new column", file, SQL.formatted("second", keys, ", SUM(v) / COUNT(*) AS mean"), "mean"));
            options.write(results);
            return 0;
        } finally {
            if (server != null) {
                server.destroyForcibly().waitFor();
            }
            FileTrees.delete(folder);
        }
    }

    private void start(Path folder) throws Exception {
        List<String> jvm = new ArrayList<>(List.of("-Xmx" + options.heap()));
        jvm.addAll(options.jvmOptions());
        String ports = "--port=0 --sql-port=0 --broker-port=0 --registry-port=0";
        List<String> arguments = new ArrayList<>(List.of(
                "up", folder.toString(), "--wait-for-apply", "--dialect=flink", "--workers=" + options.workers()));
        arguments.addAll(List.of(ports.split(" ")));
        server = ChildJvm.start(Class.forName("io.millrace.app.Main"), jvm, arguments, ProcessBuilder.Redirect.DISCARD);
        await(() -> FolderClaim.find(folder).isPresent());
        address = URI.create(FolderClaim.find(folder).orElseThrow().url());
        await(() -> status().path("state").asText().equals("running")
                && !status().path("catchingUp").asBoolean());
        send();
        send();
        await(() -> row().path("n").asInt() == 2);
    }

    /** @param column one that the table has once the edit is in effect */
    private Result measure(String edit, Path file, String sql, String column) throws Exception {
        long settled = System.currentTimeMillis();
        send();
        await(() -> status().at("/snapshot/atMillis").asLong() > settled);
        long stateBytes = status().at("/snapshot/bytes").asLong();
        Files.writeString(file, sql);
        await(() -> status().at("/problem/message").asText().contains("applied"));

        long beganNanos = System.nanoTime();
        CompletableFuture<?> applied =
                http.sendAsync(post("/api/pipelines/totals/apply", ""), HttpResponse.BodyHandlers.discarding());
        int newEvents = Integer.MAX_VALUE;
        long oldestNanos = 0;
        int failedReads = 0;
        for (JsonNode row = row();
                row.path("n").asInt() < newEvents
                        || !row.has(column)
                        || row.get(column).isNull();
                row = row()) {
            int seen = row.path("n").asInt();
            failedReads += seen == 0 ? 1 : 0;
            if (seen > 0 && seen < sentNanos.size()) {
                oldestNanos = Math.max(oldestNanos, System.nanoTime() - sentNanos.get(seen));
            }
            if (applied.isDone()) {
                newEvents = Math.min(newEvents, sentNanos.size() + 1);
            }
            send();
            pause();
        }
        Result result = new Result(
                edit,
                stateBytes,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos),
                TimeUnit.NANOSECONDS.toMillis(oldestNanos),
                failedReads);
        System.out.printf(
                Locale.ROOT,
                "%-16s %10.0f %12.1f %10.1f %14d%n",
                edit,
                stateBytes / 1e6,
                result.inEffectMillis() / 1e3,
                result.oldestMillis() / 1e3,
                failedReads);
        return result;
    }

    private void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            pause();
        }
    }

    private void pause() throws InterruptedException {
        if (Objects.requireNonNull(server).waitFor(EVENT_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
            throw new MillraceException(ErrorCode.INTERNAL, "The server ended with exit code " + server.exitValue());
        }
    }

    private void send() throws IOException, InterruptedException {
        HttpResponse<String> answer =
                http.send(post("/api/topics/live", "{\"k\": -1, \"v\": 1}"), HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "An event was refused: " + answer.body());
        }
        sentNanos.add(System.nanoTime());
    }

    private HttpRequest post(String path, String body) {
        return HttpRequest.newBuilder(address.resolve(path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    private JsonNode status() throws IOException, InterruptedException {
        return get("/api/pipelines/totals");
    }

    private JsonNode row() throws IOException, InterruptedException {
        return get("/api/tables/totals").at("/rows/0");
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address.resolve(path)).build();
        return Json.mapper()
                .readTree(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }
}
