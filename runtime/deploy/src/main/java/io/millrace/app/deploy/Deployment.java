package io.millrace.app.deploy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.app.job.JobStart;
import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.net.URI;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A job on a Flink cluster, as the project records it.
 *
 * @param cluster the address of its page and REST API, or {@link OperatorJob#PLACE}
 * @param jobId Flink's id of the job that runs, or did last
 * @param jar the file beside this one that was sent
 * @param isStopped whether somebody has stopped it
 * @param savepoint where it goes on when it is started; null: from nothing
 * @param savepoints where savepoints are written; null: where the cluster says
 * @param parallelism of the whole job; null: the cluster's
 * @param tables the served ones, with the options that say where they are
 * @param origin what was known when it was deployed
 *
 */
record Deployment(
        String name,
        String cluster,
        String jobId,
        String jar,
        boolean isStopped,
        @Nullable String savepoint,
        @Nullable String savepoints,
        @Nullable Integer parallelism,
        List<PlannedTable> tables,
        Origin origin,
        Progress progress,
        Engine engine) {
    private static final List<String> PLACE_OPTIONS =
            List.of("connector", "topic", "alert", "properties.bootstrap.servers");
    private static final String NO_JOB_YET = "none";

    /** A valid id, which no cluster knows. */
    private static final String UNSUBMITTED = "0".repeat(32);

    Deployment {
        origin = origin == null ? new Origin(null, null) : origin;
    }

    /** The served tables of a script as a record has them, without options that may be secret. */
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

    /**
     * What {@code millrace deploy} knew.
     *
     * @param broker the value of <code>${BROKER}</code>
     * @param registry the value of <code>${REGISTRY}</code>; null in the records of earlier releases
     */
    @JsonIgnoreProperties({"localPipelines", "accepted", "boundedTables"})
    record Origin(
            @Nullable String broker,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String registry) {}

    /**
     * What the job runs; its jar has a {@link JobSpec}.
     *
     * @param files named as for {@link io.millrace.server.project.RemotePipelines#hasFile}
     * @param start null until the state that it takes over has been uploaded
     * @param operator null on a session cluster
     * @param carriesState whether its jar can leave state on the cluster for a successor; those of earlier releases cannot
     * @param local the pipelines of its files that {@code millrace up} runs, while it applies an edit to them
     * @param previous the stopped job that this one replaces, until this one has delivered a checkpoint
     */
    record Engine(
            List<String> files,
            List<String> pipelines,
            @Nullable JobStart start,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Operator operator,

            boolean carriesState,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> local,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Deployment previous) {
        Engine {
            local = local == null ? List.of() : local;
        }

        Engine with(JobStart newStart) {
            return new Engine(files, pipelines, newStart, operator, carriesState, local, previous);
        }
    }

    /**
     * What an {@link OperatorJob} has besides. Its {@code jobId} is the name of its {@code FlinkDeployment}, and it counts as stopped only
     * when its state is back.
     *
     * @param image null: Flink's own
     * @param jarFolder where the cluster finds the jar, with a slash at the end; null: within the image
     * @param returnCount how often it has been asked for its state
     * @param isTuned whether its TaskManagers are set up for the engine; not those of an older jar, which need managed memory
     */
    record Operator(@Nullable String image, @Nullable String jarFolder, int returnCount, boolean isTuned) {}

    @Nullable
    Operator operator() {
        return engine.operator();
    }

    Deployment with(Operator newOperator) {
        return with(new Engine(
                engine.files(),
                engine.pipelines(),
                engine.start(),
                newOperator,
                engine.carriesState(),
                engine.local(),
                engine.previous()));
    }

    /** The same job for other files, some of whose pipelines run in {@code millrace up}. */
    Deployment editing(Collection<String> files, Collection<String> local) {
        return with(new Engine(
                List.copyOf(files),
                engine.pipelines(),
                engine.start(),
                engine.operator(),
                engine.carriesState(),
                List.copyOf(local),
                engine.previous()));
    }

    Deployment replacing(@Nullable Deployment previous) {
        return with(new Engine(
                engine.files(),
                engine.pipelines(),
                engine.start(),
                engine.operator(),
                engine.carriesState(),
                engine.local(),
                previous));
    }

    /** Stopped, and ready to be submitted for the first time. */
    Deployment startingFrom(JobStart start) {
        return with(engine.with(start)).with(UNSUBMITTED, true, null, progress);
    }

    @Nullable
    Deployment previous() {
        return engine.previous();
    }

    boolean carriesState() {
        return engine.carriesState();
    }

    /** Whether it runs on a cluster that Millrace controls. */
    @JsonIgnore
    boolean isOnSessionCluster() {
        return engine.operator() == null;
    }

    /** The same before its first job: the file is being taken from {@code millrace up}, or {@code deploy} was interrupted then. */
    Deployment inHandOver() {
        return with(NO_JOB_YET, true, null, progress);
    }

    boolean awaitsFirstJob() {
        return jobId.equals(NO_JOB_YET);
    }

    URI address() {
        return URI.create(cluster);
    }

    Deployment stopped(@Nullable String newSavepoint) {
        return with(jobId, true, newSavepoint, progress);
    }

    Deployment started(String newJobId) {
        return with(newJobId, false, savepoint, progress);
    }

    Deployment goingOnAt(@Nullable String newSavepoint) {
        return with(jobId, isStopped, newSavepoint, progress);
    }

    Deployment with(Progress newProgress) {
        return with(jobId, isStopped, savepoint, newProgress);
    }

    private Deployment with(
            String newJobId, boolean newIsStopped, @Nullable String newSavepoint, Progress newProgress) {
        return new Deployment(
                name,
                cluster,
                newJobId,
                jar,
                newIsStopped,
                newSavepoint,
                savepoints,
                parallelism,
                tables,
                origin,
                newProgress,
                engine);
    }

    Deployment withJar(String newJar) {
        return new Deployment(
                name,
                cluster,
                jobId,
                newJar,
                isStopped,
                savepoint,
                savepoints,
                parallelism,
                tables,
                origin,
                progress,
                engine);
    }

    Deployment with(Engine newEngine) {
        return new Deployment(
                name,
                cluster,
                jobId,
                jar,
                isStopped,
                savepoint,
                savepoints,
                parallelism,
                tables,
                origin,
                progress,
                newEngine);
    }

    Deployment with(@Nullable Integer newParallelism, @Nullable String newSavepoints) {
        return new Deployment(
                name,
                cluster,
                jobId,
                jar,
                isStopped,
                savepoint,
                newSavepoints,
                newParallelism,
                tables,
                origin,
                progress,
                engine);
    }

    /** Still stopped, while a job of this id hands its state back. */
    Deployment exporting(String exportJobId) {
        return with(exportJobId, true, savepoint, progress);
    }

    List<String> files() {
        return engine.files();
    }

    List<String> pipelines() {
        return engine.pipelines();
    }

    /** See {@link Engine}. */
    List<String> local() {
        return engine.local();
    }

    /** Of a job that has been started. */
    JobStart start() {
        return Objects.requireNonNull(engine.start());
    }
}
