package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.Addresses;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobStatus;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.RemotePipelines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the SQL files of a project into jobs. It changes nothing. */
interface JobPlanner {
    /** Plans from now on as {@code millrace up} does while these pipelines are deployed. */
    void assume(RemotePipelines deployed);

    Addresses addresses();

    /** See {@link MovingPipelines#files}, as for the next methods. */
    Set<String> files();

    String digestOfFiles();

    Map<String, PlannedScript> plan(Set<String> files);

    JobPipeline.Tables tables(PlannedScript script);

    boolean hasKnownFault(String pipeline, PlannedScript version);

    List<String> harmsOfRebuild(String pipeline, PlannedScript script);

    /** Why {@code millrace up} would not apply the edit of one of some pipelines by itself; null if it would. */
    @Nullable
    String undecided(Set<String> pipelines);

    /**
     * Fails if files cannot run in a job.
     *
     * @param named those of the files that the command has named
     * @param hosts where the cluster's tasks run
     */
    void requireDeployable(Set<String> named, Set<String> files, Supplier<List<String>> hosts);

    /** Throws if a job of these pipelines could not work on these hosts. */
    void check(Map<String, PlannedScript> scripts, List<String> hosts);

    /** A clause for each of some served tables that has rows. */
    List<String> filledTables(List<PlannedTable> tables);

    JobSpec spec(String job, Map<String, PlannedScript> scripts);

    /** Gives each pipeline as many writers as its destinations allow. */
    JobSpec withWriters(JobSpec spec, int workers);

    /** @param libraries the cluster's class path */
    void writeJar(JobSpec spec, List<String> libraries, Path jar) throws IOException;

    /** Whether {@code millrace up} provides some input of a job. */
    boolean needsServer(JobSpec spec);

    /**
     * As much of an edit as a running job can take on its cluster; null if that is nothing.
     *
     * @param status with a point
     * @param wanted by pipeline, each after those whose tables it reads
     */
    @Nullable
    PlannedEdit planEdit(Deployment job, JobSpec spec, JobStatus status, Map<String, PlannedScript> wanted);
}
