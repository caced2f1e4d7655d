package io.millrace.app.deploy;

import io.millrace.app.job.JobStart;
import io.millrace.app.job.StatusLog;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The steps that take the state out of a job on a session cluster, and start a job from state. */
final class JobHandover {
    /** For the first checkpoint of a job. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final JobOperation operation;
    private final JobFiles files;
    private final Deployments folder;
    private final StateReturn returns;
    private final Consumer<String> notices;
    private final String name;

    JobHandover(JobOperation operation, JobFiles files, Consumer<String> notices) {
        this.operation = operation;
        this.files = files;
        this.folder = files.folder();
        this.returns = new StateReturn(folder, files.states(), notices);
        this.notices = notices;
        this.name = files.name();
    }

    /** Stops a job, and leaves the state folders as {@code millrace up} is to find them. See {@link StateReturn#fetch}. */
    Map<String, JobStart.Origin> fetchState(ClusterPipeline job, Set<String> staying, Set<String> replaced)
            throws IOException, InterruptedException {
        job.stop();
        if (!job.now().isStopped()) {
            files.forgetFinished(job.now());
            return Map.of();
        }
        return returns.fetch(job, staying, replaced);
    }

    /** Starts a recorded job unless it runs, and waits until it does. */
    ClusterPipeline resume(ClusterPipeline job) {
        operation.keepRunning(job.now());
        job.start();
        job.awaitRunning();
        return job;
    }

    /** Starts the successor of a stopped job. That one continues if this fails before its first checkpoint. */
    ClusterPipeline replace(ClusterPipeline stopped, Deployment next, Map<String, JobStart.Origin> carried)
            throws Exception {
        return start(next.replacing(stopped.now().replacing(null)), false, carried);
    }

    /**
     * Starts a job with the state that {@code millrace up} has, or without any.
     *
     * @param carried see {@link LocalStates#upload}
     */
    ClusterPipeline start(Deployment next, boolean isAnew, Map<String, JobStart.Origin> carried) throws Exception {
        operation.keepRunning(next);
        if (isAnew) {
            replaceJobs(next);
        } else {
            folder.save(next);
        }
        ClusterPipeline job = new ClusterPipeline(folder, next);
        try {
            job.become(files.takeOver(next, isAnew, carried));
            job.start();
            job.awaitRunning();
            awaitFirstPoint(job);
        } catch (Exception e) {
            undo(job, e);
            throw e;
        }
        Deployment previous = next.previous();
        if (previous != null) {
            return new ClusterPipeline(folder, folder.supersede(previous, job.now()));
        }
        return job;
    }

    /** What these jobs have computed is discarded, so the state that they have left here is, too. */
    private void replaceJobs(Deployment next) {
        List<Deployment> jobs = files.jobs();
        for (Deployment old : jobs) {
            if (!old.awaitsFirstJob()) {
                new ClusterPipeline(folder, old).discard();
                old.pipelines().forEach(files.states()::forget);
            }
        }
        jobs.stream().filter(old -> !old.awaitsFirstJob()).forEach(old -> ClusterPipeline.clear(old.tables()));
        folder.save(next);
        jobs.stream().map(Deployment::name).filter(other -> !other.equals(name)).forEach(folder::remove);
        folder.removeJars(name, next.jar());
    }

    private void awaitFirstPoint(ClusterPipeline job) throws InterruptedException {
        if (files.lacksServer(job.now())) {
            return;
        }
        MoveProgress progress = new MoveProgress(folder.site(), notices);
        try (StatusLog log = folder.statusLog(job.now())) {
            while (Optional.ofNullable(log.followStatus()).map(JobStatus::point).isEmpty()) {
                if (progress.hasTaken(PATIENCE)) {
                    return;
                }
                job.requireNoFailure();
                progress.waitFor("the first checkpoint of " + name);
            }
            log.deleteImport();
        }
    }

    /** Gives the pipelines of a job that has not started back to {@code millrace up}. The job may have delivered something all the same. */
    private void undo(ClusterPipeline job, Exception cause) throws IOException, InterruptedException {
        try {
            if (!job.now().awaitsFirstJob()) {
                if (job.stateOfJob() != null) {
                    job.stopAtCheckpoint(true);
                } else {
                    job.become(job.now().stopped(null));
                }
                if (job.now().previous() == null) {
                    var unused = returns.fetch(job, Set.of(), Set.of());
                } else if (job.now().savepoint() != null || job.hasDelivered()) {
                    notices.accept(name + " stays deployed, because it has completed a checkpoint.");
                    return;
                }
            }
            folder.withdraw(job.now());
        } catch (MillraceException e) {
            cause.addSuppressed(e);
            notices.accept(name + " stays deployed, because it could not be taken back: " + e.getMessage()
                    + ". Deploy it again, or use --to here.");
        }
    }
}
