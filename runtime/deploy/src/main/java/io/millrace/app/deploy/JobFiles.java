package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.StatusLog;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.flink.job.JobJar;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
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

/** The files that become one job, and the steps of their move that are the same for every kind of cluster. */
final class JobFiles {
    /** For an edit that the server neither applies nor prepares. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Deployments folder;
    private final JobPlanner planner;
    private final LocalStates states;
    private final Consumer<String> notices;
    private final Predicate<String> consent;
    private final String name;
    private final Set<String> givenFiles;
    private List<Deployment> jobs;

    /** @param consent gets a description of a harm, and says whether the user accepts it */
    JobFiles(
            JobDeployer.Target target,
            Deployments folder,
            JobPlanner planner,
            LocalStates states,
            Consumer<String> notices,
            Predicate<String> consent) {
        this.folder = folder;
        this.planner = planner;
        this.states = states;
        this.notices = notices;
        this.consent = consent;
        this.givenFiles = target.files();
        this.jobs = findJobs();
        this.name = jobs.size() == 1 ? jobs.get(0).name() : freeName(target.name());
        assume(null);
    }

    private List<Deployment> findJobs() {
        return folder.all().stream()
                .filter(each -> givenFiles.isEmpty() || !Collections.disjoint(each.files(), givenFiles))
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

    LocalStates states() {
        return states;
    }

    /** The jobs that had one of the files when the command began. They become one. */
    List<Deployment> jobs() {
        return jobs;
    }

    /** Those of them that may have run. */
    List<Deployment> started() {
        return jobs.stream().filter(job -> !job.awaitsFirstJob()).toList();
    }

    JobPlanner planner() {
        return planner;
    }

    /** Plans from now on as {@code millrace up} does while this is the record of the files; null if there is none. */
    void assume(@Nullable Deployment own) {
        planner.assume(others(own));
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
        Set<String> files = new TreeSet<>(givenFiles.isEmpty() ? planner.files() : givenFiles);
        jobs.forEach(job -> files.addAll(job.files()));
        return files;
    }

    Map<String, PlannedScript> plan() {
        return planner.plan(files());
    }

    /** @param hosts where the cluster's tasks run */
    void requireDeployable(Supplier<List<String>> hosts) {
        planner.requireDeployable(givenFiles, files(), hosts);
    }

    Wishes withEarlier(Wishes wishes) {
        Deployment before = jobs.isEmpty() ? null : jobs.get(0);
        return before == null
                ? wishes
                : new Wishes(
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
                        other.name() + " runs on " + other.cluster() + " already",
                        "Move it back first: millrace deploy " + other.files().get(0) + ".sql --to here",
                        null);
            }
        }
        planner.check(scripts, hosts);
    }

    void createLog() throws InterruptedException {
        try (StatusLog log = folder.site().openLog(planner.addresses().log(), "")) {
            log.create();
        }
    }

    boolean isEdited(Map<String, PlannedScript> scripts) {
        return started().stream()
                .anyMatch(job -> folder.spec(job).pipelines().stream()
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
                        planner::tables,
                        (old, next) -> isSame(old.script(), next) && !planner.hasKnownFault(old.name(), old.script()))
                : Set.of();
    }

    /** Whether a job has exactly these files and pipelines. */
    boolean areAllIn(Deployment job, Map<String, PlannedScript> scripts) {
        return Set.copyOf(job.pipelines()).equals(scripts.keySet())
                && Set.copyOf(job.files()).equals(files());
    }

    /** Whether this release of Millrace would send a job the code that it has. */
    boolean hasPresentCode(Deployment job, List<String> libraries) throws IOException {
        Path trial = folder.jar(Deployments.jarName(name, UUID.randomUUID().toString()));
        try {
            planner.writeJar(folder.spec(job), libraries, trial);
            return JobJar.haveSameCode(trial, folder.jar(job.jar()));
        } finally {
            Files.deleteIfExists(trial);
        }
    }

    /** Whether neither a server nor a job nor any state is known for some pipelines. */
    boolean haveNeverRun(Map<String, PlannedScript> scripts) {
        return jobs.isEmpty()
                && !folder.hasServer()
                && scripts.keySet().stream().noneMatch(states::hasRun);
    }

    /** Whether the job has to start without state: if there is none, or only {@code millrace up} could adapt it and does not run. */
    boolean confirmsRebuild(Map<String, PlannedScript> scripts, List<Deployment> running, boolean isEdited) {
        Set<String> deployed =
                running.stream().flatMap(job -> job.pipelines().stream()).collect(Collectors.toSet());
        boolean hasRun = !deployed.isEmpty() || scripts.keySet().stream().anyMatch(states::hasRun);
        boolean isComplete = !isEdited && deployed.containsAll(lackingState(scripts));
        if (folder.hasServer() ? hasRun : isComplete && hasRun) {
            return false;
        }
        List<String> harms = new ArrayList<>();
        if (hasRun) {
            scripts.forEach((pipeline, script) -> harms.addAll(planner.harmsOfRebuild(pipeline, script)));
        } else {
            harms.addAll(planner.filledTables(servedTables(scripts.values())));
        }
        confirm(
                name,
                "without its state" + (hasRun ? ", which only a running 'millrace up' can adapt to this SQL" : ""),
                harms);
        return true;
    }

    /** A job cannot continue when a table that it reads gets a new topic, as these do if they start from scratch. */
    void requireNoOtherJobReads(Map<String, PlannedScript> scripts) {
        List<PlannedTable> tables = servedTables(scripts.values());
        for (Deployment other : folder.all()) {
            if (isOwn(other)) {
                continue;
            }
            Set<String> read = folder.spec(other).pipelines().stream()
                    .flatMap(each -> each.tables().read().values().stream())
                    .collect(Collectors.toSet());
            for (PlannedTable table : tables) {
                if (read.contains(ServedOptions.topic(table.name(), table.options()))) {
                    throw new MillraceException(
                            ErrorCode.IN_USE,
                            "The table " + table.name() + " would be computed again, and the job " + other.name()
                                    + " cannot follow that",
                            "Name its files in this command too, or move it back first: millrace deploy "
                                    + other.files().get(0) + ".sql --to here",
                            null);
                }
            }
        }
    }

    private void confirm(String job, String place, List<String> harms) {
        String text = "If " + job + " runs " + place + ":\n  - " + String.join("\n  - ", harms);
        if (!harms.isEmpty() && !consent.test(text)) {
            throw new MillraceException(
                    ErrorCode.DATA, text, job + " stays where it is. To accept this, add --yes.", null);
        }
    }

    /** The jobs of Flink SQL that have one of the files. */
    List<FlinkSqlJob> flinkSqlJobs() {
        return folder.flinkSqlJobs().stream()
                .filter(job -> givenFiles.isEmpty() || givenFiles.contains(job.name()))
                .toList();
    }

    /** Ends such a job, and empties its tables, so that its file starts from scratch wherever it runs next. */
    void retire(FlinkSqlJob job) {
        Map<String, PlannedScript> scripts =
                planner.files().contains(job.name()) ? planner.plan(Set.of(job.name())) : Map.of();
        List<String> harms = new ArrayList<>(job.harmsOfCancel());
        scripts.forEach((pipeline, script) -> harms.addAll(planner.harmsOfRebuild(pipeline, script)));
        confirm(job.name(), "on this release", harms);
        job.cancel(folder.site());
        scripts.keySet().forEach(states::forget);
        ClusterPipeline.clear(servedTables(scripts.values()));
        folder.remove(job.name());
        notices.accept("The job of Flink SQL that ran " + job.name() + " has ended.");
    }

    private List<PlannedTable> servedTables(Collection<PlannedScript> scripts) {
        return scripts.stream()
                .flatMap(script ->
                        Deployment.servedTables(script, planner.addresses().log()).stream())
                .toList();
    }

    private List<String> lackingState(Map<String, PlannedScript> scripts) {
        return scripts.entrySet().stream()
                .filter(each -> states.lacksState(each.getKey(), each.getValue()))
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
        MoveProgress progress = new MoveProgress(folder.site(), notices);
        for (List<String> lacking = lackingState(scripts); !lacking.isEmpty(); lacking = lackingState(scripts)) {
            boolean isPrepared = lacking.stream()
                    .anyMatch(each -> states.isPreparing(each, Objects.requireNonNull(scripts.get(each))));
            if (!folder.hasServer() || (!isPrepared && progress.hasTaken(PATIENCE)) || !isWanted.getAsBoolean()) {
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

    /** Writes the jar, and returns the record for it. */
    Deployment record(Map<String, PlannedScript> scripts, JobPlace place, Wishes wishes) throws IOException {
        return record(planner.spec(name, scripts), place, wishes);
    }

    Deployment record(JobSpec spec, JobPlace place, Wishes wishes) throws IOException {
        String broker = spec.broker();
        String jar = Deployments.jarName(name, UUID.randomUUID().toString());
        planner.writeJar(planner.withWriters(spec, place.workers(wishes)), place.libraries(), folder.jar(jar));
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
                        new Deployment.Origin(broker, planner.addresses().registry()),
                        Progress.newRun(),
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
        MoveProgress progress = new MoveProgress(folder.site(), notices);
        while (!folder.has(next, Deployments.Mark.RELEASED) && folder.hasServer()) {
            progress.waitFor("'millrace up' to stop the pipelines of " + name);
        }
        if (isAnew) {
            discardState(next);
            return next;
        }
        JobStart start = states.upload(next, carried);
        Steps.done("state uploaded");
        return next.with(next.engine().with(start));
    }

    /** Deletes the state that the pipelines of a job have here, and the rows of their served tables. */
    void discardState(Deployment job) {
        job.pipelines().forEach(states::forget);
        ClusterPipeline.clear(job.tables());
    }

    /** For a job whose input has ended: Flink has deleted its checkpoints. */
    void forgetFinished(Deployment job) {
        List<String> harms = folder.spec(job).pipelines().stream()
                .flatMap(each -> planner.harmsOfRebuild(each.name(), each.script()).stream())
                .toList();
        confirm(job.name(), "again, now that it has finished and its state is gone", harms);
        job.pipelines().forEach(states::forget);
    }

    void remove(Deployment deployment) {
        var unused = folder.spec(deployment); // its jar goes with it
        folder.remove(deployment.name());
        ClusterPipeline.deleteLog(folder, deployment);
    }

    /** Whether a job cannot advance now, because {@code millrace up} does not run. */
    boolean lacksServer(Deployment job) {
        return needsServer(job) && !folder.hasServer();
    }

    void noteNeedOfServer(Deployment job) {
        if (needsServer(job)) {
            notices.accept("It advances only while 'millrace up' runs, which provides some of its input.");
        }
    }

    private boolean needsServer(Deployment deployment) {
        return planner.needsServer(folder.spec(deployment));
    }
}
