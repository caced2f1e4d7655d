package io.millrace.app.deploy;

import io.millrace.app.flink.FlinkPlan;
import io.millrace.app.flink.KafkaScan;
import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.connect.kafka.TopicPosition;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.job.JobJar;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.jspecify.annotations.Nullable;

/** Has a Flink cluster run a script as Flink SQL. {@link JobDeployer} has it run the native engine. */
public final class FlinkDeployer {
    private static final String INTERVAL = "execution.checkpointing.interval";
    private static final String RETENTION = "execution.checkpointing.externalized-checkpoint-retention";
    private static final String THERE = "on the cluster";
    private static final String HERE = "here again";
    private static final List<String> PLACE_OPTIONS =
            List.of("connector", "topic", "alert", "properties.bootstrap.servers");

    private final Deployments folder;
    private final ClassLoader userClasses;
    private final TableTraits traits;
    private final Consumer<String> notices;

    /**
     * How it is to run there.
     *
     * @param bootstrapServers the log of served tables and dead letters
     * @param savepoints where savepoints are written; null: where the cluster says
     * @param parallelism null: the cluster's
     * @param isAnew whether it is to begin from nothing even if there is state
     */
    public record Wishes(
            String bootstrapServers,
            @Nullable String savepoints,
            @Nullable Integer parallelism,
            boolean isAnew) {}

    /**
     * @param project where it is remembered
     * @param userClasses sees Millrace, its libraries and those of the user
     * @param notices told what happens
     */
    public FlinkDeployer(Path project, ClassLoader userClasses, Consumer<String> notices) {
        this.folder = new Deployments(project);
        this.userClasses = userClasses;
        this.traits = new TableTraits(userClasses);
        this.notices = notices;
    }

    /** Whether a file is deployed as Flink SQL. */
    public boolean has(String name) {
        return folder.find(name).filter(found -> found.engine() == null).isPresent();
    }

    /** Where a pipeline runs already; null if it does not. */
    public @Nullable URI placeOf(String name) {
        return folder.find(name).map(Deployment::address).orElse(null);
    }

    /** The jar of a file that is deployed as Flink SQL. */
    public Optional<Path> jarOf(String name) {
        return folder.find(name)
                .filter(found -> found.engine() == null && !found.awaitsFirstJob())
                .map(found -> folder.jar(found.jar()));
    }

    /** What the native engine guarantees for a script, and a cluster does not; one clause each. */
    public List<String> weakerGuarantees(PlannedScript script) {
        return Guarantees.weakerOnCluster(script, traits);
    }

    /** Names each way in which the tables of a script can differ from those of the native engine. */
    public void warnOfDifferences(PlannedScript script) {
        List<String> differences = ResultDifferences.onFlink(script, traits);
        differences.forEach(difference -> notices.accept("Warning: on Flink, " + difference + "."));
        if (!differences.isEmpty()) {
            notices.accept(ResultDifferences.HINT);
        }
    }

    /** Starts a pipeline, or changes the one that runs. */
    public void deploy(String name, PlannedScript script, URI address, Wishes wishes, HandOver handOver)
            throws IOException {
        FlinkCluster cluster = new FlinkCluster(address);
        FlinkCluster.Description there = cluster.describe();
        check(there, address, wishes);
        UnreachableTables.refuse(script, wishes.bootstrapServers(), there.hosts(), userClasses);
        int readers = wishes.parallelism() == null ? there.parallelism() : wishes.parallelism();
        PlannedScript planned = FlinkPlan.ofCluster(withCheckpoints(script), name, wishes.bootstrapServers(), readers);
        planned = with(planned, KafkaScan.track(planned.planJson(), name), planned.configuration());

        if (folder.find(name).isPresent() && !has(name)) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "A job of the native engine is called " + name + " already",
                    "Rename the file.",
                    null);
        }
        Deployment before =
                folder.find(name).filter(found -> !found.awaitsFirstJob()).orElse(null);
        if (before != null && !before.address().equals(address)) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    name + " runs on " + before.cluster() + " already",
                    "Move it back first: millrace deploy " + name + ".sql --to here",
                    null);
        }
        List<String> weaker = weakerGuarantees(script);
        List<String> harms = new ArrayList<>(weaker);
        if (before != null && !wishes.isAnew()) {
            planned = withState(name, planned, JobJar.planOf(folder.jar(before.jar())), harms::addAll);
        }
        List<String> local =
                before == null ? handOver.local().withState() : before.origin().localPipelines();
        boolean takesOver = before == null && !local.isEmpty() && !wishes.isAnew();
        boolean continues = takesOver && handOver.canContinueOnCluster(script);
        if (before != null) {
            harms.removeAll(before.origin().accepted());
        } else if (takesOver && !continues) {
            harms.addAll(handOver.harmsOfRebuildOnCluster(script));
        }
        handOver.confirm(THERE, harms);

        List<String> bounded = script.sources().stream()
                .filter(traits::isBounded)
                .map(PlannedTable::name)
                .toList();
        Deployment.Origin origin = new Deployment.Origin(wishes.bootstrapServers(), local, weaker, bounded, null);
        Deployment next = write(name, planned, address, wishes, origin, there.libraries());
        if (before == null) {
            start(next, script, handOver, continues, wishes.isAnew());
        } else {
            change(before, next, wishes.isAnew());
        }
    }

    private void change(Deployment before, Deployment next, boolean isAnew) throws IOException {
        ClusterPipeline running = new ClusterPipeline(folder, before);
        if (isAnew) {
            replaceAnew(running, next);
        } else if (isSame(before, next)) {
            goOn(running);
            folder.removeJars(before.name(), before.jar());
        } else {
            replace(running, next);
        }
    }

    static void check(FlinkCluster.Description there, URI address, Wishes wishes) {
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

    static PlannedScript withCheckpoints(PlannedScript script) {
        Map<String, String> configuration = new HashMap<>(script.configuration());
        configuration.putIfAbsent(INTERVAL, "5 s");
        // Who cancels or loses a job can have it go on.
        configuration.putIfAbsent(RETENTION, "RETAIN_ON_CANCELLATION");
        return with(script, script.planJson(), configuration);
    }

    private static PlannedScript with(PlannedScript script, String plan, Map<String, String> configuration) {
        return new PlannedScript(
                        plan,
                        configuration,
                        script.tables(),
                        script.inserts(),
                        script.jars(),
                        script.functions(),
                        script.files(),
                        script.sql())
                .withCode(script.code());
    }

    /**
     * The script with the numbers that its nodes had in the plan before, by which Flink finds their state.
     *
     * @param harms gets one clause for each table that would not equal its query
     * @throws MillraceException if some would lack what was read before
     */
    static PlannedScript withState(
            String name, PlannedScript planned, String planBefore, Consumer<List<String>> harms) {
        StateTransfer.Outcome outcome = StateTransfer.of(planBefore, planned.planJson());
        if (!outcome.lost().isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The state of " + name
                            + " cannot be taken over by the new SQL; the current job keeps running. These parts are new:\n  "
                            + String.join("\n  ", outcome.lost()),
                    "They would lack what has been read so far. --begin-anew empties the served tables of " + name
                            + " and fills them from the beginning of its input."
                            + (EarlierJob.changesOptimizer(planBefore, planned)
                                    ? " Flink's optimizer has planned the current job: with SET 'millrace.optimizer' = 'flink', its state may fit."
                                    : ""),
                    null);
        }
        harms.accept(outcome.outdated().stream()
                .map(table ->
                        table + " would not equal its new query, which only applies to rows that change from now on;"
                                + " --begin-anew computes them all")
                .toList());
        return with(planned, outcome.planJson(), planned.configuration());
    }

    private Deployment write(
            String name,
            PlannedScript planned,
            URI address,
            Wishes wishes,
            Deployment.Origin origin,
            List<String> libraries)
            throws IOException {
        String jar = Deployments.jarName(name, UUID.randomUUID().toString());
        ClusterJar.of(planned, userClasses, libraries).write(folder.jar(jar));
        return new Deployment(
                name,
                address.toString(),
                "",
                jar,
                true,
                null,
                wishes.savepoints(),
                wishes.parallelism(),
                servedTables(planned, wishes.bootstrapServers()),
                origin,
                Progress.UNKNOWN,
                null);
    }

    /** Without options that are nobody's business. */
    static List<PlannedTable> servedTables(PlannedScript script, String bootstrapServers) {
        return script.tables().stream()
                .filter(table -> table.isServed() && table.isSink())
                .map(table -> {
                    Map<String, String> options = new HashMap<>(table.options());
                    options.keySet().removeIf(key -> !PLACE_OPTIONS.contains(key) && !PipelineAlerts.isOption(key));
                    options.putIfAbsent("properties.bootstrap.servers", bootstrapServers);
                    return new PlannedTable(
                            table.identifier(),
                            table.name(),
                            table.isView(),
                            table.columns(),
                            table.primaryKey(),
                            options,
                            table.isSource(),
                            true);
                })
                .toList();
    }

    private boolean isSame(Deployment one, Deployment other) throws IOException {
        return Objects.equals(one.parallelism(), other.parallelism())
                && Files.mismatch(folder.jar(one.jar()), folder.jar(other.jar())) < 0;
    }

    private void goOn(ClusterPipeline pipeline) {
        pipeline.start();
        pipeline.awaitRunning();
        notices.accept(pipeline.now().name() + " runs on the Flink cluster at "
                + pipeline.now().cluster() + ": its SQL computes the same as before.");
    }

    /** Takes a file from {@code millrace up}, which resumes if the job does not start. */
    private void start(Deployment written, PlannedScript script, HandOver handOver, boolean mayContinue, boolean isAnew)
            throws IOException {
        ClusterPipeline pipeline = null;
        Map<String, TopicPosition> positions = Map.of();
        try {
            Deployment next = written.inHandOver().with(Progress.at(Map.of()));
            if (mayContinue) {
                handOver.release(next);
                positions = handOver.localPositions(folder.scans(next), THERE);
            }
            if (!positions.isEmpty()) {
                next = next.with(next.progress().with(positions));
            } else {
                handOver.confirm(THERE, mayContinue ? handOver.harmsOfRebuildOnCluster(script) : List.of());
                next = folder.fromScratch(next);
                handOver.release(next);
                boolean hasRun = !next.origin().localPipelines().isEmpty();
                List<PlannedTable> emptied = next.tables().stream()
                        .filter(table -> isAnew || (hasRun && handOver.local().isEmptiedByRebuild(table)))
                        .toList();
                if (!emptied.isEmpty()) {
                    handOver.local().forget(List.of()); // it would resume without their rows
                }
                ClusterPipeline.clear(emptied);
            }
            pipeline = new ClusterPipeline(folder, next);
            pipeline.start();
            pipeline.awaitRunning();
        } catch (IOException | RuntimeException e) {
            if (pipeline != null) {
                pipeline.abandon();
            }
            folder.remove(written.name());
            throw e;
        }
        notices.accept(written.name() + " runs on the Flink cluster at " + written.cluster() + "."
                + (positions.isEmpty() ? "" : " It continues where it stopped here."));
    }

    private void replace(ClusterPipeline running, Deployment written) {
        Set<String> known =
                folder.scans(running.now()).stream().map(KafkaScan::group).collect(Collectors.toSet());
        boolean readsMore =
                !folder.scans(written).stream().map(KafkaScan::group).allMatch(known::contains);
        running.stop();
        Progress progress = running.now().progress();
        Deployment next = readsMore || progress.run().isEmpty() ? folder.fromScratch(written) : written.with(progress);
        running.replace(next.goingOnAt(running.now().savepoint()));
        notices.accept(next.name()
                + " continues with the new SQL. What it has written stays as it is; rows that change from now on"
                + " follow the new SQL.");
    }

    private void replaceAnew(ClusterPipeline running, Deployment next) {
        running.stop(false);
        ClusterPipeline.clear(running.now().tables());
        ClusterPipeline.clear(next.tables());
        running.replace(folder.fromScratch(next));
        notices.accept(
                next.name() + " has restarted from scratch: its served tables fill from the beginning of its input.");
    }

    /**
     * Stops a pipeline there for good, so that its folder runs it again.
     *
     * @param planner plans its file; gives null if that is gone
     * @param isAnew whether its served tables are emptied, and all input is read again
     */
    public void takeBack(String name, Supplier<@Nullable PlannedScript> planner, boolean isAnew, HandOver handOver)
            throws IOException {
        Deployment deployment = folder.find(name)
                .filter(found -> found.engine() == null)
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.NOT_FOUND,
                        name + " does not run on a cluster",
                        "'millrace status' shows where each pipeline runs.",
                        null));
        if (deployment.awaitsFirstJob()) {
            folder.remove(name);
            notices.accept(name + " has not started on the cluster. 'millrace up' resumes it.");
            return;
        }
        PlannedScript script = isAnew ? null : planOrConfirm(planner, handOver);
        boolean mayContinue = script != null && handOver.canContinueHere(script);
        List<String> harms =
                script == null || mayContinue ? List.of() : handOver.local().harmsOfRebuild(script);
        handOver.confirm(HERE, harms);

        ClusterPipeline pipeline = new ClusterPipeline(folder, deployment);
        pipeline.stop(!isAnew);
        Map<String, TopicPosition> positions = Map.of();
        if (script != null && mayContinue) {
            positions = handOver.clusterPositions(script, pipeline.now());
            try {
                handOver.confirm(HERE, positions.isEmpty() ? handOver.local().harmsOfRebuild(script) : List.of());
            } catch (MillraceException e) {
                if (!deployment.isStopped()) {
                    pipeline.start();
                }
                throw e;
            }
        }
        // 'millrace up' would refuse to empty a table whose rows it cannot compute again, although the user has
        // accepted that.
        ClusterPipeline.clear(deployment.tables().stream()
                .filter(table -> isAnew || (!harms.isEmpty() && handOver.local().isEmptiedByRebuild(table)))
                .toList());
        handOver.local().forget(deployment.origin().localPipelines());
        if (!positions.isEmpty()) {
            handOver.local().startAt(positions);
        }
        folder.remove(name);
        String savepoint = pipeline.now().savepoint();
        notices.accept(name + " has ended on the cluster. 'millrace up' runs it from now on, "
                + (positions.isEmpty() ? "from the beginning of its input." : "from where the job has stopped.")
                + (savepoint == null ? "" : " Its last savepoint is " + savepoint + "."));
    }

    private static @Nullable PlannedScript planOrConfirm(Supplier<@Nullable PlannedScript> planner, HandOver handOver) {
        try {
            return planner.get();
        } catch (MillraceException e) {
            handOver.confirm(
                    HERE, List.of("rows might be lost or repeated; its file cannot be planned: " + e.getMessage()));
            return null;
        }
    }
}
