package io.millrace.flink.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.FileNotFoundException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** A cluster behind Flink's REST API. */
public final class FlinkCluster implements SessionCluster {
    private static final long POLL_MILLIS = 200;
    private static final Duration SAVEPOINT_LIMIT = Duration.ofMinutes(10);

    /** A little longer than that cache keeps an answer. */
    private static final Duration STATISTICS_CACHE = Duration.ofSeconds(4);

    /** What Flink gives as the path of a checkpoint that is only in the JobManager's memory. */
    private static final String IN_MEMORY = "<checkpoint-not-externally-addressable>";

    private final ClusterClient client;

    /** @param address of its page and REST API, such as {@code http://flink:8081} */
    public FlinkCluster(URI address) {
        this.client = new ClusterClient(address);
    }

    /**
     * What there is to know before a job is made for it.
     *
     * @param takesJars whether jobs may be uploaded
     * @param libraries its class path
     * @param hosts where its tasks run; that of the JobManager while there are none
     * @param savepoints where it keeps savepoints, if somebody has set it up
     * @param parallelism of jobs that say nothing
     */
    public record Description(
            String version,
            boolean takesJars,
            List<String> libraries,
            List<String> hosts,
            @Nullable String savepoints,
            int parallelism) {}

    /**
     * How a job starts.
     *
     * @param jobId its id, 32 hexadecimal digits, chosen by the caller: who is cut off in between still finds it
     * @param savepoint where it goes on; null: from nothing
     * @param options of Flink
     */
    public record Start(String jobId, @Nullable String savepoint, Map<String, String> options) {}

    /** Something that went wrong in a job. */
    public record JobException(Instant at, String text) {}

    @Override
    public URI address() {
        return client.address();
    }

    @Override
    public Description describe() {
        JsonNode config = client.get("/config");
        if (!config.has("flink-version")) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The server at " + client.address() + " is not a Flink cluster",
                    "Give the address of its web UI and REST API.",
                    null);
        }
        List<String> libraries = texts(client.get("/jobmanager/environment").path("classpath"));
        Map<String, String> options = options();
        List<String> hosts = new ArrayList<>();
        for (JsonNode worker : client.get("/taskmanagers").path("taskmanagers")) {
            // pekko.tcp://flink@10.0.0.3:6122/user/rpc/taskmanager_0
            hosts.add(worker.path("path").asText().replaceFirst("^.*@(.*):\\d+/.*$", "$1"));
        }
        if (hosts.isEmpty()) {
            hosts.add(options.getOrDefault("jobmanager.rpc.address", "localhost"));
        }
        return new Description(
                config.path("flink-version").asText(),
                config.path("features").path("web-submit").asBoolean(),
                libraries,
                hosts,
                options.getOrDefault("execution.checkpointing.savepoint-dir", options.get("state.savepoints.dir")),
                Integer.parseInt(options.getOrDefault("parallelism.default", "1")));
    }

    private Map<String, String> options() {
        Map<String, String> options = new HashMap<>();
        client.get("/jobmanager/config")
                .forEach(option -> options.put(
                        option.path("key").asText(), option.path("value").asText()));
        return options;
    }

    private static List<String> texts(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }

    @Override
    public void start(Path jar, Start start) throws FileNotFoundException {
        String id = upload(jar);
        try {
            Map<String, Object> body = new HashMap<>();
            body.put("jobId", start.jobId());
            body.put("flinkConfiguration", start.options());
            if (start.savepoint() != null) {
                body.put("savepointPath", start.savepoint());
                // State of operators that are no more; the caller has seen to it that nothing else is left behind.
                body.put("allowNonRestoredState", true);
            }
            client.post("/jars/" + id + "/run", body);
        } finally {
            deleteJar(id);
        }
    }

    /** Has the JobManager run the main method of a jar, without starting its job. Throws if that fails. */
    public void plan(Path jar, String argument) throws FileNotFoundException {
        String id = upload(jar);
        try {
            client.post("/jars/" + id + "/plan", Map.of("programArgsList", List.of(argument)));
        } finally {
            deleteJar(id);
        }
    }

    private String upload(Path jar) throws FileNotFoundException {
        String stored = client.upload("/jars/upload", jar).path("filename").asText();
        return stored.substring(stored.lastIndexOf('/') + 1);
    }

    private void deleteJar(String id) {
        try {
            client.delete("/jars/" + id);
        } catch (MillraceException e) {
            // A jar that is left behind does no harm, and must not make a job that has started count as failed.
        }
    }

    @Override
    public String stop(String jobId, @Nullable String folder) {
        Map<String, Object> body = new HashMap<>();
        body.put("drain", false);
        if (folder != null) {
            body.put("targetDirectory", folder);
        }
        return awaitSavepoint(jobId, client.post("/jobs/" + jobId + "/stop", body));
    }

    @Override
    public String cancelWithSavepoint(String jobId, @Nullable String folder) {
        Map<String, Object> body = new HashMap<>();
        body.put("cancel-job", true);
        if (folder != null) {
            body.put("target-directory", folder);
        }
        String savepoint = awaitSavepoint(jobId, client.post("/jobs/" + jobId + "/savepoints", body));
        awaitEnd(jobId);
        return savepoint;
    }

    private String awaitSavepoint(String jobId, JsonNode request) {
        String trigger = request.path("request-id").asText();
        long deadline = System.nanoTime() + SAVEPOINT_LIMIT.toNanos();
        while (true) {
            JsonNode answer = client.get("/jobs/" + jobId + "/savepoints/" + trigger);
            if (answer.path("status").path("id").asText().equals("COMPLETED")) {
                JsonNode operation = answer.path("operation");
                if (operation.has("location")) {
                    return operation.path("location").asText();
                }
                String trace =
                        operation.path("failure-cause").path("stack-trace").asText();
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "The savepoint failed: " + ClusterFailure.reason(trace),
                        "The job keeps running.",
                        null);
            }
            if (System.nanoTime() > deadline) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "The savepoint takes longer than " + SAVEPOINT_LIMIT.toMinutes() + " minutes",
                        "See the job's checkpoints at " + client.address() + ".",
                        null);
            }
            pause();
        }
    }

    @Override
    public void cancel(String jobId) {
        client.patch("/jobs/" + jobId + "?mode=cancel");
        awaitEnd(jobId);
    }

    private void awaitEnd(String jobId) {
        try {
            while (!JobView.isOver(uncachedState(jobId))) {
                pause();
            }
        } catch (Refusal e) {
            if (e.code() != ErrorCode.NOT_FOUND) { // a job that is being archived is not found for a moment
                throw e;
            }
        }
    }

    private String uncachedState(String jobId) {
        return client.get("/jobs/" + jobId + "/status").path("status").asText();
    }

    @Override
    public boolean isFailing(String jobId) {
        long checkpointMillis = client.get("/jobs/" + jobId + "/checkpoints")
                .at("/latest/completed/latest_ack_timestamp")
                .asLong(Long.MIN_VALUE);
        return exceptions(jobId).stream().anyMatch(failure -> failure.at().toEpochMilli() > checkpointMillis);
    }

    @Override
    public boolean retainsCheckpoint(String jobId) {
        JsonNode retention =
                client.get("/jobs/" + jobId + "/checkpoints/config").path("externalization");
        String newest = newestCheckpoint(jobId);
        return newest == null
                || (!newest.equals(IN_MEMORY)
                        && retention.path("enabled").asBoolean()
                        && !retention.path("delete_on_cancellation").asBoolean(true));
    }

    @Override
    public @Nullable String stopAtCheckpoint(String jobId) {
        if (!JobView.isOver(state(jobId))) {
            cancel(jobId);
        }
        pause(STATISTICS_CACHE.toMillis()); // cached statistics may name a checkpoint that a later one has replaced
        return newestCheckpoint(jobId);
    }

    private static void pause() {
        pause(POLL_MILLIS);
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "Interrupted while a job was to stop", null, e);
        }
    }

    @Override
    public String state(String jobId) {
        return client.get("/jobs/" + jobId).path("state").asText();
    }

    @Override
    public boolean hasFinished(String jobId) {
        return uncachedState(jobId).equals("FINISHED");
    }

    @Override
    public JobView job(String jobId) {
        return new JobReader(client, jobId).read();
    }

    @Override
    public boolean isRestoring(String jobId) {
        return client.get("/jobs/" + jobId).path("vertices").findValues("INITIALIZING").stream()
                .anyMatch(tasks -> tasks.asInt() > 0);
    }

    @Override
    public @Nullable String newestCheckpoint(String jobId) {
        JsonNode latest = client.get("/jobs/" + jobId + "/checkpoints").path("latest");
        return latest.path("completed").path("external_path").asText(null);
    }

    @Override
    public @Nullable String lastSavepoint(String jobId) {
        pause(STATISTICS_CACHE.toMillis());
        return client.get("/jobs/" + jobId + "/checkpoints")
                .at("/latest/savepoint/external_path")
                .asText(null);
    }

    @Override
    public @Nullable String checkpointFolder() {
        Map<String, String> options = options();
        return options.getOrDefault("execution.checkpointing.dir", options.get("state.checkpoints.dir"));
    }

    @Override
    public List<JobException> exceptions(String jobId) {
        List<JobException> found = new ArrayList<>();
        JsonNode history =
                client.get("/jobs/" + jobId + "/exceptions?maxExceptions=100").path("exceptionHistory");
        for (JsonNode entry : history.path("entries")) {
            String task = entry.path("taskName").asText("");
            String reason = ClusterFailure.reason(entry.path("stacktrace").asText());
            found.add(
                    0,
                    new JobException(
                            Instant.ofEpochMilli(entry.path("timestamp").asLong()),
                            task.isEmpty() || task.equals("null") ? reason : task + ": " + reason));
        }
        return found;
    }
}
