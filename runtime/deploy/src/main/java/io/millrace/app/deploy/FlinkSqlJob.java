package io.millrace.app.deploy;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.flink.cluster.SessionCluster;
import io.millrace.serve.pipeline.PipelineStatus;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The stored record of a job that an earlier release has deployed with Flink's own operators. That job may still write the tables of its file, so
 * the file runs nowhere else until the job is canceled. Its state is of no use to the engine.
 *
 * @param name that of its file
 */
record FlinkSqlJob(String name, String cluster, String jobId) {
    private static final Set<String> ENDED = Set.of("FAILED", "CANCELED", "FINISHED");

    FlinkSqlJob {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(jobId, "jobId");
    }

    PipelineStatus.Problem problem(long nowMillis) {
        return new PipelineStatus.Problem(
                "It was deployed to " + cluster + " as Flink SQL, and this release cannot follow such a job",
                "'millrace deploy " + name
                        + ".sql' replaces it; with --to here, 'millrace up' does. Either computes its tables again.",
                nowMillis,
                null);
    }

    List<String> harmsOfCancel() {
        return List.of("its job of Flink SQL on " + cluster + " would be canceled, and the state of that job lost");
    }

    void cancel(JobSite site) {
        SessionCluster there = site.cluster(URI.create(cluster));
        try {
            if (jobId.matches("\\p{XDigit}{32}") && !ENDED.contains(there.state(jobId))) {
                there.cancel(jobId);
            }
        } catch (MillraceException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw new MillraceException(
                        e.code(),
                        "The job " + jobId + " of " + name + " cannot be canceled: " + e.getMessage(),
                        "If that cluster is gone for good, delete .millrace/deployed/" + name
                                + ".json, and add --begin-anew.",
                        e);
            }
        }
    }
}
