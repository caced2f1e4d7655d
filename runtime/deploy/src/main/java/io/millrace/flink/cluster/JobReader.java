package io.millrace.flink.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.flink.cluster.JobView.Checkpoint;
import java.util.Set;

/** Puts together what the cluster says about a job in several answers. */
final class JobReader {
    private static final Set<String> AT_WORK = Set.of("RUNNING", "FINISHED");

    private final ClusterClient client;
    private final String job;

    JobReader(ClusterClient client, String jobId) {
        this.client = client;
        this.job = "/jobs/" + jobId;
    }

    JobView read() {
        JsonNode said = client.get(job);
        String state = said.path("state").asText();
        if (state.equals(JobView.INITIALIZING)) {
            return JobView.initializing(said.path("start-time").asLong()); // nothing else is answered yet
        }
        boolean isWaiting = false;

        for (JsonNode vertex : said.path("vertices")) {
            isWaiting |= !AT_WORK.contains(vertex.path("status").asText());
        }
        JsonNode restarts = client.get(job + "/metrics?get=numRestarts");
        JsonNode checkpoints = client.get(job + "/checkpoints");
        JsonNode newest = checkpoints.path("latest").path("completed");
        return new JobView(
                state,
                isWaiting,
                said.path("start-time").asLong(),
                said.path("duration").asLong(),
                Math.max(0, restarts.path(0).path("value").asLong()),
                checkpoints.path("counts").path("completed").asLong(),
                newest.isObject()
                        ? new Checkpoint(
                                newest.path("latest_ack_timestamp").asLong(),
                                newest.path("state_size").asLong(),
                                newest.path("end_to_end_duration").asLong())
                        : null);
    }
}
