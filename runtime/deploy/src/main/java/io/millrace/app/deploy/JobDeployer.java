package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.project.Project;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.jspecify.annotations.Nullable;

/**
 * Moves the pipelines of some files into one job on a cluster, and back. The deployment's record says who
 * owns them: it is written before {@code millrace up} lets go, and removed after the state is back. So an interrupted move can be repeated.
 *
 * <p>What {@link ClusterEditor} cannot apply of an edit is two such moves of only the pipelines that it changes. The others keep running meanwhile, and their state stays on the cluster.
 */
public final class JobDeployer {
    private final JobOperation operation;
    private final JobFiles files;
    private final @Nullable OperatorDeployer operator;
    private final Deployments folder;
    private final JobHandover handover;
    private final Consumer<String> notices;
    private final String name;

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

    /** Writes the jar of a job with some pipelines, and returns its record. */
    @FunctionalInterface
    private interface Records {
        Deployment of(Map<String, PlannedScript> scripts) throws IOException;
    }

    /** @param operator null if there is only a session cluster */
    JobDeployer(JobOperation operation, JobFiles files, @Nullable OperatorDeployer operator, Consumer<String> notices) {
        this.operation = operation;
        this.files = files;
        this.operator = operator;
        this.folder = files.folder();
        this.handover = new JobHandover(operation, files, notices);
        this.notices = notices;
        this.name = files.name();
    }

    /** @param consent gets a description of a harm, and says whether the user accepts it */
    static JobDeployer of(
            JobOperation operation,
            Target target,
            PipelineRuntime runtime,
            Consumer<String> notices,
            Predicate<String> consent) {
        Deployments folder = new Deployments(target.project());
        PipelineStates states = new PipelineStates(LocalServer.states(target.project()), target.addresses(), true);
        StateMoves moves = new StateMoves(folder, states, runtime, notices);
        JobFiles files = new JobFiles(
                target, folder, new ProjectJobPlanner(target, states, runtime, notices), moves, notices, consent);
        return new JobDeployer(operation, files, new OperatorDeployer(files, moves, notices, consent), notices);
    }

    /** The cluster of the job that has the files already; null if there is none. */
    public @Nullable URI place() {
        return files.jobs().isEmpty() ? null : files.jobs().get(0).address();
    }

    /** The cluster of a job of Flink SQL that has one of the files; null if there is none. */
    public @Nullable URI formerPlace() {
        return files.flinkSqlJobs().stream()
                .findFirst()
                .map(job -> URI.create(job.cluster()))
                .orElse(null);
    }

    /** Cancels those jobs, if the user accepts the rebuild. */
    public void retireFlinkSqlJobs() {
        files.flinkSqlJobs().forEach(files::retire);
    }

    /** Whether the job that has the files already is one of Flink's Kubernetes operator. */
    public boolean isOnKubernetes() {
        return !files.jobs().isEmpty() && files.jobs().get(0).operator() != null;
    }

    /** Deploys the same files through that operator. */
    public OperatorDeployer operator() {
        return Objects.requireNonNull(operator);
    }

    /** Fails if the files cannot run in a job on a cluster, which is null for Kubernetes. */
    public void requireDeployable(@Nullable URI address) {
        files.requireDeployable(() -> address == null
                ? OperatorDeployer.HOSTS
                : folder.site().cluster(address).describe().hosts());
    }

    /**
     * Starts the job, or changes the one that runs. {@link #requireDeployable} has to precede it.
     *
     * @param isAwaited whether the command still runs. Without it, an edit goes on only while its files stay the same
     */
    void deploy(URI address, Wishes given, BooleanSupplier isAwaited) throws Exception {
        List<Deployment> running = files.started();
        Deployment edited = !given.isAnew()
                        && running.size() == 1
                        && Set.copyOf(running.get(0).files()).equals(files.files())
                ? running.get(0)
                : null;
        if (edited != null) {
            folder.set(
                    edited,
                    Deployments.Mark.FOLLOWS,
                    files.planner().digestOfFiles()); // the leader continues if this process ends
        }
        boolean isInterrupted = false;
        try {
            apply(address, given, () -> isAwaited.getAsBoolean() || (edited != null && isFollowed(edited)));
        } catch (InterruptedException e) {
            isInterrupted = true;
            throw e;
        } finally {
            if (edited != null && !isInterrupted && !Thread.currentThread().isInterrupted()) {
                folder.set(edited, Deployments.Mark.FOLLOWS, null);
            }
        }
    }

    /** The mark goes with the record, when all pipelines of a job come back for an edit. */
    private boolean isFollowed(Deployment job) {
        return folder.text(job, Deployments.Mark.FOLLOWS) != null
                || folder.find(job.name()).isEmpty();
    }

    String digestOfFiles() {
        return files.planner().digestOfFiles();
    }

    /** Deploys a marked job, if the files are still those for which the job was marked. With other files, the server decides again. */
    void follow(Deployment job, String digest, String broker) throws Exception {
        if (files.planner().digestOfFiles().equals(digest)) {
            apply(job.address(), new Wishes(broker, null, null, false), () -> isFollowed(job));
            if (digest.equals(folder.text(job, Deployments.Mark.FOLLOWS))) {
                folder.set(job, Deployments.Mark.FOLLOWS, null);
            }
        }
    }

    /**
     * Gives some pipelines of a job, and their readers, to {@code millrace up}, and marks the job so that they return.
     *
     * @param joining the pipelines that are to return in their place, each with its file
     */
    void recall(Deployment running, Set<String> leaving, Map<String, String> joining, String broker)
            throws IOException, InterruptedException {
        JobSpec spec = folder.spec(running);
        Map<String, PlannedScript> scripts = files.plan();
        Set<String> staying = JobEdit.staying(
                spec.pipelines(),
                spec.scripts(),
                files.planner()::tables,
                (old, same) -> !leaving.contains(old.name()));
        String obstacle = obstacleToRecall(running, scripts, staying);
        if (obstacle != null) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "the statement affects " + name + ", which runs on a cluster and " + obstacle,
                    "Run 'millrace deploy --to here' for that job, repeat the statement, and deploy again.",
                    null);
        }
        ClusterPipeline job = new ClusterPipeline(folder, running);
        JobPlace place = JobPlace.of(
                running.address(), folder.site().cluster(running.address()).describe());
        Wishes wishes = files.withEarlier(new Wishes(broker, null, null, false));
        folder.set(running, Deployments.Mark.FOLLOWS, files.planner().digestOfFiles());
        Map<String, JobStart.Origin> carried = handover.fetchState(job, staying, Set.of());
        Deployment rest = shrink(job.now(), carried, scripts, some -> files.record(some, place, wishes));
        folder.save(rest.editing(
                Stream.concat(rest.files().stream(), joining.values().stream())
                        .distinct()
                        .toList(),
                Stream.concat(rest.local().stream(), joining.keySet().stream())
                        .distinct()
                        .toList()));
        folder.set(rest, Deployments.Mark.FOLLOWS, files.planner().digestOfFiles());
    }

    private @Nullable String obstacleToRecall(Deployment job, Map<String, PlannedScript> scripts, Set<String> staying) {
        if (!job.isOnSessionCluster() || !JobEdit.canCarry(job, 1)) {
            return "cannot be divided";
        } else if (job.isStopped()
                || !new ClusterPipeline(folder, job).hasDelivered()
                || new ClusterPipeline(folder, job).hasEnded()) {
            return "is not running";
        } else if (files.isEdited(scripts)
                || scripts.keySet().stream()
                        .anyMatch(each ->
                                !job.pipelines().contains(each) && !job.local().contains(each))) {
            return "has an edit that waits for 'millrace deploy'";
        }
        return staying.isEmpty() ? "would have no pipeline left there" : null;
    }

    private void apply(URI address, Wishes given, BooleanSupplier isWanted) throws Exception {
        Wishes wishes = files.withEarlier(given);
        FlinkCluster.Description there = folder.site().cluster(address).describe();
        Map<String, PlannedScript> scripts = files.plan();
        check(address, there, wishes, scripts);
        files.createLog();
        if (!wishes.isAnew() && editsOnCluster(scripts, address, there, wishes, isWanted)) {
            files.refresh();
            Deployment edited = files.started().get(0);
            if (files.areAllIn(edited, scripts) && !files.isEdited(scripts)) {
                announce(edited, "It has applied the edit there.");
                return;
            }
        }
        List<Deployment> running = files.started();
        boolean isEdited = files.isEdited(scripts);
        if (running.size() == 1 && !wishes.isAnew() && !isEdited && continues(running.get(0), scripts, there, wishes)) {
            return;
        }
        Records records = some -> files.record(some, JobPlace.of(address, there), wishes);
        if (wishes.isAnew() || files.confirmsRebuild(scripts, running, isEdited)) {
            files.requireNoOtherJobReads(scripts);
            moveOut(folder.fromScratch(records.of(scripts)), true, Map.of());
            return;
        }
        Deployment rest = takeBackForEdit(running, scripts, wishes.parallelism(), records);
        Map<String, PlannedScript> moving = files.awaitLocalState(rest, isWanted);
        if (rest == null) {
            moveOut(records.of(moving), false, Map.of());
        } else if (files.areAllIn(rest, moving) && !running.get(0).jar().equals(rest.jar())) {
            notices.accept(name + " runs on the Flink cluster at " + rest.cluster() + ". It has kept its state.");
        } else {
            join(new ClusterPipeline(folder, rest), records.of(moving));
        }
    }

    private boolean editsOnCluster(
            Map<String, PlannedScript> scripts,
            URI address,
            FlinkCluster.Description there,
            Wishes wishes,
            BooleanSupplier isWanted)
            throws Exception {
        List<Deployment> running = files.started();
        return running.size() == 1
                && (files.isEdited(scripts) || !files.areAllIn(running.get(0), scripts))
                && JobEdit.canCarry(running.get(0), JobSpec.maxParallelism(scripts.values(), wishes.parallelism()))
                && new ClusterEditor(files, handover, JobPlace.of(address, there), wishes, notices, isWanted)
                        .apply(running.get(0), scripts);
    }

    /** Replaces a job by one that also has the pipelines from {@code millrace up}, or other code. */
    private void join(ClusterPipeline rest, Deployment next) throws Exception {
        Map<String, JobStart.Origin> carried =
                handover.fetchState(rest, Set.copyOf(rest.now().pipelines()), Set.of());
        moveOut(next.replacing(rest.now().replacing(null)), false, carried);
    }

    private void check(URI address, FlinkCluster.Description there, Wishes wishes, Map<String, PlannedScript> scripts) {
        checkCluster(there, address, wishes);
        files.check(address, there.hosts(), scripts, wishes.parallelism());
    }

    private static void checkCluster(FlinkCluster.Description there, URI address, Wishes wishes) {
        String own = EnvironmentInformation.getVersion();
        if (!release(there.version()).equals(release(own))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The cluster at " + address + " runs Flink " + there.version()
                            + ", and this Millrace plans for Flink " + own,
                    "Use a cluster of version " + release(own) + ".",
                    null);
        }
        if (!there.takesJars()) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The cluster at " + address + " does not accept job submissions",
                    "Set web.submit.enable: true in its configuration.",
                    null);
        }
        if (there.savepoints() == null && wishes.savepoints() == null) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The cluster has no savepoint directory, which is needed to stop and resume a pipeline",
                    "Specify one with --savepoints s3://bucket/savepoints, or set execution.checkpointing.savepoint-dir there.",
                    null);
        }
    }

    /** {@code 2.3} of {@code 2.3.0}. */
    private static String release(String version) {
        return version.replaceFirst("^(\\d+\\.\\d+).*$", "$1");
    }

    /** Lets a job go on whose SQL has not changed, unless it is to have other pipelines, more shards or writers, or another release of Millrace. */
    private boolean continues(
            Deployment before, Map<String, PlannedScript> scripts, FlinkCluster.Description there, Wishes wishes)
            throws IOException {
        if (!files.areAllIn(before, scripts)
                || !folder.spec(before).candidates().isEmpty()
                || JobSpec.maxParallelism(scripts.values(), wishes.parallelism())
                        > before.start().maxParallelism()
                || lacksWriters(before, wishes.parallelism())
                || !files.hasPresentCode(before, there.libraries())) {
            return false;
        }
        ClusterPipeline job = new ClusterPipeline(folder, before);
        job.become(before.with(before.parallelism(), wishes.savepoints()));
        boolean isRescaled = !Objects.equals(before.parallelism(), wishes.parallelism());
        operation.keepRunning(before);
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

    /** The number of writers is part of a job's jar, since its savepoints have their journals. */
    private boolean lacksWriters(Deployment job, @Nullable Integer parallelism) {
        if (parallelism == null || parallelism.equals(job.parallelism())) {
            return false;
        }
        JobSpec spec = folder.spec(job);
        List<JobSpec.Pipeline> wanted =
                files.planner().withWriters(spec, parallelism).pipelines();
        return IntStream.range(0, wanted.size())
                .anyMatch(index -> wanted.get(index).writers()
                        > spec.pipelines().get(index).writers());
    }

    /**
     * An edit is applied by {@code millrace up}, under its rules. If it would not apply it, the jobs continue as they were.
     *
     * @return the job that keeps the unchanged pipelines running; null if there are none
     */
    private @Nullable Deployment takeBackForEdit(
            List<Deployment> running,
            Map<String, PlannedScript> scripts,
            @Nullable Integer parallelism,
            Records records)
            throws IOException, InterruptedException {
        Set<String> staying = running.size() == 1 ? files.staying(running.get(0), scripts, parallelism) : Set.of();
        if (!staying.isEmpty() && staying.size() == running.get(0).pipelines().size()) {
            ClusterPipeline job = new ClusterPipeline(folder, running.get(0));
            if (!job.hasEnded()) {
                Deployment wider = editing(job.now(), scripts);
                if (!job.now().local().containsAll(wider.local())) { // else the server is applying the edit already
                    requireApplicable(wider, scripts);
                }
                job.become(wider);
                return staying.size() == scripts.size()
                        ? wider
                        : handover.resume(job).now();
            }
        }
        Map<String, JobStart.Origin> carried = new HashMap<>();
        List<Deployment> stopped = new ArrayList<>();
        for (Deployment each : running) {
            ClusterPipeline job = new ClusterPipeline(folder, each);
            carried.putAll(handover.fetchState(job, staying, Set.of()));
            stopped.add(job.now());
        }
        if (!carried.isEmpty()) {
            return shrink(stopped.get(0), carried, scripts, records);
        } else if (!running.isEmpty()) {
            requireApplicable(null, scripts);
        }
        stopped.forEach(files::remove);
        files.jobs().stream().filter(Deployment::awaitsFirstJob).forEach(files::remove);
        return null;
    }

    /** Replaces a stopped job by one of the pipelines whose state it has left on the cluster. */
    private Deployment shrink(
            Deployment before,
            Map<String, JobStart.Origin> carried,
            Map<String, PlannedScript> scripts,
            Records records)
            throws IOException {
        Map<String, PlannedScript> kept = folder.spec(before).scripts();
        kept.keySet().retainAll(carried.keySet());
        Deployment written = records.of(kept);
        Deployment rest =
                editing(written.startingFrom(new JobStart(written.progress().run(), 0, carried)), scripts);
        try {
            requireApplicable(rest, scripts);
        } catch (MillraceException e) {
            folder.removeJars(name, before.jar());
            throw e;
        }
        operation.keepRunning(rest);
        ClusterPipeline job = new ClusterPipeline(folder, folder.supersede(before, rest));
        Steps.done("edit recorded");
        notices.accept(
                "'millrace up' applies the edit. Staying on the cluster: " + String.join(", ", kept.keySet()) + ".");
        return handover.resume(job).now();
    }

    private Deployment editing(Deployment job, Map<String, PlannedScript> scripts) {
        return job.editing(
                files.files(),
                scripts.keySet().stream()
                        .filter(each -> !job.pipelines().contains(each))
                        .toList());
    }

    private void requireApplicable(@Nullable Deployment rest, Map<String, PlannedScript> scripts) {
        files.assume(rest);
        String undecided = files.planner().undecided(scripts.keySet());
        if (undecided != null) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    undecided,
                    "The job continues with the SQL before. Take it back with --to here, choose with 'millrace apply', and deploy again. Or add --begin-anew.",
                    null);
        }
    }

    private void moveOut(Deployment next, boolean isAnew, Map<String, JobStart.Origin> carried) throws Exception {
        var unused = handover.start(next, isAnew, carried);
        announce(next, isAnew ? "Its tables fill from the beginning of its input." : "It has kept its state.");
    }

    private void announce(Deployment job, String outcome) {
        notices.accept(name + " runs on the Flink cluster at " + job.cluster() + ". " + outcome);
        files.noteNeedOfServer(job);
    }

    /** Ends the jobs for good, so that {@code millrace up} runs their pipelines again. */
    public void takeBack(boolean isAnew) throws IOException, InterruptedException {
        for (Deployment each : files.jobs()) {
            ClusterPipeline job = new ClusterPipeline(folder, each);
            if (each.awaitsFirstJob()) {
                files.remove(each);
                notices.accept(each.name() + " has not started on the cluster. 'millrace up' resumes it.");
                continue;
            } else if (each.operator() != null) {
                operator().takeBack(each, isAnew);
                continue;
            } else if (isAnew) {
                job.discard();
                files.discardState(each);
            } else {
                var unused = handover.fetchState(job, Set.of(), Set.of());
            }
            files.remove(job.now());
            notices.accept(each.name() + " has ended on the cluster. 'millrace up' runs it from now on, "
                    + (isAnew || !job.now().isStopped()
                            ? "from the beginning of its input."
                            : "with the state that it had there."));
        }
    }
}
