package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.EngineChoice;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.service.MovingPipelines;
import io.millrace.app.service.Project;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.job.JobJar;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.PlannedTable;
import io.millrace.serve.pipeline.ChangePlan;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves the pipelines of some files into one job that runs the native engine on a cluster, and back. The deployment's record says who
 * owns them: it is written before {@code millrace up} lets go, and removed after the state is back. So an interrupted move can be repeated.
 */
public final class JobDeployer {
    /** For an edit that the server neither applies nor prepares, and for the first checkpoint of a job. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(10);

    private final Project project;
    private final PipelineRuntime runtime;
    private final Deployments folder;
    private final StateMoves moves;
    private final Consumer<String> notices;
    private final Predicate<String> consent;
    private final String name;

    /** The jobs that have one of the files. They become one. */
    private final List<Deployment> jobs;

    private final Set<String> givenFiles;
    private @Nullable MovingPipelines pipelines;

    /**
     * What a command names.
     *
     * @param name that of a new job
     * @param files as for {@link io.millrace.app.service.RemotePipelines#hasFile}; empty for the whole project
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
        PipelineStates states = new PipelineStates(LocalServer.states(target.project()), target.addresses(), true);
        this.project = new Project(
                target.project(),
                target.variables(),
                target.addresses().log(),
                false,
                EngineChoice.AUTO,
                1,
                states,
                target.runFolders());
        this.runtime = runtime;
        this.folder = new Deployments(target.project());
        this.moves = new StateMoves(folder, states, runtime, notices);
        this.notices = notices;
        this.consent = consent;
        this.givenFiles = target.files();
        this.jobs = folder.all().stream()
                .filter(each -> each.engine() != null
                        && (givenFiles.isEmpty() || !Collections.disjoint(each.files(), givenFiles)))
                .toList();
        this.name = jobs.size() == 1 ? jobs.get(0).name() : freeName(target.name());
    }

    private String freeName(String wanted) {
        boolean isTaken =
                folder.find(wanted).filter(other -> !jobs.contains(other)).isPresent();
        return isTaken ? freeName(wanted + "-job") : wanted;
    }

    /** The cluster of the job that has the files already; null if there is none. */
    public @Nullable URI place() {
        return jobs.isEmpty() ? null : jobs.get(0).address();
    }

    private MovingPipelines pipelines() {
        if (pipelines == null) {
            pipelines = new MovingPipelines(project, runtime, new RecordedPipelines(folder, other -> !isOwn(other)));
        }
        return pipelines;
    }

    private boolean isOwn(Deployment deployment) {
        return deployment.name().equals(name)
                || jobs.stream().anyMatch(job -> job.name().equals(deployment.name()));
    }

    private Set<String> files() {
        Set<String> files = new TreeSet<>(givenFiles.isEmpty() ? pipelines().files() : givenFiles);
        jobs.forEach(job -> files.addAll(job.files()));
        return files;
    }

    /** Why the files cannot run in such a job on a cluster, as a clause; null if they can. */
    public @Nullable String obstacle(URI address) {
        for (String file : givenFiles) {
            if (!pipelines().standsAlone(file)) {
                return file + ".sql is not a file that 'millrace up' could run by itself";
            }
        }
        Collection<PlannedScript> scripts = pipelines().plan(files()).values();
        String broker = project.bootstrapServers();
        String obstacle = scripts.isEmpty() ? "there is nothing to run" : JobLimits.obstacle(scripts, runtime);
        if (obstacle != null
                || scripts.stream().anyMatch(script -> runtime.brokers(script).contains(broker))) {
            return obstacle;
        }
        return LocalServer.acknowledges(project.folder())
                        && !UnreachableTables.isOutOfReach(
                                broker, new FlinkCluster(address).describe().hosts())
                ? null
                : "it has no table at the broker " + broker
                        + ", where such a job would keep its status; name another with --broker";
    }

    /** Starts the job, or changes the one that runs. There must be no {@link #obstacle}. */
    public void deploy(URI address, FlinkDeployer.Wishes given) throws Exception {
        FlinkDeployer.Wishes wishes = withEarlier(given);
        FlinkCluster.Description there = new FlinkCluster(address).describe();
        Map<String, PlannedScript> scripts = pipelines().plan(files());
        check(address, there, wishes, scripts);
        try (KafkaJobLog log = new KafkaJobLog(project.bootstrapServers(), "")) {
            log.create();
        }
        List<Deployment> running = new ArrayList<>(jobs);
        running.removeIf(Deployment::awaitsFirstJob);
        boolean isEdited = running.stream().anyMatch(job -> folder.spec(job).pipelines().stream()
                .anyMatch(old -> !isSame(old.script(), scripts.get(old.name()))));
        if (running.size() == 1 && !wishes.isAnew() && !isEdited && continues(running.get(0), scripts, there, wishes)) {
            return;
        }
        boolean isAnew = wishes.isAnew() || confirmsRebuild(scripts, running, isEdited);
        Map<String, PlannedScript> moving = scripts;
        if (!isAnew) {
            takeBackForEdit(running, scripts.keySet());
            moving = awaitLocalState();
        }
        moveOut(record(moving, address, there, wishes), isAnew);
    }

    private FlinkDeployer.Wishes withEarlier(FlinkDeployer.Wishes wishes) {
        Deployment before = jobs.isEmpty() ? null : jobs.get(0);
        return before == null
                ? wishes
                : new FlinkDeployer.Wishes(
                        wishes.bootstrapServers(),
                        wishes.savepoints() == null ? before.savepoints() : wishes.savepoints(),
                        wishes.parallelism() == null ? before.parallelism() : wishes.parallelism(),
                        wishes.isAnew());
    }

    private void check(
            URI address,
            FlinkCluster.Description there,
            FlinkDeployer.Wishes wishes,
            Map<String, PlannedScript> scripts) {
        FlinkDeployer.check(there, address, wishes);
        Integer parallelism = wishes.parallelism();
        if (parallelism != null && (parallelism < 1 || parallelism > Limits.SHARDS)) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--parallelism must be between 1 and " + Limits.SHARDS
                            + ", the number of shards of a pipeline's state",
                    "For more workers, deploy files as several jobs, or use --engine flink.",
                    null);
        }
        for (Deployment other : folder.all()) {
            boolean isInTheWay = isOwn(other)
                    ? !other.awaitsFirstJob() && !other.address().equals(address)
                    : !Collections.disjoint(other.files(), files());
            if (isInTheWay) {
                throw new MillraceException(
                        ErrorCode.IN_USE,
                        other.name() + " runs on " + other.cluster() + " already"
                                + (other.engine() == null ? ", as Flink SQL" : ""),
                        "Move it back first: millrace deploy " + other.files().get(0) + ".sql --to here",
                        null);
            }
        }
        List<String> between = pipelines().between(scripts.keySet());
        if (!between.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    String.join(", ", between) + " would both read tables of the job and write tables that it reads",
                    "Deploy those files with it, or deploy the layers below and above them as separate jobs.",
                    null);
        }
        List<PlannedTable> tables = scripts.values().stream()
                .flatMap(script -> JobLimits.tablesToReach(script, runtime.traits()).stream())
                .distinct()
                .toList();
        UnreachableTables.refuse(tables, project.bootstrapServers(), there.hosts(), runtime.userClasses());
    }

    private static boolean isSame(PlannedScript old, @Nullable PlannedScript next) {
        return next != null
                && old.sql().equals(next.sql())
                && old.changedFunctions(next).isEmpty();
    }

    /** Lets a job go on whose SQL has not changed, unless it is to have other pipelines or another release of Millrace. */
    private boolean continues(
            Deployment before,
            Map<String, PlannedScript> scripts,
            FlinkCluster.Description there,
            FlinkDeployer.Wishes wishes)
            throws IOException {
        if (!Set.copyOf(before.pipelines()).equals(scripts.keySet())
                || !Set.copyOf(before.files()).equals(files())) {
            return false;
        }
        Path jar = folder.jar(Deployments.jarName(name, UUID.randomUUID().toString()));
        try {
            ClusterJar.of(folder.spec(before), runtime, there.libraries()).write(jar);
            if (!JobJar.haveSameCode(jar, folder.jar(before.jar()))) {
                return false;
            }
        } finally {
            Files.deleteIfExists(jar);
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

    /** Whether the job has to start without state: if there is none, or only {@code millrace up} could adapt it and does not run. */
    private boolean confirmsRebuild(Map<String, PlannedScript> scripts, List<Deployment> running, boolean isEdited) {
        Set<String> deployed =
                running.stream().flatMap(job -> job.pipelines().stream()).collect(Collectors.toSet());
        boolean hasRun = !deployed.isEmpty()
                || scripts.keySet().stream()
                        .anyMatch(pipeline -> project.states().pipelines().contains(pipeline));
        boolean isComplete = !isEdited && deployed.containsAll(lackingState(scripts));
        if (LocalServer.acknowledges(project.folder()) ? hasRun : isComplete && hasRun) {
            return false;
        }
        List<String> harms = new ArrayList<>();
        if (hasRun) {
            scripts.forEach((pipeline, script) -> harms.addAll(pipelines().harmsOfRebuild(pipeline, script)));
        } else {
            harms.addAll(filledTables(scripts.values()));
        }
        HandOver.confirm(
                name,
                "without its state" + (hasRun ? ", which only a running 'millrace up' can adapt to this SQL" : ""),
                harms,
                consent);
        return true;
    }

    private List<String> filledTables(Collection<PlannedScript> scripts) {
        List<String> harms = new ArrayList<>();
        for (PlannedTable table : servedTables(scripts)) {
            try (Topics topics =
                    new Topics(ServedOptions.bootstrapServers(table.options()).orElseThrow(), BROKER_TIMEOUT)) {
                String topic = ServedOptions.topic(table.name(), table.options());
                if (topics.list().contains(topic) && topics.describe(topic).retainedOffsets() > 0) {
                    harms.add(table.name() + " has rows already, and would be emptied");
                }
            }
        }
        return harms;
    }

    private List<PlannedTable> servedTables(Collection<PlannedScript> scripts) {
        return scripts.stream()
                .flatMap(script -> FlinkDeployer.servedTables(script, project.bootstrapServers()).stream())
                .toList();
    }

    private List<String> lackingState(Map<String, PlannedScript> scripts) {
        PipelineStates states = project.states();
        return scripts.entrySet().stream()
                .filter(each -> moves.keepsState(each.getValue())
                        && !(states.has(each.getKey(), each.getValue())
                                && states.folderOf(each.getKey())
                                        .filter(StateFolder::hasSnapshot)
                                        .isPresent()))
                .map(Map.Entry::getKey)
                .toList();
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
            ChangePlan.Pipeline undecided =
                    running.isEmpty() ? null : pipelines().undecided(names).orElse(null);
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
        stopped.forEach(job -> remove(job.now()));
        jobs.stream().filter(Deployment::awaitsFirstJob).forEach(this::remove);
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
                job.now().pipelines().forEach(pipelines()::forget); // from before a reset of the job
            }
            moves.download(job);
            job.cancelExport();
            return;
        }
        // Flink deletes the checkpoints of a job whose input has ended.
        List<JobSpec.Pipeline> ended = folder.spec(job.now()).pipelines();

        List<String> harms = ended.stream()
                .flatMap(each -> pipelines().harmsOfRebuild(each.name(), each.script()).stream())
                .toList();
        HandOver.confirm(job.now().name(), "again, now that it has finished and its state is gone", harms, consent);
        job.now().pipelines().forEach(pipelines()::forget);
    }

    private void remove(Deployment deployment) {
        var unused = folder.spec(deployment); // its jar goes with it
        folder.remove(deployment.name());
        ClusterPipeline.deleteLog(folder, deployment);
    }

    /** Waits until {@code millrace up} runs the present SQL of all pipelines, and returns that. */
    private Map<String, PlannedScript> awaitLocalState() throws InterruptedException {
        pipelines = null; // the state that has come back has its own plans
        Map<String, PlannedScript> scripts = pipelines().plan(files());
        MoveProgress progress = new MoveProgress(notices);
        for (List<String> lacking = lackingState(scripts); !lacking.isEmpty(); lacking = lackingState(scripts)) {
            boolean isPrepared = lacking.stream()
                    .anyMatch(each -> project.states().isNext(each, Objects.requireNonNull(scripts.get(each))));
            if (!LocalServer.acknowledges(project.folder()) || (!isPrepared && progress.hasTaken(PATIENCE))) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "'millrace up' does not run the present SQL of " + String.join(", ", lacking),
                        "Nothing runs on the cluster. See 'millrace status', and deploy again with the variables that the server has; or add --begin-anew.",
                        null);
            }
            progress.waitFor("'millrace up' to run the present SQL of " + String.join(", ", lacking));
        }
        return scripts;
    }

    /** Writes the jar, and returns the record for it. */
    private Deployment record(
            Map<String, PlannedScript> scripts,
            URI address,
            FlinkCluster.Description there,
            FlinkDeployer.Wishes wishes)
            throws IOException {
        String broker = project.bootstrapServers();
        List<JobSpec.Pipeline> all = new ArrayList<>();
        scripts.forEach((pipeline, script) ->
                all.add(new JobSpec.Pipeline(pipeline, script, pipelines().tables(script))));
        JobSpec spec = new JobSpec(
                name,
                broker,
                BrokerLogins.written(broker),
                ZoneId.systemDefault().getId(),
                all);
        String jar = Deployments.jarName(name, UUID.randomUUID().toString());
        ClusterJar.of(spec, runtime, there.libraries()).write(folder.jar(jar));
        return new Deployment(
                        name,
                        address.toString(),
                        "",
                        jar,
                        true,
                        null,
                        wishes.savepoints(),
                        wishes.parallelism(),
                        servedTables(scripts.values()),
                        new Deployment.Origin(broker, List.of(), List.of(), List.of()),
                        Progress.at(Map.of()),
                        new Deployment.Engine(List.copyOf(files()), spec.pipelineNames(), null))
                .inHandOver();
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
            MoveProgress progress = new MoveProgress(notices);
            while (!folder.has(next, Deployments.Mark.RELEASED) && LocalServer.acknowledges(project.folder())) {
                progress.waitFor("'millrace up' to stop the pipelines of " + name);
            }
            if (isAnew) {
                next.pipelines().forEach(pipelines()::forget);
                ClusterPipeline.clear(next.tables());
            } else {
                job.become(next.with(Objects.requireNonNull(next.engine()).with(moves.upload(next))));
            }
            job.start();
            job.awaitRunning();
            awaitFirstPoint(job);
        } catch (Exception e) {
            undo(job, e);
            throw e;
        }
        notices.accept(name + " runs on the Flink cluster at " + next.cluster() + "."
                + (isAnew ? " Its tables fill from the beginning of its input." : " It has kept its state."));
        if (needsServer(next)) {
            notices.accept("It advances only while 'millrace up' runs, which provides some of its input.");
        }
    }

    /** What these jobs have computed is discarded, so the state that they have left here is, too. */
    private void replaceJobs(Deployment next) {
        for (Deployment old : jobs) {
            if (!old.awaitsFirstJob()) {
                new ClusterPipeline(folder, old).discard();
                old.pipelines().forEach(pipelines()::forget);
            }
        }
        jobs.stream().filter(old -> !old.awaitsFirstJob()).forEach(old -> ClusterPipeline.clear(old.tables()));
        folder.save(next);
        jobs.stream().map(Deployment::name).filter(other -> !other.equals(name)).forEach(folder::remove);
        folder.removeJars(name, next.jar());
    }

    private boolean needsServer(Deployment deployment) {
        JobSpec spec = folder.spec(deployment);
        Set<String> own = spec.pipelines().stream()
                .flatMap(each -> each.tables().written().keySet().stream())
                .collect(Collectors.toSet());
        return spec.pipelines().stream()
                .anyMatch(each -> !own.containsAll(each.tables().gated())
                        || each.script().sources().stream().anyMatch(runtime.traits()::isFed));
    }

    private void awaitFirstPoint(ClusterPipeline job) throws InterruptedException {
        if (needsServer(job.now()) && !LocalServer.acknowledges(project.folder())) {
            return;
        }
        MoveProgress progress = new MoveProgress(notices);
        try (KafkaJobLog log = folder.openLog(job.now())) {
            while (Optional.ofNullable(log.newestStatus()).map(JobStatus::point).isEmpty()) {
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
            remove(job.now());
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
                remove(each);
                notices.accept(each.name() + " has not started on the cluster. 'millrace up' resumes it.");
                continue;
            } else if (isAnew) {
                job.discard();
                each.pipelines().forEach(pipelines()::forget);
                ClusterPipeline.clear(each.tables());
            } else {
                try {
                    fetchState(job);
                } catch (MillraceException | IOException e) {
                    restart(job, each, e);
                    throw e;
                }
            }
            remove(job.now());
            notices.accept(each.name() + " has ended on the cluster. 'millrace up' runs it from now on, "
                    + (isAnew || !job.now().isStopped()
                            ? "from the beginning of its input."
                            : "with the state that it had there."));
        }
    }
}
