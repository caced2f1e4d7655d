package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.EngineChoice;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.service.MovingPipelines;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.WriterLayout;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.flink.job.JobJar;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.Project;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files that become one job of the native engine, and the steps of their move that are the same for every kind of cluster. */
final class JobFiles {
    /** For an edit that the server neither applies nor prepares. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(10);

    private final Project project;
    private final PipelineRuntime runtime;
    private final Deployments folder;
    private final StateMoves moves;
    private final String registry;
    private final Consumer<String> notices;
    private final Predicate<String> consent;
    private final String name;
    private final Set<String> givenFiles;
    private List<Deployment> jobs;
    private @Nullable MovingPipelines pipelines;

    /** @param consent gets a description of a harm, and says whether the user accepts it */
    JobFiles(JobDeployer.Target target, PipelineRuntime runtime, Consumer<String> notices, Predicate<String> consent) {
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
        this.registry = target.addresses().registry();
        this.folder = new Deployments(target.project());
        this.moves = new StateMoves(folder, states, runtime, notices);
        this.notices = notices;
        this.consent = consent;
        this.givenFiles = target.files();
        this.jobs = findJobs();
        this.name = jobs.size() == 1 ? jobs.get(0).name() : freeName(target.name());
    }

    private List<Deployment> findJobs() {
        return folder.all().stream()
                .filter(each -> each.engine() != null
                        && (givenFiles.isEmpty() || !Collections.disjoint(each.files(), givenFiles)))
                .toList();
    }

    /** Reads the records again, after the job was replaced. */
    void refresh() {
        jobs = findJobs();
    }

    private String freeName(String wanted) {
        boolean isTaken =
                folder.find(wanted).filter(other -> !jobs.contains(other)).isPresent();
        return isTaken ? freeName(wanted + "-job") : wanted;
    }

    String name() {
        return name;
    }

    Deployments folder() {
        return folder;
    }

    StateMoves moves() {
        return moves;
    }

    /** The jobs that had one of the files when the command began. They become one. */
    List<Deployment> jobs() {
        return jobs;
    }

    /** Those of them that may have run. */
    List<Deployment> started() {
        return jobs.stream().filter(job -> !job.awaitsFirstJob()).toList();
    }

    MovingPipelines pipelines() {
        if (pipelines == null) {
            pipelines = new MovingPipelines(project, runtime, others(null));
        }
        return pipelines;
    }

    /** Plans from now on as {@code millrace up} does while this is the record of the files; null if there is none. */
    void assume(@Nullable Deployment own) {
        pipelines = new MovingPipelines(project, runtime, others(own));
    }

    private RecordedPipelines others(@Nullable Deployment own) {
        return new RecordedPipelines(
                folder, all -> Stream.concat(all.filter(other -> !isOwn(other)), Stream.ofNullable(own)));
    }

    private boolean isOwn(Deployment deployment) {
        return deployment.name().equals(name)
                || jobs.stream().anyMatch(job -> job.name().equals(deployment.name()));
    }

    Set<String> files() {
        Set<String> files = new TreeSet<>(givenFiles.isEmpty() ? pipelines().files() : givenFiles);
        jobs.forEach(job -> files.addAll(job.files()));
        return files;
    }

    Map<String, PlannedScript> plan() {
        return pipelines().plan(files());
    }

    /** Why the files cannot run in such a job on a cluster, as a clause; null if they can. */
    @Nullable
    String obstacle(Supplier<List<String>> hosts) {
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
        return LocalServer.acknowledges(project.folder()) && !UnreachableTables.isOutOfReach(broker, hosts.get())
                ? null
                : "it has no table at the broker " + broker
                        + ", where such a job would keep its status; name that of its tables with --broker, or run 'millrace up' with one that the cluster can reach";
    }

    FlinkDeployer.Wishes withEarlier(FlinkDeployer.Wishes wishes) {
        Deployment before = jobs.isEmpty() ? null : jobs.get(0);
        return before == null
                ? wishes
                : new FlinkDeployer.Wishes(
                        wishes.bootstrapServers(),
                        wishes.savepoints() == null ? before.savepoints() : wishes.savepoints(),
                        wishes.parallelism() == null ? before.parallelism() : wishes.parallelism(),
                        wishes.isAnew());
    }

    /** @param hosts where the cluster's tasks run */
    void check(URI address, List<String> hosts, Map<String, PlannedScript> scripts, @Nullable Integer parallelism) {
        var unused = JobStart.shardsFor(JobSpec.maxParallelism(scripts.values(), parallelism));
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
        UnreachableTables.refuse(tables, project.bootstrapServers(), hosts, runtime.userClasses());
    }

    void createLog() throws InterruptedException {
        try (KafkaJobLog log = new KafkaJobLog(project.bootstrapServers(), "")) {
            log.create();
        }
    }

    boolean isEdited(Map<String, PlannedScript> scripts) {
        return started().stream().anyMatch(job -> folder.spec(job).pipelines().stream()
                .anyMatch(old -> !isSame(old.script(), scripts.get(old.name()))));
    }

    private static boolean isSame(PlannedScript old, @Nullable PlannedScript next) {
        return next != null
                && old.sql().equals(next.sql())
                && old.changedFunctions(next).isEmpty();
    }

    /** The pipelines whose state need not leave the cluster when a job gets these scripts. */
    Set<String> staying(Deployment job, Map<String, PlannedScript> scripts, @Nullable Integer parallelism) {
        return JobEdit.canCarry(job, JobSpec.maxParallelism(scripts.values(), parallelism))
                ? JobEdit.staying(
                        folder.spec(job).pipelines(),
                        scripts,
                        pipelines()::tables,
                        (old, next) ->
                                isSame(old.script(), next) && !pipelines().hasKnownFault(old.name(), old.script()))
                : Set.of();
    }

    /** Whether a job has exactly these files and pipelines. */
    boolean areAllIn(Deployment job, Map<String, PlannedScript> scripts) {
        return Set.copyOf(job.pipelines()).equals(scripts.keySet())
                && Set.copyOf(job.files()).equals(files());
    }

    /** Whether this release of Millrace would send a job the code that it has. */
    boolean hasPresentCode(Deployment job, List<String> libraries) throws IOException {
        Path jar = folder.jar(Deployments.jarName(name, UUID.randomUUID().toString()));
        try {
            ClusterJar.of(folder.spec(job), runtime, libraries).write(jar);
            return JobJar.haveSameCode(jar, folder.jar(job.jar()));
        } finally {
            Files.deleteIfExists(jar);
        }
    }

    /** Whether the job has to start without state: if there is none, or only {@code millrace up} could adapt it and does not run. */
    boolean confirmsRebuild(Map<String, PlannedScript> scripts, List<Deployment> running, boolean isEdited) {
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

    /**
     * Waits until {@code millrace up} runs the present SQL of the pipelines, and returns that of all.
     *
     * @param rest the job that still has some of them; null if there is none
     * @param isWanted ends the wait with an error if it says no
     */
    Map<String, PlannedScript> awaitLocalState(@Nullable Deployment rest, BooleanSupplier isWanted)
            throws InterruptedException {
        assume(rest); // the state that has come back has its own plans
        Map<String, PlannedScript> all = plan();
        Map<String, PlannedScript> scripts = new LinkedHashMap<>(all);
        scripts.keySet().removeIf(pipeline -> rest != null && rest.pipelines().contains(pipeline));
        MoveProgress progress = new MoveProgress(notices);
        for (List<String> lacking = lackingState(scripts); !lacking.isEmpty(); lacking = lackingState(scripts)) {
            boolean isPrepared = lacking.stream()
                    .anyMatch(each -> project.states().isNext(each, Objects.requireNonNull(scripts.get(each))));
            if (!LocalServer.acknowledges(project.folder())
                    || (!isPrepared && progress.hasTaken(PATIENCE))
                    || !isWanted.getAsBoolean()) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "'millrace up' does not run the present SQL of " + String.join(", ", lacking),
                        "It is not on the cluster. See 'millrace status', and deploy again with the variables that the server has; or add --begin-anew.",
                        null);
            }
            progress.waitFor("'millrace up' to run the present SQL of " + String.join(", ", lacking));
        }
        return all;
    }

    /** A candidate reads the job's own tables at its own pace. */
    JobSpec spec(Map<String, PlannedScript> scripts, Map<String, PlannedScript> candidates) {
        String broker = project.bootstrapServers();
        List<JobSpec.Pipeline> all = new ArrayList<>();
        Set<String> ownTopics = new HashSet<>();
        scripts.forEach((pipeline, script) -> {
            JobPipeline.Tables tables = pipelines().tables(script);
            all.add(new JobSpec.Pipeline(pipeline, script, tables, 1));
            ownTopics.addAll(tables.written().values());
        });
        List<JobSpec.Pipeline> next = new ArrayList<>();
        candidates.forEach((pipeline, script) -> next.add(new JobSpec.Pipeline(
                pipeline, script, pipelines().tables(script).withoutGates(ownTopics), 1)));
        return new JobSpec(
                name,
                broker,
                BrokerLogins.written(broker),
                ZoneId.systemDefault().getId(),
                all,
                next);
    }

    /** Gives each pipeline as many writers as its destinations allow. */
    JobSpec withWriters(JobSpec spec, int workers) {
        if (workers == 1) {
            return spec;
        }
        JobPlan plan = spec.compile(JobStart.fromScratch("", spec.allNames(), 1), runtime.userClasses());
        List<JobSpec.Pipeline> all = new ArrayList<>();
        for (JobSpec.Pipeline each : spec.pipelines()) {
            int writers = 1;
            try {
                writers = WriterLayout.maxWriters(plan, all.size(), workers);
            } catch (MillraceException e) {
                notices.accept("Warning: a single task writes the tables of " + each.name()
                        + ", because their constraints cannot be read from here: " + e.getMessage());
            }
            all.add(each.withWriters(writers));
        }
        return spec.with(all);
    }

    /** Writes the jar, and returns the record for it. */
    Deployment record(Map<String, PlannedScript> scripts, JobPlace place, FlinkDeployer.Wishes wishes)
            throws IOException {
        return record(spec(scripts, Map.of()), place, wishes);
    }

    Deployment record(JobSpec spec, JobPlace place, FlinkDeployer.Wishes wishes) throws IOException {
        String broker = spec.broker();
        String jar = Deployments.jarName(name, UUID.randomUUID().toString());
        ClusterJar.of(withWriters(spec, place.workers(wishes)), runtime, place.libraries())
                .write(folder.jar(jar));
        return new Deployment(
                        name,
                        place.address().toString(),
                        "",
                        jar,
                        true,
                        null,
                        wishes.savepoints(),
                        wishes.parallelism(),
                        servedTables(spec.scripts().values()),
                        new Deployment.Origin(broker, List.of(), List.of(), List.of(), registry),
                        Progress.at(Map.of()),
                        new Deployment.Engine(
                                List.copyOf(files()), spec.pipelineNames(), null, null, true, List.of(), null))
                .inHandOver();
    }

    /**
     * Waits until {@code millrace up} has let go of the pipelines of a saved record, and uploads or discards their state.
     *
     * @param carried the pipelines whose state is on the cluster already
     * @return the record from which their job can start
     */
    Deployment takeOver(Deployment next, boolean isAnew, Map<String, JobStart.Origin> carried) throws Exception {
        Steps.done("move recorded");
        MoveProgress progress = new MoveProgress(notices);
        while (!folder.has(next, Deployments.Mark.RELEASED) && LocalServer.acknowledges(project.folder())) {
            progress.waitFor("'millrace up' to stop the pipelines of " + name);
        }
        if (isAnew) {
            discardState(next);
            return next;
        }
        JobStart start = moves.upload(next, carried);
        Steps.done("state uploaded");
        return next.with(Objects.requireNonNull(next.engine()).with(start));
    }

    /** Deletes the state that the pipelines of a job have here, and the rows of their served tables. */
    void discardState(Deployment job) {
        job.pipelines().forEach(pipelines()::forget);
        ClusterPipeline.clear(job.tables());
    }

    /** For a job whose input has ended: Flink has deleted its checkpoints. */
    void forgetFinished(Deployment job) {
        List<String> harms = folder.spec(job).pipelines().stream()
                .flatMap(each -> pipelines().harmsOfRebuild(each.name(), each.script()).stream())
                .toList();
        HandOver.confirm(job.name(), "again, now that it has finished and its state is gone", harms, consent);
        job.pipelines().forEach(pipelines()::forget);
    }

    void remove(Deployment deployment) {
        var unused = folder.spec(deployment); // its jar goes with it
        folder.remove(deployment.name());
        ClusterPipeline.deleteLog(folder, deployment);
    }

    /** Whether a job cannot advance now, because {@code millrace up} does not run. */
    boolean lacksServer(Deployment job) {
        return needsServer(job) && !LocalServer.acknowledges(project.folder());
    }

    void noteNeedOfServer(Deployment job) {
        if (needsServer(job)) {
            notices.accept("It advances only while 'millrace up' runs, which provides some of its input.");
        }
    }

    private boolean needsServer(Deployment deployment) {
        JobSpec spec = folder.spec(deployment);
        Set<String> own = spec.all().stream()
                .flatMap(each -> each.tables().written().keySet().stream())
                .collect(Collectors.toSet());
        return spec.all().stream()
                .anyMatch(each -> !own.containsAll(each.tables().gated())
                        || each.script().sources().stream().anyMatch(runtime.traits()::isFed));
    }
}
