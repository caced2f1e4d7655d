package io.millrace.app.deploy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.app.job.JobStart;
import io.millrace.planner.result.PlannedTable;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline that runs on a Flink cluster, as its folder remembers it.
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
 * @param engine null if it runs as Flink SQL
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
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Engine engine) {
    private static final String NO_JOB_YET = "none";

    /** A valid id, which no cluster knows. */
    private static final String UNSUBMITTED = "0".repeat(32);

    /** Earlier releases stored neither origin nor progress. */
    Deployment {
        origin = origin == null ? Origin.UNKNOWN : origin;
        progress = progress == null ? Progress.UNKNOWN : progress;
    }

    /**
     * What {@code millrace deploy} knew.
     *
     * @param broker the value of <code>${BROKER}</code>
     * @param localPipelines the file's pipelines that had state in {@code millrace up}, which the job has made stale
     * @param accepted the weaker guarantees that the user has accepted
     * @param boundedTables the sources that end
     * @param registry the value of <code>${REGISTRY}</code>; null for Flink SQL, and in the records of earlier releases
     */
    record Origin(
            @Nullable String broker,
            List<String> localPipelines,
            List<String> accepted,
            List<String> boundedTables,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String registry) {
        static final Origin UNKNOWN = new Origin(null, List.of(), List.of(), List.of(), null);
    }

    /**
     * What a job that runs the native engine has besides; its jar has a {@link JobSpec}.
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
        return engine == null ? null : engine.operator();
    }

    Deployment with(Operator newOperator) {
        Engine own = Objects.requireNonNull(engine);
        return with(new Engine(
                own.files(),
                own.pipelines(),
                own.start(),
                newOperator,
                own.carriesState(),
                own.local(),
                own.previous()));
    }

    /** The same job for other files, some of whose pipelines run in {@code millrace up}. */
    Deployment editing(Collection<String> files, Collection<String> local) {
        Engine own = Objects.requireNonNull(engine);
        return with(new Engine(
                List.copyOf(files),
                own.pipelines(),
                own.start(),
                own.operator(),
                own.carriesState(),
                List.copyOf(local),
                own.previous()));
    }

    Deployment replacing(@Nullable Deployment previous) {
        Engine own = Objects.requireNonNull(engine);
        return with(new Engine(
                own.files(), own.pipelines(), own.start(), own.operator(), own.carriesState(), own.local(), previous));
    }

    /** Stopped, and ready to be submitted for the first time. */
    Deployment startingFrom(JobStart start) {
        return with(Objects.requireNonNull(engine).with(start)).with(UNSUBMITTED, true, null, progress);
    }

    @Nullable
    Deployment previous() {
        return engine == null ? null : engine.previous();
    }

    boolean carriesState() {
        return engine != null && engine.carriesState();
    }

    /** Whether it runs the native engine, on a cluster that Millrace controls. */
    @JsonIgnore
    boolean isOnSessionCluster() {
        return engine != null && engine.operator() == null;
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
        return with(newJobId, false, savepoint, savepoint == null ? progress : progress.with(Map.of()));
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
        return engine == null ? List.of(name) : engine.files();
    }

    List<String> pipelines() {
        return engine == null ? List.of(name) : engine.pipelines();
    }

    /** See {@link Engine}. */
    List<String> local() {
        return engine == null ? List.of() : engine.local();
    }

    /** Of a job that runs the native engine, and has been started. */
    JobStart start() {
        return Objects.requireNonNull(Objects.requireNonNull(engine).start());
    }
}
