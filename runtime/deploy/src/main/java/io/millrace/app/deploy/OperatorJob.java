package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.State;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A job that Flink's Kubernetes operator runs. Millrace reaches neither Kubernetes nor the cluster, so all that it
 * knows of the job is the status that the job publishes after each checkpoint.
 */
final class OperatorJob {
    /** In place of the address of a cluster. */
    static final String PLACE = "kubernetes";

    private OperatorJob() {}

    /** As kubectl takes it. */
    static String resource(Deployment job) {
        return "flinkdeployment/" + job.jobId();
    }

    /** The command that changes a job's {@code FlinkDeployment}, and keeps what the user has set in it. */
    static String patch(Deployment job, String spec) {
        return "kubectl patch " + resource(job) + " --type merge -p '{\"spec\":" + spec + "}'";
    }

    static boolean hasEnded(@Nullable JobStatus status) {
        JobStatus.Point point = status == null ? null : status.point();
        return point != null && point.hasEnded();
    }

    /** Corrects the status that a job has by its record with what the job has published. */
    static PipelineStatus status(
            Deployment job, JobSpec spec, PipelineStatus recorded, @Nullable JobStatus published, long nowMillis) {
        if (recorded.state() != State.RUNNING) {
            return recorded;
        } else if (published == null) {
            return recorded.with(State.STARTING, null);
        } else if (hasEnded(published)) {
            return recorded.with(State.FINISHED, null);
        } else if (nowMillis - published.atMillis() <= HostedStatuses.stallMillis(spec)) {
            return recorded;
        }
        return recorded.with(
                State.WAITING,
                new PipelineStatus.Problem(
                        "The job has stopped reporting checkpoints",
                        Objects.requireNonNull(job.operator()).returnCount() > 0
                                ? "It was asked for its state. Finish the move with 'millrace deploy --to here'."
                                : "It is suspended, failing or deleted: see 'kubectl describe " + resource(job) + "'.",
                        published.atMillis(),
                        null));
    }

    /** For a command that would have to reach the cluster. */
    static MillraceException refusal(Deployment job, String pipeline) {
        return new MillraceException(
                ErrorCode.USAGE,
                pipeline + " is deployed to Kubernetes, where the operator starts and stops it",
                "Stop it with: " + patch(job, "{\"job\":{\"state\":\"suspended\"}}")
                        + "; start it with \"running\". To discard its state, use 'millrace deploy --begin-anew'.",
                null);
    }
}
