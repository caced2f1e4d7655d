package io.millrace.app.deploy;

import io.millrace.data.MillraceException;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.cluster.JobView;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.serve.pipeline.PipelineStatus.State;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A pipeline on a cluster in the words that all pipelines have. */
final class DeployedStatus {
    private DeployedStatus() {}

    /** @param job null if the cluster was not asked, did not answer, or does not know the job */
    private record Observation(
            PipelineStatus status, @Nullable JobView job) {}

    /** Asks the cluster. Never throws: a cluster that does not answer is what is wrong with the pipeline. */
    static PipelineStatus of(Deployment deployment, long nowMillis) {
        return observe(deployment, nowMillis).status();
    }

    /**
     * The status of a job whose tables this server shows. Between two jobs they do not advance, so they must not count as stopped on
     * request, as finished or as failed.
     */
    static PipelineStatus ofLinked(Path project, Deployment deployment, JobLink link, long nowMillis) {
        Observation seen = observe(deployment, nowMillis);
        PipelineStatus status = seen.status();
        // Read after the cluster's answer, because an operation records its intent before it stops a job.
        JobOperation.Goal goal = JobOperation.goalFor(project, deployment);
        boolean isBeingReplaced = switch (status.state()) {
            case RUNNING -> !link.isOf(deployment);
            case STOPPING, STOPPED, FINISHED -> goal == JobOperation.Goal.RUN && !link.hasEnded();
            // A job is recorded before it is submitted.
            case FAILED -> goal == JobOperation.Goal.RUN && seen.job() == null;
            default -> false;
        };
        if (isBeingReplaced) {
            return status.with(State.STARTING, null);
        } else if (status.state() == State.FINISHED && goal == JobOperation.Goal.NONE && link.hasOpenInput()) {
            return status.with(
                    State.FAILED,
                    new Problem(
                            "The job was stopped on its cluster, or by a command that was interrupted",
                            "'millrace start " + deployment.pipelines().get(0) + "' resumes it.",
                            nowMillis,
                            null));
        }
        return status;
    }

    /** Like {@link #of(Deployment, long)}, with the cluster's answer. */
    private static Observation observe(Deployment deployment, long nowMillis) {
        if (deployment.awaitsFirstJob()) {
            return withoutJob(deployment, State.STARTING, null);
        } else if (deployment.isStopped()) {
            return withoutJob(deployment, State.STOPPED, null);
        } else if (deployment.operator() != null) {
            return withoutJob(deployment, State.RUNNING, null); // see OperatorJob.status
        }
        try {
            FlinkCluster cluster = new FlinkCluster(deployment.address());
            JobView job = cluster.job(deployment.jobId());
            State state = state(job);
            Problem problem = state == State.WAITING || state == State.FAILED
                    ? problem(
                            cluster.exceptions(deployment.jobId()),
                            deployment.pipelines().get(0),
                            nowMillis)
                    : null;
            return new Observation(of(deployment, job).with(state, problem), job);
        } catch (MillraceException e) {
            boolean isGone = e.code() == io.millrace.data.ErrorCode.NOT_FOUND;
            return isGone
                    ? withoutJob(
                            deployment,
                            State.FAILED,
                            new Problem(
                                    "The cluster at " + deployment.cluster() + " does not know the job any more",
                                    "It was restarted without high availability. 'millrace start "
                                            + deployment.pipelines().get(0)
                                            + "' resumes from its last checkpoint.",
                                    nowMillis,
                                    null))
                    : withoutJob(
                            deployment,
                            State.WAITING,
                            new Problem(String.valueOf(e.getMessage()), e.hint(), nowMillis, null));
        }
    }

    private static State state(JobView job) {
        return switch (job.state()) {
            case "INITIALIZING", "CREATED" -> State.STARTING;
            case "RUNNING" -> job.isWaiting() ? State.STARTING : State.RUNNING;
            case "CANCELLING" -> State.STOPPING;
            case "CANCELED" -> State.STOPPED;
            case "FINISHED" -> State.FINISHED;
            case "FAILED" -> State.FAILED;
            default -> State.WAITING; // Flink starts it again by itself
        };
    }

    private static Problem problem(List<FlinkCluster.JobException> exceptions, String name, long nowMillis) {
        if (exceptions.isEmpty()) {
            return new Problem("The cluster reports no reason", null, nowMillis, null);
        }
        FlinkCluster.JobException newest = exceptions.get(exceptions.size() - 1);
        return new Problem(
                newest.text(),
                "'millrace logs " + name + "' shows the details.",
                newest.at().toEpochMilli(),
                null);
    }

    private static PipelineStatus of(Deployment deployment, JobView job) {
        PipelineStatus status = new PipelineStatus(
                deployment.name(),
                PipelineStatus.Engine.FLINK,
                State.RUNNING,
                note(deployment),
                job.durationMillis(),
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                job.checkpoints(),
                0,
                0);
        JobView.Checkpoint newest = job.checkpoint();
        return (newest == null
                        ? status
                        : status.lasting(
                                job.checkpoints(),
                                new PipelineStatus.Snapshot(newest.atMillis(), newest.bytes(), newest.tookMillis())))
                .restarted(job.restarts());
    }

    private static String note(Deployment deployment) {
        if (deployment.awaitsFirstJob()) {
            return "Moves to "
                    + (deployment.operator() == null ? "the Flink cluster at " + deployment.cluster() : "Kubernetes")
                    + ". If 'millrace deploy' was interrupted, run it again.";
        } else if (deployment.operator() != null) {
            return deployment.isStopped()
                    ? "Moves back from Kubernetes. If 'millrace deploy --to here' was interrupted, run it again."
                    : "Runs on Kubernetes while " + OperatorJob.resource(deployment) + " is applied.";
        }
        return "Runs on the Flink cluster at " + deployment.cluster() + ", job " + deployment.jobId() + ".";
    }

    static PipelineStatus of(FlinkSqlJob job) {
        return bare(job.name(), null, State.FAILED, job.problem(System.currentTimeMillis()));
    }

    private static Observation withoutJob(Deployment deployment, State state, @Nullable Problem problem) {
        return new Observation(bare(deployment.name(), note(deployment), state, problem), null);
    }

    private static PipelineStatus bare(String name, @Nullable String note, State state, @Nullable Problem problem) {
        return new PipelineStatus(
                        name,
                        PipelineStatus.Engine.FLINK,
                        state,
                        note,
                        0,
                        List.of(),
                        List.of(),
                        List.of(),
                        null,
                        null,
                        0,
                        0,
                        0)
                .with(state, problem);
    }
}
