package io.millrace.app.deploy;

import io.millrace.app.job.JobStart;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Has a stopped job on a session cluster hand over its state. It can be repeated, and the job can still be started. */
final class StateReturn {
    private final Deployments folder;
    private final LocalStates states;
    private final Consumer<String> notices;

    StateReturn(Deployments folder, LocalStates states, Consumer<String> notices) {
        this.folder = folder;
        this.states = states;
        this.notices = notices;
    }

    /**
     * Replaces the state folders of the job's pipelines.
     *
     * @param staying the pipelines whose state is left on the cluster instead
     * @param replaced those whose state is given up, except for their journals
     * @return how a successor takes them over. If the job has not run, it lacks those whose state is still here
     */
    Map<String, JobStart.Origin> fetch(ClusterPipeline job, Set<String> staying, Set<String> replaced)
            throws IOException, InterruptedException {
        Deployment stopped = job.now();
        if (stopped.start().importCount() == 0
                && stopped.start().carriedPipelines().isEmpty()) {
            stopped.pipelines().forEach(states::forget); // from before a reset of the job
        }
        if (stopped.savepoint() == null) {
            requireNothingDelivered(job);
            if (stopped.start().carriedPipelines().isEmpty()) {
                return Map.of();
            }
        }
        JobStart.Carry carry = staying.isEmpty() ? null : new JobStart.Carry(job.carryFolder(), staying, replaced);
        Set<String> remote = Stream.concat(staying.stream(), replaced.stream()).collect(Collectors.toSet());
        try (LocalStates.Download download = states.beginDownload(stopped, !remote.containsAll(stopped.pipelines()))) {
            job.export(download.topic(), carry, download.shared());
            job.awaitRunning();
            read(job, download);
            job.endExport();
            download.install(remote);
            return carry == null ? Map.of() : download.origins(carry);
        }
    }

    /** A job without a checkpoint has delivered nothing, so what is here is still right. */
    private static void requireNothingDelivered(ClusterPipeline job) {
        if (job.hasDelivered()) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The cluster has no checkpoint of " + job.now().name() + " any more",
                    "Its state is lost. Add --begin-anew to compute its tables from the input that is left.",
                    null);
        }
    }

    private void read(ClusterPipeline job, LocalStates.Download download) throws IOException, InterruptedException {
        MoveProgress progress = new MoveProgress(folder.site(), notices);
        String name = job.now().name();
        while (!download.isComplete()) {
            if (!download.readSome(progress)) {
                String state = job.stateOfJob();
                if (state == null || state.equals("FAILED") || state.equals("CANCELED")) {
                    job.requireNoFailure();
                    throw new MillraceException(
                            ErrorCode.UNAVAILABLE,
                            "The job that returns the state of " + name + " has been canceled",
                            "Try again.",
                            null);
                }
                progress.waitFor("the cluster to return the state of " + name);
            }
        }
    }
}
