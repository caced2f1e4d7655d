package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.server.project.Project;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Moves the pipelines of some files into one job that runs the native engine on a cluster, and back. The deployment's record says who
 * owns them: it is written before {@code millrace up} lets go, and removed after the state is back. So an interrupted move can be repeated.
 */
public final class JobDeployer {
    /** For the first checkpoint of a job. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final JobFiles files;
    private final OperatorDeployer operator;
    private final Deployments folder;
    private final StateMoves moves;
    private final Consumer<String> notices;
    private final String name;
    private final List<Deployment> jobs;

    /**
     * What a command names.
     *
     * @param name that of a new job
     * @param files as for {@link io.millrace.server.project.RemotePipelines#hasFile}; empty for the whole project
     * @param runFolders see {@link Project}
     */
    public record Target(
            Path project,
            String name,
            Set<String> files,
            Map<String, String> variables,
            List<String> runFolders,
            Addresses addresses) {}

    /** @param consent gets a description of a harm, and says whether the user accepts it */
    public JobDeployer(Target target, PipelineRuntime runtime, Consumer<String> notices, Predicate<String> consent) {
        this.files = new JobFiles(target, runtime, notices, consent);
        this.operator = new OperatorDeployer(files, notices, consent);
        this.folder = files.folder();
        this.moves = files.moves();
        this.notices = notices;
        this.name = files.name();
        this.jobs = files.jobs();
    }

    /** The cluster of the job that has the files already; null if there is none. */
    public @Nullable URI place() {
        return jobs.isEmpty() ? null : jobs.get(0).address();
    }

    /** Whether the job that has the files already is one of Flink's Kubernetes operator. */
    public boolean isOnKubernetes() {
        return !jobs.isEmpty() && jobs.get(0).operator() != null;
    }

    /** Deploys the same files through that operator. */
    public OperatorDeployer operator() {
        return operator;
    }

    /** Why the files cannot run in such a job on a cluster, as a clause; null if they can. */
    public @Nullable String obstacle(URI address) {
        return files.obstacle(() -> new FlinkCluster(address).describe().hosts());
    }

    /** Starts the job, or changes the one that runs. There must be no {@link #obstacle}. */
    public void deploy(URI address, FlinkDeployer.Wishes given) throws Exception {
        FlinkDeployer.Wishes wishes = files.withEarlier(given);
        FlinkCluster.Description there = new FlinkCluster(address).describe();
        Map<String, PlannedScript> scripts = files.plan();
        check(address, there, wishes, scripts);
        files.createLog();
        List<Deployment> running = files.started();
        boolean isEdited = files.isEdited(scripts);
        if (running.size() == 1 && !wishes.isAnew() && !isEdited && continues(running.get(0), scripts, there, wishes)) {
            return;
        }
        boolean isAnew = wishes.isAnew() || files.confirmsRebuild(scripts, running, isEdited);
        Map<String, PlannedScript> moving = scripts;
        if (!isAnew) {
            takeBackForEdit(running, scripts.keySet());
            moving = files.awaitLocalState();
        }
        moveOut(files.record(moving, address, there.libraries(), wishes), isAnew);
    }

    private void check(
            URI address,
            FlinkCluster.Description there,
            FlinkDeployer.Wishes wishes,
            Map<String, PlannedScript> scripts) {
        FlinkDeployer.check(there, address, wishes);
        files.check(address, there.hosts(), scripts, wishes.parallelism());
    }

    /** Lets a job go on whose SQL has not changed, unless it is to have other pipelines, more shards or another release of Millrace. */
    private boolean continues(
            Deployment before,
            Map<String, PlannedScript> scripts,
            FlinkCluster.Description there,
            FlinkDeployer.Wishes wishes)
            throws IOException {
        if (!files.areAllIn(before, scripts)
                || JobSpec.maxParallelism(scripts.values(), wishes.parallelism())
                        > before.start().maxParallelism()
                || !files.hasPresentCode(before, there.libraries())) {
            return false;
        }
        ClusterPipeline job = new ClusterPipeline(folder, before);
        job.become(before.with(before.parallelism(), wishes.savepoints()));
        boolean isRescaled = !Objects.equals(before.parallelism(), wishes.parallelism());
        if (isRescaled) {
            job.stop();
            job.become(job.now().with(wishes.parallelism(), wishes.savepoints()));
        }
        job.start();
        job.awaitRunning();
        notices.accept(name + " runs on the Flink cluster at " + before.cluster()
                + (isRescaled
                        ? " with a parallelism of " + wishes.parallelism() + ", and has kept its state."
                        : ": its SQL computes the same as before."));
        return true;
    }

    /** An edit is applied by {@code millrace up}, under its rules. If it would not apply it, the jobs continue as they were. */
    private void takeBackForEdit(List<Deployment> running, Set<String> names) throws IOException, InterruptedException {
        List<ClusterPipeline> stopped = new ArrayList<>();
        try {
            for (Deployment each : running) {
                ClusterPipeline job = new ClusterPipeline(folder, each);
                stopped.add(job);
                fetchState(job);
            }
            ChangePlan.Pipeline undecided = running.isEmpty()
                    ? null
                    : files.pipelines().undecided(names).orElse(null);
            if (undecided != null) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        String.valueOf(undecided.message()),
                        "The job continues with the SQL before. Take it back with --to here, choose with 'millrace apply', and deploy again. Or add --begin-anew.",
                        null);
            }
        } catch (MillraceException | IOException e) {
            for (int index = 0; index < stopped.size(); index++) {
                restart(stopped.get(index), running.get(index), e);
            }
            throw e;
        }
        stopped.forEach(job -> files.remove(job.now()));
        jobs.stream().filter(Deployment::awaitsFirstJob).forEach(files::remove);
    }

    private static void restart(ClusterPipeline job, Deployment before, Exception cause) {
        try {
            if (!before.isStopped()) {
                job.start();
            }
        } catch (MillraceException e) {
            cause.addSuppressed(e);
        }
    }

    /** Stops a job, and leaves the state folders as {@code millrace up} is to find them. */
    private void fetchState(ClusterPipeline job) throws IOException, InterruptedException {
        job.stop();
        if (job.now().isStopped()) {
            if (job.now().start().importCount() == 0) {
                job.now().pipelines().forEach(files.pipelines()::forget); // from before a reset of the job
            }
            moves.download(job);
            job.cancelExport();
            return;
        }
        files.forgetFinished(job.now());
    }

    private void moveOut(Deployment written, boolean isAnew) throws Exception {
        Deployment next = isAnew ? folder.fromScratch(written) : written;
        if (isAnew) {
            replaceJobs(next);
        } else {
            folder.save(next);
        }
        ClusterPipeline job = new ClusterPipeline(folder, next);
        try {
            job.become(files.takeOver(next, isAnew));
            job.start();
            job.awaitRunning();
            awaitFirstPoint(job);
        } catch (Exception e) {
            undo(job, e);
            throw e;
        }
        notices.accept(name + " runs on the Flink cluster at " + next.cluster() + "."
                + (isAnew ? " Its tables fill from the beginning of its input." : " It has kept its state."));
        files.noteNeedOfServer(next);
    }

    /** What these jobs have computed is discarded, so the state that they have left here is, too. */
    private void replaceJobs(Deployment next) {
        for (Deployment old : jobs) {
            if (!old.awaitsFirstJob()) {
                new ClusterPipeline(folder, old).discard();
                old.pipelines().forEach(files.pipelines()::forget);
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
        MoveProgress progress = new MoveProgress(notices);
        try (KafkaJobLog log = folder.openLog(job.now())) {
            while (Optional.ofNullable(log.retrying(log::newestStatus))
                    .map(JobStatus::point)
                    .isEmpty()) {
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
                moves.download(job);
            }
            files.remove(job.now());
        } catch (MillraceException e) {
            cause.addSuppressed(e);
            notices.accept(name + " stays deployed, because it could not be taken back: " + e.getMessage()
                    + ". Deploy it again, or use --to here.");
        }
    }

    /** Ends the jobs for good, so that {@code millrace up} runs their pipelines again. */
    public void takeBack(boolean isAnew) throws IOException, InterruptedException {
        for (Deployment each : jobs) {
            ClusterPipeline job = new ClusterPipeline(folder, each);
            if (each.awaitsFirstJob()) {
                files.remove(each);
                notices.accept(each.name() + " has not started on the cluster. 'millrace up' resumes it.");
                continue;
            } else if (each.operator() != null) {
                operator.takeBack(each, isAnew);
                continue;
            } else if (isAnew) {
                job.discard();
                files.discardState(each);
            } else {
                try {
                    fetchState(job);
                } catch (MillraceException | IOException e) {
                    restart(job, each, e);
                    throw e;
                }
            }
            files.remove(job.now());
            notices.accept(each.name() + " has ended on the cluster. 'millrace up' runs it from now on, "
                    + (isAnew || !job.now().isStopped()
                            ? "from the beginning of its input."
                            : "with the state that it had there."));
        }
    }
}
