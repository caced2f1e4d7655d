package io.millrace.app.deploy;

import io.millrace.app.flink.FlinkPlan;
import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.job.JobJar;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.PlannedTable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.jspecify.annotations.Nullable;

/** Has a Flink cluster run a script, or what has become of it. */
public final class FlinkDeployer {
    private static final String INTERVAL = "execution.checkpointing.interval";
    private static final String RETENTION = "execution.checkpointing.externalized-checkpoint-retention";
    private static final List<String> PLACE_OPTIONS =
            List.of("connector", "topic", "alert", "properties.bootstrap.servers");

    private final Deployments folder;
    private final ClassLoader userClasses;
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
        this.notices = notices;
    }

    /** Where a pipeline runs already; null if it does not. */
    public @Nullable URI placeOf(String name) {
        return folder.find(name).map(Deployment::address).orElse(null);
    }

    /** Starts a pipeline, or changes the one that runs. */
    public void deploy(String name, PlannedScript script, URI address, Wishes wishes) throws IOException {
        FlinkCluster cluster = new FlinkCluster(address);
        FlinkCluster.Description there = cluster.describe();
        check(there, address, wishes);
        UnreachableTables.refuse(script, wishes.bootstrapServers(), there.hosts(), userClasses);
        int readers = wishes.parallelism() == null ? there.parallelism() : wishes.parallelism();
        PlannedScript planned = FlinkPlan.ofCluster(withCheckpoints(script), name, wishes.bootstrapServers(), readers);

        Deployment before = folder.find(name).orElse(null);
        if (before != null && !before.address().equals(address)) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    name + " runs on " + before.cluster() + " already",
                    "Take it from there first: millrace deploy " + name + ".sql --to here",
                    null);
        }
        if (before != null && !wishes.isAnew()) {
            planned = withState(name, planned, JobJar.planOf(folder.jar(before.jar())));
        }
        Deployment next = write(name, planned, address, wishes, there.libraries());
        if (before == null) {
            start(next);
        } else if (!wishes.isAnew() && isSame(before, next)) {
            goOn(new ClusterPipeline(folder, before));
            folder.removeJars(name, before.jar());
        } else if (wishes.isAnew()) {
            replaceAnew(new ClusterPipeline(folder, before), next);
        } else {
            replace(new ClusterPipeline(folder, before), next);
        }
    }

    private static void check(FlinkCluster.Description there, URI address, Wishes wishes) {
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
                    "The cluster at " + address + " takes no jobs from outside",
                    "Set web.submit.enable: true in its configuration.",
                    null);
        }
        if (there.savepoints() == null && wishes.savepoints() == null) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The cluster has no place for savepoints, without which a pipeline cannot be stopped and go on",
                    "Say where with --savepoints s3://bucket/savepoints, or set execution.checkpointing.savepoint-dir there.",
                    null);
        }
    }

    /** {@code 2.3} of {@code 2.3.0}. */
    private static String release(String version) {
        return version.replaceFirst("^(\\d+\\.\\d+).*$", "$1");
    }

    static PlannedScript withCheckpoints(PlannedScript script) {
        Map<String, String> configuration = new HashMap<>(script.configuration());
        configuration.putIfAbsent(INTERVAL, "10 s");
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
                script.sql());
    }

    /**
     * The script with the numbers that its nodes had in the plan before, by which Flink finds their state.
     *
     * @throws MillraceException if some would lack what was read before
     */
    static PlannedScript withState(String name, PlannedScript planned, String planBefore) {
        StateTransfer.Outcome outcome = StateTransfer.of(planBefore, planned.planJson());
        if (!outcome.lost().isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The state of " + name + " cannot be taken over by the new SQL; what runs goes on. New are:\n  "
                            + String.join("\n  ", outcome.lost()),
                    "They would lack what has been read so far. --begin-anew empties the served tables of " + name
                            + " and fills them from the beginning of its input.",
                    null);
        }
        return with(planned, outcome.planJson(), planned.configuration());
    }

    private Deployment write(String name, PlannedScript planned, URI address, Wishes wishes, List<String> libraries)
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
                servedTables(planned, wishes.bootstrapServers()));
    }

    /** Without options that are nobody's business. */
    private static List<PlannedTable> servedTables(PlannedScript script, String bootstrapServers) {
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
                + pipeline.now().cluster() + ": its SQL does the same as before.");
    }

    private void start(Deployment next) {
        ClusterPipeline pipeline = new ClusterPipeline(folder, next);
        try {
            pipeline.start();
            pipeline.awaitRunning();
        } catch (MillraceException e) {
            pipeline.abandon();
            folder.remove(next.name());
            throw e;
        }
        notices.accept(next.name() + " runs on the Flink cluster at " + next.cluster() + ".");
    }

    private void replace(ClusterPipeline running, Deployment next) {
        running.stop();
        running.replace(next.goingOnAt(running.now().savepoint()));
        notices.accept(next.name()
                + " goes on with the new SQL. What it has written stays as it is; rows that change from now on"
                + " follow the new SQL.");
    }

    private void replaceAnew(ClusterPipeline running, Deployment next) {
        running.stop();
        ClusterPipeline.clear(running.now().tables());
        ClusterPipeline.clear(next.tables());
        running.replace(next);
        notices.accept(next.name() + " has begun anew: its served tables fill from the beginning of its input.");
    }

    /** Stops a pipeline there for good, so that its folder runs it again. */
    public void takeBack(String name) {
        Deployment deployment = folder.find(name)
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.NOT_FOUND,
                        name + " does not run on a cluster",
                        "'millrace status' shows what does.",
                        null));
        ClusterPipeline pipeline = new ClusterPipeline(folder, deployment);
        pipeline.stop();
        folder.remove(name);
        notices.accept(
                name + " has ended on the cluster. 'millrace up' runs it from now on, from the beginning of its input."
                        + (pipeline.now().savepoint() == null
                                ? ""
                                : " Its last savepoint is " + pipeline.now().savepoint() + "."));
    }
}
