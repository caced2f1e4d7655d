package io.millrace.app.deploy;

import io.millrace.app.backup.JobStates;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A job cannot repeat its epochs, so only the state of a stopped one matches the log. */
public final class JobBackups implements JobStates {
    private final Deployments folder;
    private final StateReturn returns;
    private final Consumer<String> notices;

    JobBackups(Deployments folder, LocalStates states, Consumer<String> notices) {
        this.folder = folder;
        this.returns = new StateReturn(folder, states, notices);
        this.notices = notices;
    }

    public static JobStates of(Path project, PipelineStates states, PipelineRuntime runtime, Consumer<String> notices) {
        Deployments folder = new Deployments(project);
        return new JobBackups(folder, new StateMoves(folder, states, runtime, notices), notices);
    }

    /** For a project whose embedded broker does not run, and which jobs therefore cannot reach. */
    public static JobStates ofStopped(Path project) {
        return () -> {
            for (Deployment job : new Deployments(project).all()) {
                throw refusal(job, "its state can be fetched only while 'millrace up' runs");
            }
            return SKIP.pause();
        };
    }

    @Override
    public Paused pause() throws IOException {
        if (folder.all().isEmpty()) {
            return SKIP.pause();
        }
        try {
            JobOperation operation = JobOperation.begin(folder, notices);
            try {
                List<Deployment> paused = fetchStates(operation);
                return new Paused(
                        paused.stream().map(JobBackups::effect).toList(),
                        file -> paused.stream().anyMatch(job -> Deployments.isFileOf(job.name(), file)),
                        operation::close);
            } catch (IOException | InterruptedException | RuntimeException e) {
                try (operation) {
                    throw e;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("it was interrupted");
        }
    }

    private List<Deployment> fetchStates(JobOperation operation) throws IOException, InterruptedException {
        List<ClusterPipeline> jobs = new ArrayList<>();
        for (Deployment each : folder.all()) {
            if (!each.isOnSessionCluster()) {
                throw refusal(each, "the state of a job on Kubernetes cannot be fetched");
            }
            jobs.add(new ClusterPipeline(folder, each));
        }
        jobs.removeIf(ClusterPipeline::hasEnded); // its tables are complete, and it stays on record
        for (ClusterPipeline job : jobs) {
            notices.accept(job.now().name() + " stops on its cluster while the backup fetches its state.");
            operation.expectCancel(job.now());
            job.suspend();
            var unused = returns.fetch(job, Set.of(), Set.of());
        }
        return jobs.stream().map(ClusterPipeline::now).toList();
    }

    private static String effect(Deployment job) {
        return job.name() + ": ran as a job on " + job.cluster()
                + ", and runs in this copy from its backed-up state. If the original is lost, cancel that job first";
    }

    private static MillraceException refusal(Deployment job, String reason) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "The backup would lack the state of " + job.name() + ", which runs on a cluster: " + reason,
                "Take the job back with 'millrace deploy --to here', or set 'backup-without-jobs: true' in millrace.yaml.",
                null);
    }
}
